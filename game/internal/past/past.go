// Package past remembers what players had on their screens: the rows of the kinds with Past in the last state frames, for game.Tick.Saw. It is
// a part of a match's state, and kept as it is saved.
package past

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// Past is a list of state frames, oldest first, each of its tick, its number of bytes and its rows. A row is its channel, id, kind and fields, each
// field in as many bytes as its bits need. It has one owner.
type Past struct {
	kinds  []game.Kind
	sizes  []int  // bytes of a row by kind
	jumps  []bool // by kind: its rows can teleport
	every  uint32 // ticks per state frame
	reach  uint32 // ticks that Saw looks back
	most   int    // frames
	n      int    // frames
	newest frame
	b      []byte
	memory []byte // through which b moves

	from, to  frame  // that Saw looked at last
	found     rowKey // that it returned
	foundIn   uint32 // the tick of that row
	teleports teleports
	out       [game.MaxFields]int32
}

// frame is one state frame, or none with next 0.
type frame struct {
	tick uint32
	rows []byte
	next int // where the next one begins
	at   int // in rows, behind the row that was found last: players are looked for in order
}

// channels are those that a player receives.
type channels [5]game.Channel

const (
	frameHead = 8 // tick and bytes of rows
	rowHead   = 9 // channel, id and kind
	overread  = 4 // bytes that are read for a field of any width; there is room for them behind the last one
)

// New returns an empty past of a match, or nil if no kind of the game has one.
func New(def game.Def, hz, every int) *Past {
	if !def.Remembers() {
		return nil
	}
	p := &Past{kinds: def.Kinds, every: uint32(every), reach: Ticks(def, hz)}
	p.most = int(p.reach/p.every) + 2
	for _, k := range def.Kinds {
		size := rowHead
		for i := range k.Fields {
			size += width(&k.Fields[i])
		}
		p.sizes = append(p.sizes, size)
		p.jumps = append(p.jumps, slices.ContainsFunc(k.Fields, hosting.CanTeleport))
	}
	return p
}

// Ticks is how far the game looks back.
func Ticks(def game.Def, hz int) uint32 { return uint32(def.WithDefaults().Rewind * hz / 1000) }

// width is the number of bytes that a field takes. A text's number says nothing to the rules, and differs from node to node.
func width(f *game.Field) int {
	if f.Text {
		return 0
	}
	return (int(f.Bits) + 7) / 8
}

// Keep takes in the rows after a tick, sorted. Ticks without a state frame are left out.
func (p *Past) Keep(tick uint32, rows *game.Rows) {
	if tick%p.every != 0 {
		return
	}
	if p.n == p.most {
		p.b = p.b[p.frame(0).next:]
		p.n--
	}
	p.makeRoom(frameHead + len(p.newest.rows)*5/4 + overread)
	le := binary.LittleEndian
	p.b = le.AppendUint32(p.b, tick)
	head := len(p.b)
	p.b = le.AppendUint32(p.b, 0)
	for _, r := range rows.Loose() { // no block has rows of such kinds
		if int(r.Kind) >= len(p.kinds) || !p.kinds[r.Kind].Past {
			continue
		}
		k := &p.kinds[r.Kind]
		p.b = le.AppendUint32(p.b, uint32(r.Channel))
		p.b = le.AppendUint32(p.b, r.ID)
		p.b = append(p.b, r.Kind)
		for i, v := range rows.Values(r) {
			switch width(&k.Fields[i]) {
			case 1:
				p.b = append(p.b, byte(v))
			case 2:
				p.b = le.AppendUint16(p.b, uint16(v))
			case 3:
				p.b = append(p.b, byte(v), byte(v>>8), byte(v>>16))
			case 4:
				p.b = le.AppendUint32(p.b, uint32(v))
			}
		}
	}
	le.PutUint32(p.b[head:], uint32(len(p.b)-head-4))
	p.b = slices.Grow(p.b, overread)
	p.n, p.newest = p.n+1, p.frame(head-4)
	p.from, p.to = frame{}, frame{}
}

// makeRoom moves the frames to the start of their memory if so many bytes do not fit behind them. The memory is large
// enough for that to be rare.
func (p *Past) makeRoom(bytes int) {
	if cap(p.b)-len(p.b) >= bytes {
		return
	}
	if need := len(p.b) + bytes; cap(p.memory) < need+need/4 {
		p.memory = make([]byte, 0, need+need/2)
	}
	p.b = append(p.memory[:0], p.b...)
}

// Clear forgets everything: a new round begins.
func (p *Past) Clear() {
	p.b, p.n, p.from, p.to = p.b[:0], 0, frame{}, frame{}
	p.newest, p.teleports = frame{}, teleports{}
}

// frame returns the frame that begins at a place.
func (p *Past) frame(at int) frame {
	if at >= len(p.b) {
		return frame{}
	}
	rows := at + frameHead
	next := rows + int(binary.LittleEndian.Uint32(p.b[at+4:]))
	return frame{tick: binary.LittleEndian.Uint32(p.b[at:]), rows: p.b[rows:next], next: next}
}

// seek makes from the newest frame up to a tick, and to the one after it.
func (p *Past) seek(tick uint32) {
	if p.from.next > 0 && p.from.tick <= tick && (p.to.next == 0 || p.to.tick > tick) {
		return
	}
	p.from, p.to = frame{}, p.frame(0)
	for p.to.next > 0 && p.to.tick <= tick {
		p.from, p.to = p.to, p.frame(p.to.next)
	}
}

// Saw returns a row as a player of a team saw it in tick now, when the state of a tick and frac/256 of the way to the next frame were on their
// screen; nil if they did not see it. The values are valid until the next call.
func (p *Past) Saw(now, seen uint32, frac uint8, player, team, id uint32) []int32 {
	if now > p.reach && seen < now-p.reach {
		seen, frac = now-p.reach, 0
	}
	from := &p.newest // callers alternate between it and an older one
	if seen < from.tick {
		from = &p.from
		p.seek(seen)
	}
	channels := channels{game.All, game.Team(team), game.Own(player), game.Near, game.NearTeam(team)}
	row := p.find(from, &channels, id)
	if row == nil {
		return nil
	}
	p.found, p.foundIn = keyOf(row), from.tick
	k := &p.kinds[p.found.kind]
	out := p.out[:len(k.Fields)]
	at := rowHead
	for i := range k.Fields {
		out[i], at = value(&k.Fields[i], row, at)
	}
	if from == &p.newest {
		return out
	}
	whole := int64(p.every) << 8                                                   // in 1/256 of a tick
	part := (int64(seen)-int64(p.to.tick))<<8 + whole + int64(frac)*int64(p.every) // frames are missing where the match was paused: nothing moved
	if part <= 0 {
		return out
	}
	next := p.find(&p.to, &channels, id)
	if next == nil || next[rowHead-1] != row[rowHead-1] {
		return out
	}
	at = rowHead
	for i := range k.Fields {
		f := &k.Fields[i]
		if f.Linear {
			v, _ := value(f, next, at)
			out[i] = between(f, out[i], v, min(part, whole), whole)
		}
		at += width(f)
	}
	return out
}

// find returns a row of a frame in one of some channels, or nil.
func (p *Past) find(f *frame, channels *channels, id uint32) []byte {
	return p.search(f, id, func(row []byte) bool {
		return slices.Contains(channels[:], game.Channel(binary.LittleEndian.Uint32(row)))
	})
}

// search returns a row of a frame that has an id and fits, or nil.
func (p *Past) search(f *frame, id uint32, fits func(row []byte) bool) []byte {
	for range 2 { // from where the last one was, then from the start
		for at := f.at; at < len(f.rows); {
			row := f.rows[at : at+p.sizes[f.rows[at+rowHead-1]]]
			at += len(row)
			if binary.LittleEndian.Uint32(row[4:]) == id && fits(row) {
				f.at = at
				return row
			}
		}
		if f.at == 0 {
			break
		}
		f.at = 0
	}
	return nil
}

// value reads a field of a row as clients have it, and returns where the next one begins.
func value(f *game.Field, row []byte, at int) (int32, int) {
	if f.Text {
		return 0, at
	}
	return reduce(f, int32(binary.LittleEndian.Uint32(row[at:at+overread]))), at + width(f)
}

// reduce brings a value into the range of its field.
func reduce(f *game.Field, v int32) int32 {
	shift := 32 - f.Bits
	if f.Signed {
		return v << shift >> shift
	}
	return int32(uint32(v) << shift >> shift)
}

// between is a linear field part/whole on its way: the short one on a circle, none across a teleport.
func between(f *game.Field, from, to int32, part, whole int64) int32 {
	d := to - from
	if f.Wrap {
		d = d << (32 - f.Bits) >> (32 - f.Bits)
	}
	if f.Jump != 0 && (d > f.Jump || d < -f.Jump) {
		return from
	}
	v := from + int32(int64(d)*part/whole)
	if f.Wrap {
		return reduce(f, v)
	}
	return v
}

// Saved returns the past as bytes, valid until it changes.
func (p *Past) Saved() []byte { return p.b }

// Load replaces the past by what Saved returned, and reports whether it can be that.
func (p *Past) Load(b []byte) bool {
	p.Clear()
	p.b = slices.Grow(append(p.b, b...), overread)
	for at := 0; at < len(p.b); p.n++ {
		if len(p.b)-at < frameHead || int64(binary.LittleEndian.Uint32(p.b[at+4:])) > int64(len(p.b)-at-frameHead) {
			return p.refuse()
		}
		f := p.frame(at)
		if f.tick <= p.newest.tick || p.n == p.most || !p.whole(f.rows) {
			return p.refuse()
		}
		at, p.newest = f.next, f
	}
	return true
}

func (p *Past) refuse() bool {
	p.Clear()
	return false
}

// whole reports whether the rows of a frame are all there.
func (p *Past) whole(rows []byte) bool {
	for len(rows) >= rowHead {
		kind := int(rows[rowHead-1])
		if kind >= len(p.kinds) || !p.kinds[kind].Past || p.sizes[kind] > len(rows) {
			return false
		}
		rows = rows[p.sizes[kind]:]
	}
	return len(rows) == 0
}
