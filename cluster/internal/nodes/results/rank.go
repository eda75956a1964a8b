package results

import "github.com/overtime-server/overtime/cluster/internal/base/vocab"

// Rank is what decides between two results of one match. The zero value counts as a real result.
type Rank struct {
	Outcome string `json:"outcome,omitempty"`
	Tick    uint32 `json:"tick,omitempty"`
}

// rankOf returns the rank of a result.
func rankOf(m vocab.Match) Rank { return Rank{m.Outcome, m.Tick} }

// Lost reports whether the result only says that no node could find the match.
func (r Rank) Lost() bool { return r.Outcome == vocab.OutcomeLost }

// Beats reports whether a result replaces another one of the same match: a real one beats lost, and otherwise the later
// tick wins.
func (r Rank) Beats(other Rank) bool {
	if r.Lost() != other.Lost() {
		return other.Lost()
	}
	return r.Tick > other.Tick
}

// Rank returns the rank of the result.
func (m Result) Rank() Rank { return rankOf(m.Match) }
