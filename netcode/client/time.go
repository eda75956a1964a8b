package client

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

// timeSlew is the fraction by which a matchTime runs slower while it is ahead of the frames.
const timeSlew = 0.05

// matchTime continues the time of the state frames with the client's monotonic clock. A frame can be late but not
// early, so it follows one that is ahead at once, and one that is behind only by running slower. Pure.
type matchTime struct {
	offset, target float64 // the match's time minus the client's, in ms: as it is shown, and as the last frame has it
	moved          time.Duration
	known          bool
}

// arrived notes what time it is by a frame that has just arrived.
func (m *matchTime) arrived(t game.Time, now time.Duration) {
	m.at(now)
	m.target = float64(t) - now.Seconds()*game.Second
	if !m.known {
		m.offset, m.moved, m.known = m.target, now, true
	}
}

// at returns 0 before the first frame.
func (m *matchTime) at(now time.Duration) game.Time {
	if !m.known {
		return 0
	}
	m.offset, m.moved = max(m.target, m.offset-timeSlew*(now-m.moved).Seconds()*game.Second), now
	return game.Time(now.Seconds()*game.Second + m.offset)
}

// Now returns the date and time in the match, for countdowns. It does not depend on the machine's date, runs on between
// frames, and does not go back within a match. It is 0 until the match's first state, and in a game without Def.Clock.
// It is safe to call from any goroutine.
func (c *Client) Now() game.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.time.at(c.now())
}

// Now returns the date and time in the match; see [Client.Now]. It does not depend on Update, except in a replay, where
// it is the time at the position.
func (s *Session) Now() game.Time {
	if s.replay != nil {
		return s.replayTime()
	}
	return s.client.Now()
}

// findClock returns the index of the first of the three fields of a game.Clock in the kind "overtime.match", or -1.
func findClock(kinds []schema.Kind, match int) int {
	if match < 0 {
		return -1
	}
	fields := kinds[match].Fields
	return slices.IndexFunc(fields[:max(0, len(fields)-2)], func(f schema.Field) bool { return f.Name == "clockTick" })
}

// readClock takes the clock from the state of a tick that has just arrived.
func (c *Client) readClock(tick uint32) {
	c.ahead.Clock = game.Clock{}
	if c.clockField < 0 {
		return
	}
	row := c.single(game.All, c.matchKind, &c.matchID)
	if row == nil {
		return
	}
	v := row[c.clockField:]
	c.ahead.Clock = game.Clock{Tick: uint32(v[0]), Time: game.Time(v[1])<<32 | game.Time(uint32(v[2])),
		Hz: int(c.welcome.Hz)}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.time.arrived(c.ahead.Clock.At(tick), c.now())
}
