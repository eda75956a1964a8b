package binding

import (
	"errors"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/jsonscan"
)

// NewPartial is New for logic that only reads the rows of an earlier version, and takes no input. What those lack stays
// zero. But a predicted table that has both lost and gained something may have been renamed, and is an error: the logic
// could then mistake whose its elements are.
func NewPartial(m game.Match, local, server []game.Kind, description jsonscan.Value) (*Binding, error) {
	b, err := connect(m, local, server, description, true)
	if err != nil {
		return nil, err
	}
	var predicted map[string]string
	if tree, ok := m.(Structs); ok {
		predicted = tree.PredictedKeys()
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
		if gained, lost := unbound(b.local, p.table), unbound(b.server, p.table); gained != "" && lost != "" {
			return nil, errors.New("the field " + gained + " of " + p.table + " has taken the place of " + lost)
		}
	}
	return b, nil
}

// unbound returns the name of a game's field in a table that the other side lacks, or "".
func unbound(parts []part, table string) string {
	for i := range parts {
		for _, c := range parts[i].columns {
			if parts[i].table == table && c.peer == nil && !strings.HasPrefix(c.name, "$") {
				return c.name
			}
		}
	}
	return ""
}
