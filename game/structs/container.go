package structs

import (
	"reflect"
	"strconv"

	"github.com/overtime-server/overtime/game"
)

// container lays out a value that is a table of its own.
func (c *compiler) container(n *node, t tag, at location) (*shown, error) {
	parent := at.table
	tb := newTable(n, t, at)
	parent.children = append(parent.children, tb)
	if extra := t.words & roleWords; extra != 0 &&
		(extra != wordPlayer || n.kind != reflect.Map || !n.key.isInteger()) {
		return nil, mistake(at.path, extra.first()+" applies to a single number; move it to that field of the elements")
	}
	inner := location{table: tb, path: tb.path, guard: at.guard, owner: at.owner, team: at.team, variant: at.variant}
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
			return nil, worded(at.path,
				"near needs a position; show numbers named X and Y or a vector, or tag two with x and y",
				"near needs a position; show numbers named x and y or a vector, or two with the words x and y")
		}
	}
	if err := c.planPrediction(tb, t, inner); err != nil {
		return nil, err
	}
	c.open(tb, inner.guard)
	c.predict, c.near = c.predict || tb.predict, c.near || tb.near
	if tb.past {
		c.past = append(c.past, tb)
	}
	switch {
	case t.has(wordPlayer):
		key := &ref{depth: tb.depth, kind: n.key.kind, inKey: true}
		inner.viewer = c.addViewpoint(tb.elem, &playerRef{number: key}, inner, ownElement)
	case at.viewer != nil && owner == nil && (n.kind == reflect.Pointer || n.kind == reflect.Struct):
		inner.viewer = c.addViewpoint(tb.elem, at.viewer, inner, ownPointer)
	}
	// A rank within the whole slice would tell players about elements that they do not see.
	tb.filtered = n.kind == reflect.Slice && perElement && !t.has(wordNear) && n.collection == nil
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
		depth: parent.depth + 1, outer: parent,
		near: parent.near || t.has(wordNear), predict: parent.predict || t.has(wordPredict), past: t.has(wordPast),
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
	lacksKey := func(word string) error {
		what := word + " needs elements with a key; add a field like "
		return worded(t.path, what+`ID uint32 show:"id" or Number uint32 show:"player"`,
			what+"id: uint32.show('id') or number: uint32.show('player')")
	}
	needsKey := show.words & tableWords
	if perElement {
		needsKey |= show.words & (wordOwn | wordTeam)
	}
	single := t.of.kind == reflect.Struct || t.of.kind == reflect.Pointer
	switch {
	case t.key == nil && t.of.kind == reflect.Slice && needsKey != 0 && !(needsKey == wordPredict && t.depth > 1):
		return lacksKey(needsKey.first())
	case t.past && t.key == nil && !single:
		return lacksKey("past")
	case t.past && t.depth > 1 && !t.keyIsID:
		return worded(t.path, `past inside another list needs a field like ID uint32 show:"id"`,
			"past inside another list needs a field like id: uint32.show('id')")
	}
	return nil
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
		p.addMeta(rankField)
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
