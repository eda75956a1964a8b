package loop

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// A world that is put back takes the game, its tick and its round from the earlier state. All that it has to do with
// the outside comes from the present state, because the outside does not go back: the saves that it owes, its calls,
// its receipts, and the numbers that it has used up.

// Vacate removes all players. The game learns of that in the next tick, which runs at once if step is set, also in a
// paused match. Answers and arrivals keep waiting, and held commands and admin events are dropped. A panic of the game
// is not recovered. The journal that follows must begin with a checkpoint.
func (c *Core) Vacate(step bool) error {
	for _, p := range c.players {
		c.late = append(c.late, game.Event{Kind: game.EventLeave, Player: p.number})
	}
	c.parting, c.players, c.savedFor = append(c.parting, c.players...), nil, 0
	c.kept = slices.DeleteFunc(c.kept, fromOutside)
	if !step || len(c.late)+len(c.parting)+len(c.kept) == 0 {
		return nil
	}
	rec := &journal.Record{Tick: c.tick + 1, Void: true}
	if c.paused { // so that its timers keep waiting too
		rec.Events = c.skipEvents([]cause.ID{{Kind: cause.Farewell}}, false)
	}
	return c.Apply(rec)
}

// Replace makes an earlier state of a world, after Vacate, the successor of the present one, and runs no game logic.
// Without a present state, only the identity in head counts. Players who still have a seat in that state get their
// saves as it has them. Replace returns its events that may not have been delivered, since their ids depend on its
// ticks. After an error, which is about the present state, the core is unchanged. A core with a key takes that of head,
// which should be new.
func (c *Core) Replace(head journal.Header, present []byte) ([]Emitted, error) {
	now := &Core{head: head, def: game.Def{New: newOpaque}}
	if present == nil {
		now.arrivals = c.arrivals
	} else if err := now.Load(present); err != nil {
		return nil, err
	} else {
		c.head.Format, c.head.Store, c.head.Outbox = max(head.Format, neededFormat(&c.def)), head.Store, head.Outbox
		c.head.LargeSaves = head.LargeSaves || c.head.LargeSaves && head.HasStore()
	}
	c.head.Match, c.head.Name, c.head.Epoch, c.head.Started = head.Match, head.Name, head.Epoch, head.Started
	c.setTime(max(c.now(), now.now()))
	c.lastID, c.lastNum = max(c.lastID, now.lastID), max(c.lastNum, now.lastNum)
	if now.lastRound() > c.round {
		c.later.results = now.later.results
	}
	c.later.banned, c.paused, c.revived, c.savedFor = now.later.banned, now.paused, true, 0
	c.diagnostics = now.diagnostics

	for _, p := range c.parting {
		p.who.Lease = 0
	}
	for _, p := range slices.Concat(now.players, now.parting) {
		if p.who.Lease != 0 {
			now.queueSave(p)
		}
	}
	now.remarkSaves(head.Version, c.head.Version)
	g := &c.progress
	g.Pending = Pending{Rounds: now.progress.Rounds, Saves: now.progress.Saves,
		Calls: append(givenUp(g.Calls, now.progress.Calls), now.progress.Calls...)}
	g.lastCall, c.arrivals = max(g.lastCall, now.progress.lastCall), now.arrivals
	c.setTimeline(max(c.arrivals.timeline()+1, head.Epoch)) // the epoch rises even if the state is lost
	c.adoptFormat()
	c.renewKey(head.Key)
	c.redate()
	return now.progress.Events, nil
}

// timelineKey is that of the receipt whose serial is Emitted.Timeline before journal.Format8. It is the first receipt,
// and is never settled and so never dropped.
const timelineKey = "timeline"

func (a *arrivals) timeline() uint32 {
	if len(a.receipts) == 0 || a.receipts[0].key != timelineKey {
		return a.restores
	}
	return a.receipts[0].serial
}

// setTimeline stores the timeline where the match's format has it.
func (c *Core) setTimeline(n uint32) {
	a := &c.arrivals
	a.receipts = slices.DeleteFunc(a.receipts, func(r receipt) bool { return r.key == timelineKey })
	if c.has(journal.Format8) || n == 0 {
		a.restores = n
		return
	}
	a.receipts = slices.Insert(a.receipts, 0, receipt{key: timelineKey, serial: n, lasting: true})
	a.restores, a.serial = 0, max(a.serial, 1) // else no receipt is saved
}

func (c *Core) appendTimeline(b []byte) []byte {
	if c.arrivals.restores == 0 {
		return b
	}
	return binary.LittleEndian.AppendUint32(b, c.arrivals.restores)
}

func (c *Core) loadTimeline(r *reader) {
	c.arrivals.restores = r.u32()
	for i := range c.progress.Events {
		c.progress.Events[i].Timeline = c.arrivals.timeline()
	}
}

// givenUp returns the calls of an earlier state, each with an answer, so that none runs again. It leaves out those that
// are still pending in the present state, which will get their real answers.
func givenUp(earlier, present []Call) (list []Call) {
	pending := map[string]int{}
	for i := range present {
		pending[present[i].purpose()]++
	}
	for _, call := range earlier {
		s := stage(&call.Call)
		if purpose := call.purpose(); pending[purpose] > 0 || s == StageSettle {
			pending[purpose]--
			continue
		}
		switch {
		case call.answered():
		case s == StageArrive: // the sender has let go of the data
			call.status = callReplied
		default:
			call.status, call.reply = callUnknown, []byte("the world was restored to an earlier state")
		}
		if s == StageFind || s == StageOffer {
			x, _ := ParseTransfer(call.Request)
			x.Stage = stageDone
			call.Request = x.Append(nil)
		}
		list = append(list, call)
	}
	return list
}

// purpose identifies a call by what the game sees of it. A transfer keeps it through its stages.
func (c *Call) purpose() string {
	x, err := ParseTransfer(c.Request)
	switch {
	case c.Service != TransferService || err != nil:
		return fmt.Sprintf("%q %q %q", c.Service, c.Request, c.Note)
	case x.Stage == StageArrive || x.Stage == StageSettle:
		return fmt.Sprint(x.Stage, x.Target.Key)
	}
	return fmt.Sprintf("%q %v %q %v", x.Kind, x.To, x.Data, x.Players)
}

// redate moves what is pending to the core's tick. It would otherwise wait until its own tick has come again.
func (c *Core) redate() {
	g := &c.progress
	for i := range g.Rounds {
		g.Rounds[i].Tick = c.tick
	}
	for i := range g.Saves {
		g.Saves[i].Tick = c.tick
	}
	for i := range g.Calls {
		g.Calls[i].Tick = c.tick
	}
	for i := range c.arrivals.inbound {
		c.arrivals.inbound[i].tick = c.tick
	}
}

// lastRound returns the highest number that a round has had. It is that of the current round unless the world was put
// back. The store would take a round with a used number for a repeat.
func (c *Core) lastRound() uint32 {
	if !c.head.World || len(c.later.results) == 0 {
		return c.round
	}
	byRound := func(a, b RoundResult) int { return cmp.Compare(a.Round, b.Round) }
	return max(c.round, slices.MaxFunc(c.later.results, byRound).Round)
}

// earlier is a state as another version of the game has saved it.
type earlier struct {
	head  journal.Header
	tick  uint32
	state []byte
}

// Earlier returns what Upgrade has made this core of a world from, if the version has changed. The state is nil
// otherwise, and after the first call of Config.Observe.
func (c *Core) Earlier() (head journal.Header, tick uint32, state []byte) {
	return c.earlier.head, c.earlier.tick, c.earlier.state
}
