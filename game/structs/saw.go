package structs

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// Predicting is the button that a browser holds while it predicts, in a game that has both a list tagged past and one
// tagged predict=all or predict=N. [Saw] reads it. A test adds it to the Buttons of a [Sample] to act as such a
// browser.
const Predicting uint16 = 1 << (numButtons - 1)

// reportsPrediction reports whether clients set the button Predicting.
func (l *layout) reportsPrediction() bool { return l.predictsOthers && len(l.past) > 0 }

// Saw provides lag compensation. It returns a copy of element with the numbers and bools that were on a player's screen
// when the player produced this tick's input. The copy is unchanged if the player did not see the element, if it has
// teleported since (see the tag jump), as at a respawn, and in client-side prediction.
// Saw panics unless T is the element type of a list or struct that is tagged past.
//
// In a game that predicts other players, an element is rewound only as far as this player's client drew it behind.
//
//	target := structs.Saw(t, shooter, m.Players[i])
func Saw[T any](t *Tick, player uint32, element T) T {
	t.rewind(reflect.TypeFor[T](), player, unsafe.Pointer(&element))
	return element
}

// Lag returns how many seconds the interpolated elements on a player's screen were behind this tick, when the player
// produced its input. The player's predicted element is that far ahead of them, so a [Sees] function has to look that
// far ahead. The server bounds what a client claims, as it does for [Saw]. Lag is at most Def.Rewind, and in a game
// without a list tagged past about 250 ms. Without input, Lag returns 0.
func (t *Tick) Lag(player uint32) float64 {
	if in, ok := t.Input(player); ok && !t.Predicting {
		if in.Repeated { // or withholding samples would add to it
			in.Seen += hosting.Of(t.Host).Repeats(player)
		}
		limit := cmp.Or(t.match.rules.Def.Rewind, game.MaxRewind)
		return min(float64(t.N-min(t.N, in.Seen))/float64(t.Hz), float64(limit)/1000)
	}
	return 0
}

func (t *Tick) rewind(typ reflect.Type, player uint32, elem unsafe.Pointer) {
	known := false
	for _, table := range t.layout.past {
		if table.elem.typ == typ {
			t.match.noteSaw(table, player)
			if known = true; t.rewindIn(table, player, elem) {
				return
			}
		}
	}
	if !known {
		panic("structs: Saw needs the element of a list or struct that is tagged past, not a " + titleOf(typ))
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
	keyOnly := hosting.Of(t.Host).SawByKeyOnly()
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
		lag := t.lagFor(table, player, elem)
		reuse := lag == 1 && !table.canTeleport() // the row, instead of looking for it again
		if reuse {
			keyPart.rewind(elem, row, 1)
		} else if t.hasTeleported(table, player, key, elem) {
			return true
		}
		for _, p := range table.parts {
			if (p != keyPart || !reuse) && len(p.columns) > 0 {
				t.rewindPart(p, player, bits.rowID(p.kind, key), elem, lag)
			}
		}
		return true
	}
	return false
}

func (t *table) canTeleport() bool { return slices.ContainsFunc(t.parts, (*part).canTeleport) }

func (p *part) canTeleport() bool { return slices.ContainsFunc(p.fields, hosting.CanTeleport) }

// hasTeleported reports whether an element has teleported since a player saw it. The host knows that of single rows,
// up to the last state frame. But another player's shot may have made it respawn in this very tick.
func (t *Tick) hasTeleported(table *table, player, key uint32, elem unsafe.Pointer) bool {
	host := hosting.Of(t.Host)
	for _, p := range table.parts {
		if !p.canTeleport() {
			continue
		}
		id := t.layout.bits.rowID(p.kind, key)
		withheld := p != table.parts[table.keyPart] && t.Tick.Saw(player, id) == nil
		row := host.SawAt(player, id, t.N)
		if withheld && row != nil {
			return host.RevisedInput()
		}
		for i := 0; i < len(p.columns) && row != nil; i++ {
			f := &p.fields[p.meta+i]
			if f.Linear && hosting.IsTeleport(f, row[p.meta+i], p.columns[i].get(elem)) {
				return host.RevisedInput()
			}
		}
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

// rewind moves an element's numbers and bools a part of the way to those of a row, which may be nil.
func (p *part) rewind(elem unsafe.Pointer, row []int32, part float64) {
	for i := 0; i < len(p.columns) && row != nil; i++ {
		c, f, v := &p.columns[i], &p.fields[p.meta+i], row[p.meta+i]
		switch {
		case c.encoding == asRotation && f.Linear:
			c.turn(elem, row[p.meta+i:], part)
		case c.encoding == asRotation && part > 0.5:
			c.turn(elem, row[p.meta+i:], 1)
		case part < 1 && f.Linear:
			c.move(elem, f, v, part)
		case part > 0.5 && (c.encoding != asHigh || part == 1 || !p.fields[p.meta+i-1].Linear):
			c.set(elem, v) // which leaves texts alone
		}
	}
}

// viewer is the player for whom Saw was last called in this tick.
type viewer struct {
	player   uint32
	predicts bool
	origin   point  // when Saw was first called for them
	delayed  uint32 // the tick at which their predicted elements were drawn; 0: the present
}

func (t *Tick) viewerOf(player uint32) *viewer {
	v := &t.viewer
	if v.player == player {
		return v
	}
	in, _ := t.Input(player)
	*v = viewer{player: player, predicts: in.Buttons&Predicting != 0}
	if v.predicts && t.layout.predictsNearby {
		v.origin = t.match.viewpointOf(player)
	}
	if ms := t.match.rules.InputDelay; ms > 0 {
		// Clients shorten the delay rather than draw behind their newest state, which is about two frames after Seen.
		newest := in.Seen + 2*uint32(max(1, t.match.rules.Def.Every))
		if tick := max(t.N-min(t.N, uint32(hosting.DelayTicks(ms, t.Hz))), newest); tick < t.N {
			v.delayed = tick
		}
	}
	return v
}

// lagFor returns where an element was on a player's screen, from where it was predicted (0) to interpolated (1).
func (t *Tick) lagFor(table *table, player uint32, elem unsafe.Pointer) float64 {
	if !table.predict || !t.layout.reportsPrediction() || !t.viewerOf(player).predicts {
		return 1
	}
	owner := uint32(0)
	if r := table.owner; r != nil && r.depth == table.depth && !r.inKey {
		owner = uint32(loadBits(r.kind, unsafe.Add(elem, r.offset)))
	} else if r != nil && !table.others {
		return 1 // the element does not say whose it is, and players shoot at others
	}
	switch {
	case owner == player:
		return 0
	case owner != 0 && !table.others, !table.predictsUnowned():
		return 1
	}
	return table.lagAt(elem, t.viewer.origin)
}

// rewindPart sets the fields of an element that are in one row to what a player saw.
func (t *Tick) rewindPart(p *part, player, id uint32, elem unsafe.Pointer, lag float64) {
	if lag < 1 && t.viewer.delayed != 0 {
		p.rewind(elem, hosting.Of(t.Host).SawAt(player, id, t.viewer.delayed), 1)
	}
	if lag > 0 {
		p.rewind(elem, t.Tick.Saw(player, id), lag)
	}
}

// move takes a linear value a part of the way to that of a row, as clients draw it.
func (c *column) move(elem unsafe.Pointer, f *game.Field, to int32, part float64) {
	from := c.get(elem)
	d := to - from
	if f.Wrap {
		d = d << (32 - f.Bits) >> (32 - f.Bits)
	}
	if step := int32(float64(d) * part); c.rounds() {
		c.set(elem, from+step)
	} else {
		p := unsafe.Add(elem, c.offset)
		storeBits(c.kind, p, loadBits(c.kind, p)+int64(step))
	}
}
