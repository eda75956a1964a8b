package failover

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cluster/internal/matches/replaycost"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// journalSink is the replica of a match that this node owns: the journal goes out before the guard hears of the tick.
type journalSink struct {
	group  *group
	ready  chan struct{}   // closed when source is set, which takes the header of a match that has started
	source *replica.Source // nil: the match did not start
	def    game.Def
	first  storing

	// owned by the match's goroutine
	deferred bool              // the source holds ticks back
	meter    *replaycost.Meter // nil before the first tick
	settled  bool              // the mode is final, or the match has failed a check, so the meter is done
}

var _ Replica = (*journalSink)(nil)

// Stored implements Replica.
func (r *journalSink) Stored() (on bool, heirs []string) { return r.first.on, r.first.expected }

// Record implements loop.Replica.
func (r *journalSink) Record(rec *journal.Record) {
	if <-r.ready; r.source != nil {
		r.source.Record(rec)
		r.deferred = false
		r.group.log(rec.Tick)
	}
}

// Defer implements loop.DeferringReplica. The guard hears of the tick when it is sent.
func (r *journalSink) Defer(rec *journal.Record) {
	if <-r.ready; r.source != nil {
		r.source.Defer(rec)
		r.deferred = true
	}
}

// State implements loop.StateReplica. It changes between records and state differences as the meter says.
func (r *journalSink) State(c *loop.Core, rec *journal.Record) {
	if rec == nil || r.source == nil || r.settled { // with a record, Record or Defer has waited for the source
		return
	}
	mode := r.source.Mode()
	if mode == replica.Returned || mode == replica.Forced {
		r.settled, r.meter = true, nil
		return
	}
	if mode == replica.Mixed { // the meter begins again afterwards
		r.meter = nil
		r.source.TakeDiffBytes()
		return
	}
	g := r.group
	if r.meter == nil {
		r.meter = replaycost.NewMeter(r.def, c, g.f.cfg.Allowance, changeTo(mode))
	}
	if mode.Differs() {
		r.meter.Spend(r.source.TakeDiffBytes())
	}
	switch change := r.meter.Tick(c, rec, replaycost.Reach(g.ticksReach.Load())); change {
	case replaycost.ToDifferences, replaycost.ToNearby:
		if g.f.host.FailedChecks()[r.def.Name] != nil {
			r.settled, r.meter = true, nil
			return
		}
		r.source.UseDifferences(ModeAfter(change))
		g.inbox.put(event{kind: eventModeChanged})
	case replaycost.ToReplay:
		r.source.UseRecords()
		g.inbox.put(event{kind: eventModeChanged})
	case replaycost.Failed:
		g.f.host.FailCheck(r.def.Name, g.match, r.meter.Err())
		g.inbox.put(event{kind: eventCheckFailed, err: r.meter.Err()})
		r.settled, r.meter = true, nil
	}
}

// ModeAfter returns the mode of a match that has switched to differences by a change.
func ModeAfter(change replaycost.Change) replica.Mode {
	if change == replaycost.ToNearby {
		return replica.Nearby
	}
	return replica.Switched
}

// changeTo is the inverse of ModeAfter.
func changeTo(mode replica.Mode) replaycost.Change {
	switch mode {
	case replica.Switched:
		return replaycost.ToDifferences
	case replica.Nearby:
		return replaycost.ToNearby
	}
	return replaycost.None
}

// Checkpoint implements loop.Replica.
func (r *journalSink) Checkpoint(tick uint32, state []byte) {
	r.CheckpointState(tick, loop.StateOf(state))
}

// CheckpointState implements loop.LazyReplica.
func (r *journalSink) CheckpointState(tick uint32, state *loop.State) {
	if <-r.ready; r.source != nil {
		r.source.CheckpointState(tick, state)
		if r.deferred {
			r.deferred = false
			r.group.log(tick)
		}
	}
}

// begin completes a journalSink.
func (r *journalSink) begin(s *replica.Source) {
	r.source = s
	close(r.ready)
}

// noteReach tells the meter where the ticks of a match that this node owns go.
func (g *group) noteReach(standby string) {
	reach := replaycost.Undecided
	switch same, known := g.f.scheduler.SharesZone(standby); {
	case known && !same:
		reach = replaycost.Far
	case known, standby == "" && g.storing.on:
		reach = replaycost.Near
	}
	g.ticksReach.Store(uint32(reach))
}

// noteMode tells the receivers and the API how the match is replicated by now.
func (g *group) noteMode() {
	if g.source == nil {
		return
	}
	if mode := g.source.Mode(); mode != g.mode {
		g.mode = mode
		g.source.Introduce(g.encodeOrigin())
		g.show()
	}
}

// noteDivergence follows a receiver's request, for which the source has returned err. After a return, the standby has
// begun with a loaded state, so its replay is the check of Save and Load.
func (g *group) noteDivergence(err error) {
	if _, diverged := errors.AsType[*loop.DivergedError](err); diverged && g.mode == replica.Returned {
		g.failedCheck = fmt.Errorf("the standby has loaded the state, and then reached another: %w", err)
		g.f.host.FailCheck(g.running.Config().Game.Name, g.match, g.failedCheck)
	}
	g.noteMode()
}
