package main

import (
	"testing"
	"testing/fstest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/level"
	"github.com/overtime-server/overtime/game/structs"
)

// bridge is 3 m wide, and has no rails. A door in its middle turns towards red.
const bridge = "overtime-level 2\n" +
	"v -1500 0 -9000\nv -1500 0 9000\nv 1500 0 9000\nv 1500 0 -9000\nsolid 0 1 2\nsolid 0 2 3\n" +
	"v -1000 0 -8500\nv -1000 0 8500\nv 1000 0 8500\nv 1000 0 -8500\nwalk 4 5 6\nwalk 4 6 7\n" +
	"v 0 0 8000\nv 0 0 -8000\nmarker 8 0 red_spawn\nmarker 9 3142 blue_spawn\n" +
	"v 0 0 0\nv 2000 0 0\nv 2000 3000 0\nv 0 3000 0\nface 10 11 12\nface 10 12 13\n" +
	"v -1500 0 0\nv 0 -1571 0\ndoor 14 10 15 300 Gate\nend\n"

// twoLevels returns the game with the bridge, and a field that lies 5 m higher.
func twoLevels() game.Def {
	field := appendSolids([]byte("v 0 5000 0\nmarker 0 0 red_spawn\nmarker 0 0 blue_spawn\n"), 1,
		level.Box(Vec{}, Vec{X: 200, Y: 10, Z: 200}))
	def := Game()
	def.Loads = nil // TestGame checks the earlier versions, whose matches were played on other levels
	def.Static = level.Static(fstest.MapFS{"bridge.txt": {Data: []byte(bridge)}, "field.txt": {Data: field}}, ".")
	return def
}

func TestLevelsTakeTurnsUnlessOneIsChosen(t *testing.T) {
	for settings, names := range map[string][]string{
		`{}`: {"bridge", "field", "bridge"}, `{"level": "field"}`: {"field", "field"},
	} {
		for i, want := range names {
			sim, err := gametest.New(twoLevels(), game.Setup{Round: uint32(i + 1), Settings: []byte(settings)})
			if err != nil {
				t.Fatal(err)
			}
			sim.Join(game.Player{ID: "red"})
			sim.Run(30)
			m := structs.State[Match](sim.Match)
			if s := m.soldier(1); m.Level != want || !s.Grounded || (s.Position.Y > 4) != (want == "field") {
				t.Errorf("%s: round %d is on %s, with a soldier at %v", settings, i+1, m.Level, s.Position)
			}
		}
	}
}

func TestDoorsAndChangesOfLevelAreDeterministicAndPredicted(t *testing.T) {
	options := gametest.Options{Strict: true, Contact: true, Runs: 1, Settings: []byte(`{"seconds": 3}`)}
	gametest.Check(t, twoLevels(), options)
	options.Players = 1
	report, err := gametest.Corrections(twoLevels(), 100*time.Millisecond, options)
	if err != nil || report.List("soldiers").Own.Count > 0 {
		t.Error(report, err)
	}
}

func TestDoorOpensForASoldierAndClosesBehindThem(t *testing.T) {
	sim, m := play(t, []byte(bridge))
	sim.Join(game.Player{ID: "red"})
	for range 150 {
		sim.Input(1, structs.Sample(Input{Move: [2]float64{0, -1}}))
		sim.Run(1)
	}
	sim.Input(1, structs.Sample(Input{}))
	if s := m.soldier(1); s.Position.Z > -5 || !m.world().Clear(s.eye(), Vec{Y: 1, Z: 8}) {
		t.Fatalf("the soldier is at %v, and the door at %v", s.Position, m.Doors[0])
	}
	if sim.Run(2 * sim.Setup.Hz); m.world().Clear(m.soldier(1).eye(), Vec{Y: 1, Z: 8}) {
		t.Errorf("the door stays at %v", m.Doors[0])
	}
}

func TestBotsDoNotWalkOffEdges(t *testing.T) {
	sim, m := play(t, []byte(bridge))
	sim.Bots(6, 50)
	for range 60 * sim.Setup.Hz {
		sim.Run(1)
		for _, s := range m.Soldiers {
			if s.Position.Y < -1 {
				t.Fatalf("a bot falls at %v in tick %d", s.Position, sim.Tick)
			}
		}
	}
	if m.Points[0]+m.Points[1] < 10 {
		t.Errorf("the bots have hardly fought: %v", m.Points)
	}
}
