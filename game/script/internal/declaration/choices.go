package declaration

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
)

// chooser returns what gives the enums in a random value of a type their declared values, and likewise each json, or
// nil if it has none. To package structs they are any strings, with which no handler would run.
func chooser(t *copying.Type) dynamic.Chooser {
	if !hasEnum(t) {
		return nil
	}
	return func(text []byte, r *game.Rand) []byte { return chooseIn(t, text, r) }
}

func hasEnum(t *copying.Type) bool {
	return t != nil && (t.Kind == copying.Enum || t.JSON || hasEnum(t.Key) || hasEnum(t.Elem) ||
		slices.ContainsFunc(t.Fields, func(f copying.Field) bool { return hasEnum(f.Type) }))
}

// chooseIn returns JSON of a type with random values for its enums.
func chooseIn(t *copying.Type, text []byte, r *game.Rand) []byte {
	var v any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&v) != nil {
		return text
	}
	text, _ = json.Marshal(choose(t, v, r)) // it was decoded
	return text
}

var jsonSamples = []string{`null`, `true`, `-1.5`, `"text"`, `[]`, `[1,"a"]`, `{}`, `{"a":{"b":1}}`}

func choose(t *copying.Type, v any, r *game.Rand) any {
	list, _ := v.([]any)
	object, _ := v.(map[string]any)
	switch t.Kind {
	case copying.String:
		if t.JSON {
			return jsonSamples[r.IntN(len(jsonSamples))]
		}
	case copying.Enum:
		return t.Values[r.IntN(len(t.Values))]
	case copying.Optional, copying.Boxed:
		if v != nil {
			return choose(t.Elem, v, r)
		}
	case copying.List, copying.Array:
		for i := range list {
			list[i] = choose(t.Elem, list[i], r)
		}
	case copying.Map:
		chosen := map[string]any{}
		for _, key := range slices.Sorted(maps.Keys(object)) {
			chosen[choose(t.Key, key, r).(string)] = choose(t.Elem, object[key], r)
		}
		return chosen
	case copying.Struct:
		for _, f := range t.Fields {
			if member, ok := object[f.Member()]; ok {
				object[f.Member()] = choose(f.Type, member, r)
			}
		}
	}
	return v
}
