//go:build !wasip1

package structs

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/finding"
)

// StateFindings implements inspect.Match.
func (m *match) StateFindings() (list []finding.Finding) {
	l := m.rules.Def.Language
	for _, t := range m.layout.root.children {
		kept := slices.ContainsFunc(m.kept, func(f field) bool { return f.node == t.of })
		if !kept || t.of.kind != reflect.Slice || t.key == nil || t.keyIsID {
			continue
		}
		if player := t.repeatedKey(m.state); player != 0 {
			list = append(list, finding.Finding{
				Rule: "rejoin", Symbol: m.layout.symbolAt(t.path),
				Problem: fmt.Sprintf("%s is kept between rounds, and has player %d twice",
					l.Path(strings.TrimSuffix(t.path, "[]")), player),
				Consequence: l.Name("Join") + " runs for everybody in each round, so every round adds another copy of " +
					"each player",
				Fix: l.Choose("in Join, append", "in join, add") +
					" an element only if the list has none for that player",
			})
		}
	}
	return list
}

// OwnerFindings implements inspect.Match.
func (m *match) OwnerFindings() []finding.Finding {
	l := m.rules.Def.Language
	for _, t := range m.layout.root.children {
		if t.players == nil {
			continue
		}
		if player := t.repeatedPlayer(m.state); player != 0 {
			return []finding.Finding{{
				Rule: "own-element", Symbol: m.layout.symbolAt(t.path),
				Problem: fmt.Sprintf("%s has two own elements of player %d",
					l.Path(strings.TrimSuffix(t.path, "[]")), player),
				Consequence: "only one of them has their save and their point of view",
				Fix: "remove the first when you add the second, or give one a " +
					l.Choose("variant that is not tagged player", "class without .player()"),
			}}
		}
	}
	return nil
}

// repeatedPlayer returns the lowest player who has two own elements in a table of the state itself, or 0.
func (t *table) repeatedPlayer(state unsafe.Pointer) (repeated uint32) {
	seen := map[uint32]bool{}
	t.eachIn(state, func(e entry) {
		player := cursor{{value: state}, e}.player(t.players)
		if player != 0 && seen[player] && (repeated == 0 || player < repeated) {
			repeated = player
		}
		seen[player] = true
	})
	return repeated
}

// repeatedKey returns a number that identifies two elements of a table, or 0.
func (t *table) repeatedKey(parent unsafe.Pointer) (repeated uint64) {
	seen := map[uint64]bool{}
	t.eachIn(parent, func(e entry) {
		key := t.identify(e, 0)
		if seen[key] && repeated == 0 {
			repeated = key
		}
		seen[key] = true
	})
	return repeated
}
