package lobby

import (
	"strings"
	"testing"
	"time"
)

func TestCheckLineFindsEachBrokenInvariant(t *testing.T) {
	givenBackTwice := usedPosition{returned: true, final: true}
	for want, damage := range map[string]func(*Matcher, *line){
		"stray entry":    func(_ *Matcher, l *line) { l.order = append(l.order, l.players["bob"]) },
		"line has 3":     func(_ *Matcher, l *line) { l.players["ann"].removed = true },
		"has ended":      func(m *Matcher, _ *line) { delete(m.tickets, id("a")) },
		"parked tickets": func(m *Matcher, _ *line) { m.queues["q"].parked++ },
		"out of order":   func(_ *Matcher, l *line) { l.players["bob"].since = 1 },
		"leads without":  func(_ *Matcher, l *line) { l.players["ann"].leadAt = 1 },
		"shown position": func(_ *Matcher, l *line) { l.players["bob"].shown += 100 },
		"may overlook":   func(_ *Matcher, l *line) { clear(l.wanted) },
		"closed lanes":   func(_ *Matcher, l *line) { clear(l.closedBy) },
		"twice":          func(_ *Matcher, l *line) { l.used.positions.set("x", givenBackTwice) },
	} {
		l := newLab(t)
		l.park("a", "b")
		for _, player := range []string{"ann", "bob"} {
			l.clock = l.clock.Add(time.Second)
			l.wait(player, "room", 0)
		}
		l.matcher.Recount(l.clock)
		if err := l.matcher.CheckLine(l.clock); err != nil {
			t.Fatal(err)
		}
		damage(l.matcher, &l.matcher.line)
		if err := l.matcher.CheckLine(l.clock); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
