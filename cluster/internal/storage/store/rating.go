package store

import (
	"math"
	"slices"
)

// Rating is a Weng-Lin estimate of a player's skill: a normal distribution.
type Rating struct{ Mu, Sigma float64 }

func (r Rating) points() int { return int(math.Round(r.Mu)) }

// The usual constants (25, 25/3, 25/6 and 25/300) times 40, which suits the matchmaker's default skill window of 200.
const (
	scale = 40.0
	beta  = 25 * scale / 6   // spread of one performance
	tau   = 25 * scale / 300 // added uncertainty per round, so that ratings never freeze
	kappa = 0.0001           // a variance shrinks at most by this factor
)

// NewRating is the rating of a player without results.
var NewRating = Rating{25 * scale, 25 * scale / 3}

// side is a team in a rated round.
type side struct {
	rank         int // 0 is the first; equal ranks are a draw
	stayed, left []*Rating
}

// sides returns the teams of a result, and their players' ratings by owner, which are those of new players. A player
// who is in the result under several ids counts once, at the worst rank.
func (r *Result) sides(owners map[string]string) (sides []side, ratings map[string]*Rating) {
	left, worst := map[string]bool{}, map[string]int{}
	for _, id := range r.Left {
		left[owners[id]] = true
	}
	for _, team := range r.Teams {
		for _, id := range team.Players {
			worst[owners[id]] = max(worst[owners[id]], team.Rank)
		}
	}
	ratings = map[string]*Rating{}
	for _, team := range r.Teams {
		s := side{rank: team.Rank}
		for _, id := range team.Players {
			if id = owners[id]; ratings[id] != nil || team.Rank < worst[id] {
				continue
			}
			if ratings[id] = new(NewRating); left[id] {
				s.left = append(s.left, ratings[id])
			} else {
				s.stayed = append(s.stayed, ratings[id])
			}
		}
		if len(s.stayed)+len(s.left) > 0 {
			sides = append(sides, s)
		}
	}
	return sides, ratings
}

// rate updates ratings by the Plackett-Luce model (Weng and Lin, "A Bayesian Approximation Method for Online Ranking",
// 2011, algorithm 4), with three changes:
//   - Teams are scaled to the same size, because a game with uneven teams is assumed to be balanced for them.
//   - A player who left is rated as if their team had come last.
//   - Those who share the first rank ahead of others lose nothing, and those who share the last gain nothing.
func rate(sides []side, tau float64) {
	n := len(sides)
	members, size := make([][]*Rating, n), 0.0
	last := slices.MaxFunc(sides, func(a, b side) int { return a.rank - b.rank }).rank
	for i, s := range sides {
		members[i] = slices.Concat(s.stayed, s.left)
		size += float64(len(members[i])) / float64(n)
	}
	weight, mu, variance := make([]float64, n), make([]float64, n), make([]float64, n)
	var c float64
	for i := range sides {
		weight[i] = size / float64(len(members[i]))
		for _, r := range members[i] {
			r.Sigma = math.Hypot(r.Sigma, tau)
			mu[i] += weight[i] * r.Mu
			variance[i] += weight[i] * weight[i] * r.Sigma * r.Sigma
		}
		c += variance[i] + beta*beta
	}
	c = math.Sqrt(c)
	strength := make([]float64, n)
	for i := range sides {
		strength[i] = math.Exp(mu[i] / c)
	}
	field, tied := make([]float64, n), make([]float64, n) // of the teams that are not ahead of q
	for q := range sides {
		for i := range sides {
			if sides[i].rank >= sides[q].rank {
				field[q] += strength[i]
			}
			if sides[i].rank == sides[q].rank {
				tied[q]++
			}
		}
	}
	for i, s := range sides {
		omega, omegaIfLast, delta := 1/tied[i], 0.0, 0.0
		for q, other := range sides {
			p := strength[i] / field[q]
			if other.rank <= s.rank {
				omega -= p / tied[q]
				delta += p * (1 - p) / tied[q]
			}
			switch {
			case other.rank < s.rank:
				omegaIfLast -= p / tied[q]
			case other.rank > s.rank:
				omegaIfLast -= strength[i] / (field[q] + strength[i]) / tied[q]
			case q != i:
				omegaIfLast -= p / (tied[q] - 1)
			}
		}
		if s.rank > 0 && s.rank == last {
			omega = min(omega, 0)
		} else if s.rank == 0 && tied[i] < float64(n) {
			omega = max(omega, 0)
		}
		delta *= math.Pow(math.Sqrt(variance[i])/c, 3)
		for k, r := range members[i] {
			if k == len(s.stayed) {
				omega = min(omega, omegaIfLast)
			}
			share := weight[i] * weight[i] * r.Sigma * r.Sigma / variance[i]
			r.Mu += weight[i] * r.Sigma * r.Sigma / c * omega
			r.Sigma *= math.Sqrt(max(1-share*delta, kappa))
		}
	}
}
