package develop

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// A new method of the host fails here until it is held back, or listed.
func TestEveryEffectIsHeldBack(t *testing.T) {
	passed := strings.Fields(`Inputs Lineup Saw Saved NextID SawAt SawByKeyOnly RevisedInput LastInput Repeats
		SaveIsLater SaveIsEarlier Leaver Options Causes NotePredicted`) // they change nothing
	passed = append(passed, "Log", "DropDelivery", "NewID", "Reseed") // no player can tell
	passed = append(passed, "Call", "Transfer", "Publish")            // package loop drops them
	passed = append(passed, "SetTeam")                                // attempt takes it back
	for method := range reflect.TypeFor[loop.HostProxy]().Methods() {
		if slices.Contains(passed, method.Name) {
			continue
		}
		host := new(effects)
		h := &tentative{HostProxy: loop.HostProxy{To: func() game.Host { host.calls++; return host }}}
		var args []reflect.Value
		for i := 1; i < method.Type.NumIn(); i++ {
			args = append(args, reflect.Zero(method.Type.In(i)))
		}
		reflect.ValueOf(h).MethodByName(method.Name).Call(args)
		if host.calls > 0 || len(h.held) != 1 {
			t.Errorf("%s reaches the match before its tick has succeeded", method.Name)
		}
	}
}

// effects counts the calls of a host, apart from those of Lineup. Any other method panics.
type effects struct {
	game.Host
	calls int
}

func (e *effects) Lineup() game.Lineup {
	e.calls--
	return nil
}

func TestAFailedTickKeepsNoKickTeamOrLock(t *testing.T) {
	for _, fails := range []bool{false, true} {
		def := definition(func(r *rules, t *game.Tick) {
			if r.Ticks != 1 {
				return
			}
			t.SetTeam(1, 2)
			t.Lock(true)
			if t.Player(1).Team != 2 || fails {
				t.Kick(1, "by mistake")
				panic("boom")
			}
		})
		s, _ := developed(t, def, order(t, 1), nil, 5)
		if len(s.Players) != 1 || (s.Players[0].Team == 2) == fails || s.Locked == fails {
			t.Errorf("the tick fails: %t; players %+v, locked: %t", fails, s.Players, s.Locked)
		}
	}
}
