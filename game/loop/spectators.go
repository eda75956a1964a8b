package loop

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/journal"
)

// Seated reports whether a player has a seat, connected or not. A spectator has none.
func (i *Info) Seated(id string) bool {
	k := slices.Index(i.Present, id)
	return k >= 0 && (k >= len(i.Roster) || !i.Roster[k].Spectator)
}

// RoomToWatch reports whether the match can take another spectator.
func (i *Info) RoomToWatch() bool { return len(i.Present)-i.Taken < maxSpectators }

// stopWatching removes a spectator who is about to join as a player, or with another viewpoint.
func (p *planner) stopWatching(id string) {
	s := p.ids[id]
	if s == nil {
		return
	}
	if s.link != nil {
		p.out.Gone(s.link, GoneReplaced, "replaced by a newer connection")
	}
	p.leave(s, "left")
}

// visited reports whether anybody but spectators has come. The first player starts the match.
func (c *Core) visited() bool { return c.lastNum > 0 && (c.phase != Waiting || c.seatsTaken() > 0) }

// displacedText is the reason that an anonymous spectator is given.
const displacedText = "the match has too many spectators"

// placeToWatch reports whether there is room for a spectator, and who has to leave for that: the anonymous one who has
// come last gives way to one of the backend.
func (p *planner) placeToWatch(who *journal.Join) (displaced *seatOf, ok bool) {
	if p.count(true) < maxSpectators || p.ids[who.ID] != nil {
		return nil, true
	}
	for _, s := range slices.Backward(p.seats) {
		if s.who.Watch.Anonymous && !who.Watch.Anonymous {
			return s, true
		}
	}
	return nil, false
}

func (c *Core) appendWatches(b []byte) []byte {
	le := binary.LittleEndian
	for _, p := range c.players {
		if w := &p.who.Watch; p.who.Spectator && *w != (journal.Watch{}) {
			b = le.AppendUint32(codec.AppendText(le.AppendUint32(b, p.number), w.Player), w.Team)
			b = append(b, codec.Flags(w.Overview, w.Anonymous))
		}
	}
	return b
}

func (c *Core) loadWatches(r *codec.Reader) {
	for r.Len() > 0 && !r.Failed() {
		p := c.find(r.Uint32())
		if p == nil || !p.who.Spectator {
			r.Require(false)
			return
		}
		p.who.Watch = journal.Watch{Player: r.Text(), Team: r.Uint32()}
		r.Flags(&p.who.Watch.Overview, &p.who.Watch.Anonymous)
	}
}
