package contest

import (
	"encoding/json"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Terms are what a queue has made a match for. Their JSON form is part of the saved state. They must not be changed.
type Terms struct {
	Teams   []int             `json:"teams,omitempty"`   // the seats of each
	Roles   map[string]int    `json:"roles,omitempty"`   // the seats of a team, by role
	Choices map[string]string `json:"choices,omitempty"` // on which the players have agreed

	Unrated  bool `json:"unrated,omitempty"`
	RateOnce bool `json:"rate_once,omitempty"` // for all rounds together; see loop.Info.Earlier
}

// SeatsToFill returns Contest.Seats.
func SeatsToFill(t Terms, optional bool) (n int) {
	for k := 0; optional && len(t.Teams) > 1 && k < len(t.Teams); k++ {
		n += t.Teams[k]
	}
	return n
}

// Plan gives a new match its lineup, whose players have queued under a minimum version of the client.
func (s *State) Plan(f journal.Format, entries game.Lineup, terms Terms, admittedClient uint32) {
	if behavior.ClientLockouts.In(f) {
		s.admittedClient = admittedClient
	}
	if len(entries) == 0 || !behavior.Lineups.In(f) {
		return
	}
	text, _ := json.Marshal(terms) // numbers and strings encode
	s.terms, s.termsJSON = terms, string(text)
	for _, e := range entries {
		s.lineup.Expect(e, 0)
	}
	s.original = string(s.appendLineup([]byte(originalKey)))
}

// HasLineup reports whether the match is from a queue.
func (s *State) HasLineup() bool { return s.lineup.Exists() }

// Lineup returns the lineup or nil, without copying it. It must not be changed.
func (s *State) Lineup() game.Lineup { return s.lineup.Entries() }

// Terms returns those of the lineup.
func (s *State) Terms() Terms { return s.terms }

// RevertLineup puts back an earlier result of Lineup. It follows the Load that undoes a failed tick, because without
// behavior.FullLineup that can only infer the lineup.
func (s *State) RevertLineup(entries game.Lineup) { s.lineup = hosting.NewLineup(entries) }

// Assign notes that a queue has given a player a seat. With awaited, they are absent from the round unless they come.
func (s *State) Assign(t *Tick, e game.Entry, awaited bool) {
	if awaited && t.Head.HasStore() {
		s.addLeaver(t, Standing{ID: e.ID, Name: e.Name, Team: e.Team, Bot: e.Bot, Left: true, Unscored: true,
			Absent: true})
	}
	if s.lineup.Exists() {
		e.Replacement = true
		s.lineup.Expect(e, t.N)
	}
}

// SetTeam notes a player's new team.
func (s *State) SetTeam(p game.Player) { s.lineup.SetTeam(p) }

// Rename follows a change of a player's name.
func (s *State) Rename(p game.Player) { s.lineup.Rename(p) }

// CallOff follows the end of a round, or of the whole match, that the game has called off. running says that the round
// was running until then.
func (s *State) CallOff(t *Tick, running, wholeMatch bool) {
	t.calledOff = t.calledOff || running
	if t.Stopped && s.lineup.Exists() && (wholeMatch || t.calledOff && t.Round == 1) {
		s.calledOff = true
	}
}

// disconnect tells the lineup that a player has been away or gone since a tick.
func (s *State) disconnect(t *Tick, p game.Player, status game.Status, tick uint32) {
	if !s.lineup.Exists() {
		return
	}
	if slices.Contains(t.Kicked, p.ID) {
		status = game.StatusKicked
	}
	at := hosting.Moment{Tick: tick, Began: t.Since, Hz: t.Head.Hz, Round: t.Round, Rounds: Rounds(t.Head),
		Ended: t.Phase == Ended && tick >= t.Since, HasLeader: t.hasLeader}
	if t.Phase == Ended { // it matters only to InferLineup
		at.Began = t.PreviousEnd + uint32(max(0, t.Head.Pause))
	}
	s.lineup.Disconnect(p, status, at)
}

// maxEarlierLines bounds the lines of State.rounds. The oldest rounds give way.
const maxEarlierLines = 16 * (game.MostSeats + 64)

// keepRound remembers a round of a match that is rated once.
func (s *State) keepRound(round Standings) {
	if !s.terms.RateOnce {
		return
	}
	round.Result, round.Attendance = nil, nil
	s.rounds = append(slices.Clip(s.rounds), round)
	for i, lines := len(s.rounds)-1, 0; i >= 0; i-- {
		lines += 1 + len(s.rounds[i].Lines)
		if lines > maxEarlierLines {
			s.rounds = s.rounds[i+1:]
			return
		}
	}
}
