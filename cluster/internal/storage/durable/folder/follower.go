package folder

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// follower is the replica of a match in a cluster. It passes the ticks on to the standby, and also to a writer while
// the match has no witness. Players then see a tick when both have it. The file has the status GivenUp, since other
// nodes may continue the match after a crash, and names those nodes as its heirs.
type follower struct {
	// static
	failover.Replica
	keeper *keeper
	def    game.Def

	wanted atomic.Bool // see Follow

	// owned by the match's goroutine
	writer *writer // nil while the file is a marker
	off    bool    // another store takes the match

	// guarded by keeper.mu
	heirs   []string          // nodes
	folders map[string]string // of the heirs, as far as they are known
	named   uint64            // the entry of the stream after which no state on the disk lacks an heir
	waiting []func()          // for that entry; one for a move and one for a search, at most
	ending  bool              // that entry is the marker, and the match's Synced is still limited

	wake chan struct{} // static; room for one; has the keeper's goroutine call settle
}

func newFollower(k *keeper, def game.Def, standby failover.Replica) *follower {
	f := &follower{Replica: standby, keeper: k, def: def, wake: make(chan struct{}, 1)}
	if on, heirs := standby.Stored(); on {
		f.follow(on, heirs, nil)
	}
	return f
}

// Record and Defer implement loop.DeferringReplica.
func (f *follower) Record(rec *journal.Record) {
	f.Replica.Record(rec)
	if f.writer != nil {
		f.writer.Record(rec)
	}
}

func (f *follower) Defer(rec *journal.Record) {
	f.Replica.Defer(rec)
	if f.writer != nil {
		f.writer.Defer(rec)
	}
}

// CheckpointState implements loop.LazyReplica, so Checkpoint is never called.
func (f *follower) CheckpointState(tick uint32, state *loop.State) {
	f.Replica.CheckpointState(tick, state)
	if f.writer != nil {
		f.writer.CheckpointState(tick, state)
	}
}

// State implements loop.StateReplica. It comes before the output of its tick, so the writer can still hold that back.
func (f *follower) State(c *loop.Core, rec *journal.Record) {
	f.Replica.State(c, rec)
	if rec == nil {
		f.off = !f.keeper.tail && f.keeper.store.cfg.Checkpoints && (c.CanSleep() || c.Header().World)
	}
	if wanted := f.wanted.Load(); wanted != (f.writer != nil) && !f.off {
		switch m := f.keeper.match.Load(); {
		case rec != nil && m == nil: // the keeper is about to start
		case wanted:
			f.writer = &writer{keeper: f.keeper, def: f.def}
		default:
			f.stop(m)
		}
	}
	if f.writer != nil {
		f.writer.State(c, rec)
	}
}

// beginLocked makes w the writer of the file, just before its first state. A match that does not run yet is held back
// by keeper.start.
func (f *follower) beginLocked(w *writer, tick uint32) {
	k := f.keeper
	k.writer.Store(w)
	k.described.Status, k.described.Anchor = matchfile.GivenUp, k.store.cfg.Anchor
	f.ending = false
	if m := k.match.Load(); m != nil {
		w.released = tick - 1
		m.Limit(w.released)
		if !k.tail {
			m.SetSynced(0)
		}
	}
}

// stop makes the file a marker again.
func (f *follower) stop(m *host.Match) {
	k, w := f.keeper, f.writer
	f.writer = nil
	w.end()
	if w.standby != nil {
		w.standby.stop()
	}
	m.Limit(loop.Solo)
	k.mu.Lock()
	defer k.mu.Unlock()
	k.writer.Store(nil)
	k.described.Status, k.described.Anchor = matchfile.Marker, ""
	k.described.Time = time.Now()
	f.named, f.ending = k.stream.Start(matchfile.AppendMarker(nil, &k.described)), !k.tail
}

// follow is host.Keeper.Follow.
func (f *follower) follow(on bool, heirs []string, again func()) (ready bool) {
	k := f.keeper
	k.mu.Lock()
	f.heirs = heirs
	k.mu.Unlock()
	f.describeHeirs()
	f.wanted.Store(on)
	k.mu.Lock()
	defer k.mu.Unlock()
	if again == nil || f.named <= k.stream.Progress().Synced {
		return true
	}
	f.waiting = append(f.waiting, again)
	f.ring() // the disk may have failed already
	return false
}

// describeHeirs enters the heirs into the description, by their data folders as soon as those are known.
func (f *follower) describeHeirs() {
	k := f.keeper
	k.mu.Lock()
	nodes := f.heirs
	k.mu.Unlock()
	found := k.store.cfg.Inquiry.Folders(nodes...)
	k.mu.Lock()
	defer k.mu.Unlock()
	var heirs []string
	folders := map[string]string{}
	for _, node := range f.heirs {
		folders[node] = f.folders[node] // the roster forgets the folder of a node that is gone
		if i := slices.Index(nodes, node); i >= 0 && found[i] != node {
			folders[node] = found[i]
		}
		heirs = append(heirs, cmp.Or(folders[node], node))
	}
	f.folders = folders
	if slices.Equal(heirs, k.described.Heirs) {
		return
	}
	k.described.Heirs = heirs
	if k.writer.Load() != nil {
		k.described.Time = time.Now()
		f.named = k.stream.Append(matchfile.AppendDescription(nil, &k.described), true)
	}
}

// maintain is called by the keeper's goroutine once a second.
func (f *follower) maintain(m *host.Match) {
	if f.wanted.Load() {
		f.describeHeirs()
	}
	f.settle(m)
}

// diskChanged has settle called if anything waits for the disk.
func (f *follower) diskChanged() {
	f.keeper.mu.Lock()
	defer f.keeper.mu.Unlock()
	if len(f.waiting) > 0 || f.ending {
		f.ring()
	}
}

func (f *follower) ring() {
	select {
	case f.wake <- struct{}{}:
	default: // settle is about to be called
	}
}

// settle ends the waits for the named entry. If the disk has dropped that, it removes the file, which works on a full
// disk. It is called by the keeper's goroutine.
func (f *follower) settle(m *host.Match) {
	k := f.keeper
	k.mu.Lock()
	named, awaited := f.named, len(f.waiting) > 0 || f.ending
	k.mu.Unlock()
	switch p := k.stream.Progress(); {
	case !awaited:
		return
	case p.Synced >= named:
	case p.Failed < named || p.Err == nil:
		return
	case disk.RemoveLog(k.path) != nil || k.store.Exists(k.id): // the stream has just renamed one
		return
	}
	k.mu.Lock()
	ended := f.named == named && f.ending
	if f.named == named {
		f.named, f.ending = 0, false
	}
	if ended {
		m.SetSynced(loop.Solo) // under the lock, because the last call counts; it does not block
	}
	k.mu.Unlock()
	if ended {
		m.Dispatch()
	}
	f.repeat()
}

// repeat has those who wait ask again.
func (f *follower) repeat() {
	f.keeper.mu.Lock()
	waiting := f.waiting
	f.waiting = nil
	f.keeper.mu.Unlock()
	for _, again := range waiting {
		again()
	}
}

// end is called when the match has left. No node becomes an heir any more.
func (f *follower) end() {
	k := f.keeper
	k.mu.Lock()
	k.writer.Store(nil)
	f.named = 0
	k.mu.Unlock()
	f.repeat()
}
