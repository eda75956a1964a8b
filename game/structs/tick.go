package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Tick is a [game.Tick] whose Send, End and Finish take Go values. It is valid during the call only.
type Tick struct {
	*game.Tick
	Hz int     // ticks per second
	Dt float64 // seconds per tick

	layout *layout
	server *server
	buffer []byte // of the message that is being encoded
}

// Send queues a reliable message for everybody in a channel: game.All, game.Team(n) or game.Own(player). Its type must
// be in Rules.Messages, or Send panics. The limits of [game.Tick.Send] apply to its JSON.
//
// Of a struct with show tags, only the tagged fields are sent, whatever audience the tags name. Of other structs, all
// exported fields are sent. The same holds for replies and results.
func (t *Tick) Send(to game.Channel, message any) { t.send(to, message) }

// End ends the round after this tick; see [game.Tick.End]. The result is sent and stored as JSON, and may be nil.
func (t *Tick) End(result any) { t.Tick.End(t.encodeResult(result)) }

// Finish ends the match after this tick; see [game.Tick.Finish] and End.
func (t *Tick) Finish(result any) { t.Tick.Finish(t.encodeResult(result)) }

// Saw is lag compensation: it returns a copy of an element with the numbers and bools that a player had on screen when
// they made this tick's input. If the player did not see the element, or in prediction, the copy is unchanged. Saw
// panics unless T is the element type of a list or struct that is tagged past.
//
//	target := structs.Saw(t, shooter, m.Players[i])
func Saw[T any](t *Tick, player uint32, element T) T {
	t.rewind(reflect.TypeFor[T](), player, unsafe.Pointer(&element))
	return element
}

func (t *Tick) rewind(typ reflect.Type, player uint32, elem unsafe.Pointer) {
	known := false
	for _, table := range t.layout.past {
		if table.elem.typ == typ {
			if known = true; t.rewindIn(table, player, elem) {
				return
			}
		}
	}
	if !known {
		panic("structs: Saw needs the element of a list or struct that is tagged past, not a " + typ.String())
	}
}

// rewindIn reports whether the player saw the element in this table.
func (t *Tick) rewindIn(table *table, player uint32, elem unsafe.Pointer) bool {
	key := uint32(1)
	if table.key != nil {
		key = localKey(table.key.kind, unsafe.Add(elem, table.key.offset)) & keyMask
	}
	if key == 0 {
		key = collisionStep
	}
	for i, p := range table.parts {
		row := t.Tick.Saw(player, rowID(p.kind, key))
		if row == nil {
			if i == 0 {
				return false
			}
			continue
		}
		for k := range p.columns {
			p.columns[k].set(elem, row[p.meta+k]) // which leaves texts alone
		}
	}
	return true
}
