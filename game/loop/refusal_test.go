package loop

import (
	"errors"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// A handler repeats a refused call in the last tick of a round, and that is refused too.
func TestRefusalOutlastsItsRound(t *testing.T) {
	type state struct {
		Round uint32 `show:"all"`
	}
	for _, intermission := range []bool{false, true} {
		var handled [2]int
		service := structs.Service[string, int]{Name: "shop"}
		tooLong := func(n int) string { return string(make([]byte, game.MaxCallData+n)) }
		def := structs.Rules[state]{
			Def:   game.Def{Name: "retry", Version: 1, Unattended: true, Intermission: intermission},
			Start: func(m *state, s game.Setup) error { m.Round = s.Round; return nil },
			Step: func(m *state, t *structs.Tick) {
				if m.Round == 1 {
					service.Call(t, tooLong(0))
					t.End(nil)
				}
			},
			Handlers: []structs.Handler[state]{
				structs.Answer(service, func(_ *state, t *structs.Tick, request string, _ int, err error) error {
					attempt := len(request) - game.MaxCallData
					if errors.Is(err, game.ErrCallRefused) {
						handled[attempt]++
					}
					if attempt == 0 {
						service.Call(t, tooLong(1))
					}
					return nil
				}),
			},
		}.Game()

		c, err := NewCore(def, journal.Header{Game: "retry", Version: 1, Hz: 30, Every: 1, Seats: 1, Pause: 3,
			Format: journal.Latest()})
		ok(t, err)
		for range 10 {
			ok(t, c.Apply(&journal.Record{Tick: c.Tick() + 1}))
			ok(t, c.Load(append([]byte(nil), c.Save()...)))
		}
		if c.Round() != 2 || handled != [2]int{1, 1} {
			t.Errorf("intermission %t: in round %d, the handlers have run %v times", intermission, c.Round(), handled)
		}
	}
}
