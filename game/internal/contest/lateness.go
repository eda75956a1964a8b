package contest

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

// A player who connects more than game.ArrivalSeconds after the first has missed nothing, unless somebody has scored
// or gone by then, or the seat hold has passed.

// mayStillCome reports whether others wait for a player, who has missed nothing so far.
func (s *State) mayStillCome(t *Tick, a *Attendance) bool {
	awaited := a.late() && !a.Came && !a.Left && a.Missed > 0 && a.Missed <= t.Head.SeatHold
	return awaited && t.has(behavior.ForgivenLateness) && t.Round == 1 && t.Phase != Ended && !s.anybodyScored(t)
}

// playedBy returns the ticks played so far, as they count for a player. Their own lateness earns them no longer
// absence, and does not shorten that of those who have waited.
func (s *State) playedBy(t *Tick, a *Attendance, e *game.Entry) uint32 {
	if !t.has(behavior.ForgivenLateness) || a.Part != PartFull || !a.Came {
		return s.played
	}
	return min(s.played, t.N-e.Came+t.seconds(game.ArrivalSeconds))
}

// anybodyScored reports whether any player or team has points, or a final score. It asks the game once a tick.
func (s *State) anybodyScored(t *Tick) bool {
	if t.scored == nil {
		table, _ := s.askScores(t)
		t.scored = new(slices.ContainsFunc(table, func(x game.Score) bool { return x.Points != 0 }) ||
			slices.ContainsFunc(s.attendance, func(a Attendance) bool { return a.Finished }))
	}
	return *t.scored
}

// markTooLate has those count as late after all who came when somebody had gone. That is not stored, because the one
// who has gone may have only lost their connection, and return.
func (f *Facts) markTooLate(list []Attendance, entries game.Lineup) {
	if !f.has(behavior.ForgivenLateness) || f.casual() || f.optional() {
		return
	}
	gone := uint32(present)
	for _, a := range list {
		if a.Came && a.Part == PartFull && a.Away != 0 && !a.late() && !a.Finished {
			gone = min(gone, a.Away)
		}
	}
	deadline := max(gone, firstArrival(entries, f.N)+f.seconds(game.ArrivalSeconds))
	for a, e := range withEntries(list, entries) {
		if a.Part == PartFull && e.Came > deadline {
			a.Away, a.Left = 1, true
		}
	}
}

// firstArrival returns the tick in which the first player has come, or end if none has by then.
func firstArrival(lineup game.Lineup, end uint32) uint32 {
	for _, e := range lineup {
		if e.Came != 0 {
			end = min(end, e.Came)
		}
	}
	return end
}
