package store

import "math"

// Rating is a Weng-Lin estimate of a player's skill: a normal distribution.
type Rating struct{ Mu, Sigma float64 }

// The usual constants (25, 25/3, 25/6 and 25/300) times 40, which suits the matchmaker's default skill window of 200.
const (
	scale = 40.0
	beta  = 25 * scale / 6   // spread of one performance
	tau   = 25 * scale / 300 // added uncertainty per round, so that ratings never freeze
	kappa = 0.0001           // a variance shrinks at most by this factor
)

// NewRating is the rating of a player without results.
var NewRating = Rating{25 * scale, 25 * scale / 3}

// rate updates the ratings of teams by the Plackett-Luce model (Weng and Lin, "A Bayesian Approximation Method for
// Online Ranking", 2011, algorithm 4). A lower rank is better; equal ranks are a draw.
func rate(teams [][]*Rating, ranks []int, tau float64) {
	mu, variance := make([]float64, len(teams)), make([]float64, len(teams))
	var c float64
	for i, team := range teams {
		for _, r := range team {
			r.Sigma = math.Hypot(r.Sigma, tau)
			mu[i] += r.Mu
			variance[i] += r.Sigma * r.Sigma
		}
		c += variance[i] + beta*beta
	}
	c = math.Sqrt(c)
	strength := make([]float64, len(teams))
	for i := range teams {
		strength[i] = math.Exp(mu[i] / c)
	}
	field, tied := make([]float64, len(teams)), make([]float64, len(teams)) // of the teams that are not ahead of q
	for q := range teams {
		for i := range teams {
			if ranks[i] >= ranks[q] {
				field[q] += strength[i]
			}
			if ranks[i] == ranks[q] {
				tied[q]++
			}
		}
	}
	for i, team := range teams {
		omega, delta := 1/tied[i], 0.0
		for q := range teams {
			if ranks[q] <= ranks[i] {
				p := strength[i] / field[q]
				omega -= p / tied[q]
				delta += p * (1 - p) / tied[q]
			}
		}
		omega *= variance[i] / c
		delta *= math.Pow(math.Sqrt(variance[i])/c, 3)
		for _, r := range team {
			share := r.Sigma * r.Sigma / variance[i]
			r.Mu += share * omega
			r.Sigma *= math.Sqrt(max(1-share*delta, kappa))
		}
	}
}
