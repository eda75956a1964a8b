package loop

import "github.com/overtime-server/overtime/game/journal"

// The round of a world may never end, so the world has to forget who has left it. That takes journal.Format6, to
// which a node raises every match that it continues.

// forgetBatch is how many leavers without a score a world collects while players are connected.
const forgetBatch = 32

// Forget is Remove for a player who has been deleted. From journal.Format6 on, a world also forgets that they have left
// or were kicked. They are removed from Diagnostics, but not from the game's own state. Errors are ErrSize, ErrOver and
// ErrBusy. Any goroutine.
func (m *Match) Forget(id, why string) error {
	return m.put(item{kind: itemForget, id: id, data: []byte(why)})
}

func (p *planner) forgetPlayer(id string, why []byte) {
	if s := p.ids[id]; s != nil {
		p.loseSave(s)
	}
	p.kick(id, why, false)
	if p.waiting != nil && p.waiting.ID == id {
		p.waiting = nil
	}
	if p.core.head.World && id != "" && len(id) <= journal.MaxString {
		p.event(journal.Event{Kind: journal.EventForget, Data: []byte(id)})
	}
}

// forgetLeavers is called once a second in a world.
func (p *planner) forgetLeavers() {
	count := p.core.contest.UnscoredLeavers()
	if count < forgetBatch && (count == 0 || len(p.links) > 0) {
		return
	}
	if !p.core.contest.ScoresTeams(p.core.contestTick()) { // else the leavers share their teams' scores
		p.event(journal.Event{Kind: journal.EventForget})
	}
}

// noteForget applies a journal.EventForget.
func (c *Core) noteForget(id string) {
	if id == "" {
		c.contest.ForgetUnscored()
		return
	}
	for _, p := range c.parts() {
		p.Forget(id)
	}
	c.cur.contest.Forget(id)
	c.unban(id)
}
