package loop

import (
	"slices"
	"testing"
	"time"
)

func TestPardonLetsOnePlayerInAgain(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _, f := startFollowed(t, 0, nil)
		for _, id := range []string{"a", "b", "c"} {
			enter(t, m, id, who(id))
		}
		ok(t, m.Kick("b", "rude"))
		ok(t, m.Kick("c", "rude"))
		wait(2)
		ok(t, m.Pardon("b"))
		wait(2)
		if got := m.Info().Removed; !slices.Equal(got, []string{"c"}) {
			t.Errorf("the match keeps out %q", got)
		}
		m.Retire(OverMoved, "")
		<-m.Done()
		n, _ := takeOver(t, m, f, nil)
		enter(t, n, "b", who("b"))
		c := &link{}
		ok(t, n.Attach(c, who("c")))
		wait(2)
		if c.refused != RefusedRemoved {
			t.Errorf("the other player is answered %v", c.refused)
		}
	})
}

func TestPardonIn(t *testing.T) {
	for tick, want := range map[uint32]time.Duration{
		0: time.Hour, 30*3600 - 1: time.Second, 30 * 3600: time.Hour, 30 * 4200: 50 * time.Minute,
	} {
		if got := (&Info{Tick: tick, Hz: 30}).PardonIn(); got != want {
			t.Errorf("at tick %d: %v, want %v", tick, got, want)
		}
	}
}
