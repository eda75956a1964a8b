package loop

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// Pending is a match's outbox: the work that it has left for its node. An entry is match state until the node confirms
// it, so a node that continues the match does it again. Its contents must not be changed.
type Pending struct {
	// For the store, until Match.Stored.
	Rounds []Standings // oldest first
	Saves  []Save      // at most one for each player

	// With Config.Dispatch; oldest first.
	Events []Emitted // until Match.Spooled
	Calls  []Call    // until Match.Resolve, or their timeout
}

// Empty reports whether nothing waits for the store.
func (p Pending) Empty() bool { return len(p.Rounds)+len(p.Saves) == 0 }

// Save is the latest game.Tick.Save of a player.
type Save struct {
	ID    string
	Lease uint64 // see journal.Join
	Tick  uint32
	Data  string // see journal.MarkSave

	Receipts string // see journal.Join
}

// Bounds of the pending state; the oldest entries give way, and the log says so.
const (
	maxPendingRounds = 256
	maxPendingSaves  = 2 * game.MostSeats
)

func (c *Core) pendingSaveLimit() int {
	if c.head.LargeSaves {
		return 2 * game.MaxSeats // so that they fit into journal.MaxState
	}
	return maxPendingSaves
}

// progress is the outbox, with the state from which its entries are made.
type progress struct {
	Pending
	leavers  []Standing // of the current round, and its final lines
	owner    uint64     // of the last journal.EventOwner
	lastCall uint32     // number

	storedSaves []storedSave // derived from Saves
}

// forget removes the events and calls of a tick that has failed. The repeat of a grant is owed nevertheless.
func (p *progress) forget(tick uint32) {
	p.Events = slices.DeleteFunc(p.Events, func(e Emitted) bool { return e.Tick == tick })
	p.Calls = slices.DeleteFunc(p.Calls, func(c Call) bool { return c.Tick == tick && c.Repeats == "" })
}

// idle reports whether the outbox has no entry of any kind.
func (p *progress) idle() bool { return p.Empty() && len(p.Events)+len(p.Calls) == 0 }

// Stored confirms that everything in Info.Pending up to a tick is safe. Errors are ErrOver and ErrBusy.
func (m *Match) Stored(tick uint32) error { return m.put(item{kind: itemStored, number: tick}) }

func (p *progress) stored(tick uint32) {
	p.Rounds = slices.DeleteFunc(p.Rounds, func(s Standings) bool { return s.Tick <= tick })
	p.Saves = slices.DeleteFunc(p.Saves, func(s Save) bool { return s.Tick <= tick })
}

// forStore returns a copy of the entries that wait for the store.
func (p *progress) forStore() Pending {
	return Pending{Rounds: slices.Clone(p.Rounds), Saves: slices.Clone(p.Saves)}
}

// upTo returns what was pending after a tick. A save that has been replaced since is taken from an earlier Pending.
func (p *progress) upTo(tick uint32, earlier Pending) Pending {
	out := Pending{Rounds: slices.DeleteFunc(slices.Clone(p.Rounds), func(s Standings) bool { return s.Tick > tick })}
	for _, s := range p.Saves {
		if s.Tick <= tick {
			out.Saves = append(out.Saves, s)
		} else if i := slices.IndexFunc(earlier.Saves, func(e Save) bool { return e.Lease == s.Lease }); i >= 0 {
			out.Saves = append(out.Saves, earlier.Saves[i])
		}
	}
	return out
}

// Saved implements game.Saver.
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

// remarkSaves is journal.RemarkSave for all saves of the match.
func (c *Core) remarkSaves(from, to uint32) {
	remark := func(save string) string {
		_, later := journal.SplitSave(save)
		if save = journal.RemarkSave(save, from, to); max(from, later) < to && c.def.TypeInfo != "" {
			return journal.MarkEarlier(save)
		}
		return save
	}
	for _, p := range slices.Concat(c.players, c.parting) {
		p.who.Save = remark(p.who.Save)
	}
	for i := range c.progress.Saves {
		x := &c.progress.Saves[i]
		x.Data = remark(x.Data)
	}
}

// Save implements game.Saver.
func (h host) Save(number uint32, data []byte) {
	c, p := h.c, h.c.presentOrLeaving(number)
	old, later := p.save()
	switch {
	case !c.def.Saves || !c.head.HasStore():
		c.remark("player save discarded", "saves require Def.Saves and a store on every node")
		return
	case len(data) > c.head.SaveLimit():
		c.notify(Notice{Kind: NoticeUnsaved, Player: number, Why: "player save too large: " + c.saveSize(data)})
		if p != nil {
			c.oversized = append(c.oversized, p.who.ID)
		}
		return
	case p == nil || old == string(data):
		return
	case len(data)*100 > c.head.SaveLimit()*nearLimitPercent:
		c.notify(Notice{Kind: NoticeNearLimit, Player: number, Why: c.saveSize(data)})
	}
	c.oversized = slices.DeleteFunc(c.oversized, func(id string) bool { return id == p.who.ID })
	if p.who.Save = journal.MarkSave(string(data), later); p.who.Lease == 0 {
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
	save, saves := Save{p.who.ID, p.who.Lease, c.tick, p.who.Save, p.who.Receipts}, &c.progress.Saves
	if i := slices.IndexFunc(*saves, func(s Save) bool { return s.Lease == save.Lease }); i >= 0 {
		(*saves)[i] = save
	} else if *saves = append(*saves, save); len(*saves) > c.pendingSaveLimit() {
		c.remark("player save lost", "more than %d are waiting for the store", c.pendingSaveLimit())
		*saves = slices.Delete(*saves, 0, 1)
	}
}

// presentOrLeaving also finds a player whose game.EventLeave is in this tick.
func (c *Core) presentOrLeaving(number uint32) *player {
	for _, list := range [...][]*player{c.departed, c.parting} {
		if i := slices.IndexFunc(list, func(p *player) bool { return p.number == number }); i >= 0 {
			return list[i]
		}
	}
	return c.find(number)
}

// noteJoin gives a player who comes back the save that they left with, if the store does not have it yet.
func (c *Core) noteJoin(p *player) {
	c.noteArrival(p)
	c.lineup.Connect(p.seat(), c.tick)
	for _, s := range c.progress.Saves {
		if s.Lease == p.who.Lease {
			p.who.Save, p.who.Receipts = s.Data, s.Receipts
		}
	}
}

func (c *Core) appendProgress(b []byte) []byte {
	le := binary.LittleEndian
	b = appendRounds(b, c.progress.Rounds)
	b = le.AppendUint32(b, uint32(len(c.progress.Saves)))
	stored := c.pendingSaves()
	for i, s := range c.progress.Saves {
		b = c.appendSave(le.AppendUint32(le.AppendUint64(appendText(b, s.ID), s.Lease), s.Tick), &stored[i])
	}
	b = appendLines(b, c.progress.leavers)
	var owners uint32
	at := len(b)
	b = le.AppendUint32(b, 0)
	for _, p := range c.players {
		if p.who.Lease != 0 || p.who.Save != "" {
			b = c.appendSave(le.AppendUint64(le.AppendUint32(b, p.number), p.who.Lease), c.seatedSave(p))
			owners++
		}
	}
	le.PutUint32(b[at:], owners)
	return b
}

func appendRounds(b []byte, rounds []Standings) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(rounds)))
	for _, s := range rounds {
		b = le.AppendUint32(le.AppendUint32(b, s.Round), s.Tick)
		b = append(b, flags(s.Scored, s.Abandoned, s.CalledOff, s.Attendance != nil))
		if b = appendLines(appendBytes(b, s.Result), s.Lines); s.Attendance != nil {
			b = appendAttendanceList(b, s.Attendance)
		}
	}
	return b
}

func (r *reader) rounds() (list []Standings) {
	for n := r.count(17); n > 0; n-- {
		round, tick, f := r.u32(), r.u32(), r.u8()
		s := Standings{round, tick, f&1 != 0, slices.Clone(r.bytes()), r.lines(), f&2 != 0, f&4 != 0, nil}
		if f&8 != 0 {
			s.Attendance = r.attendance()
		}
		list = append(list, s)
	}
	return list
}

func appendLines(b []byte, lines []Standing) []byte {
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(lines)))
	for _, s := range lines {
		b = le.AppendUint32(le.AppendUint32(appendText(appendText(b, s.ID), s.Name), s.Team), uint32(s.Points))
		b = append(b, flags(s.Bot, s.Left, s.Unscored, s.Absent, s.Gone != 0, s.Final.Tick != 0, s.Carried != 0))
		if s.Gone != 0 {
			b = le.AppendUint32(b, s.Gone)
		}
		if f := s.Final; f.Tick != 0 {
			b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, f.Tick), f.Number), f.Next)
		}
		if s.Carried != 0 {
			b = le.AppendUint32(b, uint32(s.Carried))
		}
	}
	return b
}

func appendText(b []byte, s string) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
}

func (c *Core) loadProgress(r *reader) {
	var g progress
	g.Rounds = r.rounds()
	for n := r.count(20); n > 0; n-- {
		g.Saves = append(g.Saves, Save{string(r.bytes()), r.u64(), r.u32(), c.loadSave(r), ""})
	}
	g.leavers = r.lines()
	for n := r.count(16); n > 0 && !r.bad; n-- {
		p := c.find(r.u32())
		if r.bad = r.bad || p == nil; !r.bad {
			p.who.Lease, p.who.Save = r.u64(), c.loadSave(r)
		}
	}
	r.bad = r.bad || len(g.Rounds) > maxPendingRounds || len(g.Saves) > maxPendingSaves
	c.progress = g
}

func (r *reader) lines() (lines []Standing) {
	for n := r.count(17); n > 0; n-- {
		s := Standing{ID: string(r.bytes()), Name: string(r.bytes()), Team: r.u32(), Points: int32(r.u32())}
		f := r.u8()
		if s.Bot, s.Left, s.Unscored, s.Absent = f&1 != 0, f&2 != 0, f&4 != 0, f&8 != 0; f&16 != 0 {
			s.Gone = r.u32()
		}
		if f&32 != 0 {
			s.Final = Final{r.u32(), r.u32(), r.u32()}
		}
		if f&64 != 0 {
			s.Carried = int32(r.u32())
		}
		lines = append(lines, s)
	}
	return lines
}
