package loop

import (
	"time"

	"github.com/overtime-server/overtime/game/journal"
)

// A tick is quiet if nobody learns anything of it: it has no events, and its sink has nothing to send. The game is
// stepped as always. But as nothing leaves, nothing needs a release, and the replica may hold the record back until a
// later tick does.

// QuietSink is a Sink that can do without frames in which nothing has changed.
type QuietSink interface {
	// Skip is called by the match's goroutine for a state frame of a tick without events, when no earlier output waits.
	// The tick is not released, so nothing may be sent. If Skip returns true, the frame is dropped. Otherwise Frame is
	// called for it as usual. It must return false at least every MaxQuiet while a player is connected.
	Skip(f *Frame) bool
}

// CalmSink is a QuietSink that also leaves frames out for some players while others are sent them.
type CalmSink interface {
	// Calm reports whether any player could be doing without frames. It is called by the match's goroutine.
	Calm() bool
}

// DeferringReplica is a Replica that can pass quiet ticks on in batches.
type DeferringReplica interface {
	Replica
	// Defer is called instead of Record for a quiet tick. The next call of Record or Checkpoint must pass the deferred
	// ticks on first. That call comes within MaxQuiet, and before the match freezes.
	Defer(rec *journal.Record)
}

// MaxQuiet is the longest time for which a quiet match sends nothing to its players or its replica.
const MaxQuiet = 3 * time.Second

// maxDeferredWork bounds the time that the deferred ticks took. The standby has to step them before it can acknowledge
// the next change.
const maxDeferredWork = 2 * time.Millisecond

// maxMakeUp bounds the time for which players wait while a new owner steps the ticks that were held back.
const maxMakeUp = 100 * time.Millisecond

// quietness tracks the quiet ticks of a match. Owned by the match's goroutine.
type quietness struct {
	sink    QuietSink        // nil: no tick is quiet
	replica DeferringReplica // nil: every tick is recorded at once

	news     bool          // a tick since the last state frame was not quiet
	calm     int           // above 0 if one of the last two state frames was dropped: a heartbeat does not end that
	rows     uint64        // hash of the last state frame, if it was dropped
	deferred uint32        // ticks that the replica holds back
	work     time.Duration // that they took
	spare    uint32        // quiet ticks that do not count towards the grace after a failover
}

// isQuiet decides about the tick that was just applied.
func (m *Match) isQuiet(rec *journal.Record) bool {
	q := &m.quietness
	if q.sink == nil {
		return false
	}
	q.news = q.news || m.hasNews(rec)
	if rec.Tick%uint32(m.cfg.Every) != 0 {
		return q.calm > 0 && !q.news
	}
	skip := !q.news
	if skip {
		m.frame = Frame{Tick: rec.Tick, State: true, Rows: m.rows, core: m.core, lenses: m.lenses}
		before := q.rows
		if q.calm == 2 {
			q.rows = m.rows.Digest()
			m.frame.Same = q.rows == before
		}
		if skip = q.sink.Skip(&m.frame); skip && q.calm < 2 {
			q.rows = m.rows.Digest()
		}
	}
	q.news, q.calm = false, max(0, q.calm-1)
	if skip {
		q.calm = 2
		m.tally.quiet++
	}
	return skip
}

// hasNews reports whether the tick has any output besides rows and messages, or earlier output still waits.
func (m *Match) hasNews(rec *journal.Record) bool {
	c, g := m.core, m.gate
	events := len(rec.Events) > 1 || len(rec.Events) == 1 && !rec.Postpones() // a paused match may be quiet
	if events || len(m.plan.joined) > 0 || m.plan.roster || m.changed(rec) ||
		c.cur.ended || c.stopped || m.plan.owesAnswers() {
		return true
	}
	if len(c.EmittedAfter(c.tick-1)) > 0 || c.changedOutbox() || c.pending.AwaitsStore() ||
		len(m.topics.unreleased) > 0 {
		return true
	}
	return g != nil && (g.frame != nil || len(g.overtaken) > 0 || len(g.queue) > 0 || g.roster)
}

// mayDefer reports whether the replica may hold a quiet tick back.
func (m *Match) mayDefer() bool {
	q := &m.quietness
	// A replica that owes a release gets every tick: a lost acknowledgement is only made up for by the next one.
	return q.replica != nil && q.deferred < ticks(MaxQuiet, m.cfg.Hz) && q.work < maxDeferredWork &&
		m.gate.recorded >= m.wanted.Load() && !m.snapshot.Load() && m.freeze.Load() == nil && m.gate.open()
}

// replicate gives a record to the replica.
func (m *Match) replicate(rec *journal.Record, deferred bool) {
	if q := &m.quietness; deferred {
		q.deferred++
		q.replica.Defer(rec)
	} else {
		q.deferred, q.work = 0, 0
		m.gate.record(rec.Tick) // first: who has the record may release it at once, and then hold
		m.cfg.Replica.Record(rec)
	}
	m.replicateState(rec)
}

// Replicate keeps the replica from holding back the ticks up to one, for a caller that waits for their release. If
// that tick has passed, they go with the next one. Any goroutine.
func (m *Match) Replicate(tick uint32) { raise(&m.wanted, tick) }

// passDeferred has the replica pass on what it holds back. Called between two ticks.
func (m *Match) passDeferred() {
	if q := &m.quietness; q.deferred > 0 {
		q.deferred, q.work = 0, 0
		m.gate.record(m.core.tick)
		if m.infos.due != 0 {
			m.holdInfo()
		}
		m.checkpoint()
	}
}

// spareGrace postpones the drop of players who have not found the new owner yet. A client that is sent no frames and
// does not act notices a frozen owner only when the heartbeat is missing.
func (m *Match) spareGrace(quiet bool) {
	q := &m.quietness
	if q.spare == 0 || m.plan.grace == 0 {
		return
	}
	if sink, ok := m.sink.(CalmSink); quiet || ok && sink.Calm() {
		q.spare--
		m.plan.grace++
	}
}

// makeUp steps the quiet ticks that the previous owner may have held back, so that a failover does not set the match's
// clock back. It stops at the first tick that shows anything, and reports false if the match has failed.
func (m *Match) makeUp() bool {
	if m.quietness.sink == nil || m.cfg.LastTick.IsZero() {
		return true
	}
	before, ok := m.rowsHash()
	for n := ticks(MaxQuiet+time.Second, m.cfg.Hz); ok && n > 0; n-- {
		if m.sched.at(m.sched.next+maxCatchUp) > time.Since(m.began) || m.core.stopped || m.retired.Load() != nil ||
			m.rests() || time.Since(m.began) > maxMakeUp {
			break
		}
		m.sched.next++
		if m.plan.grace != 0 {
			m.plan.grace++
		}
		if !m.step(time.Since(m.began), false) { // not late: it was on time at the previous owner
			return false
		}
		m.tickAt.Store(int64(m.sched.at(m.sched.next - 1)))
		ok = m.core.tick%uint32(m.cfg.Every) != 0 || m.rows.Digest() == before
	}
	return true
}
