package structs_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type tollRoad struct {
	Toll, Takings int32 `show:"all"`
}

func tollRoadRules(toll int32) structs.Rules[tollRoad] {
	return structs.Rules[tollRoad]{
		Def:    game.Def{Name: "road", Version: 1, Exact: true},
		Start:  func(r *tollRoad, _ game.Setup) error { r.Toll = toll; return nil },
		Loaded: func(r *tollRoad) { r.Toll = toll },
		Join:   func(r *tollRoad, _ *structs.Tick, _ game.Player) { r.Takings += r.Toll },
	}
}

func TestLoadedRunsOnceBeforeTheEventsOfTheNextTick(t *testing.T) {
	old, err := gametest.New(tollRoadRules(1).Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	s, err := gametest.New(tollRoadRules(10).Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	saved := old.Match.Save(nil)
	if err := s.Match.Load(saved); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(s.Match.Save(nil), saved) {
		t.Error("the state has changed outside a tick")
	}

	s.Join(game.Player{})
	s.Step()
	road := structs.State[tollRoad](s.Match)
	if *road != (tollRoad{Toll: 10, Takings: 10}) {
		t.Errorf("after the first tick: %+v", *road)
	}
	road.Toll = 5
	if s.Step(); road.Toll != 5 {
		t.Error("Loaded has run again")
	}
}

func TestCheckRejectsALoadedThatChangesACurrentState(t *testing.T) {
	rules := tollRoadRules(1)
	gametest.Check(t, rules.Game(), gametest.Options{})
	rules.Loaded = func(r *tollRoad) { r.Toll++ }
	if err := gametest.Verify(rules.Game(), gametest.Options{}); !strings.Contains(fmt.Sprint(err), "Rules.Loaded") {
		t.Errorf("got %v", err)
	}
}

func TestLoadedRoundsFloatsAsStartDoes(t *testing.T) {
	type belt struct {
		Speed float64 `show:"scale=10"`
		Moved float64 `show:"scale=100"`
	}
	gametest.Check(t, structs.Rules[belt]{
		Def:    game.Def{Name: "belt", Version: 1, Exact: true},
		Start:  func(b *belt, _ game.Setup) error { b.Speed = 1.25; return nil },
		Loaded: func(b *belt) { b.Speed = 1.25 },
		Step:   func(b *belt, _ *structs.Tick) { b.Moved += b.Speed },
	}.Game(), gametest.Options{})
}
