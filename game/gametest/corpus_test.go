package gametest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// hall is a corridor in which players walk. Each game of the corpus uses some of its lists.
type hall struct {
	Walkers []walker        `show:"predict"`
	Sheets  []sheet         `show:"all"`
	Packs   map[uint32]pack `show:"all"`
	Doors   []door          `show:"all"`
	Gates   map[int32]door  `show:"all"`
	Near    []nearDoor      `show:"near"`
	Beasts  []beast         `show:"all"`
	Golems  []golem         `show:"all"`
	Rubble  []rubble        `show:"all"`
	Curse   int32
}

type (
	walker struct {
		Number uint32 `show:"player"`
		X, Y   int32  `show:"linear"`
		HP     int32  `show:"all"`
	}
	sheet struct {
		Number  uint32 `show:"player"`
		Level   int32  `show:"all"`
		Fatigue int32
	}
	pack struct {
		Coins int32 `show:"all"`
		Load  int32
	}
	door struct {
		At           int32 `show:"all"`
		Open, Barred bool  `show:"all"`
		Locked       bool
		Timer, Loot  int32
	}
	nearDoor struct {
		ID     uint32 `show:"id"`
		X, Y   int32  `show:"linear"`
		Locked bool
	}
	beast struct {
		X         int32    `show:"linear"`
		Legs      []rubble `show:"all"` // a second kind of row, which never changes
		DX, Force int32
	}
	golem struct { // moves, but is not interpolated
		At int32 `show:"all"`
		DX int32
	}
	rubble struct {
		Size int32 `show:"all"`
	}
)

const hallLength = 400

func within(a, b, distance int32) bool { return max(a-b, b-a) < distance }

// hallGame is a game in a hall. Its functions may be nil.
type hallGame struct {
	want  string // in the error; empty for a correct game
	seats int    // default 1
	start hall
	walk  func(m *hall, w *walker, dx int32) int32 // returns how far the player gets
	step  func(m *hall, t *structs.Tick)
	touch func(m *hall, t *structs.Tick, w *walker)
}

func (g hallGame) def() game.Def {
	return structs.Rules[hall]{
		Def: game.Def{Name: "hall", Version: 1, Exact: true, Seats: max(1, g.seats),
			Near: game.Interest{Cell: 64, Reach: 128}},
		Start: func(m *hall, _ game.Setup) error {
			s := g.start
			*m = hall{Doors: slices.Clone(s.Doors), Near: slices.Clone(s.Near), Beasts: slices.Clone(s.Beasts),
				Golems: slices.Clone(s.Golems), Rubble: slices.Clone(s.Rubble), Packs: map[uint32]pack{},
				Gates: map[int32]door{}}
			for key, d := range s.Gates {
				m.Gates[key] = d
			}
			return nil
		},
		Join: func(m *hall, _ *structs.Tick, p game.Player) {
			m.Walkers = append(m.Walkers, walker{Number: p.Number, X: hallLength / 2})
			m.Sheets = append(m.Sheets, sheet{Number: p.Number, Level: 1})
			if m.Packs == nil {
				m.Packs = map[uint32]pack{}
			}
			m.Packs[p.Number] = pack{Coins: 3}
		},
		Leave: func(m *hall, _ *structs.Tick, number uint32) {
			m.Walkers = slices.DeleteFunc(m.Walkers, func(w walker) bool { return w.Number == number })
			m.Sheets = slices.DeleteFunc(m.Sheets, func(s sheet) bool { return s.Number == number })
			delete(m.Packs, number)
		},
		Input: structs.Input(func(m *hall, _ *structs.Tick, number uint32, in struct{ X float64 }) {
			for i := range m.Walkers {
				if w, dx := &m.Walkers[i], int32(in.X*8); w.Number == number {
					if g.walk != nil {
						dx = g.walk(m, w, dx)
					}
					w.X = game.Clamp(w.X+dx, 0, hallLength)
				}
			}
		}),
		Step: func(m *hall, t *structs.Tick) {
			if g.step != nil {
				g.step(m, t)
			}
			for i := 0; g.touch != nil && i < len(m.Walkers); i++ {
				g.touch(m, t, &m.Walkers[i])
			}
		},
	}.Game()
}

func stopIf(blocked bool, dx int32) int32 {
	if blocked {
		return 0
	}
	return dx
}

func walkToDoors(m *hall, w *walker, dx int32) int32 {
	return stopIf(slices.ContainsFunc(m.Doors, func(d door) bool {
		return (d.Locked || d.Barred) && within(w.X+dx, d.At, 8)
	}), dx)
}

func roam(m *hall, t *structs.Tick) {
	turn := func(dx *int32) int32 {
		if t.Rand.Chance(1, 40) {
			*dx = int32(t.Rand.Range(-3, 3))
		}
		return *dx
	}
	for i := range m.Beasts {
		m.Beasts[i].X = game.Clamp(m.Beasts[i].X+turn(&m.Beasts[i].DX), 0, hallLength)
	}
	for i := range m.Golems {
		m.Golems[i].At = game.Clamp(m.Golems[i].At+turn(&m.Golems[i].DX), 0, hallLength)
	}
}

func shove(m *hall, _ *structs.Tick, w *walker) {
	for _, b := range m.Beasts {
		if within(b.X, w.X, 10) {
			w.X, w.HP = w.X+b.Force, w.HP-1
		}
	}
}

var (
	lockedDoors = []door{{At: 150, Locked: true}, {At: 230}, {At: 260, Locked: true}}
	someBeasts  = []beast{{X: 100, Force: 7, Legs: []rubble{{1}}}, {X: 300, Force: -9, Legs: []rubble{{2}}}}
	muchRubble  = make([]rubble, 1_500)
)

var correctGames = map[string]hallGame{
	"barred door": {start: hall{Doors: []door{{At: 150, Barred: true, Loot: 4}}}, walk: walkToDoors},
	"loot": {touch: func(_ *hall, t *structs.Tick, w *walker) {
		if w.X%16 == 0 {
			w.HP += int32(t.Rand.Range(1, 9))
		}
	}},
	"chest with hidden contents": {start: hall{Doors: []door{{At: 180, Loot: 5}, {At: 220, Loot: 7}}},
		touch: func(m *hall, _ *structs.Tick, w *walker) {
			for i := range m.Doors {
				if d := &m.Doors[i]; !d.Open && within(d.At, w.X, 8) {
					d.Open, w.HP = true, w.HP+d.Loot
				}
			}
		}},
	"beasts with a hidden force": {seats: 3, start: hall{Beasts: someBeasts}, step: roam, touch: shove},
	"beasts that sleep at first": {start: hall{Beasts: []beast{{X: 180, Force: 7}, {X: 220, Force: -7}}}, touch: shove,
		step: func(m *hall, t *structs.Tick) {
			if t.N > 200 {
				roam(m, t)
			}
		}},
	"solid golems": {start: hall{Golems: []golem{{At: 150, DX: 1}, {At: 250, DX: -1}}}, step: roam,
		walk: func(m *hall, w *walker, dx int32) int32 {
			return stopIf(slices.ContainsFunc(m.Golems, func(g golem) bool { return within(w.X+dx, g.At, 8) }), dx)
		}},
	"turret with a countdown": {start: hall{Doors: []door{{At: 200}}},
		touch: func(m *hall, _ *structs.Tick, w *walker) {
			d := &m.Doors[0]
			if d.Timer = max(0, d.Timer-1); d.Timer == 0 && within(d.At, w.X, 30) {
				d.Timer, w.X = 40, w.X+10
			}
		}},
	"turret with a deadline": {start: hall{Doors: []door{{At: 200}}},
		touch: func(m *hall, t *structs.Tick, w *walker) {
			if d := &m.Doors[0]; int32(t.N) >= d.Timer && within(d.At, w.X, 30) {
				d.Timer, w.X = int32(t.N)+40, w.X+10
			}
		}},
	"secret trap that prediction skips": {start: hall{Doors: lockedDoors},
		touch: func(m *hall, t *structs.Tick, w *walker) {
			if d := m.Doors[0]; !t.Predicting && d.Locked && within(d.At, w.X, 8) {
				w.X = hallLength / 2
			}
		}},
	"statistics in the player's sheet": {walk: func(m *hall, _ *walker, dx int32) int32 {
		m.Sheets[0].Fatigue += dx
		return dx
	}, start: hall{Beasts: someBeasts}, step: roam, touch: shove},
}

var mistakenGames = map[string]hallGame{
	"locked door": {want: "].Locked", start: hall{Doors: lockedDoors}, walk: walkToDoors},
	"locked door among beasts": {want: "].Locked", start: hall{Doors: lockedDoors, Beasts: someBeasts},
		walk: walkToDoors, step: roam, touch: shove},
	"door with a time lock": {want: "].Locked", start: hall{Doors: lockedDoors}, walk: walkToDoors,
		step: func(m *hall, _ *structs.Tick) {
			for i := range m.Doors {
				d := &m.Doors[i]
				d.Timer++
				d.Locked = d.Locked != (d.Timer%90 == 0)
			}
		}},
	"door that opens unless it is locked": {want: "].Locked", start: hall{Doors: lockedDoors},
		walk: func(m *hall, w *walker, dx int32) int32 {
			for i := range m.Doors {
				d := &m.Doors[i]
				if d.Open = !d.Locked && within(d.At, w.X, 20); !d.Open && within(w.X+dx, d.At, 8) {
					return 0
				}
			}
			return dx
		}},
	"locked door in a map": {want: "Gates.1.Locked", start: hall{Gates: map[int32]door{1: lockedDoors[0]}},
		walk: func(m *hall, w *walker, dx int32) int32 {
			return stopIf(m.Gates[1].Locked && within(w.X+dx, m.Gates[1].At, 8), dx)
		}},
	"locked door in a near list": {want: "Near[1].Locked",
		start: hall{Near: []nearDoor{{ID: 1, X: 5000}, {ID: 2, X: 150, Locked: true}}},
		walk: func(m *hall, w *walker, dx int32) int32 {
			return stopIf(slices.ContainsFunc(m.Near, func(d nearDoor) bool {
				return d.Locked && within(w.X+dx, d.X, 8)
			}), dx)
		}},
	"fatigue in the player's sheet": {want: "Sheets[0].Fatigue", walk: func(m *hall, _ *walker, dx int32) int32 {
		m.Sheets[0].Fatigue = (m.Sheets[0].Fatigue + 1) % 200
		return stopIf(m.Sheets[0].Fatigue > 190, dx)
	}},
	"healing from the player's sheet": {want: "Sheets[0].Fatigue", touch: func(m *hall, _ *structs.Tick, w *walker) {
		if m.Sheets[0].Fatigue++; m.Sheets[0].Fatigue%100 == 0 {
			w.HP++
		}
	}},
	"load in a map by player": {want: "Packs.1.Load", walk: func(m *hall, w *walker, dx int32) int32 {
		p := m.Packs[w.Number]
		p.Load = (p.Load + 1) % 200
		m.Packs[w.Number] = p
		return stopIf(p.Load > 190, dx)
	}},
	"one mistake among many random differences": {want: "Curse", touch: func(m *hall, t *structs.Tick, w *walker) {
		if m.Curse++; t.N%50 < 35 {
			w.HP += int32(t.Rand.Range(1, 9))
		} else if m.Curse == 1_543 {
			w.HP -= 100
		}
	}},
	"late mistake of a large game": {want: "Curse", start: hall{Rubble: muchRubble},
		touch: func(m *hall, _ *structs.Tick, w *walker) {
			if m.Curse++; m.Curse == 1_900 {
				w.X += 50
			}
		}},
}

func TestCorpus(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for _, games := range []map[string]hallGame{correctGames, mistakenGames} {
		for name, g := range games {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				err := gametest.Verify(g.def(), gametest.Options{Runs: 1, Ticks: 10})
				if (err == nil) != (g.want == "") || err != nil && !strings.Contains(err.Error(), g.want) {
					t.Errorf("got %v, want %q", err, g.want)
				}
			})
		}
	}
}

// The default number of ticks does not depend on the size of the game.
func TestLateNondeterminismOfALargeGame(t *testing.T) {
	var global int32
	g := hallGame{start: hall{Rubble: make([]rubble, 4_000)}, step: func(m *hall, t *structs.Tick) {
		if global++; t.N == 590 {
			m.Curse = global
		}
	}}
	if err := gametest.Verify(g.def(), gametest.Options{}); err == nil || !strings.Contains(err.Error(), "tick 590") {
		t.Errorf("got %v, want a difference in tick 590", err)
	}
}
