package contest

import (
	"cmp"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// A match without behavior.FullLineup must have the same hashes on v0.5.0, which does not follow the lineup. It saves
// the lineup as it was before the first tick, and whoever loads it infers the rest from the seats and the standings.
// That forgets replacements who left in earlier rounds, and exact ticks. The game cannot see the lineup then.

// originalKey precedes that lineup in the list of kicked players, the only place in which v0.5.0 keeps bytes that mean
// nothing to it. No player's id has a space.
const originalKey = "lineup "

// OriginalLineup returns what a match of a format saves as its oldest kicked player, or "".
func (s *State) OriginalLineup(f journal.Format) string {
	if behavior.FullLineup.In(f) {
		return ""
	}
	return s.original
}

// DropOriginalLineup has it give way, as the oldest of a full list does.
func (s *State) DropOriginalLineup() { s.original = "" }

// IsOriginalLineup reports whether the oldest kicked player of a loaded state is an OriginalLineup.
func IsOriginalLineup(f journal.Format, id string) bool {
	return !behavior.FullLineup.In(f) && strings.HasPrefix(id, originalKey)
}

// Traces are what the rest of a loaded state says about its players.
type Traces struct {
	Present []game.Player     // and spectators
	Dropped map[uint32]uint32 // by number, the tick since which one of those has been offline
	Entered uint32            // the last player number given
	Latest  Standings         // the newest round that waits for the store, if any
}

// InferLineup follows the loading of a state that has an OriginalLineup. It reports false if that is malformed.
func (s *State) InferLineup(f Facts, original string, traces Traces) bool {
	r := codec.NewReader([]byte(original[len(originalKey):]))
	s.loadLineup(&r)
	s.original = original
	t := &Tick{Facts: f, leader: new(false)} // earlier scores are unknown, so players get the benefit of the doubt

	lines := s.leavers
	if traces.Latest.Round == t.Round {
		lines = traces.Latest.Lines
	}
	for _, x := range lines {
		if x.ID != "" && !x.Absent {
			s.inferFromLine(t, x)
		}
	}
	for _, p := range traces.Present {
		s.inferArrival(t, p)
		if !p.Online {
			s.disconnect(t, p, game.StatusAway, traces.Dropped[p.Number])
		}
	}
	s.inferUntraced(t, lines, traces)
	s.lineup.Expire(t.N, t.Head.Hz)
	return !r.Failed()
}

func (s *State) inferArrival(t *Tick, p game.Player) {
	if e := s.lineup.Find(p.ID); e.Status == 0 || e.Replacement {
		s.lineup.Connect(p, max(1, t.Since)) // at the earliest
	} else {
		s.lineup.Connect(p, 1)
	}
}

func (s *State) inferFromLine(t *Tick, x Standing) {
	p := game.Player{ID: x.ID, Name: x.Name, Team: x.Team, Bot: x.Bot}
	s.inferArrival(t, p)
	if x.Final.Tick != 0 {
		s.lineup.Finish(x.ID)
	}
	if x.Left {
		s.disconnect(t, p, game.StatusGone, x.Gone)
	} else {
		s.disconnect(t, p, game.StatusGone, max(t.Since+1, x.Final.Tick))
	}
}

// inferUntraced decides about the original players who have neither a seat nor a line. They have come and gone if so
// many seats have been given up. Otherwise they count as never having come, which costs the others nothing.
func (s *State) inferUntraced(t *Tick, lines []Standing, traces Traces) {
	unexplained := int(traces.Entered)
	for _, p := range traces.Present {
		if p.Spectator {
			unexplained--
		}
	}
	var untraced []game.Player
	for _, e := range s.lineup.Entries() {
		if e.Came != 0 {
			unexplained--
		} else if !slices.ContainsFunc(lines, func(x Standing) bool { return x.ID == e.ID }) {
			untraced = append(untraced, game.Player{ID: e.ID, Name: e.Name, Team: e.Team})
		}
	}
	if unexplained < len(untraced) {
		return
	}
	for _, p := range untraced {
		s.lineup.Connect(p, 1)
		s.disconnect(t, p, game.StatusGone, cmp.Or(t.PreviousEnd, t.Since))
	}
}
