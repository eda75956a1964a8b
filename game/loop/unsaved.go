package loop

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// errUnsaved fails a tick that has left a save which cannot be written; see cause.Remedy.
var errUnsaved = errors.New("a player's save cannot be written")

// errUnpaid is the same for a game on rows, which says neither what has changed a save nor what it does about a failed
// write. So only a grant is undone whose value may still be in the stored save.
var errUnpaid = fmt.Errorf("%w: a grant was sent, but a player's save is too large", errStateLimit)

// remindEvery is how often a player is told that events wait for their save, however many are tried.
const remindEvery = time.Minute

// checkSaves is called after a tick was applied.
func (m *Match) checkSaves() error {
	c := m.core
	switch {
	case !m.canSkip() || m.faults.unpreventable == c.tick:
	case len(c.causes.Faults) > 0:
		return errUnsaved
	case len(c.cur.saves.Oversized()) > 0 && c.pending.SentGrantFrom(c.tick, c.cur.saves.Oversized()):
		return errUnpaid
	case c.cur.saves.Dropped() != 0 && slices.ContainsFunc(c.cur.events, isCommand):
		return errYielded
	}
	return nil
}

// remedy follows a run that has failed with errUnsaved. It returns the events to decline, and whether the next run will
// differ even without those.
func (s *search) remedy(many bool) (culprits []cause.ID, differs bool) {
	tracker := &s.m.core.causes
	before := len(tracker.Watched) + len(s.removed)
	r := tracker.Remedy(many || len(tracker.Faults) > exactRuns)
	for _, f := range r.Decline {
		culprits, s.unsaved[f.Event] = append(culprits, f.Event), f
	}
	for _, f := range r.Remove {
		if s.m.core.saves.LeaveWaits(f.Player) { // Step never waits, so the game does without that leave
			id := cause.ID{Kind: cause.Leave, Player: f.Player}
			culprits, s.unsaved[id] = append(culprits, id), f
			continue
		}
		leaves := func(e journal.Event) bool {
			return e.Player == f.Player && (e.Kind == game.EventLeave || e.Kind == journal.EventKick)
		}
		if !slices.ContainsFunc(s.events, leaves) {
			leave := journal.Event{Kind: game.EventLeave, Player: f.Player, Data: []byte(f.Reason.Error())}
			s.events, s.removed = append(slices.Clip(s.events), leave), append(s.removed, f)
		}
	}
	return culprits, len(tracker.Watched)+len(s.removed) > before
}

// withReasons returns skips as a record has them: with a reason before each event that is declined.
func (s *search) withReasons(skips []cause.ID) (list []cause.ID) {
	const room = 1 << 20 // bytes of the state, for the events that would wait
	for _, id := range s.m.core.causes.CanWait {
		s.canWait[id] = s.m.before.Len()-s.m.core.diagnostics.size() < journal.MaxState-room
	}
	s.replies = s.replies || s.m.core.causes.Replies
	for _, id := range skips {
		if f, unsaved := s.unsaved[id]; unsaved && s.waitsForSave(f) {
			if f.Event.Kind != 0 { // else it is a leave that cannot wait, and is skipped
				list = append(list, f.Reason.For(f.Player))
			}
		} else if unsaved {
			if (f.Grant || s.canWait[id]) && s.rec.Tick < s.m.faults.toldUntil[f.Player] {
				f.Player = 0
			}
			list = append(list, f.Reason.For(f.Player))
		} else if s.canWait[id] {
			list = append(list, cause.Panicked.For(0))
		} else if id.Kind == cause.Command && s.mayReply && s.replies {
			list, s.replied = append(list, cause.Panicked.For(0)), true
		}
		list = append(list, id)
	}
	return list
}

// waitsForSave reports whether a fault is one for which events wait until a save is back.
func (s *search) waitsForSave(f cause.SaveFault) bool {
	return f.Reason == cause.SaveYielded && s.m.core.has(behavior.WaitsForSaves)
}

// reportUnsaved follows a search, and returns those of its skips that are due to panics.
func (m *Match) reportUnsaved(s *search, skips []cause.ID) (panicked []cause.ID) {
	for _, f := range s.removed {
		m.core.notify(f.Notice())
		joins := func(e journal.Event) bool { return e.Kind == game.EventJoin && e.Player == f.Player }
		if f.Event.Kind == cause.Join || slices.ContainsFunc(s.events, joins) {
			m.cfg.Stats.Unjoined.Add(1)
		}
	}
	if m.faults.toldUntil == nil {
		m.faults.toldUntil = map[uint32]uint32{}
	}
	told := m.faults.toldUntil
	maps.DeleteFunc(told, func(_, until uint32) bool { return until <= s.rec.Tick })
	for _, id := range skips {
		f, unsaved := s.unsaved[id]
		if !unsaved {
			panicked = append(panicked, id)
			continue
		}
		harmless := id.Kind == cause.Command || id.Kind == cause.Method || f.Grant || s.canWait[id] // refused, or waits
		if s.waitsForSave(f) {
			harmless = id.Kind >= cause.Arrival && id.Kind != cause.Input || m.core.saves.LeaveWaits(id.Player)
		}
		if f.Reason != cause.SaveYielded || !harmless {
			m.core.notify(f.Notice())
		}
		if (f.Grant || s.canWait[id]) && told[f.Player] == 0 {
			told[f.Player] = s.rec.Tick + ticks(remindEvery, m.cfg.Hz)
		}
		if p := m.core.find(id.Player); p != nil && id.Kind >= cause.Command { // which may cost runs in every tick
			if m.faults.players[p.number] += max(1, s.spent/len(skips)); m.faults.players[p.number] >= maxFault {
				_ = m.Remove(p.who.ID, f.Reason.Error()) // if the inbox is full, the next time
			}
		}
	}
	return panicked
}
