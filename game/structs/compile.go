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
	path := state.Name()
	if state.Kind() != reflect.Struct {
		return nil, mistake(state.String(), "the state must be a struct")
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
	return &c.layout, c.numberKinds()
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

// role finds the one scalar member that has one of some words; nil if there is none.
func role(list []member, w words, at location) (found *ref, err error) {
	for _, m := range list {
		if !m.show.has(w) || !m.isScalar() {
			continue
		}
		word, path := (m.show.words & w).first(), at.path+"."+m.name
		switch {
		case found != nil:
			return nil, mistake(path,
				word+" conflicts with the tag of another field; a struct has one key and one owner")
		case !m.isInteger() && !(word == "id" && m.kind == reflect.String):
			return nil, mistake(path, word+" needs an integer; use uint32")
		case m.show.has(wordID|wordPlayer) && m.show.has(wordOwn|wordTeam|wordLinear):
			return nil, mistake(path, "a key is sent to all who see the element; remove own, team and linear")
		}
		found = &ref{depth: at.table.depth, offset: at.offset + m.offset, kind: m.kind}
	}
	return found, nil
}

// roles finds the fields that name the owner and the team of a struct.
func roles(list []member, at location) (owner, team *ref, err error) {
	if owner, err = role(list, wordPlayer|wordOwner, at); err != nil {
		return nil, nil, err
	}
	team, err = role(list, wordTeamID, at)
	return owner, team, err
}

// enter makes the owner and team of a struct those of everything in it.
func (at *location) enter(owner, team *ref) {
	if owner != nil {
		at.owner = owner
	}
	if team != nil || owner != nil { // team then means this owner's, not that of a struct further out
		at.team = team
	}
}

// structure lays out the members of a struct.
func (c *compiler) structure(n *node, at location) (*shown, error) {
	list, err := members(n, at.path)
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, mistake(at.path,
			"no field of "+n.typ.String()+` is shown; tag those that players see with show:"all"`)
	}
	owner, team, err := roles(list, at)
	if err != nil {
		return nil, err
	}
	at.enter(owner, team)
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
		child, err := c.value(m.node, m.show, inner)
		if err != nil {
			return nil, err
		}
		child.name = name
		s.members = append(s.members, child)
	}
	return s, nil
}

// value lays out a value that has a tag.
func (c *compiler) value(n *node, t tag, at location) (s *shown, err error) {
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
					n.typ.String())
		}
		owner, team, err := elementRoles(n, at)
		if err != nil {
			return nil, err
		}
		if at.guard, _, err = c.restrict(t, at, owner, team); err != nil {
			return nil, err
		}
		return c.structure(n, at)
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

func elementRoles(n *node, at location) (owner, team *ref, err error) {
	list, err := members(n, at.path)
	if err != nil {
		return nil, nil, err
	}
	return roles(list, at)
}

// restrict returns the guard of a value with a tag. Own and team refer to the structs around the value, or else to the
// owner or team that the value names itself; inner reports the latter.
func (c *compiler) restrict(t tag, at location, owner, team *ref) (g *guard, inner bool, err error) {
	if !t.has(wordOwn | wordTeam) {
		return at.guard, false, nil
	}
	word := t.words & (wordOwn | wordTeam)
	if word == wordOwn {
		at.team, team = nil, nil
	}
	around := at.owner != nil || at.team != nil
	switch inner = owner != nil || team != nil; {
	case around && inner:
		return nil, false,
			mistake(at.path, word.first()+" is ambiguous: both this value and a struct around it name an "+
				`owner; tag one of those fields show:"all" instead, or move `+word.first()+" to the value's fields")
	case around:
		owner, team = at.owner, at.team
	case !inner:
		return nil, false, mistake(at.path,
			word.first()+` needs an owner; add a field like Number uint32 show:"player"`)
	}
	want := guard{outer: at.guard, word: word}
	if team != nil {
		want.word, want.ref = wordTeamID, *team
	} else {
		want.ref = *owner
	}
	for o := at.guard; o != nil; o = o.outer {
		if o.word == want.word && o.ref == want.ref {
			return at.guard, inner, nil
		}
	}
	for _, g := range c.guards {
		if *g == want {
			return g, inner, nil
		}
	}
	c.guards = append(c.guards, &want)
	return &want, inner, nil
}

// scalar adds the columns of a value to a part of its table that has the same audience and enough room.
func (c *compiler) scalar(n *node, t tag, at location) error {
	s, err := newScalar(n, t, at)
	if err != nil {
		return err
	}
	var to *part
	for _, p := range at.table.parts {
		if to == nil && p.guard == at.guard && len(p.fields)+len(s.fields) <= game.MaxFields {
			to = p
		}
	}
	if to == nil {
		to = &part{guard: at.guard}
		at.table.parts = append(at.table.parts, to)
	}
	to.columns = append(to.columns, s.columns...)
	to.fields = append(to.fields, s.fields...)
	if s.columns[0].rounds() && (at.table.packed == 0 || at.offset == 0) {
		at.table.rounded = append(at.table.rounded, s.columns[0])
	}
	return nil
}

// container lays out a value that is a table of its own.
func (c *compiler) container(n *node, t tag, at location) (*shown, error) {
	parent := at.table
	tb := newTable(n, t, at)
	parent.children = append(parent.children, tb)
	if extra := t.words & roleWords; extra != 0 &&
		(extra != wordPlayer || n.kind != reflect.Map || !n.key.isInteger()) {
		return nil, mistake(at.path, extra.first()+" applies to a single number; move it to that field of the elements")
	}
	inner := location{table: tb, path: tb.path, guard: at.guard, owner: at.owner, team: at.team}
	list, err := members(tb.elem, tb.path)
	if err != nil {
		return nil, err
	}
	owner, team, err := roles(list, inner)
	if err != nil {
		return nil, err
	}
	if t.has(wordPlayer) && owner == nil {
		owner = &ref{depth: tb.depth, kind: n.key.kind, inKey: true}
	}
	perElement := false
	if inner.guard, perElement, err = c.restrict(t, inner, owner, team); err != nil {
		return nil, err
	}
	inner.enter(owner, team)
	tb.owner = inner.owner
	if err := tb.findKey(list, t, inner, perElement); err != nil {
		return nil, err
	}
	if t.has(wordNear) {
		tb.x, tb.y = coordinate(tb.elem, wordX, "X", inner), coordinate(tb.elem, wordY, "Y", inner)
		if tb.x == nil || tb.y == nil {
			return nil, mistake(at.path, "near needs a position; show numbers named X and Y, or tag two with x and y")
		}
	}
	c.open(tb, inner.guard)
	c.predict, c.near = c.predict || tb.predict, c.near || tb.near
	if tb.past {
		c.past = append(c.past, tb)
	}
	// The order of a slice would tell players about elements that they do not see.
	if err := tb.addMeta(inner, perElement || t.has(wordNear)); err != nil {
		return nil, err
	}
	tb.shown, err = c.element(tb, t.only(numberWords), inner)
	return &shown{node: n, tag: t, guard: inner.guard, table: tb}, err
}

func newTable(n *node, t tag, at location) *table {
	parent := at.table
	tb := &table{
		name: parent.name + "/" + at.name, path: at.path, of: n, elem: n.elem, offset: at.offset,
		depth: parent.depth + 1,
		near:  parent.near || t.has(wordNear), predict: parent.predict || t.has(wordPredict), past: t.has(wordPast),
	}
	switch n.kind {
	case reflect.Struct:
		tb.name, tb.elem = tb.name+"!", n
		return tb
	case reflect.Pointer:
		tb.name, tb.indirect = tb.name+"?", true
		return tb
	case reflect.Slice:
		tb.name += "[]"
	case reflect.Array:
		tb.name += "[" + strconv.Itoa(n.length) + "]"
	case reflect.Map:
		tb.name += "{}"
	}
	if tb.path += "[]"; n.elem.kind == reflect.Pointer {
		tb.elem, tb.indirect = n.elem.elem, true
	}
	return tb
}

// findKey finds the field that identifies an element, and checks that there is one where it is needed.
func (t *table) findKey(list []member, show tag, at location, perElement bool) (err error) {
	if t.key, err = role(list, wordID|wordPlayer, at); err != nil {
		return err
	}
	for _, m := range list {
		t.keyIsID = t.keyIsID || m.show.has(wordID)
	}
	const fix = ` needs elements with a key; add a field like ID uint32 show:"id" or Number uint32 show:"player"`
	needsKey := show.words & tableWords
	if perElement {
		needsKey |= show.words & (wordOwn | wordTeam)
	}
	single := t.of.kind == reflect.Struct || t.of.kind == reflect.Pointer
	switch {
	case t.key == nil && t.of.kind == reflect.Slice && needsKey != 0 && !(needsKey == wordPredict && t.depth > 1):
		return mistake(t.path, needsKey.first()+fix)
	case t.past && t.key == nil && !single:
		return mistake(t.path, "past"+fix)
	case t.past && t.depth > 1 && !t.keyIsID:
		return mistake(t.path, `past inside another list needs a field like ID uint32 show:"id"`)
	}
	return nil
}

// coordinate finds a shown number in a struct or the structs in it: the one with a word, or else with a name.
func coordinate(n *node, word words, name string, at location) *ref {
	list, _ := members(n, at.path) // errors are reported where the members are laid out
	var found *ref
	for _, m := range list {
		if (m.isInteger() || m.isFloat()) && (m.show.has(word) || m.name == name && found == nil) {
			found = &ref{depth: at.table.depth, offset: at.offset + m.offset, kind: m.kind}
		}
	}
	for _, m := range list {
		if found == nil && m.kind == reflect.Struct {
			found = coordinate(m.node, word, name, at.member("", "", m.offset))
		}
	}
	return found
}

// addMeta adds the columns that place an element in the tree.
func (t *table) addMeta(at location, unordered bool) error {
	p := t.parts[0]
	if t.hasIn = t.depth > 1; t.hasIn {
		p.addMeta(game.Field{Name: "$in", Bits: 32})
	}
	isList := t.of.kind == reflect.Slice || t.of.kind == reflect.Array
	switch {
	case isList && t.elem.isScalar() && !t.indirect:
		t.hasAt = true
		p.addMeta(game.Field{Name: "$end", Bits: 32})
		t.packed = game.MaxFields - p.meta
	case t.of.kind == reflect.Array || isList && !unordered && (t.key != nil || t.hasIn):
		t.hasAt = true
		p.addMeta(game.Field{Name: "$at", Bits: 32})
	case t.of.kind == reflect.Map:
		if !t.of.key.isInteger() && t.of.key.kind != reflect.String {
			return mistake(t.path, "the keys of a shown map must be integers or strings; use a slice of structs")
		}
		key, _ := newScalar(t.of.key, tag{}, at.member("$key", "", 0)) // without words it cannot fail
		t.mapKey = key.columns
		p.addMeta(key.fields...)
	}
	return nil
}

// element lays out the elements of a table.
func (c *compiler) element(t *table, show tag, at location) (*shown, error) {
	if t.packed == 0 {
		return c.value(t.elem, show, at)
	}
	one, err := newScalar(t.elem, show, at)
	if err != nil {
		return nil, err
	}
	if t.packed /= len(one.columns); t.of.kind == reflect.Array {
		t.packed = max(1, min(t.packed, t.of.length))
	}
	for i := 0; i < t.packed && err == nil; i++ {
		err = c.scalar(t.elem, show, at.member(strconv.Itoa(i), "", uintptr(i)*t.elem.size))
	}
	return &shown{node: t.elem, tag: show, guard: at.guard}, err
}

// numberKinds turns the parts into kinds. Those that move come first, because small ids cost fewer bytes in a frame.
func (c *compiler) numberKinds() error {
	for i := len(c.tables) - 1; i >= 0; i-- { // children come after their parents
		t := c.tables[i]
		t.rounding = len(t.rounded) > 0
		for _, child := range t.children {
			t.rounding = t.rounding || child.rounding
		}
	}
	for _, wantMoving := range [...]bool{true, false} {
		for _, t := range c.tables {
			for i, p := range t.parts {
				if p.moves() != wantMoving {
					continue
				}
				if len(c.kinds) == game.MaxKinds {
					return mistake(t.path, "the state needs more than "+strconv.Itoa(game.MaxKinds)+
						" kinds of rows; each shown list, map and pointer takes one for each audience and each "+
						"22 fields; merge lists or show fewer")
				}
				p.kind = uint8(len(c.kinds))
				c.kinds = append(c.kinds, t.kindOf(i))
			}
		}
	}
	return nil
}

func (p *part) moves() bool {
	for i := range p.fields {
		if p.fields[i].Linear {
			return true
		}
	}
	return false
}

func (t *table) kindOf(i int) game.Kind {
	k := game.Kind{Name: t.name, Fields: t.parts[i].fields, Past: t.past}
	if i > 0 {
		k.Name += "~" + strconv.Itoa(i)
	}
	if len(k.Fields) == 0 { // the row only says that the element exists
		k.Fields = []game.Field{{Name: "$none", Bits: 1}}
	}
	return k
}
