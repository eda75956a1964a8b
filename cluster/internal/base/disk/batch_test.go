package disk

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// memoryFile calls a hook before each write and in each sync.
type memoryFile struct {
	write, sync func() error
	content     []byte
}

func (f *memoryFile) Write(data []byte) (int, error) {
	if err := f.write(); err != nil {
		return 0, err
	}
	f.content = append(f.content, data...)
	return len(data), nil
}

func (f *memoryFile) Sync() error  { return f.sync() }
func (f *memoryFile) Close() error { return nil }

func works() error { return nil }

// takes returns a hook that takes some time.
func takes(d time.Duration) func() error {
	return func() error {
		time.Sleep(d)
		return nil
	}
}

// batched is a Log that has begun with an empty file in memory.
type batched struct {
	*Log
	memory *memoryFile
}

func openBatched(q *Batcher, write, sync func() error) batched {
	l := batched{NewLog(LogConfig{Batcher: q}), &memoryFile{write: write, sync: sync}}
	l.file, l.intact = l.memory, true
	l.Open()
	return l
}

func (l batched) want(t *testing.T, content string) {
	t.Helper()
	synctest.Wait()
	if got := string(l.memory.content); got != content {
		t.Errorf("the file has %q, want %q", got, content)
	}
}

// holdBatch begins a batch that stays at its first write until the returned function is called. So the Logs that get
// entries meanwhile follow each other in it, on any number of cores.
func holdBatch(t *testing.T, q *Batcher) (release func()) {
	held := make(chan struct{})
	l := openBatched(q, func() error { <-held; return nil }, works)
	t.Cleanup(func() { _ = l.Close(false) })
	l.Append([]byte("x"), false)
	synctest.Wait()
	return func() { close(held) }
}

func isWritten(l batched, number uint64) bool {
	synctest.Wait()
	return l.Progress().Written >= number
}

func TestBatchWritesOneFileAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const each = slowWrite / 2
		var q Batcher
		var logs []batched
		for range 10 {
			l := openBatched(&q, takes(each), works)
			defer l.Close(false)
			logs = append(logs, l)
		}
		for _, l := range logs {
			l.Append([]byte("a"), false)
		}
		for i, l := range logs {
			if isWritten(l, 1) {
				t.Errorf("file %d is written before its turn", i)
			}
			time.Sleep(each)
			if !isWritten(l, 1) {
				t.Errorf("file %d is not written in its turn", i)
			}
			l.want(t, "a")
		}
	})
}

// However many files before it are in trouble, a file waits maxBatchWait at most. Once those are known to be slow, it
// does not wait at all.
func TestBadFilesHardlyDelayOthers(t *testing.T) {
	for name, c := range map[string]struct {
		write        func() error
		first, later time.Duration // delays of the good file
	}{
		"almost slow": {takes(slowWrite - 1), maxBatchWait, maxBatchWait},
		"slow":        {takes(5 * time.Millisecond), maxBatchWait, 0},
		"very slow":   {takes(2 * MaxDelay), maxBatchWait, 0},
		"hanging":     {takes(5 * time.Second), maxBatchWait, 0}, // through all ticks
		"failing":     {func() error { return syscall.EIO }, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var q Batcher
				var bad []batched
				for range maxBatch - 1 {
					l := openBatched(&q, c.write, works)
					defer l.Close(false)
					bad = append(bad, l)
				}
				good := openBatched(&q, works, works)
				defer good.Close(false)
				const ticks = 40
				for tick, delay := 0, c.first; tick < ticks; tick, delay = tick+1, c.later {
					for _, l := range bad {
						l.Append([]byte("b"), false)
					}
					number := good.Append([]byte("a"), false)
					time.Sleep(delay)
					if !isWritten(good, number) {
						t.Fatalf("tick %d is not written after %v", tick, delay)
					}
					time.Sleep(30*time.Millisecond - delay)
				}
				good.want(t, strings.Repeat("a", ticks))

				time.Sleep(11 * time.Second)
				for _, l := range bad {
					p := l.Progress()
					if name != "failing" {
						l.want(t, strings.Repeat("b", ticks))
					} else if !errors.Is(p.Err, syscall.EIO) || p.Written != 0 || p.Failed != ticks {
						t.Errorf("a file that fails has the progress %+v", p)
					}
				}
			})
		})
	}
}

// A sync delays no write, neither of its own file nor of another.
func TestSyncDelaysNoWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q Batcher
		syncing, other := openBatched(&q, works, takes(time.Minute)), openBatched(&q, works, works)
		defer syncing.Close(false)
		defer other.Close(false)
		for range 3 {
			for _, l := range []batched{syncing, other} {
				if number := l.Append([]byte("a"), true); !isWritten(l, number) {
					t.Errorf("entry %d waits for a sync", number)
				}
			}
		}
		if p := syncing.Progress(); p.Synced != 0 {
			t.Errorf("the sync does not hang: %+v", p)
		}
	})
}

// A new file may have to wait for a sync, so it leaves the batch, even if it was started after its Log had joined.
func TestNewFileLeavesTheBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q Batcher
		renewed, other := openBatched(&q, works, works), openBatched(&q, works, works)
		renewed.cfg.Path = filepath.Join(t.TempDir(), "log")
		renewed.cfg.Create = func(path string) (File, error) {
			time.Sleep(time.Second)
			return createFile(path)
		}
		defer renewed.Close(false)
		defer other.Close(false)
		release := holdBatch(t, &q)
		renewed.Append([]byte("a"), false)
		appended, started := other.Append([]byte("a"), false), renewed.Start([]byte("new"))
		release()
		if !isWritten(other, appended) {
			t.Error("a write waits for another Log's new file")
		}
		if err := renewed.Wait(t.Context(), started); err != nil {
			t.Fatal(err)
		}
		wantFile(t, renewed.cfg.Path, "new")
	})
}

// Close neither waits for the file that hangs before it in a batch, nor leaves a write behind.
func TestCloseBehindHangingFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q Batcher
		l := openBatched(&q, works, works)
		defer holdBatch(t, &q)()
		began, number := time.Now(), l.Append([]byte("a"), false)
		err := l.Close(true)
		if took := time.Since(began); err != nil || took > maxBatchWait || l.Progress().Synced != number {
			t.Errorf("Close takes %v, and ends with %v at %+v", took, err, l.Progress())
		}
		if isWritten(l, l.Append([]byte("b"), false)) {
			t.Error("a closed Log writes")
		}
		l.want(t, "a")
	})
}

// With more Logs than a batch takes, and entries that come during writes, each file has all of its own in order.
func TestBatchesKeepTheOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q Batcher
		var logs []batched
		for i := range 2*maxBatch + 1 {
			logs = append(logs, openBatched(&q, takes(time.Duration(i%4)*slowWrite/3), works))
		}
		want := ""
		for entry := range 50 {
			text := fmt.Sprint(entry, " ")
			want += text
			for _, l := range logs {
				l.Append([]byte(text), entry%7 == 0)
			}
			time.Sleep(time.Duration(entry) * maxBatchWait / 40)
		}
		time.Sleep(2*maxBatchWait + 2*slowWrite)
		for _, l := range logs {
			l.want(t, want)
			if err := l.Close(true); err != nil {
				t.Error(err)
			}
		}
	})
}
