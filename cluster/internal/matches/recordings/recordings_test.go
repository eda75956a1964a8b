package recordings

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func openTest(t *testing.T, cfg Config) *Folder {
	t.Helper()
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	f, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Close)
	return f
}

// record writes a recording; one that stays open is closed with the test.
func record(t *testing.T, f *Folder, match string, size int, stay bool) io.WriteCloser {
	t.Helper()
	w, err := f.Create(match, 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Write(make([]byte, size)); err != nil {
		t.Fatal(err)
	}
	if !stay {
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

func names(t *testing.T, dir string) (list []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*"+suffix))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		list = append(list, strings.TrimSuffix(filepath.Base(f), suffix))
	}
	return list
}

// age sets when the last byte of a recording was written.
func age(t *testing.T, dir, match string, at time.Time) {
	t.Helper()
	if err := os.Chtimes(filepath.Join(dir, match+suffix), at, at); err != nil {
		t.Fatal(err)
	}
}

// The oldest go first, and nothing else in the folder does; a running match keeps its recording while that fits by itself.
func TestBounds(t *testing.T) {
	dir := t.TempDir()
	now := time.Now()
	f := openTest(t, Config{Dir: dir, MaxBytes: 1000, MaxAge: time.Hour})
	if err := os.WriteFile(filepath.Join(dir, "notes.txt"), make([]byte, 5000), 0o600); err != nil {
		t.Fatal(err)
	}
	running := record(t, f, "running", 400, true)
	for i := range 6 {
		name := fmt.Sprint("m", i)
		record(t, f, name, 100, false)
		age(t, dir, name, now.Add(time.Duration(i-6)*time.Minute))
	}
	age(t, dir, "running", now.Add(-2*time.Hour))
	f.tidy(now)
	if got := names(t, dir); len(got) != 7 {
		t.Errorf("what fits is %v", got)
	}
	record(t, f, "m6", 150, false)
	f.tidy(now)
	if got, want := names(t, dir), []string{"m2", "m3", "m4", "m5", "m6", "running"}; !slices.Equal(got, want) {
		t.Errorf("left are %v, want %v", got, want)
	}
	f.tidy(now.Add(time.Hour - 150*time.Second))
	if got, want := names(t, dir), []string{"m4", "m5", "m6", "running"}; !slices.Equal(got, want) {
		t.Errorf("after an hour there are %v, want %v", got, want)
	}
	if _, err := running.Write(make([]byte, 900)); err != nil {
		t.Fatal(err)
	}
	f.tidy(now)
	if _, err := running.Write([]byte{1}); !errors.Is(err, errEnded) {
		t.Errorf("a recording larger than the bound goes on: %v", err)
	}
	if err := running.Close(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "notes.txt")); err != nil {
		t.Error(err)
	}
	if _, err := Open(Config{Dir: dir, MaxAge: time.Hour, Log: f.cfg.Log}); err == nil {
		t.Error("two processes tidy one folder")
	}
}

// A disk that is nearly full stops recordings, not matches, and says so once.
func TestDiskNearlyFull(t *testing.T) {
	log := &bytes.Buffer{}
	free := uint64(1 << 30)
	f := openTest(t, Config{Dir: t.TempDir(), Log: slog.New(slog.NewTextHandler(log, nil)), free: func(string) (uint64, uint64, error) { return free, 100 << 30, nil }})
	w := record(t, f, "m1", 10, true)
	for _, free = range []uint64{100 << 20, 99 << 20, 2 << 30} {
		f.looked = time.Time{}
		full := free < 1<<30
		if _, err := w.Write([]byte{1}); (err != nil) != full {
			t.Errorf("with %d MB free a write ends with %v", free>>20, err)
		}
		if again, err := f.Create("m2", 1); (err != nil) != full {
			t.Errorf("with %d MB free a recording begins with %v", free>>20, err)
		} else {
			Drop(again)
		}
	}
	if strings.Count(log.String(), "ERROR") != 1 || strings.Count(log.String(), "recording resumed") != 1 {
		t.Errorf("the log: %s", log)
	}
	if err := w.Close(); err != nil {
		t.Error(err)
	}
}

func TestNames(t *testing.T) {
	dir := t.TempDir()
	f := openTest(t, Config{Dir: dir})
	for _, epoch := range []uint32{1, 1, 7} {
		w, err := f.Create("m1", epoch)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
	}
	if got, want := names(t, dir), []string{"m1.7", "m1", "m1~2"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	for _, bad := range []string{"..", "a/b", "."} {
		if w, err := f.Create(bad, 1); err == nil {
			t.Errorf("%q is a name", bad)
			w.Close()
		}
	}
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(Config{Dir: file, Log: f.cfg.Log}); err == nil {
		t.Error("a file is a folder")
	}
}
