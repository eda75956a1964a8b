package disk

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// faultyFile fails while full is set, and does not finish a write before stall is closed.
type faultyFile struct {
	File
	full  *atomic.Bool
	stall chan struct{}
}

func (f faultyFile) Write(data []byte) (int, error) {
	if <-f.stall; f.full.Load() {
		return 0, syscall.ENOSPC
	}
	return f.File.Write(data)
}

func openFaulty(t *testing.T, full *atomic.Bool, stall chan struct{}) *Log {
	path := filepath.Join(t.TempDir(), "log")
	l := NewLog(LogConfig{Path: path, MaxBacklog: 10, Create: func(p string) (File, error) {
		f, err := createFile(p)
		return faultyFile{f, full, stall}, err
	}})
	l.Open()
	t.Cleanup(func() { _ = l.Close(false) })
	return l
}

func wantFile(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s has %q (%v), want %q", path, got, err, want)
	}
}

// After a failed write the file has no gap: entries are dropped until the caller begins again.
func TestLogOnFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var full atomic.Bool
		stall := make(chan struct{})
		close(stall)
		l := openFaulty(t, &full, stall)
		expect := func(number uint64, want error, file string) {
			t.Helper()
			if err := l.Wait(t.Context(), number); !errors.Is(err, want) {
				t.Errorf("entry %d: %v, want %v", number, err, want)
			}
			wantFile(t, l.cfg.Path, file)
		}
		expect(l.Start(nil), nil, "")
		expect(l.Append([]byte("a\ntorn"), false), nil, "a\ntorn")
		full.Store(true)
		expect(l.Append([]byte("b\n"), true), syscall.ENOSPC, "a\ntorn")
		expect(l.Start([]byte("a\nb\n")), syscall.ENOSPC, "a\ntorn")
		full.Store(false)
		expect(l.Append([]byte("c\n"), true), syscall.ENOSPC, "a\ntorn")
		if time.Sleep(retryEvery); !l.NeedsStart() {
			t.Error("the log does not ask for a new file")
		}
		expect(l.Resume([]byte("b\nc\n")), nil, "a\ntorn\nb\nc\n")
		expect(l.Append([]byte("d\n"), true), nil, "a\ntorn\nb\nc\nd\n")
		expect(l.Start([]byte("e\n")), nil, "e\n")
	})
}

// A stalled disk blocks no caller, and the backlog is bounded.
func TestLogOnStalledDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stall := make(chan struct{})
		l := openFaulty(t, new(atomic.Bool), stall)
		defer close(stall)
		number := l.Start([]byte("a"))
		stall <- struct{}{} // one write gets through
		if err := l.Wait(t.Context(), number); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := l.Wait(ctx, l.Append([]byte("a"), true)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("waiting ends with %v", err)
		}
		l.Append(make([]byte, 20), true)
		if err := l.Wait(t.Context(), l.Append([]byte("b"), true)); !errors.Is(err, errBacklog) {
			t.Errorf("an overflow gives %v", err)
		}
	})
}

// slowFile takes some time for each sync.
type slowFile struct {
	File
	takes time.Duration
}

func (f slowFile) Sync() error {
	time.Sleep(f.takes)
	return nil
}

// A Log is overdue exactly if a power loss could take back MaxUnsynced, also between two slow syncs.
func TestLogIsOverdueWhileSyncsAreSlow(t *testing.T) {
	for takes, slow := range map[time.Duration]bool{0: false, 900 * time.Millisecond: false, 3 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			l := NewLog(LogConfig{Path: filepath.Join(t.TempDir(), "log"), Create: func(p string) (File, error) {
				f, err := createFile(p)
				return slowFile{f, takes}, err
			}})
			l.Open()
			defer l.Close(false)
			l.Start([]byte("a"))
			for i := range 200 {
				l.Append([]byte("b"), false)
				time.Sleep(70 * time.Millisecond)
				if overdue := l.Progress().Overdue(time.Now()); i > 30 && overdue != slow {
					t.Fatalf("with syncs of %v, overdue is %t after entry %d", takes, overdue, i)
				}
			}
		})
	}
}
