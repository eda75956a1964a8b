package loop

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/internal/saves"
	"github.com/overtime-server/overtime/game/journal"
)

// Versions of the saved bytes, by the match's format.
const (
	saveVersion         = 2
	saveVersionLater    = 3 // has the part of type later before the world
	saveVersionPast     = 4 // and then the past
	saveVersionProgress = 5 // and then the progress
	saveVersionBacklog  = 6 // the progress only with a store, and then the backlogs
	saveVersionSections = 8 // saveVersionBacklog, and then tagged sections; see sections.go
	saveVersionMarks    = 9 // likewise, with further fields after each save and call; see codec.Layout

	// These precede a state of another version, as does codec.TableVersion, which is 7.
	saveVersionDiagnostics = 128 // see diagnostics_state.go
)

func (c *Core) saveVersion() byte {
	switch format := c.head.Format; {
	case format >= journal.Format8:
		return saveVersionMarks
	case format >= journal.Format7:
		return saveVersionSections
	case format >= journal.Format5:
		return saveVersionBacklog
	case format >= journal.Format4:
		return saveVersionProgress
	case format >= journal.Format3:
		return saveVersionPast
	case format >= journal.Format2:
		return saveVersionLater
	}
	return saveVersion
}

// append writes the state up to the game's own part. Fixed-width little-endian numbers, so that the size is steady from
// tick to tick.
func (c *Core) append(b []byte) []byte {
	le := binary.LittleEndian
	format, layout := c.head.Format, c.layout()
	flags := codec.Flags(c.stopped, c.fresh, c.paused, c.finale.Closing(), c.revived)
	b = append(b, c.saveVersion(), byte(c.phase), flags)
	flagsAt := len(b) - 1
	for _, v := range [...]uint32{c.tick, c.lastID, c.lastNum, c.since, c.until, c.round} {
		b = le.AppendUint32(b, v)
	}
	b = le.AppendUint64(b, c.rand.Hi)
	b = le.AppendUint64(b, c.rand.Lo)
	b = codec.AppendBytes(b, c.result)
	b = le.AppendUint32(b, uint32(len(c.late)))
	for _, e := range c.late { // only EventLeave
		b = le.AppendUint32(b, e.Player)
	}
	b = le.AppendUint32(b, uint32(len(c.kept)))
	for _, e := range c.kept {
		b = append(b, byte(e.Kind))
		b = le.AppendUint32(b, e.Player)
		b = codec.AppendBytes(b, e.Data)
	}
	b = le.AppendUint32(b, uint32(len(c.players)))
	for _, p := range c.players {
		b = p.append(b)
	}
	if format >= journal.Format2 {
		b = c.appendLater(b)
	}
	if format >= journal.Format3 {
		b = c.appendPast(b)
	}
	if c.head.HasStore() {
		b = c.pending.Append(b, pending.SlotStore, layout)
		b = c.contest.Append(b, contest.SlotLeavers, layout)
		b = c.saves.Append(b, saves.SlotSeated, layout)
	}
	if format >= journal.Format5 {
		b = c.appendBacklogs(b)
	}
	if c.head.Outbox {
		b = c.pending.Append(b, pending.SlotOutbox, layout)
	}
	if format >= journal.Format7 {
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
	b = append(b, codec.Flags(p.online, p.who.Bot, p.who.Spectator, p.hasInput), p.repeats, p.last.Frac)
	b = le.AppendUint16(b, p.last.Buttons)
	for _, a := range p.last.Axes {
		b = le.AppendUint16(b, uint16(a))
	}
	b = codec.AppendBytes(b, []byte(p.who.ID))
	b = codec.AppendBytes(b, []byte(p.who.Name))
	return codec.AppendBytes(b, p.out.buf)
}

var (
	errState      = errors.New("saved state is malformed")
	errNeedsBytes = errors.New("the game cannot load a state with pieces")
)

// A source says who has saved a state.
type source uint8

const (
	anyProgram   source = iota // so game.Def.New has to show that this one can start the match
	runningMatch               // of this version, on any node; see Adopt
	thisCore                   // only such a state has pieces
)

// Load replaces the state by one that Save returned.
func (c *Core) Load(b []byte) error { return c.load(b, nil, anyProgram) }

// load is Load for the bytes and pieces of a rope.
func (c *Core) load(b []byte, pieces []rope.Piece, from source) error {
	r := codec.NewReader(b)
	format, layout := c.head.Format, c.layout()
	if c.head.LargeSaves && !c.saveTable.Load(&r) {
		return errState
	}
	c.diagnostics = savedDiagnostics{}
	if format >= journal.Format8 {
		c.diagnostics = newSavedDiagnostics(string(readDiagnostics(&r)))
	}
	if v := r.Byte(); v != c.saveVersion() {
		return fmt.Errorf("%w: version %d", errState, v)
	}
	c.phase = Phase(r.Byte())
	f := r.Byte()
	stopped, fresh, paused := f&1 != 0, f&2 != 0, f&4 != 0
	c.finale.Reset(f&8 != 0)
	c.revived = f&16 != 0
	for _, v := range [...]*uint32{&c.tick, &c.lastID, &c.lastNum, &c.since, &c.until, &c.round} {
		*v = r.Uint32()
	}
	rnd := game.Rand{Hi: r.Uint64(), Lo: r.Uint64()}
	c.result = append([]byte(nil), r.Bytes()...)
	c.late = c.late[:0]
	for n := r.Count(4); n > 0; n-- {
		c.late = append(c.late, game.Event{Kind: game.EventLeave, Player: r.Uint32()})
	}
	c.kept = nil
	for n := r.Count(9); n > 0; n-- {
		e := game.Event{Kind: game.EventKind(r.Byte()), Player: r.Uint32(), Data: slices.Clone(r.Bytes())}
		r.Require(e.Kind >= game.EventJoin && e.Kind <= game.EventAdmin ||
			e.Kind == game.EventRename && c.has(behavior.Renames))
		c.kept = append(c.kept, e)
	}
	c.players = c.players[:0]
	c.saves.Reset()
	for n, last := r.Count(64), uint32(0); n > 0; n-- {
		p := readPlayer(&r)
		r.Require(p.number > last && p.number <= c.lastNum && (p.out.n <= c.mostKept() || c.has(behavior.Backlogs)))
		last = p.number
		c.players = append(c.players, p)
		c.saves.Seat(p.seat())
	}
	if format >= journal.Format2 {
		c.loadLater(&r)
	}
	var seen []byte
	if format >= journal.Format3 {
		seen = r.Bytes()
	}
	if c.head.HasStore() {
		c.pending.Load(&r, pending.SlotStore, layout)
		c.contest.Load(&r, contest.SlotLeavers, layout)
		c.saves.Load(&r, saves.SlotSeated, layout)
		c.saveTable.EndLoad()
	}
	if format >= journal.Format5 {
		c.loadBacklogs(&r)
	}
	if c.head.Outbox {
		c.pending.Load(&r, pending.SlotOutbox, layout)
	}
	if format < journal.Format7 {
		c.loadFlagged(&r, f)
	} else if err := c.loadSections(&r); err != nil {
		return err
	}
	if r.Failed() || c.phase > Ended || c.round == 0 {
		return errState
	}
	if c.savedBy != 0 && !c.def.CanLoad(0) { // the builds of overtime dev, which load every version, have no order
		c.saves.RemarkSaves(c.savesTick(), c.savedBy, c.def.Version)
	}
	if err := c.loadWorld(r.Rest(), pieces, from); err != nil {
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
func (c *Core) loadWorld(b []byte, pieces []rope.Piece, from source) error {
	if from != thisCore {
		if err := c.beginFor(b, from); err != nil {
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

// beginFor creates the game's match into which a state of the present round is loaded.
func (c *Core) beginFor(state []byte, from source) error {
	if from == runningMatch && c.def.Blank != nil {
		s := c.setup(c.round)
		if w := c.def.Blank(s, state); w != nil {
			c.beginWith(w, s)
			return nil
		}
	}
	return c.begin(c.round, nil)
}

func readPlayer(r *codec.Reader) *player {
	p := &player{}
	var kept uint32
	for _, v := range [...]*uint32{&p.number, &p.who.Team, &p.gone, &p.generation, &p.command, &p.ack, &p.applied, &p.merged, &p.late, &p.refused,
		&p.last.Seq, &p.last.Seen, &p.out.next, &kept} {
		*v = r.Uint32()
	}
	r.Flags(&p.online, &p.who.Bot, &p.who.Spectator, &p.hasInput)
	p.repeats = r.Byte()
	p.last.Frac, p.last.Buttons = r.Byte(), r.Uint16()
	for i := range p.last.Axes {
		p.last.Axes[i] = int16(r.Uint16())
	}
	p.who.ID, p.who.Name = r.Text(), r.Text()
	p.out.buf = append([]byte(nil), r.Bytes()...)
	p.out.n = int(kept)
	r.Require(p.out.whole())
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
