package loop

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// stallsOnce makes a call and leaves a notice in each Step, and stalls in the first.
type stallsOnce struct {
	opaque
	steps int
}

func (s *stallsOnce) Stalled() bool { return s.steps == 1 }

func (s *stallsOnce) Step(t *game.Tick) {
	s.steps++
	_ = t.Call(game.Call{Service: "shop"}) // the test counts the calls
	cause.Of(t).Notices = append(cause.Of(t).Notices, Notice{Kind: NoticeLost})
}

func TestStalledStepLeavesNeitherCallsNorNotices(t *testing.T) {
	def := game.Def{Name: "stalling", Version: 1, Unattended: true, Services: []string{"shop"},
		New: func(game.Setup) (game.Match, error) { return &stallsOnce{}, nil }}
	c, err := NewCore(def, journal.Header{Game: def.Name, Version: 1, Hz: 30, Every: 1, Format: journal.Latest(),
		Outbox: true})
	ok(t, err)
	for want := range 2 {
		ok(t, c.Apply(&journal.Record{Tick: c.tick + 1}))
		if len(c.Calls()) != want || len(c.Notices()) != want {
			t.Errorf("tick %d: calls %v, notices %v", c.tick, c.Calls(), c.Notices())
		}
	}
}
