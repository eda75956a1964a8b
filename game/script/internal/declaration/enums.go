package declaration

import (
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
)

// Enums returns the values of the enums in all that clients may read or send, by the paths of
// cluster/internal/tools/contract.
func (g *Game) Enums() map[string][]string {
	e := enums{}
	e.add("state", g.State)
	e.add("result", g.Result)
	for _, t := range g.Messages {
		e.add("messages."+dynamic.LowerCamel(dynamic.NameOf(t.Go)), t)
	}
	for _, h := range g.Handlers {
		if h.Role != dynamic.Command {
			continue
		}
		e.add("commands."+h.Name, h.Argument)
		if h.Service != nil {
			e.add("replies."+h.Name, h.Reply)
		} else {
			e.add("replies."+h.Name, h.Result)
		}
	}
	return e
}

// EnumsOf returns the values of the enums in a type, as game.GrantKind.Choices has them.
func EnumsOf(t *copying.Type) map[string][]string {
	e := enums{}
	e.add("", t)
	return e
}

type enums map[string][]string

func (e enums) add(path string, t *copying.Type) {
	if t == nil {
		return
	}
	switch t.Kind {
	case copying.Enum:
		e[path] = t.Values
	case copying.Optional, copying.Boxed:
		e.add(path, t.Elem)
	case copying.List, copying.Array, copying.Map, copying.Collection:
		e.add(path+"{}", t.Key)
		e.add(path+"[]", t.Elem)
	case copying.Struct:
		for _, f := range t.Fields {
			e.add(path+"."+f.Member(), f.Type)
		}
	}
}
