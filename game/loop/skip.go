package loop

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/internal/saves"
	"github.com/overtime-server/overtime/game/journal"
)

// This file is the core's half of panic isolation: what it means that a record skips an event. isolate.go decides which
// events those are. The loop does its own part of a skipped event: a leave frees the seat, a command is acknowledged.

// notAdmittedText is what a player is told whose join was skipped.
const notAdmittedText = "an error in the game keeps you from joining"

// Causes implements hosting.Extras.
func (h host) Causes() any {
	h.c.causes.Format = h.c.head.Format
	return &h.c.causes
}

// Withholds reports whether a tick ran without some of its events or inputs, because the game failed on them.
func Withholds(rec *journal.Record) bool {
	return rec.Void || slices.ContainsFunc(rec.Events, cause.Withholds)
}

// trackTick prepares the tracker for a record.
func (c *Core) trackTick(rec *journal.Record) {
	c.causes.BeginTick(rec.Tick, rec.Hash == 0 && c.head.Format.Allows(journal.EventSkip))
	c.causes.Calls, c.causes.SaveLimit = host{c}, 0
	c.causes.Merges = c.head.MergedSaves
	if c.storesSaves() {
		c.causes.SaveLimit = c.head.SaveLimit()
	}
}

// control sets a player's samples for this tick. Nothing is repeated in place of input that is skipped.
func (c *Core) control(p *player, samples []game.Input) {
	id := cause.ID{Kind: cause.Input, Player: p.number}
	if c.setSamples(p, samples); c.causes.Skips(id) {
		p.nnow, p.hasInput, c.causes.Skipped[id] = 0, false, cause.Detail{}
	} else if p.nnow > 0 {
		c.causes.See(id)
	}
}

// handEvents takes the skipped events out of those for the next Step. A player whose join is skipped is removed, and
// the game gets none of their events.
func (c *Core) handEvents() {
	c.causes.Pace(c.cur.events, c.isSeated)
	var unjoined []uint32
	if c.causes.SkipsAny() {
		unjoined = c.refuseOffers()
		for i := range c.cur.events {
			if id := cause.OfEvent(&c.cur.events[i], i); id.Kind == cause.Join && c.causes.Skips(id) {
				unjoined = append(unjoined, id.Player)
				c.causes.Skipped[id] = cause.Detail{}
				c.keepOut(id.Player)
			}
		}
	}
	for _, number := range unjoined {
		if c.find(number) != nil {
			c.remove(number)
			c.cur.removed = append(c.cur.removed, removal{Player: number, Kicked: true, Why: notAdmittedText})
		}
	}
	var postponed []game.Event
	handed := c.cur.events[:0]
	for i, e := range c.cur.events {
		switch id := cause.OfEvent(&e, i); {
		case slices.Contains(unjoined, e.Player):
		case id.Kind == cause.Command && c.causes.DeclinesAny() && c.causes.Declined(id) == cause.Postponed:
			postponed = append(postponed, e)
		case id.Kind == cause.Leave && c.saves.HoldLeave(c.savesTick(), e.Player, c.awaitedByEvents()):
			c.late = append(c.late, e)
		case c.causes.Skips(id) && c.causes.Halted(): // the leave waits for the fix that the world needs anyway
			c.late = append(c.late, e)
		case c.causes.Skips(id):
			c.causes.Skipped[id] = cause.Detail{}
		default:
			c.causes.Hand(cause.Events, id)
			handed = append(handed, e)
		}
	}
	c.cur.events = handed
	postponeCommands(c, postponed)
}

// keepOut keeps quickplay from sending a player, or with cause.Lock anybody, to a match that cannot take them. A world
// is entered by its name, and would stay closed after a fix.
func (c *Core) keepOut(number uint32) {
	if !c.head.World && c.has(behavior.StoredBans) { // before, a restore would not undo it
		c.ban(number)
		c.later.locked = c.later.locked || c.causes.Skips(cause.ID{Kind: cause.Lock})
	}
}

// refuseOffers takes back the acceptance of this tick's offers that the game cannot handle, so that their senders keep
// the data. It returns the players whom those offers have seated.
func (c *Core) refuseOffers() (seated []uint32) {
	for _, x := range c.pending.Acceptances(c.tick) {
		failed := c.causes.Skips(x.ID) || c.causes.Declined(x.ID) != 0
		refuse := c.causes.Halted() || failed
		var newcomers []uint32
		for _, number := range c.arrival(&x.Transfer).Players {
			if number > c.cur.numbered {
				newcomers = append(newcomers, number)
				refuse = refuse || c.causes.Skips(cause.ID{Kind: cause.Join, Player: number})
			}
		}
		if failed {
			c.causes.Skipped[x.ID] = cause.Detail{Name: x.Kind}
		}
		if refuse {
			c.pending.TakeBack(c.tick, x)
			seated = append(seated, newcomers...)
		}
	}
	return seated
}

// handInvocations returns the invocations for the next Step.
func (c *Core) handInvocations() (handed []game.Invocation) {
	for i, in := range c.cur.invocations {
		if id := methodID(i); c.causes.Skips(id) {
			detail := cause.Detail{Name: in.Method}
			if g, _, ok := in.Grant(); ok {
				detail.Name = fmt.Sprintf("grant %s for %s", g.Kind, g.To)
			}
			c.causes.Skipped[id] = detail
		} else if v := c.saves.AnswerGrant(c.savesTick(), &in, handed); v != saves.Hand {
			answerGrant(&c.cur.invocations[i], v)
		} else {
			c.causes.Hand(cause.Invocations, id)
			handed = append(handed, in)
		}
	}
	return handed
}

func methodID(index int) cause.ID { return cause.ID{Kind: cause.Method, Number: uint32(index)} }

// halt takes the place of the game's tick in a world that has failed. It removes everybody, so that their saves are
// returned. What the game has not seen waits in the state: leaves, admin events, answers, arrivals and timers.
func (c *Core) halt() {
	c.refuseOffers()
	c.cur.effects |= c.pending.Halt(c.storesSaves())
	for len(c.players) > 0 {
		number := c.players[len(c.players)-1].number
		c.leave(number, removal{Player: number, Why: FailedText, failed: true})
		c.cur.effects |= pending.Sync
	}
	all, unseen := slices.Concat(c.kept, c.cur.events), map[uint32]bool{}
	c.kept, c.cur.events = nil, c.cur.events[:0]
	for _, e := range all {
		switch {
		case e.Kind == game.EventJoin:
			unseen[e.Player] = true
		case e.Kind == game.EventAdmin:
			c.keepData(e)
		case e.Kind == game.EventLeave && !unseen[e.Player]:
			c.cur.events = append(c.cur.events, e)
		}
	}
	if c.causes.Skips(cause.ID{Kind: cause.Farewell}) && c.live() && !c.fresh {
		c.cur.effects |= pending.Sync
		c.step()
	} else {
		c.late = append(c.late, c.cur.events...)
	}
}
