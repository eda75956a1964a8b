package outbox

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	collectEvery = 250 * time.Millisecond
	saveEvery    = 10 * time.Second // while a player is connected
	roundWriters = 4                // connections for rounds; see Store.Width
	saveWriters  = 3                // and for saves
)

// Store takes the rounds and saves of matches; see package progress.
type Store interface {
	// Deliver returns once those of an Info are safe. That of a world must be synced.
	Deliver(ctx context.Context, m *host.Match, i *loop.Info) error
	// Ended delivers those of a match that has left.
	Ended(m *host.Match)
	// KeepGrants makes the pending grants of such a match outlast this node.
	KeepGrants(m *host.Match)
	// Write runs a call to game.GrantService or game.BoardService once for its key. It tries until ctx ends.
	Write(ctx context.Context, m *host.Match, c loop.Call) error
	// Down reports whether the database is known to be unreachable.
	Down() bool
	// Width returns how many matches should deliver at once for each connection, so that their writes form batches.
	Width() int
}

// Start starts to deliver rounds and saves of the matches that all returns, until the node ends. They are collected
// periodically, because a game may save in every tick. Rounds have a collector of their own, so that they do not wait
// behind saves when the database is far away.
func (d *Dispatcher) Start(all func() []*host.Match) {
	if d.cfg.Store != nil {
		d.cfg.Peers.Go(func() { d.collect(all, roundWriters*d.cfg.Store.Width(), roundsDue) })
		d.cfg.Peers.Go(func() { d.collect(all, saveWriters*d.cfg.Store.Width(), d.savesDue) })
	}
}

// delivery is the last one of a running match.
type delivery struct {
	tick      uint32
	at        time.Time // zero if it failed
	running   bool
	concluded bool // see loop.Info.Concluded

	// After a failure:
	pause time.Duration
	retry time.Time
	down  bool // the database was; its return ends the pause
}

// failed doubles the pause, since each attempt spools and replicates all saves that have changed.
func (x delivery) failed(down bool) delivery {
	x.pause = min(max(2*x.pause, collectEvery), saveEvery)
	x.retry, x.down = time.Now().Add(x.pause), down
	return x
}

func (x delivery) pauses(down bool) bool { return time.Now().Before(x.retry) && (down || !x.down) }

// roundsDue is also true for the ratings of a whole match, which do not wait for its buyers.
func roundsDue(i *loop.Info, last delivery) bool {
	return len(i.Pending.Rounds) > 0 || i.Concluded && i.Lingering && !last.concluded
}

func (d *Dispatcher) savesDue(i *loop.Info, last delivery) bool {
	if len(i.Pending.Saves) == 0 {
		return false
	}
	return len(i.Pending.Rounds) == 0 && (time.Since(last.at) > saveEvery && !d.cfg.Store.Down() ||
		slices.ContainsFunc(i.Pending.Saves, func(x loop.Save) bool { return !slices.Contains(i.Playing, x.ID) }))
}

// collect delivers what is due, for up to writers matches at once.
func (d *Dispatcher) collect(all func() []*host.Match, writers int, due func(*loop.Info, delivery) bool) {
	var mu sync.Mutex // guards last
	last := map[*host.Match]delivery{}
	note := func(m *host.Match, x delivery) {
		mu.Lock()
		defer mu.Unlock()
		last[m] = x
	}
	ctx, slots := d.cfg.Peers.Life(), make(chan struct{}, writers)
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(collectEvery):
		}
		mu.Lock()
		maps.DeleteFunc(last, func(m *host.Match, x delivery) bool {
			rated := x.concluded && m.Info().Outcome == 0
			return !rated && !x.running && time.Since(x.at) > saveEvery && time.Since(x.retry) > saveEvery
		})
		before := maps.Clone(last)
		mu.Unlock()
		for _, m := range all() {
			i, x := m.Info(), before[m]
			if i.Outcome != 0 || x.running || i.Tick == x.tick || !due(i, x) || x.pauses(d.cfg.Store.Down()) {
				continue
			}
			world := m.Config().World
			if !world {
				slots <- struct{}{}
			} else if d.cfg.Store.Down() {
				continue
			}
			note(m, delivery{running: true})
			started := d.cfg.Peers.Go(func() {
				defer func() { note(m, x) }()
				if world { // it takes no slot while it waits for its checkpoint
					if m.SyncThrough(ctx, i.Tick) != nil {
						return
					}
					slots <- struct{}{}
				}
				if d.cfg.Store.Deliver(ctx, m, i) != nil {
					x = x.failed(d.cfg.Store.Down())
				} else if m.Stored(i.Tick) == nil {
					x = delivery{tick: i.Tick, at: time.Now(), concluded: i.Concluded}
				}
				<-slots
			})
			if !started {
				return
			}
		}
	}
}
