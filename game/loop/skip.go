package loop

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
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
	c.revisedInput = rec.RevisedInput
	c.causes.BeginTick(rec.Tick, rec.Hash == 0 && c.head.Format.Allows(journal.EventSkip))
	if c.causes.Calls, c.causes.SaveLimit = (host{c}), 0; c.def.Saves && c.head.HasStore() {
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
	var unjoined []uint32
	if c.causes.SkipsAny() {
		unjoined = c.refuseOffers()
		for i := range c.evs {
			if id := cause.OfEvent(&c.evs[i], i); id.Kind == cause.Join && c.causes.Skips(id) {
				unjoined = append(unjoined, id.Player)
				c.causes.Skipped[id] = cause.Detail{}
				c.keepOut(id.Player)
			}
		}
	}
	for _, number := range unjoined {
		if c.find(number) != nil {
			c.remove(number)
			c.removed = append(c.removed, Removal{Player: number, Kicked: true, Why: notAdmittedText})
		}
	}
	handed := c.evs[:0]
	for i, e := range c.evs {
		switch id := cause.OfEvent(&e, i); {
		case slices.Contains(unjoined, e.Player):
		case c.causes.Skips(id) && c.causes.Halted(): // the leave waits for the fix that the world needs anyway
			c.late = append(c.late, e)
		case c.causes.Skips(id):
			c.causes.Skipped[id] = cause.Detail{}
		default:
			c.causes.Hand(cause.Events, id)
			handed = append(handed, e)
		}
	}
	c.evs = handed
}

// keepOut keeps quickplay from sending a player, or with cause.Lock anybody, to a match that cannot take them. A world
// is entered by its name, and would stay closed after a fix.
func (c *Core) keepOut(number uint32) {
	if !c.head.World && c.has(journal.Format2) { // before, a restore would not undo it
		c.ban(number)
		c.later.locked = c.later.locked || c.causes.Skips(cause.ID{Kind: cause.Lock})
	}
}

// refuseOffers takes back the acceptance of this tick's offers that the game cannot handle, so that their senders keep
// the data. It returns the players whom those offers have seated.
func (c *Core) refuseOffers() (seated []uint32) {
	c.progress.Calls = slices.DeleteFunc(c.progress.Calls, func(call Call) bool {
		if call.Tick != c.tick || stage(&call.Call) != StageArrive {
			return false
		}
		x, _ := ParseTransfer(call.Request)
		id, r := call.id(), c.arrivals.find(x.Target.Key)
		failed := c.causes.Skips(id) || c.causes.Declined(id) != 0
		refuse := c.causes.Halted() || failed
		var newcomers []uint32
		for _, number := range c.arrival(&x).Players {
			if number > c.numbered {
				newcomers = append(newcomers, number)
				refuse = refuse || c.causes.Skips(cause.ID{Kind: cause.Join, Player: number})
			}
		}
		if !refuse || r == nil {
			return false
		}
		if failed {
			c.causes.Skipped[id] = cause.Detail{Name: x.Kind}
		}
		r.refusal, seated = calls.RefusedFailed, append(seated, newcomers...)
		c.arrivals.inbound = slices.DeleteFunc(c.arrivals.inbound, func(in inbound) bool {
			return in.tick == c.tick && slices.Contains(x.Players, in.Traveler)
		})
		return true
	})
	return seated
}

// id identifies the answer of a call.
func (call *Call) id() cause.ID {
	kind := cause.Outcome
	switch stage(&call.Call) {
	case 0:
		kind = cause.Answer
	case StageArrive:
		kind = cause.Arrival
	}
	return cause.ID{Kind: kind, Number: call.Number}
}

// handAnswers removes the answered calls, and returns their answers for the next Step. A skipped answer or outcome is
// replaced by an error, which waits for the next tick. If that is skipped too, it is dropped.
func (c *Core) handAnswers() (answers []game.Answer) {
	pending := c.progress.Calls[:0]
	for _, call := range c.progress.Calls {
		switch id := call.id(); {
		case !call.answered():
			pending = append(pending, call)
		case call.Service == game.BoardService: // the game is not told
		case !c.causes.Skips(id):
			answers = append(answers, c.answerOf(&call))
			c.handAnswer(&call, id)
			if c.causes.Declined(id) != 0 {
				c.causes.Skipped[id] = call.detail()
			} else if c.lacksPlayers(&call) {
				c.stranded = append(c.stranded, call.detail())
			}
		case id.Kind != cause.Arrival && call.status != callPanicked:
			c.causes.Skipped[id] = call.detail()
			call.fail()
			pending = append(pending, call)
		default:
			if c.causes.Skipped[id] = call.detail(); id.Kind == cause.Answer {
				c.causes.Unanswered = append(c.causes.Unanswered, call.answer())
			}
		}
	}
	clear(c.progress.Calls[len(pending):])
	c.progress.Calls = pending
	return answers
}

// handAnswer notes the list into which handOverTransfers puts an answer.
func (c *Core) handAnswer(call *Call, id cause.ID) {
	switch {
	case id.Kind == cause.Answer:
		c.causes.Hand(cause.Answers, id)
	case id.Kind == cause.Outcome:
		c.causes.Hand(cause.Transferred, id)
	case call.status == callReplied:
		c.causes.Hand(cause.Arrivals, id)
	}
}

// lacksPlayers reports whether an answer gives the game the data of a transfer after one of its players has gone, so
// that the game cannot put it into their save.
func (c *Core) lacksPlayers(call *Call) bool {
	s := stage(&call.Call)
	if s != StageArrive && (s != stageDone || call.status != callRefused) {
		return false
	}
	x, _ := ParseTransfer(call.Request)
	if s == StageArrive {
		return len(c.arrival(&x).Players) < len(x.Players)
	}
	return slices.ContainsFunc(x.Players, func(t Traveler) bool { return c.presentOrLeaving(t.Number) == nil })
}

// detail describes an answer that the game does not get, or cannot use.
func (call *Call) detail() cause.Detail {
	result := "ok"
	if call.status != callReplied {
		result = string(call.reply)
	}
	if stage(&call.Call) == 0 {
		return cause.Detail{Name: call.Service, Lost: fmt.Sprintf("request %s; outcome %s", call.Request, result)}
	}
	x, _ := ParseTransfer(call.Request)
	var players []string
	for _, p := range x.Players {
		players = append(players, p.ID)
	}
	other := fmt.Sprintf("to %s %q; outcome %s", x.To.Game, x.To.Name, result)
	if x.Stage == StageArrive {
		other = "from " + x.From.Match
	}
	return cause.Detail{Name: x.Kind, Lost: fmt.Sprintf("%s; players %v; data %s", other, players, x.Data)}
}

// handInvocations returns the invocations for the next Step.
func (c *Core) handInvocations() (handed []game.Invocation) {
	for i, in := range c.invocations {
		if id := methodID(i); c.causes.Skips(id) {
			detail := cause.Detail{Name: in.Method}
			if g, _, ok := in.Grant(); ok {
				detail.Name = fmt.Sprintf("grant %s for %s", g.Kind, g.To)
			}
			c.causes.Skipped[id] = detail
		} else if !c.answerGrant(&c.invocations[i], handed) {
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
	for i := range c.progress.Calls {
		if call := &c.progress.Calls[i]; stage(&call.Call) == StageArrive && call.answered() {
			if x, _ := ParseTransfer(call.Request); c.loadsSaves(&x) { // it seats its players when the game runs again
				call.status, call.reply, c.outboxChanged = callWaiting, nil, true
			}
		}
	}
	c.arrivals.inbound = nil
	for len(c.players) > 0 {
		number := c.players[len(c.players)-1].number
		c.leave(number, Removal{Player: number, Why: FailedText, failed: true})
		c.mustSync = true
	}
	all, unseen := slices.Concat(c.kept, c.evs), map[uint32]bool{}
	c.kept, c.evs = nil, c.evs[:0]
	for _, e := range all {
		switch {
		case e.Kind == game.EventJoin:
			unseen[e.Player] = true
		case e.Kind == game.EventAdmin:
			c.keepData(e)
		case e.Kind == game.EventLeave && !unseen[e.Player]:
			c.evs = append(c.evs, e)
		}
	}
	if c.causes.Skips(cause.ID{Kind: cause.Farewell}) && c.live() && !c.fresh {
		c.mustSync = true
		c.step()
	} else {
		c.late = append(c.late, c.evs...)
	}
}
