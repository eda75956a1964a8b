package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Pause stops the rules, or lets them go on, from the next tick: by an operator, and journaled. While paused no round advances; samples
// and commands are answered, samples have no effect, and the rules see commands, admin events and who came and went in the
// first tick after the pause. Ticks and dates go on. Seat holds, the wait for the next round, the end of an empty match
// and the deadlines of a game.Postponer stand still. It returns ErrOver or ErrBusy. Any goroutine.
func (m *Match) Pause(on bool) error {
	it := item{kind: itemPause}
	if on {
		it.number = 1
	}
	return m.put(it)
}

// Finish ends the match at the next tick with a result that an operator or the game's backend gives, as if the rules had ended the
// round with it: players are told, Info.Result is that. It is journaled; the bytes are copied. Errors: ErrSize for more
// than journal.MaxData, ErrOver, ErrBusy. Any goroutine.
//
// The match then waits for up to 10 s for the answers of services, as it does after Stop with OverFinished.
func (m *Match) Finish(result []byte) error {
	return m.put(item{kind: itemFinish, data: slices.Clone(result)})
}

// Bounds of the commands and admin events that wait for the end of a pause; what is beyond is answered and has no effect.
const (
	maxKeptEvents    = 256
	maxKeptEventData = 64 << 10
)

// notePause applies a journal.EventPause. Deadlines move tick by tick, so the state need not say when the pause began,
// and the countdowns of clients stand still.
func (c *Core) notePause(e *journal.Event) {
	if c.finale.On() {
		return
	}
	c.paused = e.Number != 0
	if !e.Postpones() {
		return
	}
	for _, p := range c.players {
		if !p.online {
			p.gone++
		}
	}
	c.contest.Postpone()
	if c.until != 0 {
		c.until++
	}
	if w, ok := hosting.Find[game.Postponer](c.world); ok && !c.fresh && !c.causes.Halted() {
		w.Postpone(1)
	}
}

// hold lets the events of a paused tick wait for the first tick after the pause, and puts before that tick's own what has waited. A round
// that has not begun needs none of it but commands and admin events: everybody joins with its first step.
func (c *Core) hold() {
	switch {
	case !c.live():
		c.holdBetween()
	case c.paused:
		c.keep()
	case len(c.kept) > 0:
		c.release()
	}
}

// release puts the events that have waited before those of this tick.
func (c *Core) release() {
	if c.cur.void {
		c.kept = slices.DeleteFunc(c.kept, fromOutside)
	}
	if len(c.heldCommands()) > 0 {
		c.kept = slices.DeleteFunc(c.kept, func(e game.Event) bool {
			return e.Kind == game.EventCommand && slices.Contains(c.cur.excluded, e.Player)
		})
	}
	c.cur.events = slices.Insert(c.cur.events, 0, c.kept...)
	c.kept = nil
}

// heldCommands returns the events that wait, if journal.EventExclude applies to the commands among them.
func (c *Core) heldCommands() []game.Event {
	if !c.has(behavior.ExcludeHeldCommands) {
		return nil
	}
	return c.kept
}

// fromOutside reports whether an event carries data that somebody sent.
func fromOutside(e game.Event) bool { return e.Kind == game.EventCommand || e.Kind == game.EventAdmin }

// keep moves the events of a paused tick to where the first tick after the pause finds them.
func (c *Core) keep() {
	for _, e := range c.cur.events {
		switch e.Kind {
		case game.EventLeave:
			c.keepLeave(e)
		case game.EventDrop, game.EventReturn:
			c.keepPresence(e)
		case game.EventRename:
			c.keepRename(e)
		case game.EventJoin:
			c.kept = append(c.kept, e)
		default:
			c.keepData(e)
		}
	}
	c.cur.events = c.cur.events[:0]
}

// keepLeave forgets what a player did during the pause. Whom the rules never saw join, they do not see leave.
func (c *Core) keepLeave(e game.Event) {
	joined := false
	c.kept = slices.DeleteFunc(c.kept, func(k game.Event) bool {
		joined = joined || k.Kind == game.EventJoin && k.Player == e.Player
		return k.Player == e.Player
	})
	if !joined {
		c.kept = append(c.kept, e)
	}
}

// keepPresence keeps a drop or a return; one takes the other away. A return with a client that begins anew takes the place of all before it, so
// each player has two at most.
func (c *Core) keepPresence(e game.Event) {
	at := -1 // the last one of the player
	for i, k := range c.kept {
		if k.Player == e.Player && (k.Kind == game.EventDrop || k.Kind == game.EventReturn) {
			at = i
		}
	}
	switch {
	case len(e.Data) > 0:
		e.Data = slices.Clone(e.Data)
		c.kept = slices.DeleteFunc(c.kept, func(k game.Event) bool {
			return k.Player == e.Player && (k.Kind == game.EventDrop || k.Kind == game.EventReturn)
		})
		c.kept = append(c.kept, e)
	case at >= 0 && c.kept[at].Kind != e.Kind && len(c.kept[at].Data) == 0:
		c.kept = slices.Delete(c.kept, at, at+1)
	case at < 0 || c.kept[at].Kind != e.Kind:
		c.kept = append(c.kept, e)
	}
}

// keepData keeps a command or an admin event as long as there is room.
func (c *Core) keepData(e game.Event) {
	if events, bytes := c.roomToKeep(); events > 0 && len(e.Data) <= bytes {
		e.Data = slices.Clone(e.Data)
		c.kept = append(c.kept, e)
	}
}

// roomToKeep returns how many more commands and admin events can wait, and how many bytes of data.
func (c *Core) roomToKeep() (events, bytes int) {
	events, bytes = maxKeptEvents, maxKeptEventData
	for _, k := range c.kept {
		if fromOutside(k) {
			events, bytes = events-1, bytes-len(k.Data)
		}
	}
	return events, bytes
}

// holds reports whether commands wait for the end of a pause, or for the next round.
func (c *Core) holds() bool { return c.paused || !c.live() }

// awaitingRound returns how many commands of a player wait for the next round, or for the next tick.
func (c *Core) awaitingRound(player uint32) (n uint32) {
	if c.live() && c.paused {
		return 0
	}
	for _, k := range c.kept {
		if k.Kind == game.EventCommand && k.Player == player {
			n++
		}
	}
	return n
}

// Paused reports whether an operator has stopped the rules.
func (c *Core) Paused() bool { return c.paused }
