package loop

import (
	"errors"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// Names of the kinds of row that the loop adds behind the game's own.
const (
	kindMatch = "overtime.match" // one row in All
	KindAck   = "overtime.ack"   // one row in each player's Own
)

// AckID is the id of the row of KindAck, where released clients look for it. A game's own row of that id is in the channel Beside.
const AckID = 0

// ackCommand is the index of the field "command" of KindAck.
const ackCommand = 5

// Beside is a channel that only one player receives, as Own: that of the game's row AckID of theirs. Clients show the rows of all channels.
func Beside(player uint32) game.Channel { return game.Own(player) | game.Team(0) }

// Kinds returns a game's field tables followed by those of the loop.
func Kinds(def game.Def) []game.Kind {
	held := func(name string) game.Field { return game.Field{Name: name, Bits: 32} }
	linear := func(name string) game.Field { return game.Field{Name: name, Bits: 32, Linear: true} }
	match := []game.Field{
		held("state"), // Phase; 3 while an operator has paused the match
		held("round"), // from 1
		held("since"), // tick in which the state began
		held("until"), // tick at which the next round starts, while ended; else 0
	}
	if def.Clock { // a game.Clock: its tick, and the upper and lower 32 bits of its time
		match = append(match, held("clockTick"), held("clockHigh"), held("clockLow"))
	}
	return append(slices.Clone(def.Kinds),
		game.Kind{Name: kindMatch, Fields: match},
		game.Kind{Name: KindAck, Fields: []game.Field{
			linear("sample"),  // last sample answered
			linear("applied"), // samples applied
			held("merged"),    // samples merged into another of the same tick
			held("late"),      // samples that came too late
			held("refused"),   // samples refused: rate or buffer
			held("command"),   // last command applied
		}})
}

// Rows puts the match's public rows into r, sorted.
func (c *Core) Rows(r *game.Rows) {
	if c.shown != nil {
		c.shown.Copy(r) // its texts too, so that each has one number
	}
	if c.shown == nil || c.shownAt != c.tick || c.tick == 0 {
		c.limitTexts(r)
		r.Collect(c.world)
	}
	id := makeRoom(r.Loose())
	kind := uint8(len(c.def.Kinds))
	v := r.Put(game.All, id, kind)
	v[0], v[1], v[2], v[3] = int32(c.phase), int32(c.round), int32(c.since), int32(c.until)
	if c.paused {
		v[0] = int32(paused)
	}
	if c.def.Clock {
		v[4], v[5], v[6] = int32(c.anchor.tick), int32(c.anchor.time>>32), int32(c.anchor.time)
	}
	for _, p := range c.players {
		if p.who.Spectator || !p.online {
			continue
		}
		v := r.Put(game.Own(p.number), AckID, kind+1)
		applied := min(p.applied, p.ack-p.merged-p.late) // a sample counts once, however often Match.Repeat applies it
		v[0], v[1], v[2], v[3] = int32(p.ack), int32(applied), int32(p.merged), int32(p.late)
		v[4], v[ackCommand] = int32(p.refused), int32(p.command-c.awaitingRound(p.number))
	}
	r.Sort()
	r.Settle()
}

// makeRoom moves the game's rows that have the id of the loop's out of each player's Own, and returns an id that is free in All: 0, or the highest
// one that the game has not taken.
func makeRoom(rows []game.Row) uint32 {
	var taken []uint32
	for i := range rows {
		r := &rows[i]
		if player, own := r.Channel.IsOwn(); own && r.ID == AckID {
			r.Channel = Beside(player)
		} else if r.Channel == game.All && (r.ID == 0 || r.ID > math.MaxUint32-game.MaxSeats) {
			taken = append(taken, r.ID)
		}
	}
	id := uint32(0)
	for id-1 > math.MaxUint32-game.MaxSeats && slices.Contains(taken, id) {
		id--
	}
	return id
}

var (
	errNoLook      = errors.New("rows with a position are sent to nobody: the match's Rows method must call Look")
	errNoViewpoint = errors.New("near lists are sent to nobody: add an element with a position for each player")
)

// checkRows reports rows that players do not see as the rules put them: in the first second, and then once a second.
func (m *Match) checkRows() {
	if m.core.tick > uint32(m.cfg.Hz) && m.core.tick%uint32(m.cfg.Hz*m.cfg.Every) != 0 {
		return
	}
	err := m.rows.Check()
	if err == nil && m.rows.Placed() && !m.rows.Looked() && m.cfg.Game.Near != (game.Interest{}) && m.core.phase == Running && m.core.seatsTaken() > 0 {
		if err = errNoLook; m.cfg.Game.TypeInfo != "" { // a game on structs
			err = errNoViewpoint
		}
	}
	if err != nil {
		kind := "game rows are invalid and not sent as written"
		if !m.faults.logged[kind] {
			m.core.remark(kind, "%v", err)
		}
	}
}
