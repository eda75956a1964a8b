package durable

import (
	"context"
	"encoding/json"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/names"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// checkpointEvery is how often a match whose state changes writes a checkpoint, if nothing else asks for one.
	checkpointEvery = 10 * time.Second
	// maxHold is how long a turn-based move waits for its checkpoint.
	maxHold = time.Second
	// writeAgain is the pause after a write that failed.
	writeAgain = 500 * time.Millisecond
)

// checkpointer writes the row of one match for as long as the match runs on this node. The match's goroutine only
// copies the state. The checkpointer's own waits until that tick is released, and writes it.
type checkpointer struct {
	// static
	rows    *rows
	origin  host.Origin
	wake    chan struct{} // room for one
	stopped chan struct{} // closed when the loop of the match has stopped, and no write is in progress

	match  atomic.Pointer[host.Match] // nil until it runs
	wanted atomic.Bool                // the next tick is to be written

	// owned by the match's goroutine
	off     bool // the match does not last
	acted   bool // a player or the node has done something since the last capture
	hash    uint64
	checked time.Time
	drowsiness

	mu            sync.Mutex // guards the following
	next, writing *capture   // each may be nil
	spare         *capture
	late          bool // the last write has failed or is slow, so moves do not wait
}

// capture is the state of a match after a tick.
type capture struct {
	header journal.Header
	tick   uint32
	state  []byte
	hold   uint32 // the first tick that players see only after this write; 0: none
}

// turnBased reports whether players must not see what they did before it is stored.
func turnBased(c *loop.Core) bool { return c.CanSleep() && !c.Header().World }

// observe is the match's loop.Config.Observe.
func (k *checkpointer) observe(c *loop.Core, rec *journal.Record) {
	if rec == nil {
		k.off = !c.CanSleep() && !c.Header().World
	}
	if k.off {
		return
	}
	now, move := time.Now(), rec != nil && acted(rec)
	k.acted = k.acted || move
	move = move && turnBased(c)
	due := k.wanted.Swap(false) || rec == nil || move || c.RoundEnded() || c.NeedsSync(false)
	if due || now.Sub(k.checked) >= checkpointEvery {
		hash := c.GameHash()
		if due || k.acted || hash != k.hash {
			k.capture(c, move)
		}
		k.acted, k.hash, k.checked = false, hash, now
	}
	if m := k.match.Load(); m != nil && rec != nil && c.CanSleep() {
		k.mu.Lock()
		saved := !k.late
		k.mu.Unlock()
		k.doze(k.rows.store, m, c, rec, saved, k.rows.hasRoom(m))
	}
}

// capture replaces the state that waits to be written.
func (k *checkpointer) capture(c *loop.Core, hold bool) {
	state := c.Save()
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.next == nil {
		if k.next, k.spare = k.spare, nil; k.next == nil {
			k.next = new(capture)
		}
		k.next.hold = 0
	}
	x := k.next
	x.header, x.tick, x.state = c.Header(), c.Tick(), append(x.state[:0], state...)
	if hold && x.hold == 0 {
		x.hold = x.tick
		k.limitLocked()
	}
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// limitLocked holds back the moves that are not stored. It runs under the lock because the last call of Limit counts;
// that does not block.
func (k *checkpointer) limitLocked() {
	limit := loop.Solo
	for _, x := range []*capture{k.next, k.writing} {
		if x != nil && x.hold != 0 && !k.late {
			limit = min(limit, x.hold-1)
		}
	}
	if m := k.match.Load(); m != nil {
		m.Limit(limit)
	}
}

// run is the checkpointer's goroutine.
func (k *checkpointer) run(m *host.Match) {
	defer k.rows.forget(k)
	var again <-chan time.Time
	for wake := k.wake; !closed(m.Done()); {
		select {
		case <-m.Done():
			continue
		case <-wake:
		case <-again:
		}
		if wake, again = k.wake, nil; !k.writeNext(m) {
			wake, again = nil, time.After(writeAgain)
		}
	}
	close(k.stopped)
	<-m.Gone()
	k.finish(m)
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// writeNext writes the newest capture, and reports false if that has to be tried again.
func (k *checkpointer) writeNext(m *host.Match) bool {
	k.mu.Lock()
	x := k.next
	k.next, k.writing = nil, x
	k.mu.Unlock()
	if x == nil || !m.AwaitRelease(x.tick) {
		return true
	}
	slow := time.AfterFunc(maxHold, func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.late = k.late || k.writing == x
		k.limitLocked()
	})
	written, err := k.rows.write(k.rows.store.life, k.encode(m, statusRunning, x))
	slow.Stop()
	switch {
	case written:
		k.rows.store.supersede(m)
		m.SetSynced(x.tick)
		m.Dispatch()
	case err == nil:
		k.rows.store.cfg.Log.Warn("match has continued from its checkpoint on another node: stopping this copy",
			"match", m.ID(), "epoch", m.Config().Epoch, "tick", x.tick)
		m.Leave(host.Fenced)
		return true // what is held back stays so
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.writing, k.late = nil, err != nil; err != nil && k.next == nil {
		k.next = x
	} else {
		k.spare = x
	}
	k.limitLocked()
	return err == nil
}

// encode returns the write of a capture. Without a state it leaves the stored one as it is.
func (k *checkpointer) encode(m *host.Match, as status, x *capture) *store.Checkpoint {
	d := description{Status: as, Time: time.Now(), Spec: k.origin.Spec, Key: k.origin.Key,
		Generation: k.origin.Generation, First: m.First, Match: k.rows.store.cfg.Host.Summary(m)}
	d.Match.Outcome, d.Match.State, d.Match.Tick = "", m.Info().Phase.String(), x.tick
	if p, _ := m.Protection(); p.Epoch != 0 {
		d.Epoch = p.Epoch + 2
	}
	if d.Synced = x.tick; as == statusGivenUp || x.state == nil {
		d.Synced = m.Synced()
	}
	if as == statusSleeping {
		d.Wake = wakeTime(d.Time, x.tick, k.idleUntil, x.header.Hz)
	}
	if x.state == nil {
		return d.checkpoint(nil)
	}
	return d.checkpoint(appendState(nil, &d, &x.header, x.tick, x.state))
}

// checkpoint returns the write of a match file that has this description.
func (d *description) checkpoint(file []byte) *store.Checkpoint {
	m := d.Match
	x := &store.Checkpoint{First: d.First, Wake: d.Wake, Match: store.Match{
		ID: m.ID, Game: m.Game, Region: d.Spec.Region, Prefix: names.PrefixOf(m.ID), Version: m.Version,
		Generation: d.Generation, Term: m.Epoch, Tick: d.Synced, State: file,
		Asleep: d.Status != statusRunning && d.Status != statusGivenUp,
	}}
	if rooms.Code(m.ID) != "" {
		x.Prefix = m.ID[:directory.RoomPrefix]
	}
	if names.IsWorld(m.ID) {
		x.World = d.Spec.Name
	}
	if d.Status == statusParked { // it continues as soon as a node can take it
		x.Wake = d.Time
	}
	for _, p := range m.Roster {
		x.Seats = append(x.Seats, p.ID)
	}
	if m.Roster, m.Rounds, m.TickMS, m.TickMaxMS = nil, nil, 0, 0; x.Asleep {
		m.Online = 0
	}
	m.Owner, m.Standby, m.Witness, m.Protected, m.Unprotected = "", "", "", true, ""
	summary, _ := json.Marshal(m)                              // plain data, and JSON that was validated
	x.Summary = strings.ToValidUTF8(string(summary), "\uFFFD") // a result may have any bytes, which PostgreSQL rejects
	return x
}

// last returns the state in which the match has stopped. It has none if the game code has failed.
func last(m *host.Match) *capture {
	c := m.Core()
	if x := (&capture{header: c.Header(), tick: c.Tick()}); m.Info().Outcome != loop.OverFailed {
		x.state, _ = saveState(c) // nil after an error
		return x
	}
	return &capture{tick: c.Tick()}
}

// Seal implements host.Disk. While the database is down it waits, unless the node stops. A turn-based match does not
// wait if this node sees most of the cluster: like its moves, its result goes ahead, and keeps it from being revived.
func (s *Store) Seal(m *host.Match) host.Exit {
	k := s.rows.checkpointerOf(m)
	<-k.stopped
	for x := last(m); ; time.Sleep(writeAgain) {
		switch written, err := s.rows.write(s.life, k.encode(m, statusRunning, x)); {
		case written, err != nil && !m.Config().World && !s.cfg.Peers.Isolated():
			m.SetSynced(x.tick)
			return host.Ended
		case err == nil:
			return host.Fenced
		case s.isStopped():
			return host.GivenUp
		}
	}
}

// finish leaves what the exit of a match calls for in its row.
func (k *checkpointer) finish(m *host.Match) {
	s, id := k.rows.store, m.ID()
	s.wokeByItself(id)
	switch exit := m.Exit(); exit {
	case host.Ended:
		k.rows.deliver(id, func(ctx context.Context) error {
			_, err := k.rows.end(ctx, id, k.origin.Generation)
			return err
		}, nil)
	case host.Fenced:
		s.cfg.Router.EndTerm(id, m.Config().Epoch)
	case host.Asleep, host.Parked, host.GivenUp, host.Failed:
		x := k.encode(m, s.statusAfter(exit), last(m))
		if exit == host.Failed {
			s.noteFailure(id)
			x.Wake = time.Now().Add(store.RenewalLife)
			s.cfg.Log.Error("world goes back to its last checkpoint: its game code has failed", "match", id)
		}
		k.rows.deliver(id, func(ctx context.Context) error {
			_, err := k.rows.write(ctx, x)
			if err == nil && x.Asleep {
				s.cfg.Router.EndTerm(id, x.Term)
			}
			return err
		}, x.State)
	}
}
