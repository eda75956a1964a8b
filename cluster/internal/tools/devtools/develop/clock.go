package develop

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"
)

// maxLead bounds how far the clock is put ahead.
const maxLead = 100 * 365 * 24 * time.Hour

const noClock = "no game has a clock: set Def.Clock"

// Clock is how far the author has put the games' clock ahead. It is in a file for later builds, because the clock of a
// world never goes back. Any goroutine may use it.
type Clock struct {
	file string

	mu    sync.Mutex // guards the following, and sending to leads
	lead  time.Duration
	leads chan time.Duration
}

// openClock returns the Clock of a folder.
func openClock(dir string) *Clock {
	c := &Clock{file: filepath.Join(dir, "clock"), leads: make(chan time.Duration, 1)}
	text, _ := os.ReadFile(c.file) // it is missing before the first jump
	c.lead, _ = time.ParseDuration(strings.TrimSpace(string(text)))
	c.leads <- c.lead
	return c
}

// Leads has the lead at once, and again after each jump.
func (c *Clock) Leads() <-chan time.Duration { return c.leads }

// Jump puts the clock forward by a duration such as +1h or +2d, or to a time such as 18:00 or 2030-01-31 18:00, in UTC.
// It returns the answer for the author. c is nil if no game has a clock.
func (c *Clock) Jump(wish string) string {
	if c == nil {
		return noClock
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now().Add(c.lead).UTC()
	by, err := parseJump(strings.TrimSpace(wish), now)
	if err == nil {
		err = c.advanceLocked(by)
	}
	const layout = "Monday, 2006-01-02 15:04:05 UTC"
	if err != nil {
		return fmt.Sprintf("the clock stays at %s: %v", now.Format(layout), err)
	}
	return "the clock is at " + now.Add(by).Format(layout)
}

// Now returns the games' time. c may be nil.
func (c *Clock) Now() time.Time {
	if c == nil {
		return time.Now()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Now().Add(c.lead)
}

// JumpTo puts the clock forward to a time, unless that has passed. c is nil if no game has a clock.
func (c *Clock) JumpTo(at time.Time) error {
	if c == nil {
		return errors.New(noClock)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.advanceLocked(max(at.Sub(time.Now().Add(c.lead)), 0))
}

func (c *Clock) advanceLocked(by time.Duration) error {
	switch {
	case by < 0:
		return errors.New("it never goes back")
	case by > maxLead-c.lead:
		return errors.New("it can be at most 100 years ahead")
	}
	if err := os.WriteFile(c.file, []byte((c.lead + by).String()), 0o600); err != nil {
		return err
	}
	c.lead += by
	select {
	case <-c.leads: // the node has not taken the last one
	default:
	}
	c.leads <- c.lead
	return nil
}

func parseJump(wish string, now time.Time) (time.Duration, error) {
	if days, ok := strings.CutSuffix(wish, "d"); ok {
		if n, err := strconv.ParseInt(days, 10, 16); err == nil {
			return time.Duration(n) * 24 * time.Hour, nil
		}
	}
	if d, err := time.ParseDuration(wish); err == nil {
		return d, nil
	}
	if at, err := time.Parse("15:04", wish); err == nil {
		next := time.Date(now.Year(), now.Month(), now.Day(), at.Hour(), at.Minute(), 0, 0, time.UTC)
		if !next.After(now) {
			next = next.AddDate(0, 0, 1)
		}
		return next.Sub(now), nil
	}
	for _, layout := range []string{time.DateOnly, "2006-01-02 15:04", time.DateTime, time.RFC3339} {
		if at, err := time.Parse(layout, wish); err == nil {
			return at.Sub(now), nil
		}
	}
	return 0, errors.New("type +1h, +1d, 18:00 or 2030-01-31 18:00")
}
