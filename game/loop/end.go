package loop

import (
	"io"
	"math"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game/internal/finale"
)

// finish ends a match whose core has stopped or failed. With a gate that waits until the end was released: nobody is told of one that a
// successor would not know.
func (m *Match) finish(why Outcome, text string) {
	m.noScores = m.noScores || why == OverFailed // the state is undefined
	m.noBots = m.noBots || why == OverFailed
	if m.core.finale.On() && m.stopBy.Load() != 0 { // the wait for services has used up its patience
		m.stopBy.Store(int64(time.Since(m.began) + patience))
	}
	if m.gate != nil {
		if why == OverFailed {
			m.gate.frame, m.gate.overtaken = nil, nil // their messages are in the state that failed
		}
		if !m.settle() {
			m.abandon()
			return
		}
	}
	facts := m.core.finaleFacts()
	grants := facts.Pending.UnhandledRefusals()
	if !m.cfg.World || why == OverFinished { // else its state is kept
		grants = finale.LastGrants(facts)
		m.reportNotices(append(finale.Unfinished(facts, m.core.now(), true), m.core.finale.Unanswered(facts)...))
	}
	m.outcome = why
	last := m.describe()
	last.Pending.Calls = append(grants, last.Pending.Calls...)
	m.publish(last, partState)
	m.outlet.until(math.MaxUint32) // of the tick that failed
	refusal := RefusedOver
	if why == OverFailed && m.cfg.World {
		refusal = RefusedFailed
	}
	for _, s := range m.plan.joined { // by the tick that failed
		if s.link != nil {
			m.sink.Refused(s.link, refusal)
		}
	}
	m.sendFinal()
	m.close(text, refusal)
}

// settle waits until the last tick may leave. It reports false if it never will.
func (m *Match) settle() bool {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		if m.flush() == m.gate.recorded {
			return true
		}
		if !m.wait(timer) {
			return false
		}
	}
}

// abandon ends the match here only: it was retired, or the node stops and nobody confirms its last ticks. What was not
// released is dropped.
func (m *Match) abandon() {
	why, text := OverShutdown, "the node stopped"
	if r := m.retired.Load(); r != nil {
		why, text = r.why, r.text
	}
	released := m.flush()
	if m.gate != nil {
		m.gate.drop()
	}
	for _, s := range m.plan.joined { // by a tick that failed
		if s.link != nil {
			m.sink.Refused(s.link, RefusedMoved)
		}
	}
	m.outcome = why
	last := *m.Info()
	stored := m.core.pending.UpTo(released, last.Pending) // a tick that only saves has no Info of its own
	last.Outcome, last.Pending.Rounds, last.Pending.Saves = why, stored.Rounds, stored.Saves
	if len(last.Pending.Calls) == 0 && !m.cfg.World { // see publishFirst; no payment may leave without its grant
		last.Pending.Saves = slices.DeleteFunc(last.Pending.Saves, m.core.pending.HasPayment)
	}
	m.publish(&last, 0)
	m.close(text, RefusedMoved)
}

// close refuses those who have only just asked to come in, tells everybody that the match is over, and completes the recording.
func (m *Match) close(text string, refusal Refusal) {
	for _, it := range m.inbox.close() {
		if it.kind == itemAttach {
			m.sink.Refused(it.link, refusal)
		} else if it.reply != nil {
			it.reply <- Reply{Err: ErrOver}
		}
	}
	m.failReplies()
	m.closeTopics()
	m.closeTap()
	m.sink.Over(m.outcome, text)
	last := m.core
	if m.outcome == OverFailed || m.hung {
		last = nil
	}
	if err := m.rec.close(last, text); err != nil {
		m.cfg.Log.Error("recording failed", "match", m.cfg.ID, "err", err)
	}
	if c, ok := m.cfg.Record.(io.Closer); ok {
		if err := c.Close(); err != nil {
			m.cfg.Log.Error("recording failed", "match", m.cfg.ID, "err", err)
		}
	}
}
