package contest

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// A release that raises game.Def.MinClient can lock players out of a match from a queue. Clients state their own
// version, so being refused proves nothing. Instead, the match notes that its minimum has risen, and excuses those who
// do not get past it at once.

// NeedsMinClient reports whether a minimum has to be journaled, as it is not that under which the players were
// admitted.
func (s *State) NeedsMinClient(f journal.Format, version uint32) bool {
	return version != s.admittedClient && s.lineup.Exists() && behavior.ClientLockouts.In(f)
}

// ChangeMinClient applies a journal.EventMinClient. With a long seat hold, players have the time to update.
func (s *State) ChangeMinClient(t *Tick, version uint32) {
	if version > s.admittedClient && !t.casual() {
		s.alignAttendance(t, s.lineup.Entries())
		for i := range s.attendance {
			a := &s.attendance[i]
			a.Unchecked = a.Unchecked || !a.Left
		}
	}
	s.admittedClient = version
}

// Admit follows a player's first message on a later connection. Their client has passed the minimum.
func (s *State) Admit(p game.Player) {
	if a := s.attendanceOf(p); a != nil {
		a.Unchecked = false
	}
}

// lockedOut reports whether a release may have kept a player from the contest.
func (c Contest) lockedOut(a Attendance) bool {
	return a.Part != PartNone && (a.LockedOut || a.Unchecked && !a.Finished && (a.Left || c.Over))
}
