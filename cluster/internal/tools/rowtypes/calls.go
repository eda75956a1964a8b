package rowtypes

import (
	stdencoding "encoding"
	"encoding/json"
	"reflect"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// declarer is what this package uses of the result of structs.Inspect.
type declarer interface {
	VisitDeclared(visit func(role, name string, t reflect.Type))
	VisitFields(t reflect.Type, visit func(name string, t reflect.Type))
	StateShape() []byte
}

// value is the type of something that is sent as JSON.
type value struct {
	kind    reflect.Kind // arrays count as Slice, and any JSON as Interface
	elem    *value       // of a Slice, Map or Pointer
	name    string       // of a Struct; unique among them
	members []member     // of a Struct
}

type member struct {
	name string // in JSON
	*value
}

type command struct {
	name            string
	argument, reply *value // nil if there is none
}

// calls are the commands, messages and result of a structs game.
type calls struct {
	commands []command
	messages []member
	result   *value
	structs  []*value // each after those that it contains
	note     string   // why there are none

	match declarer
	known map[reflect.Type]*value
	taken names
}

func (c *calls) isEmpty() bool {
	return len(c.commands) == 0 && len(c.messages) == 0 && c.result == nil
}

// newCalls reads the declarations from a match with default settings. Structs get names that are not taken.
func newCalls(def game.Def, taken names) *calls {
	c := &calls{known: map[reflect.Type]*value{}, taken: taken}
	if def.TypeScript == nil {
		return c
	}
	def = def.WithDefaults()
	setup := game.Setup{Seed: 1, Round: 1, Hz: def.Hz, Seats: def.Seats}
	if def.Static != nil {
		setup.Static = def.Static(setup)
	}
	m, err := def.New(setup)
	if err != nil {
		c.note = "State and Calls are missing: no match starts with the default settings: " + quote(err.Error())
		return c
	}
	var ok bool
	if c.match, ok = structs.Inspect(m); !ok {
		return c
	}
	c.match.VisitDeclared(func(role, name string, t reflect.Type) {
		switch role {
		case "command":
			c.commands = append(c.commands, command{name: name})
			if !c.isNothing(t) {
				c.commands[len(c.commands)-1].argument = c.describe(t, name)
			}
		case "reply":
			c.commands[len(c.commands)-1].reply = c.describe(t, name+" answer")
		case "message":
			c.messages = append(c.messages, member{name, c.describe(t, name)})
		case "result":
			c.result = c.describe(t, name)
		}
	})
	return c
}

// isNothing reports whether a command with this argument needs none. The structs of a game in TypeScript are anonymous,
// and have a field for their name, which is not sent.
func (c *calls) isNothing(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	fields := t.NumField()
	if t.Name() == "" && t.NumMethod() == 0 {
		fields = 0
		c.match.VisitFields(t, func(string, reflect.Type) { fields++ })
	}
	return fields == 0
}

// describe names an anonymous struct after hint.
func (c *calls) describe(t reflect.Type, hint string) *value {
	if v := c.known[t]; v != nil {
		return v
	}
	v := &value{kind: t.Kind()}
	c.known[t] = v
	switch {
	case v.kind == reflect.Pointer:
		if v.elem = c.describe(t.Elem(), hint); v.elem.kind == reflect.Pointer || v.elem.kind == reflect.Interface {
			*v = *v.elem // it can be null already
		}
	case t.Implements(reflect.TypeFor[json.Marshaler]()):
		v.kind = reflect.Interface
	case t.Implements(reflect.TypeFor[stdencoding.TextMarshaler]()):
		v.kind = reflect.String
	case v.kind == reflect.Slice || v.kind == reflect.Array:
		v.kind, v.elem = reflect.Slice, c.describe(t.Elem(), hint)
	case v.kind == reflect.Map:
		v.elem = c.describe(t.Elem(), hint)
	case v.kind == reflect.Struct:
		if name, _, _ := strings.Cut(t.Name(), "["); name != "" {
			hint = name
		}
		v.name = c.taken.unique(identifier(pascal(words(hint)), "Value"))
		c.match.VisitFields(t, func(name string, t reflect.Type) {
			v.members = append(v.members, member{name, c.describe(t, hint+" "+name)})
		})
		c.structs = append(c.structs, v)
	}
	return v
}
