package loop

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// Save is the latest game.Tick.Save of a player.
type Save = pending.Save

// storesSaves reports whether the players of the match have saves.
func (c *Core) storesSaves() bool { return c.def.Saves && c.head.HasStore() }

// Saved implements game.Host.
func (h host) Saved(number uint32) []byte {
	if data, _ := h.c.presentOrLeaving(number).save(); data != "" {
		return []byte(data)
	}
	return nil
}

// SaveIsLater tells package structs whether a later version of the game has written a player's save.
func (h host) SaveIsLater(number uint32) bool {
	_, later := h.c.presentOrLeaving(number).save()
	return later != 0
}

// SaveIsEarlier tells package structs whether a player's save has the mark of journal.MarkEarlier.
func (h host) SaveIsEarlier(number uint32) bool {
	p := h.c.presentOrLeaving(number)
	return p != nil && journal.IsEarlier(p.who.Save)
}

// Leaver tells package structs who has sent a command, and has left in the same tick.
func (h host) Leaver(number uint32) game.Player {
	if p := h.c.presentOrLeaving(number); p != nil {
		return p.seat()
	}
	return game.Player{}
}

// save is journal.SplitSave for a player, who may be nil.
func (p *player) save() (data string, later uint32) {
	if p == nil {
		return "", 0
	}
	return journal.SplitSave(p.who.Save)
}

// remarkSaves takes all saves of the match from one version of the game to another.
func (c *Core) remarkSaves(from, to uint32) {
	change := pending.VersionChange{From: from, To: to, Typed: c.def.TypeInfo != ""}
	for _, p := range slices.Concat(c.players, c.parting) {
		p.who.Save = change.Remark(p.who.Save)
	}
	c.pending.RemarkSaves(change)
}

// Save implements game.Host.
func (h host) Save(number uint32, data []byte) {
	c, p := h.c, h.c.presentOrLeaving(number)
	old, later := p.save()
	switch {
	case !c.storesSaves():
		c.remark("player save discarded", "saves require Def.Saves and a store on every node")
		return
	case len(data) > c.head.SaveLimit():
		c.notify(Notice{Kind: NoticeUnsaved, Player: number, Why: "player save too large: " + c.saveSize(data)})
		if p != nil {
			c.cur.oversized = append(c.cur.oversized, p.who.ID)
		}
		return
	case p == nil || old == string(data):
		return
	case p.hold == yielded:
		c.notify(yieldFault(number).Notice())
		c.cur.oversized, c.cur.dropped = append(c.cur.oversized, p.who.ID), number
		return
	case len(data)*100 > c.head.SaveLimit()*nearLimitPercent:
		c.notify(Notice{Kind: NoticeNearLimit, Player: number, Why: c.saveSize(data)})
	}
	c.cur.oversized = slices.DeleteFunc(c.cur.oversized, func(id string) bool { return id == p.who.ID })
	p.who.Save = journal.MarkSave(string(data), later)
	if p.who.Lease == 0 {
		if !p.who.Bot {
			c.remark("player save not stored", "player %d is a spectator, or joined before the game had saves", number)
		}
		return
	}
	c.queueSave(p)
}

func (c *Core) saveSize(data []byte) string {
	return fmt.Sprintf("%d bytes, the maximum is %d", len(data), c.head.SaveLimit())
}

func (c *Core) queueSave(p *player) {
	if c.pending.QueueSave(c.facts(), &p.who) {
		c.remark("player save lost", "more than %d are waiting for the store", pending.SaveLimit(&c.head))
	}
}

// resumeSave gives a player who comes back the save that they left with, if the store does not have it yet.
func (c *Core) resumeSave(p *player) {
	if s, ok := c.pending.SaveOf(p.who.Lease); ok {
		p.who.Save, p.who.Receipts = s.Data, s.Receipts
	}
}

func (p *player) hasSave() bool { return p.who.Lease != 0 || p.who.Save != "" }

// appendSaveTable returns the table of large saves, in the memory of old, which is empty or an earlier state.
func (c *Core) appendSaveTable(old []byte) []byte {
	l := c.layout()
	l.Table.Begin()
	for _, p := range c.players { // these first, because pending saves come and go
		if p.hasSave() {
			l.ListSave(&p.stored, p.who.Save)
		}
	}
	l.Table.WriteFromHere()
	c.pending.ListSaves(l)
	return l.Table.Append(old)
}

func (c *Core) appendSeatedSaves(b []byte, l codec.Layout) []byte {
	le := binary.LittleEndian
	at, owners := len(b), uint32(0)
	b = le.AppendUint32(b, 0)
	for _, p := range c.players {
		if p.hasSave() {
			b = l.AppendSave(le.AppendUint64(le.AppendUint32(b, p.number), p.who.Lease), &p.stored, p.who.Save)
			owners++
		}
	}
	le.PutUint32(b[at:], owners)
	return b
}

func (c *Core) loadSeatedSaves(r *codec.Reader, l codec.Layout) {
	for n := r.Count(16); n > 0 && !r.Failed(); n-- {
		p := c.find(r.Uint32())
		r.Require(p != nil)
		if p != nil {
			p.who.Lease, p.who.Save = r.Uint64(), l.LoadSave(r)
		}
	}
}
