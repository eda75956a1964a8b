package controller

import (
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/game"
)

func TestASeriesIsRatedOnceUnlessItsQueueSaysOtherwise(t *testing.T) {
	for _, c := range []struct {
		rating          string
		ofQueue, ofGame int // rounds
		once            bool
	}{
		{"", 5, 0, true}, {"", 0, 3, true}, {"", 2, 1, true}, {"match", 1, 0, true},
		{"", 0, 0, false}, {"", 1, 3, false}, {"", 255, 3, false}, {"round", 5, 3, false}, {"none", 5, 3, false},
	} {
		var p lobby.Proposal
		p.Rules.Rating, p.Rules.Rounds = c.rating, c.ofQueue
		if _, terms := lineupOf(&p, game.Def{Rounds: c.ofGame}); terms.RateOnce != c.once {
			t.Errorf("%+v: the terms are %+v", c, terms)
		}
	}
}
