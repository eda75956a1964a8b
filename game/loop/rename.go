package loop

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// Rename changes the name of a seated player at the next tick. It does nothing unless the game has Def.Renames, and the
// player has joined with journal.Join.Renames in a match of journal.Format10 or later. The caller cleans the name.
//
// The channel gets one Reply as for Invoke. Errors are ErrSize, ErrOver and ErrBusy. Any goroutine.
func (m *Match) Rename(id, name string) (<-chan Reply, error) {
	if len(name) > journal.MaxString {
		return nil, ErrSize
	}
	reply := make(chan Reply, 1)
	return reply, m.put(item{kind: itemRename, id: id, data: []byte(name), reply: reply})
}

func (p *planner) rename(it *item) {
	s := p.ids[it.id]
	if s != nil && s.who.Renames && p.core.def.Renames && s.who.Name != string(it.data) {
		s.who.Name = string(it.data)
		p.event(journal.Event{Kind: game.EventRename, Player: s.number, Data: it.data})
	}
	p.decided = append(p.decided, heldReply{Reply{Tick: p.rec.Tick}, it.reply})
}

// rename applies a game.EventRename.
func (c *Core) rename(p *player, name string) {
	p.who.Name, c.cur.moved = name, true
	c.contest.Rename(p.seat())
	c.cur.events = append(c.cur.events, game.Event{Kind: game.EventRename, Player: p.number})
}

// keepRename keeps one rename for each player during a pause. The game reads the name from the tick's players.
func (c *Core) keepRename(e game.Event) {
	if !slices.ContainsFunc(c.kept, func(k game.Event) bool { return k.Kind == e.Kind && k.Player == e.Player }) {
		c.kept = append(c.kept, e)
	}
}

// appendRenamers writes the numbers of the players who may change their names.
func (c *Core) appendRenamers(b []byte) []byte {
	for _, p := range c.players {
		if p.who.Renames && c.has(behavior.Renames) {
			b = binary.LittleEndian.AppendUint32(b, p.number)
		}
	}
	return b
}

func (c *Core) loadRenamers(r *codec.Reader) {
	for r.Len() > 0 && !r.Failed() {
		p := c.find(r.Uint32())
		if p == nil {
			r.Require(false)
			return
		}
		p.who.Renames = true
	}
}
