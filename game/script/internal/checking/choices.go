package checking

import (
	"bytes"
	"encoding/json"
	"hash/crc32"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/structs"
)

// withChoices gives the enums in random commands and replies their declared values. To package structs they are any
// strings, with which no handler would run.
func withChoices(g Game, o gametest.Options) gametest.Options {
	sim, err := gametest.New(g.Def, game.Setup{Settings: o.Settings})
	if err != nil {
		return o // the check reports it
	}
	match, _ := structs.Inspect(sim.Match)
	arguments := map[string]*copying.Type{}
	for _, h := range g.Declared.Handlers {
		if h.Role == dynamic.Command && hasEnum(h.Argument) {
			arguments[h.Name] = h.Argument
		}
	}
	if len(arguments) > 0 {
		o.Commands = func(r *game.Rand, _ uint32) []byte {
			head, argument, _ := bytes.Cut(match.RandomCommand(r), []byte(" "))
			name, _, _ := bytes.Cut(head, []byte("#"))
			return slices.Concat(head, []byte(" "), chooseIn(arguments[string(name)], argument, r))
		}
	}
	o.Services = map[string]gametest.Service{}
	for _, s := range g.Declared.Services {
		if hasEnum(s.Reply) {
			o.Services[s.Name] = randomService(s, match.RandomReply)
		}
	}
	return o
}

// randomService returns a fake whose reply depends only on the request, so that a recorded version stays as it is.
func randomService(s declaration.Service, reply func(string, *game.Rand) []byte) gametest.Service {
	return func(request []byte) ([]byte, error) {
		r := game.NewRand(uint64(crc32.ChecksumIEEE(request)))
		return chooseIn(s.Reply, reply(s.Name, r), r), nil
	}
}

func hasEnum(t *copying.Type) bool {
	return t != nil && (t.Kind == copying.Enum || hasEnum(t.Key) || hasEnum(t.Elem) ||
		slices.ContainsFunc(t.Fields, func(f copying.Field) bool { return hasEnum(f.Type) }))
}

// chooseIn returns JSON of a type with random values for its enums.
func chooseIn(t *copying.Type, text []byte, r *game.Rand) []byte {
	var v any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if t == nil || decoder.Decode(&v) != nil {
		return text
	}
	text, _ = json.Marshal(choose(t, v, r)) // it was decoded
	return text
}

func choose(t *copying.Type, v any, r *game.Rand) any {
	list, _ := v.([]any)
	object, _ := v.(map[string]any)
	switch t.Kind {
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
			if member, ok := object[f.Tag.Get("json")]; ok {
				object[f.Tag.Get("json")] = choose(f.Type, member, r)
			}
		}
	}
	return v
}
