package lobby

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// CheckLine returns the invariants of the line that do not hold, or nil; the package comment lists them. It reads the
// whole line, so it is for tests.
func (m *Matcher) CheckLine(now time.Time) error {
	l := &m.line
	entries := slices.DeleteFunc(slices.Clone(l.order), func(w *waiter) bool { return w.removed })
	return errors.Join(l.checkIndex(entries), m.checkParked(), l.checkOrder(entries), l.checkLeads(entries),
		l.checkPositions(entries), m.checkNeeds(now, entries), l.checkClosures(), l.used.check())
}

// name is for errors.
func (w *waiter) name() string {
	if w.ticket != nil {
		return "ticket " + w.ticket.ID
	}
	return "player " + w.player
}

func (l *line) checkIndex(entries []*waiter) error {
	seen := map[*waiter]bool{}
	for _, w := range entries {
		indexed := l.players[w.player]
		if w.ticket != nil {
			indexed = l.tickets[w.ticket.ID]
		}
		if indexed != w || seen[w] {
			return fmt.Errorf("%s has a stray entry", w.name())
		}
		seen[w] = true
	}
	if indexed := len(l.players) + len(l.tickets); indexed != len(entries) {
		return fmt.Errorf("%d players and tickets wait, but the line has %d entries", indexed, len(entries))
	}
	return nil
}

func (m *Matcher) checkParked() error {
	parked := map[string]int{}
	for id, w := range m.line.tickets {
		if m.tickets[id] != w.ticket {
			return fmt.Errorf("%s is in line, but has ended", w.name())
		}
		parked[w.ticket.Queue]++
	}
	for name, q := range m.queues {
		if q.parked != parked[name] {
			return fmt.Errorf("queue %s counts %d parked tickets, but has %d in line", name, q.parked, parked[name])
		}
	}
	return nil
}

func (l *line) checkOrder(entries []*waiter) error {
	for i := 1; i < len(entries) && !l.unsorted; i++ {
		if compareWaiters(entries[i-1], entries[i]) >= 0 {
			return fmt.Errorf("%s is out of order before %s", entries[i-1].name(), entries[i].name())
		}
	}
	return nil
}

func (l *line) checkLeads(entries []*waiter) error {
	leading := map[string]int{}
	for _, w := range entries {
		if w.leadAt == 0 {
			continue
		}
		leading[w.Kind]++
		if !w.Joins || leading[w.Kind] > maxGroup {
			return fmt.Errorf("%s leads without a right to", w.name())
		}
	}
	return nil
}

func (l *line) checkPositions(entries []*waiter) error {
	for _, w := range entries {
		if w.shown > w.position || w.position > 2*w.shown+maxHalt {
			return fmt.Errorf("%s is shown position %d, and was counted at %d", w.name(), w.shown, w.position)
		}
	}
	return nil
}

func (m *Matcher) checkNeeds(now time.Time, entries []*waiter) error {
	for _, w := range entries {
		overlooked := func(region string) bool { return !m.line.wanted[want{w.Kind, region, w.Fills}] }
		if len(w.Regions) == 0 || m.present(now, w) && slices.ContainsFunc(w.Regions, overlooked) {
			return fmt.Errorf("%s has a need that a pass may overlook: %+v", w.name(), w.Need)
		}
	}
	return nil
}

func (c closures) checkClosures() error {
	all := Closed{}
	for _, lanes := range c.closedBy {
		maps.Copy(all, lanes)
	}
	if !maps.Equal(all, c.closed) {
		return fmt.Errorf("the closed lanes are %q, but those of the regions are %q",
			slices.Sorted(maps.Keys(c.closed)), slices.Sorted(maps.Keys(all)))
	}
	return nil
}

func (p *usedPositions) check() error {
	for _, positions := range []map[string]usedPosition{p.positions.newer, p.positions.older} {
		for key, u := range positions {
			if u.returned && u.final {
				return fmt.Errorf("the position of %s has been given back twice", key)
			}
		}
	}
	return nil
}
