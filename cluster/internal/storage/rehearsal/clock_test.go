package rehearsal

import (
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func TestDatesAreRehearsed(t *testing.T) {
	var fired []game.Time
	def := second(func(r *structs.Rules[town1]) {
		r.Def.Clock = true
		r.Join = func(_ *town1, t *structs.Tick, _ game.Player) { t.At(t.Now()+game.Week, respawn{}) }
		r.Handlers = []structs.Handler[town1]{
			structs.Timer(func(_ *town1, t *structs.Tick, _ respawn) { fired = append(fired, t.Now()) }),
		}
	})
	s := newStage(nil, def)
	err := s.load(stored(t, first().Game()))
	if err == nil {
		err = s.aftermath()
	}
	week := game.Time(time.Now().UnixMilli()) + game.Week - game.Minute
	if err != nil || !slices.ContainsFunc(fired, func(at game.Time) bool { return at > week }) {
		t.Errorf("timers have fired at %v: %v", fired, err)
	}
}
