package disk

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"
)

const (
	barrierFile = ".backup-barrier"

	// MaxBarrier is how long a node waits at a closed Barrier, whose backup may be frozen.
	MaxBarrier = 30 * time.Second
	// BarrierPoll is how often a closed Barrier is looked at.
	BarrierPoll = 20 * time.Millisecond
)

// Barrier lets a backup in another process keep data from leaving the matches of a data folder. It is a lock on an
// empty file, so it needs no right to write, and opens when that process dies. Its methods may be called from any
// goroutine. A nil *Barrier is always open.
type Barrier struct {
	path string // static

	mu          sync.Mutex // guards the following, and the node's own use of the lock
	since, seen time.Time  // when it was first and last found closed; zero while it is open
}

// NewBarrier returns the barrier of a folder that this process has locked. Without room for its file it stays open.
func NewBarrier(dir string) *Barrier {
	b := &Barrier{path: filepath.Join(dir, barrierFile)}
	if f, err := os.OpenFile(b.path, os.O_RDONLY|os.O_CREATE, 0o600); err == nil {
		_ = f.Close()
	}
	return b
}

// tryLock fails with ErrTaken if another has the lock.
func tryLock(path string) (unlock func(), err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err := lock(f); err != nil {
		_ = f.Close()
		return nil, err
	}
	return func() { release(f) }, nil
}

// Closed reports whether data has to wait. If not, every later backup has what the folder's files have now.
func (b *Barrier) Closed() bool {
	if b == nil {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	unlock, err := tryLock(b.path)
	if err == nil {
		unlock()
	}
	if !errors.Is(err, ErrTaken) {
		b.since, b.seen = time.Time{}, time.Time{}
		return false
	}
	now := time.Now()
	if now.Sub(b.seen) > MaxBarrier { // it may be another backup
		b.since = now
	}
	b.seen = now
	return now.Sub(b.since) < MaxBarrier
}

// Wait returns when the barrier is not Closed, or with the error of ctx.
func (b *Barrier) Wait(ctx context.Context) error { return pollWhile(ctx, b.Closed) }

// CloseBarrier closes the barrier of a folder until open is called, which may be repeated. It does nothing where there
// is none, or where files have no locks. It waits for other backups. The error is that of ctx.
func CloseBarrier(ctx context.Context, dir string) (open func(), err error) {
	err = pollWhile(ctx, func() bool {
		var err error
		open, err = tryLock(filepath.Join(dir, barrierFile))
		return errors.Is(err, ErrTaken)
	})
	if open == nil {
		return func() {}, err
	}
	return sync.OnceFunc(open), nil
}

func pollWhile(ctx context.Context, holds func() bool) error {
	for holds() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(BarrierPoll):
		}
	}
	return nil
}
