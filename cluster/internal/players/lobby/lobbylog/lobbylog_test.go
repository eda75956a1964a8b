package lobbylog

import (
	"bytes"
	"log/slog"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/blockfile"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
)

func TestLobbyLogErasesForgottenTickets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := Config{Data: t.TempDir(), Log: slog.New(slog.DiscardHandler)}
		cfg.Health = &disk.Health{Report: func(error) {}}
		l := Open(cfg, nil, nil)
		defer l.Close()
		snapshot := func() []byte { return []byte("nobody") }
		want := func(when string, kept bool) {
			t.Helper()
			synctest.Wait()
			if file, err := os.ReadFile(cfg.path()); err != nil || bytes.Contains(file, []byte("Ada")) != kept {
				t.Fatalf("%s: the file is %q, %v", when, file, err)
			}
		}
		l.Append([]byte("rules"), snapshot)
		l.Append([]byte("Ada"), snapshot)
		l.Compact(snapshot)
		want("at first", true)
		time.Sleep(compactAfter)
		l.Compact(snapshot)
		want("a minute later", false)
		time.Sleep(compactAfter)
		l.Compact(func() []byte { t.Error("an idle lobby is written again"); return nil })

		l.Append([]byte("Ada"), snapshot)
		want("before the stop", true)
		if err := l.Retry(snapshot); err != nil {
			t.Fatal(err)
		}
		want("after the stop", false)
	})
}

// The file has the snapshot "a", and the commands "b" and "c". Every later release must read it.
func TestLobbyLogIsCutAnywhere(t *testing.T) {
	file, err := os.ReadFile("testdata/lobby.log")
	if err != nil || len(file) != len(magic)+3*(blockfile.HeadSize+1) {
		t.Fatalf("%d bytes, %v", len(file), err)
	}
	for n := range len(file) + 1 {
		var got []byte
		apply := func(b []byte) { got = append(got, b...) }
		err := read(file[:n], func(b []byte) error { apply(b); return nil }, apply)
		want := "abc"[:max(0, n-len(magic))/(blockfile.HeadSize+1)]
		if string(got) != want || (err != nil) != (want == "" && n != len(magic)) {
			t.Errorf("cut at %d: %q, %v", n, got, err)
		}
	}
}
