//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/json"
)

// This file compares the versions of a save.

// loadedSave is liveSave without its side effect, and nil while the struct lacks the stored save.
func (m *match) loadedSave(player uint32) any {
	if m.playerSave == nil || m.saves.absent[player] || player == m.saves.joining || !m.seated(player) {
		return nil
	}
	return m.playerSave.locate(m.state, player)
}

// balance decodes a save, as JSON or as the image of a live save. It returns nil for one that is neither.
func (m *match) balance(save []byte) (tree any) {
	if m.playerSave != nil {
		value, decode := newOf(m.playerSave.argument), decodeStored
		if bytes.HasPrefix(save, []byte(magic)) {
			decode = Load
		}
		if decode(save, value) != nil {
			return nil
		}
		save, _ = encodeStored(value)
	}
	_ = json.Unmarshal(save, &tree)
	return tree
}

// shrinks reports whether a JSON value has changed other than by higher numbers, and by more elements or members.
func shrinks(before, after any) bool {
	switch was := before.(type) {
	case nil:
	case float64:
		is, _ := after.(float64)
		return is < was
	case []any:
		is, _ := after.([]any)
		for i := range was {
			if i == len(is) || shrinks(was[i], is[i]) {
				return true
			}
		}
	case map[string]any:
		is, _ := after.(map[string]any)
		for name := range was {
			if value, kept := is[name]; !kept || shrinks(was[name], value) {
				return true
			}
		}
	default:
		return before != after
	}
	return false
}
