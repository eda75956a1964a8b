package store

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestLeavingAndLosingGainNothing(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		teams, ranks := make([][]Rating, 2+random.IntN(3)), []int{0}
		for i := range teams {
			for range 1 + random.IntN(4) {
				teams[i] = append(teams[i], Rating{2000 * random.Float64(), 30 + 300*random.Float64()})
			}
			if i > 0 {
				ranks = append(ranks, ranks[i-1]+random.IntN(2))
			}
		}
		team := random.IntN(len(teams))
		gain := func(leaves bool) float64 { // of the team's first player
			var sides []side
			for i, ratings := range teams {
				sides = append(sides, side{rank: ranks[i]})
				for _, r := range ratings {
					sides[i].stayed = append(sides[i].stayed, &r)
				}
			}
			s := &sides[team]
			player := s.stayed[0]
			if leaves {
				if s.left, s.stayed = s.stayed[:1], s.stayed[1:]; len(s.stayed) == 0 {
					s.rank = len(sides)
				}
			}
			rate(sides, tau)
			return player.Mu - teams[team][0].Mu
		}
		stays, leaves := gain(false), gain(true)
		if lost := ranks[team] > 0 && ranks[team] == slices.Max(ranks); leaves >= 0 || leaves > stays+1e-9 ||
			lost && stays > 0 {
			t.Fatalf("team %d of %v, ranks %v: staying gives %v, leaving %v", team, teams, ranks, stays, leaves)
		}
	}
}

func TestUnevenTeamsWinWhatTheyRisk(t *testing.T) {
	gain := func(rank int) float64 {
		one, four := side{rank: rank, stayed: []*Rating{new(NewRating)}}, side{rank: 1 - rank}
		for range 4 {
			four.stayed = append(four.stayed, new(NewRating))
		}
		rate([]side{one, four}, tau)
		return one.stayed[0].Mu - NewRating.Mu
	}
	if win, loss := gain(0), gain(1); win <= 0 || math.Abs(win+loss) > 1e-6 {
		t.Errorf("a win gives %v, a loss %v", win, loss)
	}
}

func TestLeaverIsRatedAsLastUnderAllIDs(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		_, err := s.Move(t.Context(), "guest", "account", "Ada")
		check(t, err)
		check(t, s.Apply(t.Context(), &Result{Match: "m", Round: 1, Queue: "q", Left: []string{"guest", "quitter"},
			Teams: []Team{{[]string{"account", "winner", "quitter"}, 0}, {[]string{"loser"}, 1},
				{[]string{"guest"}, 2}},
		}))
		for id, want := range map[string]float64{"winner": 1, "quitter": -1, "loser": 1, "account": -1} {
			if gain := profile(t, s, id).Ratings["q"] - NewRating.Mu; gain*want <= 0 && gain != want {
				t.Errorf("%s gains %v", id, gain)
			}
		}
	})
}

func TestLowestKeepsLowerPoints(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		for round, points := range []int64{50, 30, 40} {
			check(t, s.Apply(t.Context(), &Result{Match: "m", Round: uint32(round), Lowest: []string{"time"},
				Scores: []Score{{"time", "a", points, true}, {"time", "a", points + 1, true},
					{"best", "a", points, true}},
			}))
		}
		if got := profile(t, s, "a").Scores; got["time"] != 30 || got["best"] != 50 {
			t.Errorf("scores %v", got)
		}
	})
}
