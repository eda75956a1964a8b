package progress

import (
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/game/loop"
)

func TestTeams(t *testing.T) {
	for want, lines := range map[string][]loop.Standing{
		"[{[b] 0} {[a] 1} {[c] 1}]": {{ID: "a", Points: 1}, {ID: "b", Points: 2}, {ID: "c", Points: 1}},
		"[{[a] 1} {[b] 2}]":         {{ID: "a"}, {ID: "bot", Points: 5, Bot: true}, {ID: "b", Points: 9, Left: true}},
		"[{[a b] 0} {[c] 1}]": {{ID: "a", Team: 1, Points: 2}, {ID: "b", Team: 1, Points: 2},
			{ID: "c", Team: 2, Points: 3}},
		"[{[c] 0} {[a] 1} {[d] 2}]": {
			{Team: 2, Points: 9}, {ID: "a", Team: 1, Points: 5}, {ID: "c", Team: 2}, {ID: "d", Team: 2, Left: true},
		},
	} {
		r := Round{Standings: loop.Standings{Scored: true, Lines: lines}}
		if got := fmt.Sprint(r.Teams()); got != want {
			t.Errorf("%s, want %s", got, want)
		}
		if r.Scored = false; r.Teams() != nil {
			t.Error("a game without scores is rated")
		}
	}
}
