package structs_test

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
)

func TestClientRebuildsEveryType(t *testing.T) {
	s := play(t, define(t, structs.Rules[everything]{}), 0)
	state := structs.State[everything](s.Match)
	for seed := range uint64(300) {
		*state = randomEverything(seed)
		s.Step()
		if err := s.Rows.Check(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if got, _ := seenBy[everything](t, s, 1); !reflect.DeepEqual(got, state) {
			t.Fatalf("seed %d: the client has\n%s\nthe server\n%s", seed, asJSON(t, got), asJSON(t, state))
		}
		before := string(structs.Save(nil, state))
		if s.Step(); string(structs.Save(nil, state)) != before {
			t.Fatalf("seed %d: rounding twice changed the state", seed)
		}
	}
}

// secrets has every way to hide a value.
type secrets struct {
	Round   int32              `show:"all"`
	Agents  []agent            `show:"predict"`
	Squads  []squad            `show:"all"`
	Letters []letter           `show:"own"`
	Hands   map[uint32][]token `show:"own,player"`
	Deck    []token
	Answer  string
}

type agent struct {
	Number uint32 `show:"player"`
	Name   string `show:"all"`
	Own    own    `show:"own"`
	Team   shared `show:"team"`
	Luck   int64
}

type own struct {
	Role  string           `show:"all"`
	Hand  []token          `show:"all"`
	Notes map[string]int32 `show:"all"`
}

type shared struct {
	Plan  string  `show:"all"`
	Marks []int32 `show:"all"`
	Doubt *token  `show:"own"`
}

type squad struct {
	Number uint32  `show:"teamid"`
	Flag   string  `show:"all"`
	Orders []token `show:"team"`
}

type letter struct {
	ID   uint8  `show:"id"`
	To   uint32 `show:"owner"`
	Text string `show:"all"`
}

type token struct {
	ID    uint16 `show:"id"`
	Face  string `show:"all"`
	Trick int32
}

var secretTeams = []uint32{1, 1, 2, 0, 0}

func randomSecrets(seed uint64) secrets {
	r := game.NewRand(seed)
	s := random[secrets](r)
	s.Agents, s.Hands = nil, map[uint32][]token{}
	for i := range secretTeams {
		a := random[agent](r)
		a.Number = uint32(i + 1)
		s.Agents, s.Hands[a.Number] = append(s.Agents, a), random[[]token](r)
	}
	return s
}

// rewriteHidden replaces, by the rules of the manual, everything that a player must not see.
func rewriteHidden(s *secrets, me, team uint32, r *game.Rand) {
	tricks := func(tokens []token) {
		for i := range tokens {
			tokens[i].Trick = random[int32](r)
		}
	}
	s.Deck, s.Answer = random[[]token](r), random[string](r)
	for i := range s.Agents {
		a := &s.Agents[i]
		a.Luck = random[int64](r)
		tricks(a.Own.Hand)
		tricks(s.Hands[a.Number])
		if a.Number == me {
			continue
		}
		a.Own, a.Team.Doubt = random[own](r), random[*token](r)
		if s.Hands[a.Number] = random[[]token](r); r.Chance(1, 3) {
			delete(s.Hands, a.Number)
		}
		if team == 0 || secretTeams[i] != team {
			a.Team = random[shared](r)
		}
	}
	for i := range s.Squads {
		if q := &s.Squads[i]; team == 0 || q.Number != team {
			q.Orders = random[[]token](r)
		}
	}
	s.Letters = slices.DeleteFunc(s.Letters, func(l letter) bool { return l.To != me })
	for _, l := range random[[]letter](r) {
		if l.To != me {
			s.Letters = slices.Insert(s.Letters, r.IntN(len(s.Letters)+1), l)
		}
	}
}

// Whatever the hidden values are, a player receives the very same rows: the same ids, values and numbers of texts.
func TestNoHiddenValueReachesAnotherPlayer(t *testing.T) {
	def := define(t, structs.Rules[secrets]{})
	for seed := range uint64(200) {
		for i, team := range append(slices.Clone(secretTeams), 0) { // the last one is a spectator
			me := uint32(i + 1)
			var rows [2][]game.SightRow
			for world := range rows {
				s := play(t, def, secretTeams...)
				s.Join(game.Player{Spectator: true})
				state := structs.State[secrets](s.Match)
				if *state = randomSecrets(seed); world == 1 {
					rewriteHidden(state, me, team, game.NewRand(seed+1e6))
				}
				s.Step()
				if err := s.Rows.Check(); err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
				rows[world] = sightOf(s, me).Rows
			}
			if !reflect.DeepEqual(rows[0], rows[1]) {
				t.Fatalf("seed %d: the rows of player %d depend on hidden values:\n%v\n%v", seed, me, rows[0], rows[1])
			}
		}
	}
}

func TestPlayersSeeWhatIsTheirs(t *testing.T) {
	s := play(t, define(t, structs.Rules[secrets]{Step: func(_ *secrets, t *structs.Tick) {
		if t.N == 3 {
			t.SetTeam(1, 2)
		}
	}}), secretTeams...)
	state := structs.State[secrets](s.Match)
	state.Hands = map[uint32][]token{}
	for n := range uint32(5) {
		name := fmt.Sprint(n + 1)
		state.Agents = append(state.Agents,
			agent{Number: n + 1, Own: own{Role: "role" + name}, Team: shared{Plan: "plan" + name}})
		state.Hands[n+1] = []token{{Face: "card" + name}}
		state.Letters = append(state.Letters, letter{ID: uint8(n), To: n + 1, Text: "letter" + name})
		state.Squads = append(state.Squads, squad{Number: n, Orders: []token{{Face: fmt.Sprint("order", n)}}})
	}
	texts := func(player uint32) string {
		seen, _ := seenBy[secrets](t, s, player)
		var all []string
		for _, a := range seen.Agents {
			all = append(all, a.Own.Role, a.Team.Plan)
		}
		for _, q := range seen.Squads {
			for _, o := range q.Orders {
				all = append(all, o.Face)
			}
		}
		all = append(all, seen.Hands[player][0].Face, seen.Letters[0].Text,
			fmt.Sprint(len(seen.Hands), len(seen.Letters)))
		return strings.Join(strings.Fields(strings.Join(all, " ")), " ")
	}
	s.Step()
	for player, want := range map[uint32]string{
		1: "role1 plan1 plan2 order1 card1 letter1 1 1",
		4: "role4 plan4 card4 letter4 1 1",
	} {
		if got := texts(player); got != want {
			t.Errorf("player %d sees %q, want %q", player, got, want)
		}
	}
	if s.Step(); texts(1) != "role1 plan1 plan3 order2 card1 letter1 1 1" {
		t.Errorf("after a change of team, player 1 sees %q", texts(1))
	}
}

// shooter is a game with prediction, lag compensation and interest management.
type shooter struct {
	Phase   string   `show:"all"`
	Ships   []ship   `show:"predict,past,near"`
	Bullets []bullet `show:"predict,near"`
	Speeds  []float64
}

type ship struct {
	Number uint32  `show:"player"`
	Name   string  `show:"all"`
	X, Y   float64 `show:"linear"`
	Reload int     `show:"own"`
	Trail  []int32 `show:"team"`
}

type bullet struct {
	ID    uint32  `show:"id"`
	Owner uint32  `show:"owner"`
	Pos   body    `show:"all"`
	Life  int8    `show:"own"`
	Hits  []int32 `show:"all"`
}

type stick struct {
	X, Y float64
	Aim  float32 `input:"angle"`
	Fire bool
}

func shooterRules() structs.Rules[shooter] {
	return structs.Rules[shooter]{
		Def: game.Def{Seats: 4, Near: game.Interest{Cell: 100, Reach: 100}},
		Start: func(m *shooter, _ game.Setup) error {
			m.Speeds = []float64{0.37}
			return nil
		},
		Join: func(m *shooter, _ *structs.Tick, p game.Player) {
			m.Phase, m.Ships = "playing", append(m.Ships, ship{Number: p.Number, Name: p.Name})
		},
		Leave: func(m *shooter, _ *structs.Tick, player uint32) {
			m.Ships = slices.DeleteFunc(m.Ships, func(s ship) bool { return s.Number == player })
		},
		Input: structs.Input(func(m *shooter, t *structs.Tick, player uint32, in stick) {
			i := slices.IndexFunc(m.Ships, func(s ship) bool { return s.Number == player })
			if i < 0 || m.Phase != "playing" { // prediction needs the text
				return
			}
			s := &m.Ships[i]
			s.X, s.Y, s.Reload = s.X+in.X*m.Speeds[0], s.Y+in.Y*m.Speeds[0], max(s.Reload-1, 0)
			if in.Fire && s.Reload == 0 {
				s.Reload = 5
				m.Bullets = append(m.Bullets, bullet{t.NewID(), player, body{s.X, s.Y, in.Aim}, 20, []int32{7}})
			}
		}),
		Step: func(m *shooter, _ *structs.Tick) {
			for i := range m.Bullets {
				m.Bullets[i].Pos.X++
				m.Bullets[i].Life--
			}
			m.Bullets = slices.DeleteFunc(m.Bullets, func(b bullet) bool { return b.Life == 0 })
		},
		Bot: func(_ *shooter, b *structs.Bot) {
			b.Input(stick{X: 1, Y: float64(b.Rand.Range(-9, 9)) / 9, Aim: -1, Fire: b.Rand.Chance(1, 9)})
		},
	}
}

func TestContract(t *testing.T) {
	gametest.Check(t, define(t, shooterRules()), gametest.Options{Runs: 1})
}

func TestGametestNamesFields(t *testing.T) {
	rules := shooterRules()
	step, ticks := rules.Step, 0.0
	rules.Step = func(m *shooter, t *structs.Tick) { step(m, t); ticks++; m.Speeds = append(m.Speeds[:1], ticks) }
	err := gametest.Verify(define(t, rules), gametest.Options{Runs: 1, Ticks: 20})
	if err == nil || !strings.Contains(err.Error(), "differ in .Speeds[1]") {
		t.Errorf("with a global variable: %v", err)
	}
	rules.Step = func(m *shooter, t *structs.Tick) { step(m, t); m.Speeds[0] = float64(t.N%3 + 1) }
	err = gametest.Verify(define(t, rules), gametest.Options{Runs: 1, Ticks: 20})
	if err == nil || !strings.Contains(err.Error(), "depends on the field Speeds[0]") {
		t.Errorf("with a hidden speed: %v", err)
	}
}

func TestPredictedElementKeepsItsRows(t *testing.T) {
	s := play(t, define(t, shooterRules()), 0, 0)
	p, err := predict.New(s.Def, s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	state := &predict.State{Sight: *sightOf(s, 1), Players: s.Players}
	state.Waiting = []predict.Sample{{Input: game.Input{Seq: 1, Buttons: 1}, Tick: s.Tick + 1}}
	var before []string
	for to := s.Tick + 1; to < s.Tick+4; to++ {
		var rows []string
		for _, r := range p.Play(state, to, game.Input{}) {
			rows = append(rows, fmt.Sprint(s.Def.Kinds[r.Kind].Name, " ", r.ID >= predict.Made, " ", r.ID))
		}
		made := strings.Count(strings.Join(rows, "\n"), "true")
		if len(rows) != 5 || made != 3 || before != nil && !slices.Equal(rows, before) {
			t.Fatalf("tick %d: want a ship of 2 rows and a new bullet of 3, as before: %q, before %q", to, rows, before)
		}
		before = rows
	}
}

func TestNear(t *testing.T) {
	rules := shooterRules()
	rules.Look = func(_ *shooter, from func(uint32, float64, float64)) { from(0, 1000, 0) }
	s := play(t, define(t, rules), 1, 1, 1, 2)
	spectator := s.Join(game.Player{Spectator: true})
	m := structs.State[shooter](s.Match)
	m.Ships[2].X = 1000
	for i := range m.Ships {
		m.Ships[i].Trail = []int32{1}
	}
	s.Step()
	for player, want := range map[uint32]string{1: "1[1] 2[1] 4[] ", 3: "3[1] ", 4: "1[] 2[] 4[1] ",
		spectator: "3[] "} {
		seen, _ := seenBy[shooter](t, s, player)
		got := ""
		for _, x := range seen.Ships {
			got += fmt.Sprintf("%d%v ", x.Number, x.Trail)
		}
		if got != want {
			t.Errorf("player %d sees %q, want %q", player, got, want)
		}
	}
}

func TestSaw(t *testing.T) {
	rules := shooterRules()
	var seen, unseen ship
	rules.Step = func(m *shooter, t *structs.Tick) {
		m.Ships[1].X = float64(t.N)
		seen, unseen = structs.Saw(t, 1, m.Ships[1]), structs.Saw(t, 1, ship{Number: 9, X: 5})
	}
	s := play(t, define(t, rules), 0, 0)
	s.Run(9)
	s.Input(1, game.Input{Seen: 6, Frac: 128})
	if s.Step(); seen.X != 6.5 || seen.Name != "player 2" || unseen.X != 5 {
		t.Errorf("saw %+v and %+v", seen, unseen)
	}
}

// Removing an element changes no other element's row, so it costs no bytes for them and they keep moving smoothly.
func TestRowsAreStable(t *testing.T) {
	s := play(t, define(t, structs.Rules[everything]{}), 0)
	m := structs.State[everything](s.Match)
	for id := range uint32(5) {
		m.Heroes = append(m.Heroes, &hero{ID: id + 1, Items: []item{{"a", []int32{1}}, {"b", nil}}})
	}
	s.Step()
	before := sightOf(s, 1).Rows
	m.Heroes = slices.Delete(m.Heroes, 1, 2)
	s.Step()
	after := sightOf(s, 1).Rows
	for _, row := range after {
		if !slices.ContainsFunc(before, func(r game.SightRow) bool { return reflect.DeepEqual(r, row) }) {
			t.Errorf("row %+v is new or has changed", row)
		}
	}
	if len(before)-len(after) != 4 {
		t.Errorf("%d rows, then %d", len(before), len(after))
	}
}

func TestManyEqualIDs(t *testing.T) {
	s := play(t, define(t, structs.Rules[everything]{}), 0)
	m := structs.State[everything](s.Match)
	for i := range 30000 {
		m.Heroes = append(m.Heroes, &hero{body: body{X: float64(i)}})
	}
	s.Step()
	if seen, _ := seenBy[everything](t, s, 1); s.Rows.Check() != nil || !reflect.DeepEqual(seen.Heroes, m.Heroes) {
		t.Errorf("%d heroes arrive; %v", len(seen.Heroes), s.Rows.Check())
	}
}

func TestFloatOutOfRangeNamesItsField(t *testing.T) {
	for _, v := range []float64{math.NaN(), 1e12} {
		s := play(t, define(t, structs.Rules[everything]{}), 0)
		structs.State[everything](s.Match).Heroes = []*hero{{body: body{Y: v}}}
		wantPanic(t, "everything.Heroes[].Y is NaN or beyond ±268435455", s.Step)
	}
}

func wantPanic(t *testing.T, want string, f func()) {
	t.Helper()
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
			t.Errorf("panic %q, want %q", got, want)
		}
	}()
	f()
}

func TestTickAllocatesNothing(t *testing.T) {
	rules := shooterRules()
	rules.Step = func(m *shooter, t *structs.Tick) { m.Ships[0].Y = structs.Saw(t, 1, m.Ships[1]).Y }
	s := play(t, define(t, rules), 1, 1, 2, 0)
	m := structs.State[shooter](s.Match)
	m.Bullets = []bullet{{ID: 1, Owner: 1, Hits: make([]int32, 100)}, {ID: 1}, {}}
	var saved []byte
	tick := func() {
		s.Input(1, game.Input{Axes: [4]int16{100}})
		s.Step()
		saved = structs.Save(s.Match.Save(saved[:0]), m)
	}
	for range 50 {
		tick()
	}
	if n := testing.AllocsPerRun(100, tick); n != 0 {
		t.Errorf("%v allocations per tick", n)
	}
}
