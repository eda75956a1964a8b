package loop

import (
	"errors"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// A match fails if a tick panics whatever it may be spared. An ordinary match ends then. A world halts instead: that
// tick removes its players, and further ticks run without the game, so that the node stores the state and returns the
// saves as it always does. The world then leaves with OverFailed. Its state does not say that it has failed, so
// whoever continues it tries the game again.

// FailedText is what the players of a world that has failed are told, and those who try to enter it.
const FailedText = "this world is closed because of an error in the game: try again later"

// A halted world stays for haltQuiet after the node last had anything to do with it, and for at most maxHalt.
const (
	haltQuiet = 2 * time.Second
	maxHalt   = time.Minute
)

// maxFailure bounds Info.Failure, in bytes.
const maxFailure = 512

// failure is how a match has failed. Owned by the match's goroutine.
type failure struct {
	why    string // "": it has not
	halted bool
	tick   uint32 // that failed
	active uint32 // last tick that had an event, while halted
}

// over reports whether a halted world has nothing left to do here.
func (f *failure) over(c *Core) bool {
	if !f.halted {
		return false
	}
	busy := c.pending.AwaitsNode() || c.tick-f.active < ticks(haltQuiet, c.head.Hz)
	return !busy || c.tick-f.tick >= ticks(maxHalt, c.head.Hz)
}

// failureText returns what players are told when the match leaves with OverFailed.
func (m *Match) failureText() string {
	if m.cfg.World {
		return FailedText
	}
	return "the game logic failed repeatedly"
}

// describeFailure returns Info.Failure.
func describeFailure(tick uint32, err error) string {
	why := fmt.Sprintf("tick %d: %v", tick, err)
	if _, panicked := errors.AsType[*panicError](err); panicked {
		why += " at " + placeOf(err)
	}
	return game.CutText(why, maxFailure)
}

// placeOf returns where in the game's code an error has come from, or "".
func placeOf(err error) string {
	if p, ok := errors.AsType[*panicError](err); ok {
		return p.where()
	}
	return ""
}

// fail follows a search that has found no event to blame for an error. It reports whether the match has halted.
func (m *Match) fail(s *search, err error) bool {
	m.cfg.Stats.Failed.Add(1)
	m.failure = failure{why: describeFailure(s.rec.Tick, err), tick: s.rec.Tick, active: s.rec.Tick}
	m.noScores, m.noBots = true, true
	log, event, attrs := m.cfg.Log, errorEvent(err), m.errorAttrs(s.rec.Tick, err)
	switch {
	case s.broken != nil:
		log.Error(event+", and the previous state cannot be restored: the match fails",
			append(attrs, "restore", s.broken)...)
		return false
	case !m.cfg.World || !m.canSkip():
		log.Error(event+", and no event caused it: ending the match", attrs...)
		return false
	}
	log.Error(event+", and no event caused it: stopping the world", attrs...)
	_, err = s.attempt([]cause.ID{{Kind: cause.Farewell}})
	if err != nil {
		_, err = s.attempt([]cause.ID{{Kind: cause.Halt}})
	}
	if err != nil {
		log.Error("cannot remove the players of a failed world", m.errorAttrs(s.rec.Tick, err)...)
		return false
	}
	m.failure.halted, m.plan.failed = true, true
	return true
}

// applyHalted is apply for a world that has halted.
func (m *Match) applyHalted(rec *journal.Record) bool {
	if len(rec.Events) > 0 {
		m.failure.active = rec.Tick
	}
	rec.Events = append(m.core.skipEvents([]cause.ID{{Kind: cause.Halt}}, false), rec.Events...)
	m.failure.halted = m.try(rec) == nil
	return m.failure.halted
}

// Halted reports whether the match is a world that has left with OverFailed, and whose Core is intact. It must not be
// called before Done is closed.
func (m *Match) Halted() bool { return m.failure.halted }
