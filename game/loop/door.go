package loop

import (
	"cmp"
	"errors"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// game.Def.Door is asked while a record is planned, so only its consequences are journaled. Loading a player's save
// takes them out of the match that they are in. The door therefore decides before that, and its decision holds until
// they join.

// maxDoorText bounds the reason of a refusal, in bytes.
const maxDoorText = 512

// indebtedText is the refusal of a visitor who has wasted too much time for the door to be asked.
const indebtedText = "your requests have taken too much of the server's time; try again later"

// A DoorError is the refusal of game.Def.Door. Its text is for the player.
type DoorError string

func (e DoorError) Error() string { return string(e) }

// fullDoor is a DoorError that wraps game.ErrWorldFull.
type fullDoor struct{ DoorError }

func (e fullDoor) Unwrap() []error { return []error{e.DoorError, game.ErrWorldFull} }

// ErrBehind is the reply of KnockBehind for a visitor who has to wait for their turn.
var ErrBehind = errors.New("others wait for a seat")

// MissingText is why a transfer with game.Destination.Existing is refused if no match has the name.
const MissingText = calls.RefusedMissing

// promiseFor is how long the seat of somebody whom the door has let in counts as promised.
const promiseFor = 30 * time.Second

// applicant is a visitor with their options.
type applicant struct {
	game.Visitor
	options string
}

// AskDoor calls the door of a game that has one.
func AskDoor(def *game.Def, m game.Match, v game.Visitor, options string) error {
	if options != "" && def.OptionsDoor != nil {
		return def.OptionsDoor(m, v, options)
	}
	return def.Door(m, v)
}

// pass is a decision of the door for somebody who has not joined yet.
type pass struct {
	until     uint32 // tick up to which the seat is promised
	held      uint32 // and up to which they join without the door
	free      int    // game.Visitor.Free, which later promises must not lower for them
	spectator bool
}

// Knock asks the game's door whether somebody may take a new seat. If so, their seat counts as promised for 30 s, and
// during hold they join without another question. The channel gets one Reply within a tick, whose error is nil or
// ErrOver, or wraps a DoorError, and game.ErrWorldFull if the door has said so. A player who has a seat, and anybody in
// a game without a door, may come in. Errors are ErrOver and ErrBusy. Any goroutine.
//
// who.Options is the result of CheckOptions for a request, and "" for a connection.
func (m *Match) Knock(who journal.Join, hold time.Duration) (<-chan Reply, error) {
	reply := make(chan Reply, 1)
	if m.cfg.Game.Door == nil && who.Options == "" {
		reply <- Reply{}
		return reply, nil
	}
	return reply, m.put(item{kind: itemKnock, attach: &Attach{Who: who}, number: ticks(hold, m.cfg.Hz), reply: reply})
}

// KnockBehind is Knock for somebody who has come after others who still wait. They may come in only if the door keeps
// a seat for them that it denies to the first of those. If it just has no objection, the Reply has ErrBehind, and
// nothing is promised.
func (m *Match) KnockBehind(who journal.Join) (<-chan Reply, error) {
	reply := make(chan Reply, 1)
	return reply, m.put(item{kind: itemKnock, behind: true, attach: &Attach{Who: who}, reply: reply})
}

func (p *planner) knock(who journal.Join, hold uint32, behind bool) error {
	s := p.ids[who.ID]
	if s != nil && (who.Spectator || !s.who.Spectator) || slices.Contains(p.reserved, who.ID) || p.failed {
		if s != nil && who.Options != "" { // the first ones stay, and must last as long as the new token
			p.keepOptions(&s.who, s.who.Options)
		}
		return nil
	}
	if who.Options != "" && who.Options != NoOptions && !p.core.has(behavior.PlayerOptions) {
		return DoorError(earlyMatchText)
	}
	v := applicant{game.Visitor{Player: visitor(who)}, p.optionsOf(&who)}
	err := p.callDoor(&v, 0)
	x, known := p.passes[who.ID]
	switch {
	case err != nil:
		if !behind && !who.Spectator && errors.Is(err, game.ErrWorldFull) {
			p.waiting = &v
		}
		return err
	case behind && (p.waiting == nil || !errors.Is(p.callDoor(new(*p.waiting), 0), game.ErrWorldFull)):
		return ErrBehind
	case who.Options != "":
		p.keepOptions(&who, v.options)
		x.held = 0 // the door has decided about other options
	}
	switch {
	case p.core.def.Door == nil:
		return nil
	case !known && (v.Free == 0 && hold == 0 || len(p.passes) >= p.core.head.Seats+maxSpectators):
		return nil
	case !known || x.spectator != who.Spectator:
		x = pass{free: v.Free, spectator: who.Spectator}
	}
	if hold > 0 {
		x.held = p.rec.Tick + hold
	}
	x.until = max(x.held, p.rec.Tick+ticks(promiseFor, p.core.head.Hz))
	if p.passes == nil {
		p.passes = map[string]pass{}
	}
	p.passes[who.ID] = x
	return nil
}

func visitor(who journal.Join) game.Player {
	return game.Player{ID: who.ID, Name: who.Name, Team: who.Team, Bot: who.Bot, Spectator: who.Spectator,
		Claims: who.Claims}
}

// awaitsStandIn reports whether an id is that of a bot which the lineup has yet to seat. It comes just after the first
// person, so neither a lock nor the door keeps it out.
func (c *Core) awaitsStandIn(id string) bool {
	if !IsStandIn(id) {
		return false
	}
	status := c.contest.Lineup().Find(id).Status
	return status == game.StatusExpected || status == game.StatusAbsent
}

// askDoor is callDoor unless an earlier decision holds.
func (p *planner) askDoor(v applicant, companions int) error {
	if x := p.passes[v.ID]; x.held >= p.rec.Tick && x.spectator == v.Spectator {
		return nil
	}
	return p.callDoor(&v, companions)
}

// callDoor completes a visitor, and returns a DoorError, a fullDoor or nil. companions is the number of seats that the
// visitor's party takes before them.
func (p *planner) callDoor(v *applicant, companions int) (refusal error) {
	c := p.core
	if c.def.Door == nil || c.awaitsStandIn(v.ID) {
		return nil
	}
	v.Free = max(0, p.unpromised(v.ID)-companions)
	if c.def.Clock {
		v.Now = max(p.due, c.now())
	}
	defer func() {
		var failure error
		if what := recover(); what != nil {
			failure = &panicError{what: what, stack: debug.Stack()}
			refusal, p.doorPanic = DoorError(notAdmittedText), failure
		}
		p.chargeDoor(v.ID, failure)
		if refusal != nil && p.passes[v.ID].held < p.rec.Tick {
			delete(p.passes, v.ID)
		}
	}()
	if p.waste.holds(v.ID, 0) {
		return DoorError(indebtedText)
	}
	defer c.watch.Enter().Leave()
	if err := AskDoor(&c.def, c.world, v.Visitor, v.options); err != nil {
		text := game.CutText(strings.ToValidUTF8(err.Error(), "\uFFFD"), maxDoorText)
		said := DoorError(cmp.Or(text, "you cannot enter this match"))
		if errors.Is(err, game.ErrWorldFull) {
			return fullDoor{said}
		}
		return said
	}
	return nil
}

// unpromised returns how many free seats were not promised to others before a visitor.
func (p *planner) unpromised(id string) int {
	maps.DeleteFunc(p.passes, func(_ string, x pass) bool { return x.until < p.rec.Tick })
	free, promised := p.freeSeats(), 0
	for other, x := range p.passes {
		if !x.spectator && other != id && !slices.Contains(p.reserved, other) {
			promised++
		}
	}
	return max(free-promised, min(free, p.passes[id].free))
}

// RefusedByDoor reports whether the refusal of an offer is one that the game's door has meant. Any goroutine.
func (m *Match) RefusedByDoor(x *Transfer, refusal error) bool {
	others := []string{calls.RefusedOver, calls.RefusedKind(m.cfg.Game.Name, x.Kind), calls.RefusedLargeParty,
		calls.RefusedLocked, calls.RefusedFull, calls.RefusedFailed, notAdmittedText, indebtedText}
	for _, t := range x.Players {
		others = append(others, calls.RefusedRemoved(t.Number))
	}
	err, decided := refusal.(calls.Error) // receipts have only the text
	return m.cfg.Game.Door != nil && decided && !slices.Contains(others, err.Text)
}

// reportDoor logs a panic of the door while the last record was planned.
func (m *Match) reportDoor() {
	err := m.plan.doorPanic
	if err == nil {
		return
	}
	m.plan.doorPanic = nil
	m.cfg.Stats.Panics.Add(1)
	m.cfg.Stats.Unjoined.Add(1)
	if now := time.Now(); now.Sub(m.faults.doorLogged) >= faultWindow {
		m.faults.doorLogged = now
		m.cfg.Log.Error("game logic panicked", append(m.errorAttrs(m.core.tick, err), "event", "door")...)
	}
}
