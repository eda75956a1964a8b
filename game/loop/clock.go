package loop

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// The time of a tick follows from an anchor in the state, which says that one tick was at one time. The owner journals
// a new anchor when that has drifted from Config.Now. Nothing else moves the clock, so a node whose own clock is wrong
// cannot either.

const (
	maxDrift = 100 // ms
	// holdEvery is how often a clock that is ahead stands still for a tick. It may never go back.
	holdEvery = 32
)

// anchor is zero until a game with a clock has had a tick.
type anchor struct {
	tick uint32
	time game.Time
}

// clock returns the zero Clock for a game without one.
func (c *Core) clock() game.Clock {
	if !c.def.Clock {
		return game.Clock{}
	}
	return game.Clock{Tick: c.anchor.tick, Time: c.anchor.time, Hz: c.head.Hz}
}

// now returns the time of the last tick, or 0 without an anchor.
func (c *Core) now() game.Time {
	if c.anchor.time == 0 {
		return 0
	}
	return game.Clock{Tick: c.anchor.tick, Time: c.anchor.time, Hz: c.head.Hz}.At(c.tick)
}

// setTime makes the last tick the anchor, unless the time is 0.
func (c *Core) setTime(t game.Time) {
	if t != 0 {
		c.anchor, c.savedFor = anchor{c.tick, t}, 0
	}
}

// estimateNow is now, or the machine's time without an anchor.
func (c *Core) estimateNow() game.Time { return cmp.Or(c.now(), game.Time(time.Now().UnixMilli())) }

// UpgradeAt is Upgrade for a stored state, whose clock may be far behind. A migration sees the time now instead. So do
// records that are replayed in a match that had no clock before.
func UpgradeAt(def game.Def, head journal.Header, state []byte, now time.Time) (*Core, error) {
	c, err := loadAt(def, head, state, now, func(*Core) {})
	if err == nil && def.Clock && c.anchor.time == 0 {
		c.setTime(game.Time(now.UnixMilli()))
	}
	return c, err
}

// Wake is UpgradeAt for a match that has slept for some time, which passes before the version changes; see Core.Sleep.
func Wake(def game.Def, head journal.Header, state []byte, slept time.Duration, now time.Time) (*Core, error) {
	n := min(max(math.Round(slept.Seconds()*float64(head.Hz)), 0), math.MaxUint32)
	return loadAt(def, head, state, now, func(c *Core) { c.Sleep(uint32(n)) })
}

// loadAt leaves the clock where it was: a node with a wrong time must not move those of all worlds that it upgrades.
func loadAt(def game.Def, head journal.Header, state []byte, now time.Time, catchUp func(*Core)) (*Core, error) {
	if !def.Clock || def.Version == head.Version {
		return loadSaved(def, head, state, anyProgram, catchUp)
	}
	var before game.Time
	c, err := loadSaved(def, head, state, anyProgram, func(c *Core) {
		catchUp(c)
		before = c.now()
		c.setTime(max(before, game.Time(now.UnixMilli())))
	})
	if err == nil {
		c.anchor, c.savedFor = anchor{}, 0
		c.setTime(before)
	}
	return c, err
}

// IdleUntilAt is IdleUntil for a core that has not ticked since it was loaded, and sleeps from now on.
func (c *Core) IdleUntilAt(now time.Time) uint32 {
	defer func(was anchor) { c.anchor = was }(c.anchor)
	c.anchor = anchor{c.tick, max(c.now(), game.Time(now.UnixMilli()))}
	return c.IdleUntil()
}

// correctClock journals a new anchor if the next tick needs one. actual is when that tick is due.
func (p *planner) correctClock(actual game.Time) {
	c := p.core
	switch drift := c.clock().At(p.rec.Tick) - actual; {
	case drift < -maxDrift:
	case drift > maxDrift && p.rec.Tick%holdEvery == 0:
		actual = c.now()
	default:
		return
	}
	p.event(ClockEvent(actual))
}

// ClockEvent returns the event that gives its tick a time.
func ClockEvent(t game.Time) journal.Event {
	return journal.Event{Kind: journal.EventClock, Data: binary.LittleEndian.AppendUint64(nil, uint64(t))}
}

// Now returns the time of the last tick, or 0 if the match has never had a clock.
func (c *Core) Now() game.Time { return c.now() }

// noteClock applies a journal.EventClock.
func (c *Core) noteClock(e *journal.Event) error {
	if len(e.Data) != 8 {
		return fmt.Errorf("tick %d: malformed time", c.tick)
	}
	c.setTime(game.Time(binary.LittleEndian.Uint64(e.Data)))
	return nil
}

// tickOfNextDate returns the tick in which a game.DateSleeper has something to do, or math.MaxUint32.
func (c *Core) tickOfNextDate() uint32 {
	w, ok := hosting.Find[game.DateSleeper](c.world)
	if !ok || !c.def.Clock || c.paused {
		return math.MaxUint32
	}
	date := w.NextDate()
	if date == 0 {
		return math.MaxUint32
	}
	left := math.Ceil((float64(date) - float64(c.estimateNow())) * float64(c.head.Hz) / game.Second)
	return uint32(min(float64(c.tick)+max(left, 1), math.MaxUint32-1))
}

func (c *Core) appendAnchor(b []byte) []byte {
	a := c.anchor
	if a.time == 0 {
		return b
	}
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint32(b, a.tick), uint64(a.time))
}

func (c *Core) loadAnchor(r *codec.Reader) { c.anchor = anchor{r.Uint32(), game.Time(r.Uint64())} }
