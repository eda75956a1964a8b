package structs_test

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type hourglass struct {
	Turned uint32 `show:"all"`
}

type turnedEvent struct{ AtTick uint32 }

func TestSleepAndEmit(t *testing.T) {
	rules := structs.Rules[hourglass]{
		Def: game.Def{Name: "hourglass", Version: 1, Exact: true},
		Step: func(h *hourglass, t *structs.Tick) {
			if t.N >= h.Turned+100 {
				h.Turned = t.N
				t.Emit("turned", turnedEvent{t.N})
			}
		},
	}
	awake, err := gametest.New(rules.Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	if _, ok := game.AsSleeper(awake.Match); ok {
		t.Error("a game without NextDeadline can sleep")
	}
	awake.Run(100)
	if e := awake.Emitted; len(e) != 1 || e[0].Name != "turned" || string(e[0].Data) != `{"atTick":100}` {
		t.Errorf("emitted %+v", e)
	}

	rules.NextDeadline = func(h *hourglass) uint32 { return h.Turned + 100 }
	gametest.Check(t, rules.Game(), gametest.Options{})
	rules.NextDeadline = func(*hourglass) uint32 { return 0 }
	if gametest.Verify(rules.Game(), gametest.Options{}) == nil {
		t.Error("a wrong deadline passes")
	}
}
