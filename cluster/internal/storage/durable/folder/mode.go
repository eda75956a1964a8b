package folder

import (
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/replaycost"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// replays passes a tick to the standby, and reports whether it may be stored as a record. Unless it says
// otherwise, all of this file belongs to the match's goroutine.
func (w *writer) replays(c *loop.Core, rec *journal.Record) bool {
	switch {
	case w.follower != nil:
		return w.replaysInCluster(c, rec)
	case rec == nil && w.def.Exact && !w.diverges() && !storage.TurnBased(c):
		w.meter = replaycost.NewMeter(w.def, c, w.store.cfg.Failover.Allowance(), replaycost.None)
		w.useRecords(replica.Replayed)
	case rec == nil:
		w.show(replica.Forced)
	case w.standby != nil && w.diverges():
		w.meter = nil
		w.useDifferences(replica.Forced)
	case w.meter != nil:
		w.measure(c, rec)
	}
	return w.standby != nil && w.standby.follow(c, rec)
}

// verifyAfter is the number of seconds without a standby after which a node in a cluster verifies records itself. A
// match that has just started or failed over usually has one by then, and is spared the load of a copy.
const verifyAfter = 5

// replaysInCluster stores a tick as the match is replicated.
func (w *writer) replaysInCluster(c *loop.Core, rec *journal.Record) bool {
	var p host.Protection
	if m := w.match.Load(); m != nil {
		p, _ = m.Protection()
	}
	records := p.Epoch != 0 && (p.Mode == replica.Replayed || p.Mode == replica.Returned) &&
		!w.diverges() && !storage.TurnBased(c)
	w.alone++
	if p.Standby != "" {
		w.alone = 0
	}
	switch verifies := records && w.alone > verifyAfter*uint32(c.Header().Hz); {
	case verifies && w.standby == nil:
		w.useRecords(p.Mode)
	case !verifies && w.standby != nil:
		w.useDifferences(p.Mode)
		return false
	}
	return records && (w.standby == nil || w.standby.follow(c, rec))
}

// diverges reports whether the replay of any match of the game has led to another state.
func (w *writer) diverges() bool {
	_, found := w.store.inexact.Load(w.game)
	return found
}

// measure changes between records and state differences as the meter says.
func (w *writer) measure(c *loop.Core, rec *journal.Record) {
	host, stats := w.store.cfg.Host, w.store.cfg.Failover.ReplicaStats
	switch change := w.meter.Tick(c, rec, replaycost.Disk); change {
	case replaycost.ToDifferences, replaycost.ToNearby:
		if host.FailedChecks()[w.game] != nil {
			w.meter = nil
			return
		}
		stats().Switched.Add(1)
		w.useDifferences(failover.ModeAfter(change))
	case replaycost.ToReplay:
		w.meter = nil
		stats().Returned.Add(1)
		w.useRecords(replica.Returned)
	case replaycost.Failed:
		w.failCheck(w.meter.Err())
		w.meter = nil
	}
}

// useRecords begins a replay. Ticks are stored as differences until it has loaded the state after the tick at hand.
func (w *writer) useRecords(mode replica.Mode) {
	w.standby = newStandby(w.id, w.def, w.store.cfg.Failover.ReplicaStats())
	go w.verify(w.standby, mode)
	w.show(mode)
}

// useDifferences ends the replay, from the tick at hand on.
func (w *writer) useDifferences(mode replica.Mode) {
	w.standby.stop()
	w.standby = nil
	w.defers = false // unverified ticks wait for this state
	w.show(mode)
}

// show has the next release tell the API how the match is protected.
func (w *writer) show(mode replica.Mode) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.mode, w.reported = mode, false
}

// failCheck reports that the game's Save and Load do not restore the match. Any goroutine.
func (w *writer) failCheck(err error) {
	w.store.cfg.Host.FailCheck(w.game, w.id, err)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failure, w.reported = err, false
}

// verify is the standby's goroutine. A replay can agree by chance, so one difference counts for all matches of a game.
func (w *writer) verify(s *standby, mode replica.Mode) {
	verified := func(tick uint32) {
		w.mu.Lock()
		w.verified = max(w.verified, tick)
		awaited := w.cleared > w.released
		w.mu.Unlock()
		if awaited {
			w.release()
		}
	}
	var err error
	run := func(watch *loop.Watch) { err = s.run(watch, w.done, verified) }
	if h := w.store.cfg.Host; !h.Watches(w.game) {
		run(nil)
	} else if h.Contain(w.id, "copy for the disk", host.HangTime, run) != nil {
		return // its jobs stay in the queue, so ticks are stored as differences
	}
	w.mu.Lock()
	ended := w.ended
	w.mu.Unlock()
	if err == nil || ended { // nothing waits for a replay that outlasts its match, so its engines may have been stopped
		return
	}
	s.stats.Diverged.Add(1)
	_, known := w.store.inexact.LoadOrStore(w.game, true)
	if mode == replica.Returned { // the replay has begun with a loaded state
		w.failCheck(err)
	} else if !known {
		w.store.cfg.Host.NoteDivergence(w.game, w.id, err)
		w.store.cfg.Log.Warn("the game sets Def.Exact but is not deterministic: storing state differences instead",
			"game", w.game, "match", w.id, "err", err)
	}
}
