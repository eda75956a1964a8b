package host

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

var errNotSynced = peers.Unavailable("the state of the match has not been stored in time")

// watermark is a tick that goroutines can wait for. It locks itself.
type watermark struct {
	mu      sync.Mutex // guards the following
	tick    uint32
	changed chan struct{} // closed when tick changes; nil if nobody waits
}

func (w *watermark) get() uint32 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.tick
}

func (w *watermark) set(tick uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.tick = tick
	if w.changed != nil {
		close(w.changed)
		w.changed = nil
	}
}

// watch returns nil if a tick has been reached, and otherwise a channel that is closed when that may have changed.
func (w *watermark) watch(tick uint32) <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.tick >= tick {
		return nil
	}
	if w.changed == nil {
		w.changed = make(chan struct{})
	}
	return w.changed
}

// await reports whether a tick is reached before ctx ends or stop is closed.
func (w *watermark) await(ctx context.Context, tick uint32, stop <-chan struct{}) bool {
	for changed := w.watch(tick); changed != nil; changed = w.watch(tick) {
		select {
		case <-changed:
			continue
		case <-stop:
		case <-ctx.Done():
		}
		return w.get() >= tick
	}
	return true
}

// Synced returns the tick up to which no crash can take the match back to before a call with side effects. It limits
// nothing unless the match may continue from a file or a checkpoint; see SetSynced. Any goroutine.
func (m *Match) Synced() uint32 { return m.synced.get() }

// SetSynced says up to which tick the match is stored. That must happen at least wherever loop.Core.NeedsSync asks for
// it. Call Dispatch afterwards. Any goroutine.
func (m *Match) SetSynced(tick uint32) { m.synced.set(tick) }

// AwaitSync waits until a tick is synced for which loop.Core.NeedsSync was true. The error is an vocab.ErrUnreachable.
// Any goroutine.
func (m *Match) AwaitSync(ctx context.Context, tick uint32) error {
	if !m.synced.await(ctx, tick, m.gone) {
		return errNotSynced
	}
	return nil
}

// SyncThrough is AwaitSync for any tick that has been stepped.
func (m *Match) SyncThrough(ctx context.Context, tick uint32) error {
	if m.Synced() < tick {
		_ = m.Insist(ctx, m.Sync) // AwaitSync fails too
	}
	return m.AwaitSync(ctx, tick)
}

// Insist calls put, which puts something into the match's inbox, until that is not full or ctx ends. It returns the
// last error of put. Any goroutine.
func (m *Match) Insist(ctx context.Context, put func() error) (err error) {
	for range backoff.Attempts(ctx, 5*time.Millisecond, 100*time.Millisecond) {
		if err = put(); !errors.Is(err, loop.ErrBusy) {
			break
		}
	}
	return err
}

// AwaitInfo returns the first Info that wanted accepts, or the last one of a match that has stopped. The error is that
// of ctx. Any goroutine.
func AwaitInfo(ctx context.Context, m *loop.Match, wanted func(*loop.Info) bool) (*loop.Info, error) {
	for {
		changed := m.Changed()
		if i := m.Info(); i.Outcome != 0 || wanted(i) {
			return i, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// AwaitTick is AwaitInfo for an Info of a tick or a later one. That can take a second, unless the tick changes the
// Info or Refresh was called for it.
func (m *Match) AwaitTick(ctx context.Context, tick uint32) (*loop.Info, error) {
	return AwaitInfo(ctx, m.Match.Match, func(i *loop.Info) bool { return i.Tick >= tick })
}

// AwaitRelease reports whether a tick that has been stepped is released before the match stops. Any goroutine.
func (m *Match) AwaitRelease(tick uint32) bool {
	m.Replicate(tick)
	return m.released.await(context.Background(), tick, m.Done())
}

// AwaitFirstRelease waits until the match has released a tick on this node, it stops, or ctx ends. It returns at once
// for a match without a replica. Any goroutine.
func (m *Match) AwaitFirstRelease(ctx context.Context) {
	if m.replicated {
		m.Replicate(m.First + 1)
		m.released.await(ctx, m.First+1, m.Done())
	}
}

// Released returns the tick of the last Release or Hold. It is 0 for a match without a replica. Any goroutine.
func (m *Match) Released() uint32 { return m.released.get() }
