package loop

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

func TestBotsOfDifferentMatchesShareNoDebt(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var governor Governor
		var ran int
		start := func(id string) (*Match, *link) {
			m, _ := startTest(t, func(c *Config) {
				c.ID, c.Game = id, wastefulDef(&ran)
				c.Governor = &governor
			})
			return m, enter(t, m, "bot", who(FillerID(1)))
		}
		first, slow := start("first")
		second, quick := start("second")
		tell(t, first, slow, "say 1502ms")
		wait(1)
		tell(t, first, slow, "say late")
		tell(t, second, quick, "say prompt")
		wait(3)
		if strings.Contains(heard(first), "late") || !strings.Contains(heard(second), "prompt") {
			t.Errorf("heard %q and %q", heard(first), heard(second))
		}
	})
}

func TestWastedTimeLocksNobodyOutOfAWorld(t *testing.T) {
	bubble(t, func(t *testing.T) {
		var ran int
		m, _ := startTest(t, func(c *Config) {
			c.Game = wastefulDef(&ran)
			c.Name = "town"
			c.World = true
			c.Format = journal.Latest()
		})
		a := enter(t, m, "a", who("a"))
		tell(t, m, a, "say 3s")
		wait(3)
		if a.holds() {
			t.Fatalf("not removed: %+v", a)
		}
		enter(t, m, "again", who("a"))
	})
}
