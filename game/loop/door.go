package loop

import (
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// game.Def.Door is asked while a record is planned, so only its consequences are journaled. Loading a player's save
// takes them out of the match that they are in. The door therefore decides before that, and its decision holds until
// they join.

// maxDoorText bounds the reason of a refusal, in bytes.
const maxDoorText = 512

// A DoorError is the refusal of game.Def.Door. Its text is for the player.
type DoorError string

func (e DoorError) Error() string { return string(e) }

// pass is a decision of the door for somebody who has not joined yet.
type pass struct {
	until     uint32 // tick
	spectator bool
}

// Knock asks the game's door whether somebody may take a new seat. If so, it is not asked again for them during hold,
// and their seat counts as promised. The channel gets one Reply within a tick, whose error is nil, a DoorError or
// ErrOver. A player who has a seat, and anybody in a game without a door, may come in. Errors are ErrOver and ErrBusy.
// Any goroutine.
func (m *Match) Knock(who journal.Join, hold time.Duration) (<-chan Reply, error) {
	reply := make(chan Reply, 1)
	if m.cfg.Game.Door == nil {
		reply <- Reply{}
		return reply, nil
	}
	return reply, m.put(item{kind: itemKnock, attach: &Attach{Who: who}, number: ticks(hold, m.cfg.Hz), reply: reply})
}

func (p *planner) knock(who journal.Join, hold uint32) error {
	if p.ids[who.ID] != nil || slices.Contains(p.reserved, who.ID) || p.failed {
		return nil
	}
	if err := p.askDoor(game.Visitor{Player: visitor(who)}, 0); err != nil {
		return err
	}
	if _, known := p.passes[who.ID]; !known && hold > 0 && len(p.passes) < p.core.head.Seats+maxSpectators {
		if p.passes == nil {
			p.passes = map[string]pass{}
		}
		p.passes[who.ID] = pass{p.rec.Tick + hold, who.Spectator}
	}
	return nil
}

func visitor(who journal.Join) game.Player {
	return game.Player{ID: who.ID, Name: who.Name, Team: who.Team, Bot: who.Bot, Spectator: who.Spectator,
		Claims: who.Claims}
}

// askDoor returns a DoorError or nil. companions is the number of seats that the visitor's party takes before them.
func (p *planner) askDoor(v game.Visitor, companions int) (refusal error) {
	c := p.core
	if c.def.Door == nil {
		return nil
	}
	maps.DeleteFunc(p.passes, func(_ string, x pass) bool { return x.until < p.rec.Tick })
	if x, ok := p.passes[v.ID]; ok && x.spectator == v.Spectator {
		return nil
	}
	delete(p.passes, v.ID)
	v.Free = p.freeSeats() - companions
	for _, x := range p.passes {
		if !x.spectator {
			v.Free--
		}
	}
	v.Free, v.Now = max(0, v.Free), max(p.due, c.now())
	if !c.def.Clock {
		v.Now = 0
	}
	defer func() {
		if what := recover(); what != nil {
			refusal, p.doorPanic = DoorError(notAdmittedText), &panicError{what: what, stack: debug.Stack()}
		}
	}()
	if err := c.def.Door(c.world, v); err != nil {
		return DoorError(game.CutText(err.Error(), maxDoorText))
	}
	return nil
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
		m.cfg.Log.Error("game code panicked", append(m.errorAttrs(m.core.tick, err), "event", "door")...)
	}
}
