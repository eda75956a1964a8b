// Package contest keeps who takes part in a match, how they have attended it, and what they have scored. It is told the
// facts of each tick, and returns the [Standings] of a round; [Contest.Judge] says who is to blame. It is pure, asks
// nobody but the game, and that only for its scores. Nothing in it is safe for concurrent use.
//
// Invariants of a [State]:
//   - Without a lineup, it has no attendance. With one, Attend gives each person of the lineup an Attendance, in the
//     same order. A list of attendance is nil until then, and that is stored.
//   - A player who has left stays so for the contest, unless the game gives them a final score as they go.
//   - With behavior.KeptLeavers, a round has one line for each leaver. CloseRound empties that list.
//   - A player has at most one reservation, and none while they have a seat.
//   - Nothing that a method has returned is changed later.
//
// When the game is asked for its scores is part of the stored result, since they change within a tick.
package contest

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// State is the contest's part of a match's state. The zero value is that of a new match without a lineup.
type State struct {
	// Of a match from a queue.
	lineup         hosting.Lineup
	terms          Terms
	termsJSON      string
	original       string      // see OriginalLineup
	rounds         []Standings // that have ended, with Terms.RateOnce; never changed in place
	calledOff      bool        // the match
	attendance     []Attendance
	played         uint32    // ticks of the contest in which somebody was connected
	admittedClient uint32    // the minimum version under which the players were admitted; see lockout.go
	refusals       []Refusal // see replaced.go; never changed in place

	// Of a match with a store.
	leavers []Standing // of the current round, and its final lines
	carried carried

	reservations []Reservation // of any match
	options      []options     // likewise; the oldest first

	index  map[string]int // into attendance, by id; derived when it is needed
	scores []game.Score   // memory for the game's score table
}

// Phase is where a match is in its life.
type Phase uint8

// The values are those of loop.Phase.
const (
	Waiting Phase = iota
	Running
	Ended
)

// Facts say where a match stands at some moment of a tick. This package changes none of them.
type Facts struct {
	Head *journal.Header
	Game game.Match

	N           uint32 // of the tick
	Phase       Phase
	Since       uint32 // tick in which the phase began
	Round       uint32 // from 1
	PreviousEnd uint32 // tick in which the round before has ended, or 0

	Paused       bool
	Stopped      bool // no further tick will be applied
	RoundEnded   bool // in this tick
	Intermission bool // the running Step began between rounds

	Kicked []string // ids
}

// A Tick has the Facts, which its owner renews before each call, and what the contest remembers until the tick ends.
// Each tick begins with the zero value.
type Tick struct {
	Facts

	leaving   []leaving
	points    map[uint32]int32 // by player, once somebody has left
	leader    *bool            // see hasLeader
	scored    *bool            // see anybodyScored
	closing   []game.Score     // see KeepScores
	calledOff bool             // the round
	overflow  bool             // see EndTick
}

func (f *Facts) has(b behavior.Behavior) bool { return b.In(f.Head.Format) }

// seconds converts to ticks.
func (f *Facts) seconds(n int) uint32 { return uint32(n * f.Head.Hz) }

// Rounds returns how many rounds a match has, or 0 if there is no limit.
func Rounds(head *journal.Header) uint32 {
	if head.Pause < 0 {
		return 1
	}
	return head.Rounds
}

// Join notes that a player or spectator has come into the match.
func (s *State) Join(t *Tick, p game.Player) {
	s.leavers = slices.DeleteFunc(s.leavers, func(x Standing) bool {
		return x.ID == p.ID && (x.Absent && !p.Spectator || !t.has(behavior.KeptLeavers))
	})
	s.lineup.Connect(p, t.N)
	s.Admit(p)
	s.unreserve(p.ID)
}

// Drop notes that a player has lost their connection.
func (s *State) Drop(t *Tick, p game.Player) { s.disconnect(t, p, game.StatusAway, t.N) }

// Return notes that a player is connected again.
func (s *State) Return(t *Tick, p game.Player) { s.lineup.Connect(p, t.N) }

// Leave notes that a player has lost their seat. Unless they are online, they have dropped in the tick gone. next is
// the number of the next player to join.
func (s *State) Leave(t *Tick, p game.Player, gone, next uint32) {
	s.noteLeaver(t, p, gone, next)
	s.disconnect(t, p, game.StatusGone, t.N)
}

// Postpone has a paused tick not count against those who are expected or away.
func (s *State) Postpone() {
	s.lineup.Postpone()
	for i := range s.leavers { // the order of leaving decides ranks, so they move with those who are away
		x := &s.leavers[i]
		if x.Gone != 0 {
			x.Gone++
		}
		if x.Final.Tick != 0 {
			x.Final.Tick++
		}
	}
}

// NextRound notes that a further round is about to begin. The facts have its number and its game, and still the phase
// before it.
func (s *State) NextRound(t *Tick) {
	s.lineup.NextRound()
	s.attendNextRound(t)
}

// Summary is what a node is shown of a match from a queue. It must not be changed.
type Summary struct {
	Lineup     game.Lineup
	Terms      Terms
	Earlier    []Standings  // the rounds that have ended, with Terms.RateOnce and a store
	CalledOff  bool         // the match
	Attendance []Attendance // of the contest so far; nil without behavior.Attendance
	Refusals   []Refusal
}

// Summary returns the present one.
func (s *State) Summary(t *Tick) Summary {
	return Summary{Lineup: s.lineup.Entries(), Terms: s.terms, Earlier: s.rounds, CalledOff: s.calledOff,
		Attendance: s.attended(t), Refusals: s.refusals}
}
