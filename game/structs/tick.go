package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Tick extends [game.Tick] with timers, and with versions of Send, Emit, End and Finish that take Go values. It is
// valid only during the call of the handler that receives it.
type Tick struct {
	*game.Tick
	Hz int     // ticks per second
	Dt float64 // seconds per tick

	layout   *layout
	server   *server
	deferred *deferred
	buffer   []byte // of the message that is being encoded
}

// Send queues a reliable message for everybody in a channel: game.All, game.Team(n) or game.Own(player). Its type must
// be in Rules.Messages, or Send panics. The limits of [game.Tick.Send] apply to its JSON.
//
// Of a struct with show tags, only the tagged fields are sent, whatever audience the tags name. Of other structs, all
// exported fields are sent. The same holds for replies and results.
func (t *Tick) Send(to game.Channel, message any) { t.send(to, message) }

// End ends the round after this tick; see [game.Tick.End]. The result is sent and stored as JSON, and may be nil.
func (t *Tick) End(result any) { t.Tick.End(t.encodeResult(result)) }

// Finish ends the match after this tick; see [game.Tick.Finish]. The result is encoded as for [Tick.End].
func (t *Tick) Finish(result any) { t.Tick.Finish(t.encodeResult(result)) }

// Saw provides lag compensation. It returns a copy of element with the numbers and bools that were on a player's screen
// when the player produced this tick's input. If the player did not see the element, and in client-side prediction, the
// copy is unchanged. Saw panics unless T is the element type of a list or struct that is tagged past.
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

// maxProbes bounds the search for an element whose key another one had taken.
const maxProbes = 1024

// rewindIn reports whether the player saw the element in this table.
func (t *Tick) rewindIn(table *table, player uint32, elem unsafe.Pointer) bool {
	bits, key := t.layout.bits, uint32(1)
	if table.key != nil {
		key = bits.localKey(table, table.key.kind, unsafe.Add(elem, table.key.offset))
	}
	keyPart := table.parts[table.keyPart]
	host, ok := t.Host.(interface{ SawByKeyOnly() bool })
	keyOnly := ok && host.SawByKeyOnly()
	// An element whose key is 0 or taken is a multiple of collisionStep further on; see writer.key.
	for probe := 0; probe < maxProbes; probe, key = probe+1, (key+collisionStep)&bits.mask() {
		if key == 0 {
			continue
		}
		row := t.Tick.Saw(player, bits.rowID(keyPart.kind, key))
		if row == nil && (probe == 0 || keyOnly) {
			return false
		}
		if row == nil || !keyOnly && !table.hasKey(row, elem) {
			continue
		}
		keyPart.rewind(elem, row)
		for _, p := range table.parts {
			if p != keyPart && len(p.columns) > 0 {
				p.rewind(elem, t.Tick.Saw(player, bits.rowID(p.kind, key)))
			}
		}
		return true
	}
	return false
}

// hasKey reports whether a row of the key's part has an element's id. Past rows keep no strings, so those always match.
func (t *table) hasKey(row []int32, elem unsafe.Pointer) bool {
	p := t.parts[t.keyPart]
	for i := 0; i < len(p.columns) && t.key != nil; i++ {
		if c := &p.columns[i]; c.offset == t.key.offset && c.encoding != asText && c.get(elem) != row[p.meta+i] {
			return false
		}
	}
	return true
}

// rewind sets an element's numbers and bools from a row, which may be nil.
func (p *part) rewind(elem unsafe.Pointer, row []int32) {
	for i := 0; i < len(p.columns) && row != nil; i++ {
		p.columns[i].set(elem, row[p.meta+i]) // which leaves texts alone
	}
}
