package main

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/level"
	"github.com/overtime-server/overtime/game/structs"
)

// Simulated players join, play, drop and leave. The check fails if the game is not deterministic, or if prediction
// needs a field that players are not sent.
// It also fails for common mistakes, and if the game would lose data of its earlier versions, kept in testdata.
func TestGame(t *testing.T) {
	gametest.CheckVersions(t, Game(), "testdata", gametest.Options{Strict: true, Runs: 1})
}

func play(t testing.TB, file []byte) (*gametest.Sim, *Match) {
	def := Game()
	def.Static = func(game.Setup) []byte { return file }
	sim, err := gametest.New(def, game.Setup{Seed: 1, Settings: []byte(`{"points": 9999, "seconds": 9999}`)})
	if err != nil {
		t.Fatal(err)
	}
	return sim, structs.State[Match](sim.Match)
}

// duel starts a red and a blue player on a floor. Red looks at a lift on the way to blue, and a wall is to their right.
func duel(t *testing.T, more ...level.Triangle) (*gametest.Sim, *Match) {
	file := "v 0 0 10000\nv 0 0 -10000\nv 0 -900 0\nv 2000 2000 2000\nv 0 3000 0\n" +
		"marker 0 0 red_spawn\nmarker 1 0 blue_spawn\nlift 2 3 4 8000\n"
	floor := level.Box(Vec{Y: -1}, Vec{X: 60, Y: 2, Z: 60})
	wall := level.Box(Vec{X: 15}, Vec{X: 20, Y: 20, Z: 1})
	sim, m := play(t, appendSolids([]byte(file), 5, slices.Concat(floor, wall, more)))
	sim.Join(game.Player{ID: "red"})
	sim.Join(game.Player{ID: "blue"})
	sim.Run(20)
	return sim, m
}

// appendSolids adds triangles to a level that has some vertices.
func appendSolids(file []byte, vertices int, triangles []level.Triangle) []byte {
	for _, triangle := range triangles {
		for _, v := range triangle {
			file = fmt.Appendf(file, "v %.0f %.0f %.0f\n", v.X*1000, v.Y*1000, v.Z*1000)
		}
		file, vertices = fmt.Appendf(file, "solid %d %d %d\n", vertices, vertices+1, vertices+2), vertices+3
	}
	return file
}

func TestShotsOfOneTickKillBothAndBothReturn(t *testing.T) {
	sim, m := duel(t)
	sim.Input(1, structs.Sample(Input{Weapon: railgun, Fire: true}))
	sim.Input(2, structs.Sample(Input{Weapon: railgun, Fire: true, Yaw: math.Pi}))
	if sim.Run(2); len(m.Soldiers) != 0 || m.Points != [2]int32{1, 1} {
		t.Fatalf("%d are alive, and the points are %v", len(m.Soldiers), m.Points)
	}
	if sim.Run(respawnSeconds * sim.Setup.Hz); len(m.Soldiers) != 2 {
		t.Errorf("%d have spawned again", len(m.Soldiers))
	}
}

func TestTheDeadFollowATeammateButNoEnemy(t *testing.T) {
	sim, m := duel(t)
	mate := sim.Join(game.Player{ID: "mate", Team: blue})
	sim.Run(1)
	m.soldier(mate).Position.X = -5
	sim.Input(1, structs.Sample(Input{Weapon: railgun, Fire: true}))
	sim.Input(2, structs.Sample(Input{Weapon: railgun, Fire: true, Yaw: math.Pi}))
	sim.Step()
	for _, to := range []game.Channel{game.Overview, game.TeamView(red), game.TeamView(blue)} {
		if !slices.ContainsFunc(sim.Sent, func(x gametest.Message) bool { return x.To == to }) {
			t.Errorf("%s gets no shot", to)
		}
	}
	ofRed, ofBlue := sim.ViewOf(1).Viewpoint(), sim.ViewOf(2).Viewpoint()
	if ofRed.Player != 0 || ofBlue.Player != mate {
		t.Errorf("red has the viewpoint %+v, and blue %+v", ofRed, ofBlue)
	}
	if sim.Run(respawnSeconds * sim.Setup.Hz); sim.ViewOf(2).Viewpoint().Player != 0 {
		t.Error("blue still follows after the spawn")
	}
}

// rejoin has a player leave and join again, and returns their new number.
func rejoin(sim *gametest.Sim, number uint32, id string) uint32 {
	sim.Leave(number)
	sim.Run(1)
	number = sim.Join(game.Player{ID: id})
	sim.Run(1)
	return number
}

func TestJoiningAgainDoesNotShortenDeath(t *testing.T) {
	sim, m := duel(t)
	sim.Input(1, structs.Sample(Input{Weapon: railgun, Fire: true}))
	sim.Run(1)
	sim.Input(1, structs.Sample(Input{}))
	number := rejoin(sim, 2, "blue")
	if sim.Run(respawnSeconds*sim.Setup.Hz - 5); m.soldier(number) != nil || m.player(number).Deaths != 1 {
		t.Fatalf("the player is %+v, and their soldier %+v", m.player(number), m.soldier(number))
	}
	if sim.Run(5); m.soldier(number) == nil || m.soldier(number).Health != maxHealth {
		t.Errorf("after the wait, the soldier is %+v", m.soldier(number))
	}
}

func TestJoiningAgainNeitherHealsNorRearms(t *testing.T) {
	sim, m := duel(t)
	m.soldier(2).Health, m.soldier(2).Grenades = 30, 0
	number := rejoin(sim, rejoin(sim, 2, "blue"), "blue")
	if sim.Run(respawnSeconds*sim.Setup.Hz - 5); m.soldier(number) != nil {
		t.Fatal("leaving is a quicker way to the spawn than dying")
	}
	sim.Run(5)
	s := m.soldier(number)
	if s == nil || s.Health != 30 || s.Grenades != 0 {
		t.Fatalf("the soldier is %+v", s)
	}
	s.Position.Y = -1000
	sim.Run(respawnSeconds*sim.Setup.Hz + 1)
	if s := m.soldier(number); s == nil || s.Health != maxHealth || s.Grenades != grenadesPerLife {
		t.Errorf("in the next life, the soldier is %+v", s)
	}
}

func TestOnlyTheLatestLeaversAreRemembered(t *testing.T) {
	sim, m := duel(t)
	number := uint32(2)
	for i := range 2 * maxLeavers {
		number = rejoin(sim, number, fmt.Sprint(i))
	}
	if len(m.Leavers) != maxLeavers || m.Leavers[maxLeavers-1].ID != fmt.Sprint(2*maxLeavers-2) {
		t.Errorf("the leavers are %v", m.Leavers)
	}
}

func TestShotsStartWhereTheCameraWas(t *testing.T) {
	sim, m := duel(t)
	s := m.soldier(1)
	s.Position.X, s.Velocity.X = 3*runSpeed/float64(sim.Setup.Hz), runSpeed
	sim.Input(1, structs.Sample(Input{Weapon: railgun, Fire: true, Moment: int16(sim.Tick-3) * momentSteps}))
	if sim.Run(1); m.soldier(2) != nil {
		t.Error("a shot that was aimed three ticks ago has missed")
	}
}

func TestLiftCarriesUpAndDown(t *testing.T) {
	sim, m := duel(t)
	m.soldier(1).Position = Vec{Y: 0.11}
	top := 0.0
	for range 8 * sim.Setup.Hz {
		sim.Run(1)
		s := m.soldier(1)
		if top = max(top, s.Position.Y); !s.Grounded || math.Abs(s.Position.Y-m.Lifts[0].Position.Y-1) > 0.02 {
			t.Fatalf("the soldier is at %v, and the lift at %v", s.Position, m.Lifts[0].Position)
		}
	}
	if top < 3 {
		t.Errorf("the soldier has risen to %v", top)
	}
}

func TestEnemiesWellBehindAWallAreNotSent(t *testing.T) {
	for x, want := range map[float64]bool{5.2: true, 7: false} {
		sim, m := duel(t)
		m.soldier(1).Position, m.soldier(2).Position = Vec{X: x, Z: 3}, Vec{X: x, Z: -3}
		if sim.Run(60); m.seesSoldier(1, m.soldier(2)) != want {
			t.Errorf("%.1f m from the corner, the enemy is sent: %t", x-5, !want)
		}
	}
}

func TestEnemiesInAWindowAreSent(t *testing.T) {
	var frame []level.Triangle
	for _, center := range []Vec{{X: -5.6}, {X: 5.6}, {Y: -4}, {Y: 6.85}} {
		frame = append(frame, level.Box(center.Add(Vec{Z: -9}), Vec{X: 10, Y: 10, Z: 0.2})...)
	}
	sim, m := duel(t, frame...)
	if sim.Run(60); !m.seesSoldier(1, m.soldier(2)) || !m.seesSoldier(2, m.soldier(1)) {
		t.Error("one of them can shoot the other unseen")
	}
}

func TestNobodyStaysOrSpawnsInsideANewWall(t *testing.T) {
	_, m := duel(t)
	wall := level.Box(Vec{Z: 10}, Vec{X: 5, Y: 5, Z: 5})
	m.levels, _ = level.Open(appendSolids([]byte("v 0 0 10000\nmarker 0 0 red_spawn\n"), 1, wall))
	if m.fitLevel(); m.soldier(1) != nil || m.soldier(2) == nil || len(spawns(m.level(), "red_spawn")) > 0 {
		t.Errorf("the soldiers are %v, and the spawns %v", m.Soldiers, spawns(m.level(), "red_spawn"))
	}
}

func TestHowHighPlayersJump(t *testing.T) {
	for height, want := range map[float64]bool{1.1: true, 1.6: false} {
		sim, m := duel(t, level.Box(Vec{Z: 7}, Vec{X: 9, Y: 2 * height, Z: 2})...)
		for range 180 {
			sim.Input(1, structs.Sample(Input{Move: [2]float64{0, -1}, Jump: true}))
			sim.Run(1)
		}
		if z := m.soldier(1).Position.Z; (z < 7) != want {
			t.Errorf("with a barrier of %v m at 7 m, the soldier has come to %v", height, z)
		}
	}
}

func TestRankedBeginsOnlyWithEverybody(t *testing.T) {
	for _, leaves := range []bool{false, true} {
		sim, m := play(t, static(game.Setup{}))
		m.Settings.Ranked = true
		sim.Expect(game.Entry{ID: "a", Team: red}, game.Entry{ID: "b", Team: red}, game.Entry{ID: "c", Team: blue})
		sim.Join(game.Player{ID: "a", Team: red})
		second := sim.Join(game.Player{ID: "b", Team: red})
		if sim.Run(5); m.Begun {
			t.Fatal("the match has not waited")
		}
		if leaves {
			sim.Leave(second)
		}
		sim.Join(game.Player{ID: "c", Team: blue})
		if sim.Run(5); sim.Ended != leaves {
			t.Errorf("a player has left: %t; the match has ended: %t", leaves, sim.Ended)
		}
	}
}

// lagTicks is how far a screen is behind at a round trip of about 100 ms.
const lagTicks = 12

// A player sees the others as they were some ticks ago, so they must have been sent by then.
func TestEnemiesAreThereWhenTheCornerIsTurned(t *testing.T) {
	sim, m := play(t, static(game.Setup{}))
	sim.Bots(10, 50)
	var past []Match
	var encounters, late, pairs, sent int
	wasClear := map[[2]uint32]bool{}
	for tick := range 60 * sim.Setup.Hz {
		sim.Collect()
		sim.Think()
		for _, p := range m.Players {
			for i := range sim.Pending(p.Number) {
				sim.Pending(p.Number)[i].Seen = uint32(max(0, int(sim.Tick)+1-lagTicks))
			}
		}
		sim.Step()
		past = append(past, Match{Soldiers: slices.Clone(m.Soldiers)})
		drawn := &past[max(0, tick-lagTicks)]
		for i, s := range m.Soldiers {
			past[tick].Soldiers[i].Spotted = slices.Clone(s.Spotted)
			for _, enemy := range drawn.Soldiers {
				if enemy.Team == s.Team || drawn.soldier(s.Number) == nil {
					continue
				}
				pair, isSent := [2]uint32{s.Number, enemy.Number}, drawn.seesSoldier(s.Number, &enemy)
				isClear := m.world().Clear(s.eye(), enemy.eye())
				if pairs++; isSent {
					sent++
				}
				if isClear && !wasClear[pair] {
					if encounters++; !isSent {
						late++
					}
				}
				wasClear[pair] = isClear
			}
		}
	}
	t.Logf("%d of %d enemies came late; %d%% were sent; points %v", late, encounters, 100*sent/pairs, m.Points)
	if encounters == 0 || late*50 > encounters {
		t.Error("the bots have not met, or enemies come late")
	}
}

func TestBotsFindTheWayFromEverySpawn(t *testing.T) {
	levels, err := level.Load(static(game.Setup{}))
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range levels {
		for _, from := range l.Markers[spawnGroups[red]] {
			for _, to := range l.Markers[spawnGroups[blue]] {
				route := l.Route(from.Position, to.Position)
				if route == nil || route[len(route)-1].Sub(to.Position).Len() > bodyHeight {
					t.Errorf("%s: no way leads from %v to %v", l.Name, from.Position, to.Position)
				}
			}
		}
	}
}

func TestMovementNeedsNoCorrections(t *testing.T) {
	report, err := gametest.Corrections(Game(), 100*time.Millisecond, gametest.Options{Players: 10, Runs: 1})
	if err != nil || report.List("soldiers").Own.Count > 0 {
		t.Error(report, err)
	}
}

// BenchmarkTick plays five against five on the level, whose triangles are cut into smaller ones. It times the game
// logic, the rows and the saved state, but not the bots.
func BenchmarkTick(b *testing.B) {
	for _, count := range []int{1000, 100_000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			sim, _ := play(b, subdivided(count))
			sim.Bots(10, 50)
			var spent time.Duration
			var saved []byte
			for b.Loop() {
				start := time.Now()
				sim.Step()
				sim.Collect()
				saved = sim.Match.Save(saved[:0])
				spent += time.Since(start)
				sim.Think()
			}
			b.ReportMetric(float64(spent)/float64(b.N), "ns/op")
		})
	}
}

// subdivided returns the level with its longest edges halved until it has so many triangles.
func subdivided(count int) (file []byte) {
	var vertices []Vec
	var all []level.Triangle
	text, _ := levelFiles.ReadFile("level/level.txt")
	for line := range strings.Lines(string(text)) {
		var word string
		var x, y, z int
		switch _, _ = fmt.Sscan(line, &word, &x, &y, &z); word {
		case "solid":
			all = append(all, level.Triangle{vertices[x], vertices[y], vertices[z]})
			continue
		case "end":
			continue
		case "v":
			vertices = append(vertices, Vec{X: float64(x), Y: float64(y), Z: float64(z)}.Scale(0.001))
		}
		file = append(file, line...)
	}
	for longest := 1000.0; len(all) < count; longest *= 0.95 {
		for i := 0; i < 3*len(all) && len(all) < count; i++ {
			if a, b, c := all[i/3][i%3], all[i/3][(i+1)%3], all[i/3][(i+2)%3]; a.Sub(b).Len() > longest {
				all[i/3] = level.Triangle{a, a.Lerp(b, 0.5), c}
				all = append(all, level.Triangle{a.Lerp(b, 0.5), b, c})
			}
		}
	}
	return append(appendSolids(file, len(vertices), all), "end\n"...)
}

func TestIdlerIsAbsentUntilTheyMove(t *testing.T) {
	sim, _ := duel(t)
	for i := range (idleSeconds + 1) * sim.Setup.Hz {
		sim.Input(1, structs.Sample(Input{}))
		sim.Input(2, structs.Sample(Input{Yaw: float64(i/100) / 10}))
		sim.Run(1)
	}
	if !sim.Absent[1] || sim.Absent[2] {
		t.Fatalf("one stands still, and the other looks around: absent are %v", sim.Absent)
	}
	sim.Input(1, structs.Sample(Input{Jump: true}))
	if sim.Run(2); sim.Absent[1] {
		t.Error("they are absent after a jump")
	}
}

func TestMessagesHaveWholeCentimetres(t *testing.T) {
	sim, m := duel(t)
	m.soldier(1).Position.X = 0.123
	sim.Input(1, structs.Sample(Input{Fire: true, Yaw: 0.01}))
	sim.Step()
	long := func(x gametest.Message) bool { return regexp.MustCompile(`\.\d{3}`).Match(x.Data) }
	if len(sim.Sent) == 0 || slices.ContainsFunc(sim.Sent, long) {
		t.Errorf("the messages are %v", sim.Sent)
	}
}
