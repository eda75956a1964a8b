package gametest

import (
	"math"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// DefaultTime is when a [Sim] and a [Cluster] start: on Monday, 2029-01-01 at 12:00 UTC.
const DefaultTime game.Time = 1_861_963_200_000

// Now returns the time of the last tick.
func (s *Sim) Now() game.Time { return s.Clock.At(s.Tick) }

// SetTime sets the time of the last tick. A later time is what a match sees after its server was down.
func (s *Sim) SetTime(now game.Time) { s.Clock = game.Clock{Tick: s.Tick, Time: now, Hz: s.Setup.Hz} }

// Sleep lets some time pass as it does for a world that sleeps: only the ticks run in which a timer or a deadline is
// due.
func (s *Sim) Sleep(d game.Time) {
	end := s.Now() + d
	for at := s.wakesAt(); at != 0 && at <= end; at = s.wakesAt() {
		s.sleepUntil(at)
		s.Step()
	}
	s.sleepUntil(end)
}

func (s *Sim) gameClock() game.Clock {
	if !s.Def.Clock {
		return game.Clock{}
	}
	return s.Clock
}

func (s *Sim) nextDate() game.Time {
	if m, ok := hosting.Find[game.DateSleeper](s.Match); ok && s.Def.Clock {
		return m.NextDate()
	}
	return 0
}

func (s *Sim) nextDeadline() uint32 {
	if m, ok := hosting.Find[game.Sleeper](s.Match); ok {
		return m.NextDeadline()
	}
	return 0
}

// ticksUntil returns after how many ticks a time is reached.
func (s *Sim) ticksUntil(at game.Time) uint32 {
	n := math.Floor((float64(at) - float64(s.Now())) * float64(s.Setup.Hz) / game.Second)
	return uint32(min(max(n, 0), float64(math.MaxUint32-s.Tick)))
}

// wakesAt returns the time after which the next tick has something to do, or 0.
func (s *Sim) wakesAt() (at game.Time) {
	if s.Ended {
		return 0
	}
	if tick := s.nextDeadline(); tick != 0 {
		at = s.Clock.At(max(tick-1, s.Tick))
	}
	if date := s.nextDate(); date != 0 && (at == 0 || date < at) {
		return max(date, s.Now())
	}
	return at
}

// sleepUntil skips to a time that is not after wakesAt. As on a server, ticks pass only while a deadline counts them.
func (s *Sim) sleepUntil(at game.Time) {
	if at <= s.Now() {
		return
	}
	if tick := s.nextDeadline(); tick > s.Tick {
		s.Tick += min(s.ticksUntil(at), tick-1-s.Tick)
	}
	s.SetTime(at)
}

// Now returns the time of the last step.
func (c *Cluster) Now() game.Time { return c.clock.At(c.steps) }

// SetTime is [Sim.SetTime] for all matches.
func (c *Cluster) SetTime(now game.Time) {
	c.clock.Tick, c.clock.Time = c.steps, now
	for _, s := range c.Matches {
		s.SetTime(now)
	}
}

// wakingSteps is how long a cluster runs for a match that wakes, so that its transfers and grants arrive.
const wakingSteps = 4

// Sleep is [Sim.Sleep] for all matches. What they send each other meanwhile is delivered.
func (c *Cluster) Sleep(d game.Time) {
	end := c.Now() + d
	for c.Run(wakingSteps); c.Now() < end; c.Run(wakingSteps) {
		next := end
		for _, s := range c.Matches {
			if at := s.wakesAt(); at != 0 {
				next = min(next, at)
			}
		}
		for _, s := range c.Matches {
			s.sleepUntil(next)
		}
		c.SetTime(max(next, c.Now()))
	}
}

// skipTime lets the driver move the clock forward now and then, by up to two days.
func (d *driver) skipTime(s *Sim) {
	if s.Def.Clock && d.rand.Chance(1, 50) {
		d.do(s, act{kind: actSkipTime, time: game.Time(d.rand.IntN(1 + d.rand.IntN(2*game.Day)))})
	}
}
