package structs_test

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	skates struct {
		X      float32 `show:"all"`
		Aim    float64 `show:"all" input:"angle"`
		Boost  bool    `show:"all"`
		Shove  bool    `show:"all" input:"press"`
		Secret int8
	}
	skater struct {
		Number uint32  `show:"player"`
		Input  skates  `show:"input"`
		X, Y   float64 `show:"linear"`
		Hidden bool    `show:"all"`
	}
	shoved struct{ By uint32 }

	openRink struct {
		Skaters []skater `show:"predict=all,past,fade=90,snap=2.5"`
	}
	nearRink struct {
		Skaters []skater `show:"predict=10,past"`
	}
	ownRink struct {
		Skaters []skater `show:"predict,past"`
	}
	anyRink interface {
		openRink | nearRink | ownRink
	}
)

func skatersOf[S anyRink](s *S) *[]skater {
	return reflect.ValueOf(s).Elem().Field(0).Addr().Interface().(*[]skater)
}

// rinkRules returns a game whose skaters move by their input, and that passes each input to a function first.
func rinkRules[S anyRink](spy func(t *structs.Tick, all []skater, player uint32, in skates)) structs.Rules[S] {
	return structs.Rules[S]{
		Def:      game.Def{Name: "rink", Version: 1, Exact: true, Seats: 4},
		Messages: []any{shoved{}},
		Join: func(s *S, _ *structs.Tick, p game.Player) {
			*skatersOf(s) = append(*skatersOf(s), skater{Number: p.Number})
		},
		Handlers: []structs.Handler[S]{structs.Sees(func(_ *S, _ uint32, e *skater) bool { return !e.Hidden })},
		Input: structs.Input(func(s *S, t *structs.Tick, player uint32, in skates) {
			all := *skatersOf(s)
			if spy != nil {
				spy(t, all, player, in)
			}
			if i := slices.IndexFunc(all, func(e skater) bool { return e.Number == player }); i >= 0 {
				all[i].Input, all[i].X = in, all[i].X+float64(in.X)
			}
			if in.Shove {
				t.SendPredicted(game.Own(player), player, shoved{player})
				t.SendPredicted(game.Own(player+1), player, shoved{player})
			}
		}),
	}
}

func rinkOf(t *testing.T, def game.Def, players int) *gametest.Sim {
	t.Helper()
	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	for range players {
		sim.Join(game.Player{})
	}
	sim.Step()
	return sim
}

// clientOf returns what player 1 has.
func clientOf(t *testing.T, sim *gametest.Sim) (*predict.Player, *predict.State) {
	t.Helper()
	s := predict.State{Sight: game.Sight{Tick: sim.Tick, Me: 1}, Players: sim.Players, WithOthers: true}
	for kind := range uint8(len(sim.Def.Kinds)) {
		sim.ViewOf(1).Each(kind, func(id uint32, row []int32) {
			s.Rows = append(s.Rows, game.SightRow{ID: id, Kind: kind, Values: slices.Clone(row)})
		})
	}
	slices.SortFunc(s.Rows, func(a, b game.SightRow) int { return cmp.Compare(a.ID, b.ID) })
	p, err := predict.New(sim.Def, sim.Setup)
	if err != nil {
		t.Fatal(err)
	}
	return p, &s
}

// playAhead predicts some ticks for player 1, whose input in the last one is now.
func playAhead(t *testing.T, sim *gametest.Sim, ticks uint32, now skates) (*predict.Player, []predict.Row) {
	t.Helper()
	p, s := clientOf(t, sim)
	return p, p.Play(s, sim.Tick+ticks-1, structs.Sample(now))
}

func TestContinuedPredictionEqualsANewOne(t *testing.T) {
	var inputs int
	sim := rinkOf(t, rinkRules[nearRink](func(*structs.Tick, []skater, uint32, skates) { inputs++ }).Game(), 2)
	r, continued := game.NewRand(1), 0
	for range 50 {
		kept, s := clientOf(t, sim)
		fresh, other := clientOf(t, sim)
		to, now := sim.Tick, game.Input{}
		for range 30 {
			if r.Chance(1, 4) {
				now = structs.Sample(skates{X: float32(r.Range(-1, 1)), Shove: r.Chance(1, 2)})
			}
			for range r.IntN(3) {
				to++
				for range []int{1, 1, 1, 1, 0, 2}[r.IntN(6)] {
					now.Seq++
					s.Waiting = append(s.Waiting, predict.Sample{Input: now, Tick: to})
				}
			}
			other.Waiting, inputs = s.Waiting, 0
			got, steps := fmt.Sprint(kept.Play(s, to, now), kept.Messages()), inputs
			if want := fmt.Sprint(fresh.Play(other, to, now), fresh.Messages()); got != want {
				t.Fatalf("continued %s\nanew %s", got, want)
			}
			if s.Unchanged = true; 2*steps < inputs {
				continued++
			}
		}
	}
	if continued < 300 {
		t.Errorf("only %d of 1,500 predictions were continued", continued)
	}
}

func TestPredictionRepeatsTheInputThatIsShown(t *testing.T) {
	actual, repeated := map[uint32]skates{}, map[uint32][]skates{}
	sim := rinkOf(t, rinkRules[openRink](func(t *structs.Tick, _ []skater, player uint32, in skates) {
		if t.Predicting {
			repeated[player] = append(repeated[player], in)
		} else {
			actual[player] = in
		}
	}).Game(), 3)
	structs.State[openRink](sim.Match).Skaters[2].Hidden = true
	r := game.NewRand(1)
	for range 200 {
		for _, player := range []uint32{2, 3} {
			axes := [game.NumAxes]int16{int16(r.Uint64()), int16(r.Uint64()), 7}
			sim.Input(player, game.Input{Buttons: 3, Axes: axes})
		}
		sim.Step()
		clear(repeated)
		_, rows := playAhead(t, sim, 32, skates{})
		want := skates{X: actual[2].X, Aim: actual[2].Aim, Boost: true}
		if got := repeated[2]; got[0] != want || got[29] != want || got[30] != (skates{Aim: want.Aim}) {
			t.Fatalf("repeated %+v, then %+v; want %+v for a second", got[0], got[30], want)
		}
		if repeated[3][0] != (skates{}) || len(rows) != 2 || rows[0].Other || !rows[1].Other {
			t.Fatalf("the hidden player has the input %+v; rows %+v", repeated[3][0], rows)
		}
	}
	for _, k := range sim.Def.Kinds {
		if slices.ContainsFunc(k.Fields, func(f game.Field) bool { return strings.Contains(f.Name, "input.secret") }) {
			t.Errorf("the untagged field is in %+v", k)
		}
	}
}

func TestProvisionalIDsStayWithTheirOwners(t *testing.T) {
	type puck struct {
		ID    uint32 `show:"id"`
		Owner uint32 `show:"owner"`
	}
	type rink struct {
		Skaters []skater `show:"predict=all"`
		Pucks   []puck   `show:"predict=all"`
	}
	var made []puck // as of the last tick that was played
	sim := rinkOf(t, structs.Rules[rink]{
		Def: game.Def{Name: "rink", Version: 1, Seats: 4},
		Join: func(s *rink, _ *structs.Tick, p game.Player) {
			s.Skaters = slices.Insert(s.Skaters, 0, skater{Number: p.Number})
		},
		Input: structs.Input(func(s *rink, _ *structs.Tick, player uint32, in skates) {
			s.Skaters[len(s.Skaters)-int(player)].Input = in
		}),
		Step: func(s *rink, t *structs.Tick) {
			for _, e := range s.Skaters {
				for i := 0; i < 2 && e.Input.Boost && t.N == 100; i++ {
					s.Pucks = append(s.Pucks, puck{t.NewID(), e.Number})
				}
			}
			made = slices.Clone(s.Pucks)
		},
	}.Game(), 4)
	p, _ := clientOf(t, sim)
	r, first := game.NewRand(1), map[uint32][]uint32{}
	for sim.Tick < 99 {
		for player := uint32(2); player <= 4; player++ {
			sim.Input(player, structs.Sample(skates{Boost: r.Chance(1, 2)}))
		}
		sim.Step()
		_, s := clientOf(t, sim)
		p.Play(s, 99, structs.Sample(skates{Boost: r.Chance(1, 2)}))
		ids := map[uint32][]uint32{}
		for _, e := range made {
			ids[e.Owner] = append(ids[e.Owner], e.ID)
		}
		for owner, got := range ids {
			if first[owner] == nil {
				first[owner] = got
			} else if !slices.Equal(got, first[owner]) {
				t.Fatalf("tick %d: player %d has the ids %x, and had %x", sim.Tick, owner, got, first[owner])
			}
		}
	}
	if len(first) != 4 {
		t.Errorf("only these were made: %x", first)
	}
}

func TestAPressIsNotRepeatedForALateSample(t *testing.T) {
	sim := rinkOf(t, rinkRules[openRink](nil).Game(), 1)
	p, s := clientOf(t, sim)
	press := structs.Sample(skates{Shove: true})
	press.Seq = 1
	s.Waiting = []predict.Sample{{Input: press, Tick: sim.Tick + 1}}
	p.Play(s, sim.Tick+3, game.Input{})
	press.Repeated = true
	sim.Input(1, press)
	if sim.Step(); len(p.Messages()) != 1 || len(sim.Sent) != 0 {
		t.Errorf("predicted %s; the server sent %v", p.Messages(), sim.Sent)
	}
}

func TestPredictionWithinADistance(t *testing.T) {
	sim := rinkOf(t, rinkRules[nearRink](nil).Game(), 4)
	for i, y := range []float64{100, 110, 85, 121} {
		structs.State[nearRink](sim.Match).Skaters[i].Y = y
	}
	sim.Step()
	_, rows := playAhead(t, sim, 3, skates{})
	for i, want := range []float32{0, 0, 0.5, 1} {
		if rows[i].Lag != [2]float32{want, want} {
			t.Errorf("player %d has the lag %v, want %v", i+1, rows[i].Lag, want)
		}
	}
	structs.State[nearRink](sim.Match).Skaters[3].Number = 0
	sim.Step()
	p, s := clientOf(t, sim)
	s.WithOthers = false // such a client cannot blend, so an element without an owner would jump at the distance
	if rows := p.Play(s, sim.Tick, game.Input{}); len(rows) != 2 || rows[0].Lag != rows[1].Lag {
		t.Errorf("for a client of v0.4.0: %+v", rows)
	}
	if _, rows := playAhead(t, rinkOf(t, rinkRules[ownRink](nil).Game(), 4), 3, skates{}); len(rows) != 1 {
		t.Errorf("with plain predict: %+v", rows)
	}
}

// behind returns how many ticks Saw rewinds a skater who moves 1/64 a tick at a distance, for a screen 8 ticks behind.
func behind[S anyRink](t *testing.T, distance float64, buttons uint16, inputDelay int) float64 {
	var ticks float64
	rules := rinkRules[S](func(t *structs.Tick, all []skater, player uint32, _ skates) {
		if all[0].X, all[1].Y = all[1].X, distance; player == 1 {
			ticks = 64 * (all[1].X - structs.Saw(t, 1, all[1]).X)
		}
	})
	rules.InputDelay = inputDelay
	sim := rinkOf(t, rules.Game(), 2)
	for range 20 {
		sim.Input(1, game.Input{Buttons: buttons, Seen: max(sim.Tick, 9) - 8})
		sim.Input(2, structs.Sample(skates{X: 1.0 / 64}))
		sim.Step()
	}
	return math.Round(ticks)
}

func TestSawRewindsTheShooterByTheInputDelay(t *testing.T) {
	var ticks float64
	rules := rinkRules[openRink](func(t *structs.Tick, all []skater, _ uint32, _ skates) {
		ticks = 64 * (all[0].X - structs.Saw(t, 1, all[0]).X)
	})
	rules.InputDelay = 100
	sim := rinkOf(t, rules.Game(), 1)
	for range 20 {
		in := structs.Sample(skates{X: 1.0 / 64})
		in.Buttons, in.Seen = structs.Predicting, max(sim.Tick, 9)-8
		sim.Input(1, in)
		sim.Step()
	}
	if math.Round(ticks) != 2 { // before the tick's move
		t.Errorf("rewound by %v ticks, want 2", ticks)
	}
}

func TestSawReachesASlowScreenAtTenHz(t *testing.T) {
	for rewind, want := range map[int]float64{0: 3, 700: 5} { // before the tick's move
		var ticks float64
		rules := rinkRules[ownRink](func(t *structs.Tick, all []skater, player uint32, _ skates) {
			if all[1].Y = 50; player == 1 {
				ticks = 64 * (all[1].X - structs.Saw(t, 1, all[1]).X)
			}
		})
		rules.Def.Hz, rules.Def.Rewind = 10, rewind
		sim := rinkOf(t, rules.Game(), 2)
		for range 20 {
			sim.Input(1, game.Input{Seen: max(sim.Tick, 6) - 5})
			sim.Input(2, structs.Sample(skates{X: 1.0 / 64}))
			sim.Step()
		}
		if math.Round(ticks) != want {
			t.Errorf("with Rewind %d: rewound by %v ticks, want %v", rewind, ticks, want)
		}
	}
}

func TestSawFollowsWhatWasOnScreen(t *testing.T) {
	for name, c := range map[string][2]float64{
		"predicted":                 {behind[openRink](t, 50, structs.Predicting, 0), 0},
		"by a client that does not": {behind[openRink](t, 50, 0, 0), 8},
		"with an input delay":       {behind[openRink](t, 50, structs.Predicting, 100), 2}, // before the tick's move
		"near":                      {behind[nearRink](t, 10, structs.Predicting, 0), 0},
		"half way":                  {behind[nearRink](t, 15, structs.Predicting, 0), 4},
		"far":                       {behind[nearRink](t, 20, structs.Predicting, 0), 8},
		"only the own":              {behind[ownRink](t, 1, structs.Predicting, 0), 8},
	} {
		if c[0] != c[1] {
			t.Errorf("%s: rewound by %v ticks, want %v", name, c[0], c[1])
		}
	}
}

func TestPredictedMessageEqualsTheServers(t *testing.T) {
	sim := rinkOf(t, rinkRules[openRink](nil).Game(), 2)
	p, _ := playAhead(t, sim, 1, skates{Shove: true})
	sim.Input(1, structs.Sample(skates{Shove: true}))
	sim.Step()
	const want = `{"type":"shoved","value":{"by":1},"tick":2,"key":1}`
	if got := fmt.Sprintf("%s", p.Messages()); got != "["+want+"]" || len(sim.Sent) != 2 || string(sim.Sent[0].Data) != want {
		t.Errorf("predicted %s; the server sent %v", got, sim.Sent)
	}
}

// After a reconnect, the state is ahead of the samples that were made meanwhile.
func TestPredictionSkipsSamplesThatAreTooLate(t *testing.T) {
	sim := rinkOf(t, rinkRules[openRink](nil).Game(), 1)
	for sim.Tick < 30 {
		sim.Step()
	}
	for tick, want := range map[uint32]int{23: 0, 24: 1} {
		p, s := clientOf(t, sim)
		s.Waiting = []predict.Sample{{Input: structs.Sample(skates{Shove: true}), Tick: tick}}
		if p.Play(s, 31, game.Input{}); len(p.Messages()) != want {
			t.Errorf("a sample for tick %d sends %s", tick, p.Messages())
		}
	}
}

func TestGamesOfContactPassTheCheck(t *testing.T) {
	o := gametest.Options{Runs: 1, Ticks: 200, Contact: true}
	gametest.Check(t, rinkRules[openRink](nil).Game(), o)
	gametest.Check(t, rinkRules[nearRink](nil).Game(), o)
	forgetful := rinkRules[openRink](nil)
	forgetful.Input = structs.Input(func(*openRink, *structs.Tick, uint32, skates) {})
	if err := gametest.Verify(forgetful.Game(), o); err == nil || !strings.Contains(err.Error(), "is always zero") {
		t.Errorf("a game that does not store the input: %v", err)
	}
}

func TestCorrectionsOfASteadyRhythm(t *testing.T) {
	report := func(roundTrip time.Duration, inputDelay int) gametest.ListCorrections {
		rules := rinkRules[openRink](nil)
		rules.InputDelay = inputDelay
		rules.Bot = func(_ *openRink, b *structs.Bot) { b.Input(skates{X: float32(b.Tick / 31 % 2)}) }
		r, err := gametest.Corrections(rules.Game(), roundTrip, gametest.Options{Players: 2, Runs: 1, Ticks: 3100})
		if err != nil {
			t.Fatal(err)
		}
		return r.List("skaters")
	}
	// A change of speed by 1 is missed in the tick of the new state, and in those that are played ahead of it.
	for _, c := range []struct {
		got  gametest.ListCorrections
		want float64
	}{{report(100*time.Millisecond, 0), 5}, {report(250*time.Millisecond, 0), 9.5}, {report(100*time.Millisecond, 67), 3}} {
		others := c.got.Others
		if c.got.Own.Count != 0 || others.Largest != c.want || math.Abs(others.PerMinute/(c.want*60*30/31)-1) > 0.03 {
			t.Errorf("got %+v, want corrections of %v", c.got, c.want)
		}
	}
}

func TestPredictionIsDescribed(t *testing.T) {
	def := rinkRules[openRink](nil).Game()
	const want = `"prediction":{"kinds":{"state/skaters[]":{"list":"skaters","fade":90,"snap":2.5,` +
		`"axes":[{"field":6,"scale":1000},{"field":7,"scale":1000}]}},"button":32768}`
	if !strings.Contains(def.TypeInfo, want) {
		t.Errorf("got %s", def.TypeInfo)
	}
	if types := string(def.TypeScript()); !strings.Contains(types, "  input: Skates;") {
		t.Errorf("the input has lost its name:\n%s", types)
	}
}
