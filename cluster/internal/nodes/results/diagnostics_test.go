package results

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

func endedLog() []byte { return (&loop.Diagnostics{To: time.Now().UnixMilli(), Ended: true}).Encode() }

func TestExpiryRewritesTheFileRarely(t *testing.T) {
	for inFile, want := range map[bool]int{false: 0, true: 3} {
		synctest.Test(t, func(t *testing.T) {
			dir, r := t.TempDir(), &recent{}
			f, err := openFile(Config{Dir: dir, Log: slog.New(slog.DiscardHandler)}, r)
			if err != nil {
				t.Fatal(err)
			}
			defer f.close()
			for i := range 100 {
				m := match(fmt.Sprint("m", i))
				if r.diagnosed.put(m.ID, endedLog(), 0); inFile {
					f.add(r.put(m))
				}
				time.Sleep(time.Minute)
			}
			rewrites := 0
			for range 8 * 24 * 60 {
				time.Sleep(time.Minute)
				before := f.last
				r.diagnosed.expire()
				if f.expire(); f.last != before {
					rewrites++
				}
			}
			data, err := os.ReadFile(filepath.Join(dir, fileName))
			if left := bytes.Count(data, []byte(`"diagnostics"`)); err != nil || left > 0 || rewrites != want {
				t.Errorf("%d rewrites, want %d; the file has %d diagnostics (%v)", rewrites, want, left, err)
			}
		})
	}
}
