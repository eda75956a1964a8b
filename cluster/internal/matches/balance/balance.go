// Package balance decides which matches leave a busy node, and for where. It is pure.
//
// Each node plans for its own matches, from loads that may be out of date. The receiver confirms each move with
// [Improves] and its true load. No move leaves the receiver busier than the sender, so moves come to an end.
package balance

import (
	"cmp"
	"slices"
)

const (
	// Two nodes count as even while their loads differ by at most slack, or by a tolerance of the higher one.
	slack     = 2
	tolerance = 0.15

	// A round moves one match, and another one for every roundShare matches of the sender.
	roundShare = 100
	// MaxMoves bounds the moves of a round, and those that a node receives at a time.
	MaxMoves = 32
)

// Node is the load of a node: either of its matches, or of its copies.
type Node struct {
	ID    string  `json:"-"`
	Load  float64 `json:"load"` // sum of the weights
	Count int     `json:"count"`
	Limit int     `json:"limit"` // of Count
}

// With returns the node after a match has come, with n = 1, or gone, with n = -1.
func (x Node) With(n int, weight float64) Node {
	x.Load, x.Count = x.Load+float64(n)*weight, x.Count+n
	return x
}

// Match is a match that may move.
type Match struct {
	ID     string
	Weight float64 // at least 1
	Sender string  // the node that has moved it here for balance, and never gets it back; may be ""
	// Cost ranks the move to a node among those of the same weight. It is negative if the match cannot go there.
	Cost func(to string) int
}

// Move sends a match to a node.
type Move struct {
	Match, To string
	From      Node // the sender, after the earlier moves of the round
}

// Uneven reports whether one load is so far above another that moves are worth their cost.
func Uneven(high, low float64) bool { return high-low > max(slack, tolerance*high) }

// Improves reports whether a match should move. Like the placement of new matches, it aims at equal loads, so the two
// never work against each other. But it fills no node to a larger share of its limit than the sender has.
func Improves(from, to Node, weight float64) bool {
	sender, receiver := from.With(-1, weight), to.With(1, weight)
	switch {
	case receiver.Count > to.Limit:
		return false
	case from.Count > from.Limit: // after a failover
		return true
	case to.Limit < from.Limit && int64(receiver.Count)*int64(from.Limit) > int64(sender.Count)*int64(to.Limit):
		return false
	}
	return Uneven(from.Load, to.Load) && receiver.Load <= sender.Load
}

// Plan returns the moves of one round. Each takes the largest match that helps to the node with the lowest load. Among
// equals, the order of the arguments decides.
func Plan(from Node, others []Node, matches []Match) (moves []Move) {
	others, matches = slices.Clone(others), slices.Clone(matches)
	for range min(MaxMoves, 1+from.Count/roundShare) {
		slices.SortStableFunc(others, func(a, b Node) int { return cmp.Compare(a.Load, b.Load) })
		match := -1
		to := slices.IndexFunc(others, func(to Node) bool {
			match = pick(from, to, matches)
			return match >= 0
		})
		if to < 0 {
			break
		}
		m := matches[match]
		moves = append(moves, Move{m.ID, others[to].ID, from})
		from, others[to] = from.With(-1, m.Weight), others[to].With(1, m.Weight)
		matches = slices.Delete(matches, match, match+1)
	}
	return moves
}

// pick returns the index of the best match to move, or -1.
func pick(from, to Node, matches []Match) int {
	best, weight, cost := -1, 0.0, 0
	for i, m := range matches {
		if m.Weight < weight || m.Weight == weight && cost == 0 || !Improves(from, to, m.Weight) {
			continue
		}
		if c := m.Cost(to.ID); c >= 0 && m.Sender != to.ID && (m.Weight > weight || c < cost) {
			best, weight, cost = i, m.Weight, c
		}
	}
	return best
}
