package loop

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/journal"
)

// Versions of the saved bytes, by the match's format.
const (
	saveVersion         = 2
	saveVersionLater    = 3 // has the part of type later before the world
	saveVersionPast     = 4 // and then the past
	saveVersionProgress = 5 // and then the progress
	saveVersionBacklog  = 6 // the progress only with a store, and then the backlogs
	saveVersionLarge    = 7 // the players' saves, and then a state of another version; see largesaves.go
	saveVersionSections = 8 // saveVersionBacklog, and then tagged sections; see sections.go
	saveVersionMarks    = 9 // likewise, with further fields after each save and call; see marks.go

	saveVersionDiagnostics = 128 // diagnostics, and then a state of another version; see diagnostics_state.go
)

func (c *Core) saveVersion() byte {
	switch {
	case c.has(journal.Format8):
		return saveVersionMarks
	case c.has(journal.Format7):
		return saveVersionSections
	case c.has(journal.Format5):
		return saveVersionBacklog
	case c.has(journal.Format4):
		return saveVersionProgress
	case c.has(journal.Format3):
		return saveVersionPast
	case c.has(journal.Format2):
		return saveVersionLater
	}
	return saveVersion
}

// append writes the state up to the game's own part. Fixed-width little-endian numbers, so that the size is steady from
// tick to tick.
func (c *Core) append(b []byte) []byte {
	le := binary.LittleEndian
	b = append(b, c.saveVersion(), byte(c.phase), flags(c.stopped, c.fresh, c.paused, c.closing, c.revived))
	flagsAt := len(b) - 1
	for _, v := range [...]uint32{c.tick, c.lastID, c.lastNum, c.since, c.until, c.round} {
		b = le.AppendUint32(b, v)
	}
	b = le.AppendUint64(b, c.rand.Hi)
	b = le.AppendUint64(b, c.rand.Lo)
	b = appendBytes(b, c.result)
	b = le.AppendUint32(b, uint32(len(c.late)))
	for _, e := range c.late { // only EventLeave
		b = le.AppendUint32(b, e.Player)
	}
	b = le.AppendUint32(b, uint32(len(c.kept)))
	for _, e := range c.kept {
		b = append(b, byte(e.Kind))
		b = le.AppendUint32(b, e.Player)
		b = appendBytes(b, e.Data)
	}
	b = le.AppendUint32(b, uint32(len(c.players)))
	for _, p := range c.players {
		b = p.append(b)
	}
	if c.has(journal.Format2) {
		b = c.appendLater(b)
	}
	if c.has(journal.Format3) {
		b = c.appendPast(b)
	}
	if c.head.HasStore() {
		b = c.appendProgress(b)
	}
	if c.has(journal.Format5) {
		b = c.appendBacklogs(b)
	}
	if c.head.Outbox {
		b = c.appendOutbox(b)
	}
	if c.has(journal.Format7) {
		b = c.appendSections(b)
	} else {
		b = c.appendFlagged(b, flagsAt)
	}
	if c.hashesByParts() {
		b[flagsAt] |= flagHashByParts
	}
	return b
}

func (p *player) append(b []byte) []byte {
	le := binary.LittleEndian
	for _, v := range [...]uint32{p.number, p.who.Team, p.gone, p.generation, p.command, p.ack, p.applied, p.merged, p.late, p.refused,
		p.last.Seq, p.last.Seen, p.out.next, uint32(p.out.n)} {
		b = le.AppendUint32(b, v)
	}
	b = append(b, flags(p.online, p.who.Bot, p.who.Spectator, p.hasInput), p.repeats, p.last.Frac)
	b = le.AppendUint16(b, p.last.Buttons)
	for _, a := range p.last.Axes {
		b = le.AppendUint16(b, uint16(a))
	}
	b = appendBytes(b, []byte(p.who.ID))
	b = appendBytes(b, []byte(p.who.Name))
	return appendBytes(b, p.out.buf)
}

func appendBytes(b, s []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
}

func flags(bits ...bool) (f byte) {
	for i, on := range bits {
		if on {
			f |= 1 << i
		}
	}
	return f
}

var (
	errState      = errors.New("saved state is malformed")
	errNeedsBytes = errors.New("the game cannot load a state with pieces")
)

// Load replaces the state by one that Save returned.
func (c *Core) Load(b []byte) error { return c.load(b, nil) }

// load is Load for the bytes and pieces of a rope.
func (c *Core) load(b []byte, pieces []rope.Piece) error {
	r := reader{b: b}
	if c.head.LargeSaves && !c.large.load(&r) {
		return errState
	}
	if c.diagnostics = (savedDiagnostics{}); c.has(journal.Format8) {
		c.diagnostics = newSavedDiagnostics(string(r.diagnostics()))
	}
	if v := r.u8(); v != c.saveVersion() {
		return fmt.Errorf("%w: version %d", errState, v)
	}
	c.phase = Phase(r.u8())
	f := r.u8()
	stopped, fresh, paused := f&1 != 0, f&2 != 0, f&4 != 0
	c.closing, c.revived = f&8 != 0, f&16 != 0
	for _, v := range [...]*uint32{&c.tick, &c.lastID, &c.lastNum, &c.since, &c.until, &c.round} {
		*v = r.u32()
	}
	rnd := game.Rand{Hi: r.u64(), Lo: r.u64()}
	c.result = append([]byte(nil), r.bytes()...)
	c.late = c.late[:0]
	for n := r.count(4); n > 0; n-- {
		c.late = append(c.late, game.Event{Kind: game.EventLeave, Player: r.u32()})
	}
	c.kept = nil
	for n := r.count(9); n > 0; n-- {
		e := game.Event{Kind: game.EventKind(r.u8()), Player: r.u32(), Data: slices.Clone(r.bytes())}
		r.bad = r.bad || e.Kind < game.EventJoin || e.Kind > game.EventAdmin
		c.kept = append(c.kept, e)
	}
	c.players = c.players[:0]
	for n, last := r.count(64), uint32(0); n > 0; n-- {
		p := r.player()
		r.bad = r.bad || p.number <= last || p.number > c.lastNum || p.out.n > c.mostKept() && !c.has(journal.Format5)
		last = p.number
		c.players = append(c.players, p)
	}
	if c.has(journal.Format2) {
		c.loadLater(&r)
	}
	var seen []byte
	if c.has(journal.Format3) {
		seen = r.bytes()
	}
	if c.head.HasStore() {
		c.loadProgress(&r)
		c.large.loaded = nil
	}
	if c.has(journal.Format5) {
		c.loadBacklogs(&r)
	}
	if c.head.Outbox {
		c.loadOutbox(&r)
	}
	if !c.has(journal.Format7) {
		c.loadFlagged(&r, f)
	} else if err := c.loadSections(&r); err != nil {
		return err
	}
	if r.bad || c.phase > Ended || c.round == 0 {
		return errState
	}
	if c.savedBy != 0 && !c.def.CanLoad(0) { // the builds of overtime dev, which load every version, have no order
		c.remarkSaves(c.savedBy, c.def.Version)
	}
	if err := c.loadWorld(r.b, pieces); err != nil {
		return err
	}
	c.stopped, c.fresh, c.paused, c.rand, c.savedFor = stopped, fresh, paused, rnd, 0
	if !c.loadPast(seen) {
		return errState
	}
	if !c.inferLineup() {
		return errState
	}
	return nil
}

// loadWorld replaces the game's match.
func (c *Core) loadWorld(b []byte, pieces []rope.Piece) error {
	if len(pieces) == 0 {
		if err := c.begin(c.round, nil); err != nil {
			return err
		}
		if err := c.loadGame(b); err != nil {
			return fmt.Errorf("game %s: load: %w", c.def.Name, err)
		}
		return nil
	}
	if old, ok := c.world.(rope.Saver); ok {
		if w := old.Restore(c.def.New, c.setup(c.round), b, pieces); w != nil {
			c.setWorld(w)
			return nil
		}
	}
	return errNeedsBytes
}

// reader takes values off the front of a buffer; after the first short read everything is zero and bad is set.
type reader struct {
	b   []byte
	bad bool
}

func (r *reader) take(n int) []byte {
	if n > len(r.b) || r.bad {
		r.bad = true
		return zeros[:min(n, len(zeros))]
	}
	s := r.b[:n]
	r.b = r.b[n:]
	return s
}

var zeros [8]byte

func (r *reader) u8() byte    { return r.take(1)[0] }
func (r *reader) u16() uint16 { return binary.LittleEndian.Uint16(r.take(2)) }
func (r *reader) u32() uint32 { return binary.LittleEndian.Uint32(r.take(4)) }
func (r *reader) u64() uint64 { return binary.LittleEndian.Uint64(r.take(8)) }

// count reads a number of items of at least size bytes each, and refuses one that cannot fit.
func (r *reader) count(size int) int {
	n := int64(r.u32())
	if n*int64(size) > int64(len(r.b)) {
		r.bad = true
	}
	if r.bad {
		return 0
	}
	return int(n)
}

func (r *reader) bytes() []byte {
	n := r.count(1)
	if n == 0 {
		return nil
	}
	return r.take(n)
}

func (r *reader) player() *player {
	p := &player{}
	var kept uint32
	for _, v := range [...]*uint32{&p.number, &p.who.Team, &p.gone, &p.generation, &p.command, &p.ack, &p.applied, &p.merged, &p.late, &p.refused,
		&p.last.Seq, &p.last.Seen, &p.out.next, &kept} {
		*v = r.u32()
	}
	f := r.u8()
	p.online, p.who.Bot, p.who.Spectator, p.hasInput = f&1 != 0, f&2 != 0, f&4 != 0, f&8 != 0
	p.repeats, p.last.Frac, p.last.Buttons = r.u8(), r.u8(), r.u16()
	for i := range p.last.Axes {
		p.last.Axes[i] = int16(r.u16())
	}
	p.who = journal.Join{ID: string(r.bytes()), Name: string(r.bytes()), Team: p.who.Team, Bot: p.who.Bot, Spectator: p.who.Spectator}
	p.out.buf = append([]byte(nil), r.bytes()...)
	p.out.n = int(kept)
	r.bad = r.bad || !p.out.whole()
	return p
}

// whole reports whether the buffer holds exactly n messages.
func (o *outbox) whole() bool {
	b, n := o.buf, 0
	for len(b) >= 3 {
		size := 3 + int(binary.LittleEndian.Uint16(b[1:]))
		if size > len(b) {
			return false
		}
		b = b[size:]
		n++
	}
	return len(b) == 0 && n == o.n && uint32(n) <= o.next
}
