package host

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/game/loop"
)

var errNotSynced = peers.Unavailable("the state of the match has not been stored in time")

// syncPoint is the tick that Match.Synced returns.
type syncPoint struct {
	mu      sync.Mutex // guards the following
	tick    uint32
	changed chan struct{} // closed when tick changes; nil if nobody waits
}

// watch returns nil if a tick is synced, and otherwise a channel that is closed when that may have changed.
func (p *syncPoint) watch(tick uint32) <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.tick >= tick {
		return nil
	}
	if p.changed == nil {
		p.changed = make(chan struct{})
	}
	return p.changed
}

// Synced returns the tick up to which no crash can take the match back to before a call with side effects. It limits
// nothing unless the match may continue from a file or a checkpoint; see SetSynced. Any goroutine.
func (m *Match) Synced() uint32 {
	m.synced.mu.Lock()
	defer m.synced.mu.Unlock()
	return m.synced.tick
}

// SetSynced says up to which tick the match is stored. That must happen at least wherever loop.Core.NeedsSync asks for
// it. Call Dispatch afterwards. Any goroutine.
func (m *Match) SetSynced(tick uint32) {
	p := &m.synced
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.tick = tick; p.changed != nil {
		close(p.changed)
		p.changed = nil
	}
}

// AwaitSync waits until a tick is synced for which loop.Core.NeedsSync was true. The error is an admin.ErrUnreachable.
// Any goroutine.
func (m *Match) AwaitSync(ctx context.Context, tick uint32) error {
	for changed := m.synced.watch(tick); changed != nil; changed = m.synced.watch(tick) {
		select {
		case <-changed:
		case <-m.gone:
			return errNotSynced
		case <-ctx.Done():
			return errNotSynced
		}
	}
	return nil
}

// SyncThrough is AwaitSync for any tick that has been stepped.
func (m *Match) SyncThrough(ctx context.Context, tick uint32) error {
	for m.Synced() < tick && errors.Is(m.Sync(), loop.ErrBusy) && ctx.Err() == nil {
		time.Sleep(commitEvery)
	}
	return m.AwaitSync(ctx, tick)
}

// AwaitInfo returns an Info of a tick or a later one, or the last one of a match that has stopped. The tick must be one
// that changes the Info, or have one after it. The error is that of ctx. Any goroutine.
func (m *Match) AwaitInfo(ctx context.Context, tick uint32) (*loop.Info, error) {
	for ; ctx.Err() == nil; time.Sleep(commitEvery) {
		if i := m.Info(); i.Tick >= tick || i.Outcome != 0 {
			return i, nil
		}
	}
	return nil, ctx.Err()
}

// AwaitRelease reports whether a tick that has been stepped is released before the match stops. Any goroutine.
func (m *Match) AwaitRelease(tick uint32) bool {
	for m.Replicate(tick); m.released.Load() < tick; {
		select {
		case <-m.Done():
			return m.released.Load() >= tick
		case <-time.After(commitEvery):
		}
	}
	return true
}
