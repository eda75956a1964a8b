package structs

import (
	"reflect"
	"strconv"

	"github.com/overtime-server/overtime/game"
)

// maxInlineArray is the length up to which an array of scalars becomes columns of its parent instead of a table.
const maxInlineArray = 4

// compiler builds a layout.
type compiler struct {
	layout
	tables []*table
	guards []*guard // each exists once, so that they compare by pointer
}

// location is where a value is in the element of a table.
type location struct {
	table  *table
	offset uintptr
	name   string // for clients, within the element
	path   string // in Go, from the root
	guard  *guard
	owner  *ref // of the nearest struct around it that names one
	team   *ref // likewise
	input  bool // it is, or is in, a field that is tagged input

	viewer  *playerRef // of a player's element around it that has no position of its own
	variant bool       // it is the pointer of a variant, or its struct, which need not have shown fields
}

func (at location) member(name, path string, offset uintptr) location {
	if at.name != "" {
		name = at.name + "." + name
	}
	at.name, at.path, at.offset = name, at.path+path, at.offset+offset
	return at
}

// compile builds the layout of a state. input is the name of the root's column that describes the game's input.
func compile(state reflect.Type, input string) (*layout, error) {
	path := nameOf(state)
	if state.Kind() != reflect.Struct || markerOf(state) != nil {
		return nil, mistake(titleOf(state), "the state must be a struct")
	}
	n, err := describe(state, path, nil)
	if err != nil {
		return nil, err
	}
	c := &compiler{}
	c.state = n
	c.root = &table{name: "state", path: path, of: n, elem: n}
	c.open(c.root, nil)
	c.root.parts[0].addMeta(game.Field{Name: input, Bits: 1})
	if c.root.shown, err = c.structure(n, location{table: c.root, path: path}); err != nil {
		return nil, err
	}
	return &c.layout, c.finish()
}

// open starts a table with the part for everybody who sees its elements.
func (c *compiler) open(t *table, g *guard) {
	t.parts = []*part{{guard: g}}
	c.tables = append(c.tables, t)
	c.depth = max(c.depth, t.depth+1)
}

func (p *part) addMeta(fields ...game.Field) {
	p.fields = append(p.fields, fields...)
	p.meta += len(fields)
}

// member is a shown field of a struct, or one that is promoted from an embedded struct.
type member struct {
	field
	show tag
}

// members lists the shown fields of a struct. An embedded struct without a tag contributes its own shown fields.
func members(n *node, path string) (list []member, err error) {
	for _, f := range n.fields {
		t, err := parseTag(f.tag, path+"."+f.name)
		switch {
		case err != nil:
			return nil, err
		case t.words != 0:
			list = append(list, member{f, t})
		case f.embedded && f.kind == reflect.Struct:
			promoted, err := members(f.node, path+"."+f.name)
			if err != nil {
				return nil, err
			}
			for _, m := range promoted {
				m.offset += f.offset
				list = append(list, m)
			}
		}
	}
	return list, nil
}

func nothingShown(n *node, path string) error {
	return worded(path,
		"no field of "+titleOf(n.typ)+` is shown; tag those that players see with show:"all"`+spatialHint(n),
		"no field of "+titleOf(n.typ)+" is shown; add .show('all') to those that players see"+spatialHint(n))
}

// structure lays out the members of a struct.
func (c *compiler) structure(n *node, at location) (*shown, error) {
	list, err := members(n, at.path)
	if err != nil {
		return nil, err
	}
	if at.input {
		list = inputMembers(n, list)
	}
	if len(list) == 0 && !at.variant && n != c.state { // for the state, see checkSendsAnything
		return nil, nothingShown(n, at.path)
	}
	owner, team, err := roles(list, at)
	if err != nil {
		return nil, err
	}
	at.enter(owner, team)
	player, err := findPlayer(list, owner, at)
	if err != nil {
		return nil, err
	}
	if player != nil {
		at.viewer = c.addViewpoint(n, player, at, ownElement)
	}
	s := &shown{node: n, guard: at.guard}
	for _, m := range list {
		name := jsonName(m.name, m.tag)
		inner := at.member(name, "."+m.name, m.offset)
		if !isIdentifier(name) {
			return nil, mistake(inner.path,
				"its name for clients, "+name+", must be an identifier; change the json tag")
		}
		for _, other := range s.members {
			if other.name == name {
				return nil, mistake(inner.path, "another field is also called "+name+" in clients; rename one")
			}
		}
		marksPlayer := m.isPlayerVariant()
		if inner.variant = m.isVariantOf(n); inner.variant {
			m.show.words &^= wordPlayer // it is about the struct around the pointer
		}
		child, err := c.value(m.node, m.show, inner)
		if err != nil {
			return nil, err
		}
		child.name, child.marksPlayer = name, marksPlayer
		s.members = append(s.members, child)
	}
	return s, nil
}

// value lays out a value that has a tag.
func (c *compiler) value(n *node, t tag, at location) (s *shown, err error) {
	if t.has(wordInput) {
		if err := c.addInput(n, t, at); err != nil {
			return nil, err
		}
		at.input = true
	}
	if isSpatial(n, t) {
		return c.spatial(n, t, at)
	}
	inline := n.kind == reflect.Array && n.elem.isScalar() && n.length > 0 && n.length <= maxInlineArray
	switch {
	case n.isScalar() || inline:
		if t.has(tableWords) {
			return nil, mistake(at.path,
				t.only(tableWords).words.first()+" applies to lists and structs; move it to the "+
					"field that holds this value")
		}
	case n.kind != reflect.Struct || t.has(tableWords):
		return c.container(n, t, at)
	}
	if !n.isScalar() && t.has(roleWords) {
		return nil, mistake(at.path,
			t.only(roleWords).words.first()+" applies to a single number; move it to that field")
	}
	if n.kind == reflect.Struct {
		if t.has(numberWords) {
			return nil, mistake(at.path,
				t.only(numberWords).words.first()+" applies to numbers; move it to the fields of "+
					titleOf(n.typ)+spatialHint(n))
		}
		owner, team, err := elementRoles(n, at)
		if err != nil {
			return nil, err
		}
		if at.guard, _, err = c.restrict(t, at, owner, team); err != nil {
			return nil, err
		}
		if s, err = c.structure(n, at); err == nil {
			s.tag = t.only(wordInput)
		}
		return s, err
	}
	if at.guard, _, err = c.restrict(t, at, nil, nil); err != nil {
		return nil, err
	}
	s = &shown{node: n, tag: t, guard: at.guard}
	if !inline {
		return s, c.scalar(n, t, at)
	}
	for i := 0; i < n.length && err == nil; i++ {
		err = c.scalar(n.elem, t, at.member(strconv.Itoa(i), "[]", uintptr(i)*n.elem.size))
	}
	return s, err
}

// scalar lays out a bool, a number or a string.
func (c *compiler) scalar(n *node, t tag, at location) error {
	s, err := newScalar(n, t, at)
	if err == nil {
		at.addColumns(s)
	}
	return err
}

// addColumns adds the columns of a value to a part of its table that has the same audience and enough room.
func (at location) addColumns(s scalar) {
	i := at.table.partFor(at.guard, len(s.fields))
	if key := at.table.key; key != nil && key.offset == at.offset {
		at.table.keyPart = i
	}
	to := at.table.parts[i]
	to.columns = append(to.columns, s.columns...)
	to.fields = append(to.fields, s.fields...)
	for _, c := range s.columns {
		if c.rounds() && (at.table.packed == 0 || at.offset == 0) {
			at.table.rounded = append(at.table.rounded, c)
		}
	}
}

// partFor returns the index of the first part that has an audience and room for so many fields. It may add one.
func (t *table) partFor(g *guard, fields int) int {
	for i, p := range t.parts {
		if p.guard == g && len(p.fields)+fields <= game.MaxFields {
			return i
		}
	}
	t.parts = append(t.parts, &part{guard: g})
	return len(t.parts) - 1
}
