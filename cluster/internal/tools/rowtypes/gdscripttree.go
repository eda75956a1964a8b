package rowtypes

import (
	"fmt"
	"reflect"
	"strings"
)

// Names that the members of a generated class cannot have.
const (
	gdObjectMembers = `script reference unreference init_ref free get set call callv connect disconnect notification tr
		tr_n to_string script_changed property_list_changed new changed removed is_removed on_add on_remove on_change
		off to_dictionary get_class is_class get_script set_script get_meta set_meta has_meta has_method has_signal
		is_connected emit_signal`
	gdRootMembers = `of latest is_loaded predict stop_predicting check_steps`
)

// gdNames declares the public names of the tree's classes. They are constants, because an inner class cannot have the
// name of a global one, and many projects have a State or a PlayerState.
func gdNames(s *source, t *tree) {
	if t == nil {
		return
	}
	s.line("")
	for _, c := range t.classes {
		s.line("const %s := _%[1]s", c.name)
	}
	for _, e := range t.enums {
		gdEnum(s, e)
	}
}

func gdTree(s *source, m model) {
	t := m.tree
	if t == nil {
		return
	}
	for _, c := range t.classes[:len(t.classes)-1] {
		s.line("\n\n## The struct %s of the state.\nclass _%s extends OvertimeState:", c.goName, c.name)
		gdMembers(s, c, c.members, reserve(gdKeywords, gdObjectMembers))
	}
	members := t.root.members
	if t.me != nil {
		members = append(members[:len(members):len(members)], t.ownElement())
	}
	s.line("\n\n## The state of a match, as a tree.\nclass _%s extends OvertimeStateRoot:", t.root.name)
	gdMembers(s, t.root, members, reserve(gdKeywords, gdObjectMembers, gdRootMembers))
	open := func(method, doc string, latest bool) {
		s.line("\n\t## %s\n\tstatic func %s(_game: OvertimeMatch) -> _%s:", doc, method, t.root.name)
		s.line("\t\treturn _game._open_tree(GAME_NAME, _%s, %t)", t.root.name, latest)
	}
	open("of", "Returns the state to draw: interpolated, and predicted if that is turned on.", false)
	open("latest", "Returns the newest state, as the server has sent it.", true)
	if t.me == nil || len(m.input) == 0 {
		return
	}
	s.line("\n\t## Predicts [member me]. [code]step(me, before, input)[/code] does what the game does in one tick.")
	s.line("\tfunc predict(_function: Callable) -> void:\n\t\t_predict(_function, _%s)", t.input)
	s.line("\n\t## Checks a step function; see [OvertimeStepVectors].")
	s.line("\tstatic func check_steps(_json: String, _function: Callable) -> String:")
	s.line("\t\treturn _check_steps(_json, _%s._describe(), _function, _%s)", t.me.class.name, t.input)
}

func gdMembers(s *source, c *class, members []*node, taken names) {
	var fields []string
	for _, m := range members {
		name := taken.unique(identifier(snake(words(m.Field)), "value"))
		fields = append(fields, name)
		typ, zero := gdState(m, true), ""
		switch {
		case m.class != nil && !m.Optional:
			zero = " = " + typ + ".new()"
		case m.isCollection():
			zero = map[bool]string{false: " = []", true: " = {}"}[m.Kind == reflect.Map]
		}
		s.line("\t## %s\n\tvar %s: %s%s", memberDoc(m), name, typ, zero)
	}
	for i, m := range members {
		if m.Optional || m.Elem == nil && m.class == nil {
			s.line("\n\t## Calls [code]f(value, old)[/code] at once, and whenever [member %s] changes.", fields[i])
			s.line("\tfunc %s(_f: Callable) -> void:\n\t\t_listen(&%s, _f)", taken.unique("on_"+fields[i]+"_changed"),
				quote(fields[i]))
		}
	}
	s.line("\n\tstatic func _describe() -> _Type:\n\t\treturn _Type.of_struct(_%s, %s, [", c.name, quote(c.id))
	for i, m := range members {
		s.line("\t\t\t[%s, &%s, %s],", quote(m.Field), quote(fields[i]), gdDescriptor(m))
	}
	s.line("\t\t])")
}

// gdState names the type of a value of the state. Only the outermost collection can have typed elements.
func gdState(n *node, outermost bool) string {
	switch {
	case n.class != nil:
		return "_" + n.class.name
	case n.Optional:
		return "Variant"
	case n.Kind == reflect.Map && outermost:
		return "Dictionary[" + gdState(n.Key, false) + ", " + gdState(n.Elem, false) + "]"
	case n.Kind == reflect.Map:
		return "Dictionary"
	case n.Elem != nil && outermost:
		return strings.TrimSuffix("Array["+gdState(n.Elem, false)+"]", "[Variant]")
	case n.Elem != nil:
		return "Array"
	case n.enum.isDeclared():
		return gdPrivate(n.enum.name)
	}
	typ, _ := gdScalar(n)
	return typ
}

func gdScalar(n *node) (typ, constant string) {
	if typ = gdType(&value{kind: n.Kind}, false); n.Spatial {
		typ = spatialTypes[len(n.Members)]
	} else if n.isFloat() {
		typ = "float"
	}
	return typ, "TYPE_" + strings.ToUpper(typ)
}

// gdDescriptor returns the expression that describes a value to the client.
func gdDescriptor(n *node) (descriptor string) {
	switch {
	case n.class != nil:
		descriptor = "_" + n.class.name + "._describe()"
	case n.Kind == reflect.Map:
		descriptor = "_Type.of_map(" + gdDescriptor(n.Key) + ", " + gdDescriptor(n.Elem) + ")"
	case n.Elem != nil:
		descriptor = "_Type.of_list(" + gdDescriptor(n.Elem) + ")"
	default:
		_, constant := gdScalar(n)
		descriptor = "_Type.new(" + constant + ")"
	}
	if n.mine == "owner" {
		names := n.ownership()
		descriptor += fmt.Sprintf(".as_owned(%d, %s, [%s])", n.rank, names[0], strings.Join(names[1:], ", "))
	} else if n.mine != "" {
		descriptor += fmt.Sprintf(".as_mine(%t, %d)", n.mine == "key", n.rank)
	}
	if n.Optional {
		descriptor += ".or_null()"
	}
	return descriptor
}
