package structs

import (
	"math"
	"reflect"
	"strconv"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// prediction is what a tag says beyond the word predict.
type prediction struct {
	others bool    // other players' elements are predicted too
	radius float64 // only within this distance of the player; 0: at any distance
	fade   int     // ms in which a correction fades to a third; 0: the client's default
	snap   float64 // the distance above which a correction is not faded; 0: none
}

// planPrediction sets how a new table is predicted. What its tag leaves open is as in the table around it.
func (c *compiler) planPrediction(t *table, show tag, at location) error {
	if !t.predict {
		return nil
	}
	t.prediction = show.prediction
	t.others = t.others || t.outer.others
	if t.fade == 0 {
		t.fade = t.outer.fade
	}
	if t.snap == 0 {
		t.snap = t.outer.snap
	}
	if x, y := coordinate(t.elem, wordX, "X", at), coordinate(t.elem, wordY, "Y", at); x != nil && y != nil {
		t.center = [2]*ref{x, y}
	}
	if t.radius > 0 && t.center[0] == nil {
		return worded(t.path, "predict with a distance needs a position; show numbers named X and Y, or tag two "+
			"with x and y",
			"predict with a distance needs a position; show numbers named x and y, or two with the words x and y")
	}
	for outer := t.outer; outer != nil && t.past; outer = outer.outer {
		if outer.radius > 0 {
			return mistake(t.path, "past cannot be inside a list that is predicted within a distance; tag that list")
		}
	}
	c.predictsOthers, c.predictsNearby = c.predictsOthers || t.others, c.predictsNearby || t.radius > 0
	return nil
}

// lagAt returns how far an element is drawn from where it is predicted (0) towards where it is interpolated (1). It
// rises evenly from the table's radius to twice that. It depends on nothing but positions, so that lag compensation can
// compute it too.
func (t *table) lagAt(elem unsafe.Pointer, from point) float64 {
	if t.radius == 0 {
		return 0
	}
	x, y := t.center[0], t.center[1]
	dx, dy := loadFloat(x.kind, unsafe.Add(elem, x.offset))-from.x, loadFloat(y.kind, unsafe.Add(elem, y.offset))-from.y
	if radii := math.Sqrt(float64(dx*dx)+float64(dy*dy)) / t.radius; from.known && radii < 2 {
		return max(0, radii-1)
	}
	return 1
}

// lagging tracks the lag of the rows that a predicting client writes.
type lagging struct {
	me     uint32
	origin point
	lag    float32            // of the element that is being visited
	lags   map[uint32]float32 // by row, without those of 0
}

// enter raises the lag for the element that is being visited, unless it is the player's own.
func (l *lagging) enter(t *table, at cursor) {
	if t.owner == nil || at.number(t.owner) != l.me {
		l.lag = max(l.lag, float32(t.lagAt(at[t.depth].value, l.origin)))
	}
}

// inputField is a field that is tagged input.
type inputField struct {
	typ    reflect.Type
	path   string
	offset uintptr // in the element
	owner  *ref
}

func (c *compiler) addInput(n *node, t tag, at location) error {
	switch {
	case n.kind != reflect.Struct || t.has(tableWords):
		return worded(at.path, "input applies to a field of the type that Rules.Input declares",
			"input applies to a field of the type of the rules' input")
	case at.owner == nil:
		return worded(at.path, `input needs an owner; add a field like Number uint32 show:"player" beside it`,
			"input needs an owner; add a field like number: uint32.show('player') beside it")
	}
	f := inputField{n.typ, at.path, at.offset, at.owner}
	c.inputs, at.table.inputs = append(c.inputs, f), append(at.table.inputs, f)
	return nil
}

// inputMembers returns the shown fields of an input: those with a tag, or else all. Floats keep the precision with
// which clients send them.
func inputMembers(n *node, tagged []member) []member {
	list := tagged
	for i := 0; i < len(n.fields) && len(tagged) == 0; i++ {
		list = append(list, member{n.fields[i], tag{words: wordAll}})
	}
	for i := range list {
		m := &list[i]
		m.show.words |= spatialInput(m.field)
		if (m.isFloat() || m.show.has(wordVector)) && !m.show.has(numberWords&^wordVector) {
			m.show.words, m.show.scale = m.show.words|wordScale, axisSteps
		}
	}
	return list
}

// repeatInputs passes on the inputs in the element that is being visited.
func (r *reader) repeatInputs(t *table, elem unsafe.Pointer) {
	for _, f := range t.inputs {
		if player := r.at.number(f.owner); player != 0 {
			r.sight.Repeat(player, r.controls.encode(unsafe.Add(elem, f.offset)))
		}
	}
}

// mark tells the sight if a row of the element that is being visited is predicted. A slow link keeps the first rows, so
// the player's body comes first, then what else they own, and then what has no owner.
func (r *reader) mark(t *table, id uint32) {
	switch {
	case t.owner == nil || r.at.number(t.owner) == 0:
		if t.predictsUnowned() {
			r.sight.Mine(id)
		}
	case r.at.number(t.owner) == r.sight.Me:
		r.sight.Mine(id)
		own := r.sight.Own
		own[r.owned], own[len(own)-1] = id, own[r.owned]
		if t.isBody(r.at) {
			own[r.body], own[r.owned] = id, own[r.body]
			r.body++
		}
		r.owned++
	case t.others:
		r.sight.Predict(id)
	}
}

// predictsUnowned reports whether a predicted table's elements without an owner are predicted. Where players share a
// table with other things, those count as other players do.
func (t *table) predictsUnowned() bool { return t.others || !t.hasPlayerVariant() }

// isBody reports whether the element that is being visited in a table with an owner is that player's own element, or a
// single part of it.
func (t *table) isBody(at cursor) bool {
	switch {
	case t.players != nil:
		return at.player(t.players) != 0
	case t.owner == nil: // the root
		return false
	case t.owner.depth == t.depth:
		return t.owner.inKey || t.key != nil && !t.keyIsID
	}
	return (t.of.kind == reflect.Struct || t.of.kind == reflect.Pointer) && t.outer.isBody(at)
}

// SendPredicted is like [Tick.Send] for a sound or an effect. A predicting client delivers the message as soon as its
// prediction makes this call, does not deliver the server's copy again, and tells the game if that copy does not come.
// Other clients get an ordinary message.
//
// Messages of one type and key within 200 ms of each other are paired in order. The key tells simultaneous ones apart:
// use the number of the player or the id of the element that causes the message, or 0.
func (t *Tick) SendPredicted(to game.Channel, key uint32, message any) {
	b := t.openMessage(to, message)
	b = strconv.AppendUint(append(b, `,"tick":`...), uint64(t.N), 10)
	b = strconv.AppendUint(append(b, `,"key":`...), uint64(key), 10)
	t.buffer = append(b, '}')
	hosting.Of(t.Host).NotePredicted(to, t.buffer)
	t.Tick.Send(to, t.buffer)
}
