package binding

import (
	"errors"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// A Decider is a Predictor outside of a prediction module, which leaves this method out for its size.
type Decider interface {
	// DecidesPrediction reports whether a field decides which elements are predicted.
	DecidesPrediction(kind uint8, field int) bool
}

// NewPartial is New for logic that only reads the rows of an earlier version, and takes no input. What those lack stays
// zero. But it is an error if a predicted table, or a field that decides which of its elements are predicted, may have
// been renamed. In a game on rows, any field may decide that.
func NewPartial(m game.Match, local, server []game.Kind, description jsonscan.Value) (*Binding, error) {
	b, err := connect(m, local, server, description, true)
	if err != nil {
		return nil, err
	}
	var predicted map[string]string
	if tree, ok := m.(Predictor); ok {
		predicted = tree.PredictedKeys()
	}
	every := func(uint8, int) bool { return true }
	decides := every
	if tree, ok := m.(Decider); ok {
		decides = tree.DecidesPrediction
	}
	for i := range b.local {
		p := &b.local[i]
		if _, ok := predicted[p.Name]; predicted != nil && (!ok || p.Name == "state") {
			continue
		}
		for k := range b.server {
			if other := &b.server[k]; len(p.peers)+len(other.peers) == 0 {
				return nil, errors.New(p.table + " has taken the place of " + other.table)
			}
		}
		gained, lost := unbound(b.local, p.table, decides), unbound(b.server, p.table, every)
		if gained != "" && lost != "" {
			return nil, errors.New("the field " + gained + " of " + p.table + " has taken the place of " + lost)
		}
	}
	return b, nil
}

// unbound returns the name of a game's field in a table that counts and that the other side lacks, or "".
func unbound(parts []part, table string, counts func(kind uint8, field int) bool) string {
	for i := range parts {
		for _, c := range parts[i].columns {
			if parts[i].table == table && c.peer == nil && !strings.HasPrefix(c.name, "$") && counts(uint8(i), c.index) {
				return c.name
			}
		}
	}
	return ""
}
