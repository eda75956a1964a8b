package arena

import (
	"encoding/json"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// A crowd keeps every promise of the rules, in fog too.
func TestCrowdContract(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	gametest.Check(t, Game(), gametest.Options{Players: 24, Seats: 300, Runs: 1, Ticks: 60})
	gametest.Check(t, Game(), gametest.Options{Players: 24, Seats: 300, Runs: 1, Ticks: 60, Settings: foggy})
}

// Hundreds of bots find each other in a town, fight and die; everybody sees who leads and where the others are, and players get little more than is near.
func TestCrowdIsLively(t *testing.T) {
	const players = 200
	s := sim(t, game.Setup{Seed: 3, Seats: 260, Settings: endless})
	s.Bots(players, 50)
	s.Run(360)
	m := s.Match.(*match)
	deaths, alive, counted, all := 0, 0, 0, 0
	for i := range m.bodies {
		deaths += int(m.bodies[i].deaths)
		if m.bodies[i].health > 0 {
			alive++
		}
	}
	for _, n := range m.quarters {
		counted += int(n)
	}
	rows := map[uint8]int{}
	for _, r := range s.Rows.Channel(game.All) {
		all++
		rows[r.Kind]++
	}
	mine := 0
	s.ViewOf(1).Each(KindBody, func(uint32, []int32) { mine++ })
	t.Logf("%d deaths in 12 s, %d of %d alive, %d counted; %d rows for everybody, %d bodies in sight of the first", deaths, alive, players, counted, all, mine)
	if deaths < players/3 || counted < alive*8/10 || counted > players || rows[KindLeader] != leaders || rows[KindScore] != 0 || mine == 0 || mine > players/3 {
		t.Errorf("%d deaths, %d alive, %d counted, rows %v, %d bodies in sight", deaths, alive, counted, rows, mine)
	}
	m.end = s.Tick + 1
	s.Run(2)
	var r Result
	if err := json.Unmarshal(s.Result, &r); err != nil || len(r.Scores) != mostLines || r.Scores[0].Score < r.Scores[1].Score {
		t.Errorf("%v: %d lines, %.80s", err, len(r.Scores), s.Result)
	}
}
