package develop

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// maxLead bounds how far the clock is put ahead.
const maxLead = 100 * 365 * 24 * time.Hour

// Clock is how far the author has put the games' clock ahead. It is in a file for later builds, because the clock of a
// world never goes back. It belongs to one goroutine.
type Clock struct {
	file  string
	lead  time.Duration
	leads chan time.Duration
}

// OpenClock returns the Clock of a folder.
func OpenClock(dir string) *Clock {
	c := &Clock{file: filepath.Join(dir, "clock"), leads: make(chan time.Duration, 1)}
	text, _ := os.ReadFile(c.file) // it is missing before the first jump
	c.lead, _ = time.ParseDuration(strings.TrimSpace(string(text)))
	c.leads <- c.lead
	return c
}

// Leads has the lead at once, and again after each jump. Any goroutine.
func (c *Clock) Leads() <-chan time.Duration { return c.leads }

// Jump puts the clock forward by a duration such as +1h or +2d, or to a time such as 18:00 or 2030-01-31 18:00, in UTC.
// It returns the answer for the author. c is nil if no game has a clock.
func (c *Clock) Jump(wish string) string {
	if c == nil {
		return "no game has a clock: set Def.Clock"
	}
	now := time.Now().Add(c.lead).UTC()
	by, err := parseJump(strings.TrimSpace(wish), now)
	switch {
	case err != nil:
	case by < 0:
		err = errors.New("it never goes back")
	case by > maxLead-c.lead:
		err = errors.New("it can be at most 100 years ahead")
	default:
		err = os.WriteFile(c.file, []byte((c.lead + by).String()), 0o600)
	}
	const layout = "Monday, 2006-01-02 15:04:05 UTC"
	if err != nil {
		return fmt.Sprintf("the clock stays at %s: %v", now.Format(layout), err)
	}
	c.lead += by
	select {
	case <-c.leads: // the node has not taken the last one
	default:
	}
	c.leads <- c.lead
	return "the clock is at " + now.Add(by).Format(layout)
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
