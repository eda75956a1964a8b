package bots

import (
	"sync"
	"time"

	"github.com/overtime-server/overtime/bots/internal/capacity"
)

// tickMeter compares the tick numbers in frames with the clock. A match that drops ticks falls behind it, so this needs
// no metrics, and also covers a node that has died. It is safe for concurrent use.
type tickMeter struct {
	clocks sync.Map // *matchClock by match id
}

// matchClock counts the ticks of one match while bots are in it. The methods of a nil clock do nothing.
type matchClock struct {
	hz float64

	mu       sync.Mutex
	watchers int
	tick     uint32    // the highest so far
	at       time.Time // when it came; zero until the first frame of the present watchers
	ran, due float64
	speed    capacity.MatchSpeed // since the measurement began
}

// watch adds a bot to a match, until it calls unwatch.
func (m *tickMeter) watch(match string, hz uint8) *matchClock {
	stored, _ := m.clocks.LoadOrStore(match, &matchClock{hz: float64(hz)})
	c := stored.(*matchClock)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watchers++
	return c
}

func (c *matchClock) unwatch(now time.Time) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watchers--
	if c.watchers == 0 {
		c.due += c.overdueLocked(now)
		c.at = time.Time{}
	}
}

func (c *matchClock) frame(tick uint32, now time.Time) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.at.IsZero() {
		if tick <= c.tick {
			return
		}
		c.ran += float64(tick - c.tick)
		c.due += now.Sub(c.at).Seconds() * c.hz
		c.speed.Add(time.Duration(float64(tick-c.tick)/c.hz*float64(time.Second)), now.Sub(c.at))
	}
	c.tick, c.at = tick, now
}

// overdueLocked returns the ticks of a silence that has not ended. A short one is the ordinary end of a connection.
func (c *matchClock) overdueLocked(now time.Time) float64 {
	if c.at.IsZero() || now.Sub(c.at) < maxSilence {
		return 0
	}
	return now.Sub(c.at).Seconds() * c.hz
}

// count returns the ticks that ran, and those that were due.
func (c *matchClock) count(now time.Time) (ran, due float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ran, c.due + c.overdueLocked(now)
}

// totals is count for all matches together.
func (m *tickMeter) totals(now time.Time) (allRan, allDue float64) {
	for _, c := range m.clocks.Range {
		ran, due := c.(*matchClock).count(now)
		allRan, allDue = allRan+ran, allDue+due
	}
	return allRan, allDue
}

// takeSlow returns how many matches have been too slow since the last call.
func (m *tickMeter) takeSlow() (slow int) {
	for _, stored := range m.clocks.Range {
		c := stored.(*matchClock)
		c.mu.Lock()
		if c.speed.Slow() {
			slow++
		}
		c.speed = capacity.MatchSpeed{}
		c.mu.Unlock()
	}
	return slow
}

// read returns the share of the due ticks that ran in all matches, and in the slowest. Matches that were seen for less
// than five seconds count only for the former, because one late frame distorts their rate.
func (m *tickMeter) read(now time.Time) (matches int, share, slowest float64) {
	slowest = 1
	for _, stored := range m.clocks.Range {
		c := stored.(*matchClock)
		matches++
		if ran, due := c.count(now); due >= 5*c.hz {
			slowest = min(slowest, ran/due)
		}
	}
	ran, due := m.totals(now)
	share = min(1, ran/max(1, due))
	return matches, round(share, 4), round(min(share, slowest), 4)
}
