//go:build !wasip1

package structs

import "reflect"

// These methods let "overtime types" generate commands and messages for C# and GDScript.

// VisitDeclared reports the types that are sent as JSON. The roles are command, reply (of the command before it),
// message and result.
func (m *match) VisitDeclared(visit func(role, name string, t reflect.Type)) {
	for _, h := range m.rules.Commands {
		visit("command", h.name, h.argument)
		if h.reply != nil {
			visit("reply", h.name, h.reply)
		}
	}
	for _, message := range m.rules.Messages {
		t := reflect.TypeOf(message)
		visit("message", m.messages[t], t)
	}
	if m.rules.Result != nil {
		visit("result", "result", reflect.TypeOf(m.rules.Result))
	}
}

// VisitFields reports the fields of a declared struct that are sent, with their names in JSON.
func (m *match) VisitFields(t reflect.Type, visit func(name string, t reflect.Type)) {
	for _, f := range m.wire[t] {
		visit(f.name, f.typ)
	}
}
