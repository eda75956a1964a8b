package gametest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// dungeon is a correct game with chance, timers and enemies, unless its variant adds a mistake.
type dungeon struct {
	Tiles    []uint8   `show:"all"`
	Heroes   []hero    `show:"predict"`
	Shots    []shot    `show:"predict"`
	Monsters []monster `show:"near"`
	Spawn    uint32    // tick
	Wind     int32
	Mud      []int32
}

type hero struct {
	Number   uint32 `show:"player"`
	X, Y     int32  `show:"linear"`
	HP, Gold int32  `show:"all"`
	Reload   int32  `show:"own"`
	Stamina  int32
	Heat     int32
	Ammo     int32
}

type shot struct {
	ID    uint32 `show:"id"`
	Owner uint32 `show:"owner"`
	X, Y  int32  `show:"linear"`
	Left  int32  `show:"all"`
	Age   int32
}

type monster struct {
	ID           uint32 `show:"id"`
	X, Y         int32  `show:"linear"`
	DX, Cooldown int32
}

type heroInput struct {
	X, Y float64
	Fire bool
}

type heal struct{ Player uint32 }

const tile = 32

// dungeonRules has side x side tiles.
type dungeonRules struct {
	side     int32
	monsters int
	variant  string
}

func (r dungeonRules) game(seats int) game.Def {
	return structs.Rules[dungeon]{
		Def: game.Def{Name: "dungeon", Version: 1, Exact: true, Seats: seats,
			Near: game.Interest{Cell: 128, Reach: 256}},
		Start: func(m *dungeon, s game.Setup) error {
			random := game.NewRand(s.Seed)
			for range r.side * r.side {
				m.Tiles = append(m.Tiles, uint8(random.IntN(12)))
			}
			return nil
		},
		Join: func(m *dungeon, _ *structs.Tick, p game.Player) {
			m.Heroes = append(m.Heroes, hero{Number: p.Number, X: r.side * tile / 2, Y: r.side * tile / 2, HP: 5})
		},
		Leave: func(m *dungeon, _ *structs.Tick, number uint32) {
			m.Heroes = slices.DeleteFunc(m.Heroes, func(h hero) bool { return h.Number == number })
		},
		Handlers: []structs.Handler[dungeon]{structs.Timer(func(m *dungeon, _ *structs.Tick, e heal) {
			if h := m.hero(e.Player); h != nil {
				h.HP++
			}
		})},
		Input: structs.Input(r.move),
		Step:  r.step,
	}.Game()
}

func (m *dungeon) hero(number uint32) *hero {
	if i := slices.IndexFunc(m.Heroes, func(h hero) bool { return h.Number == number }); i >= 0 {
		return &m.Heroes[i]
	}
	return nil
}

func (r dungeonRules) inside(v int32) int32 { return game.Clamp(v, 0, r.side*tile-1) }

func (r dungeonRules) move(m *dungeon, t *structs.Tick, number uint32, in heroInput) {
	h := m.hero(number)
	if h == nil {
		return
	}
	dx := int32(in.X * 8)
	switch h.Stamina = (h.Stamina + 1) % 200; {
	case r.variant == "stamina" && h.Stamina > 190, r.variant == "mud" && slices.Contains(m.Mud, h.X/tile):
		dx /= 2
	case r.variant == "wind":
		dx += m.Wind
	case r.variant == "drunk":
		dx += int32(t.Rand.Range(-2, 2))
	case r.variant == "leash" && len(m.Monsters) > 0:
		dx += m.Monsters[0].DX
	case r.variant == "follow":
		dx += m.Heroes[0].X % 3
	}
	if x, y := r.inside(h.X+dx), r.inside(h.Y+int32(in.Y*8)); m.Tiles[y/tile*r.side+x/tile] != 0 {
		h.X, h.Y = x, y
	}
	h.Reload, h.Heat = max(0, h.Reload-1), max(0, h.Heat-1)
	if t.N%100 == 0 && !t.Predicting {
		h.Ammo = 3
	}
	switch {
	case !in.Fire:
	case r.variant == "heat" && h.Heat == 0, r.variant == "ammo" && h.Ammo > 0,
		r.variant == "jam" && t.Rand.Chance(1, 8), r.variant == "company" && h.Heat == 0 && len(m.Heroes) > 1:
		h.Heat, h.Ammo = 10, h.Ammo-1
		m.Shots = append(m.Shots, shot{ID: t.NewID(), Owner: number, X: h.X, Y: h.Y, Left: 15})
	case h.Reload == 0 && !slices.Contains([]string{"heat", "ammo", "jam", "company"}, r.variant):
		h.Reload = 10
		m.Shots = append(m.Shots, shot{ID: t.NewID(), Owner: number, X: h.X, Y: h.Y, Left: 15})
	}
}

func (r dungeonRules) step(m *dungeon, t *structs.Tick) {
	if t.N%100 == 0 {
		m.Wind, m.Mud = (m.Wind+1)%3, []int32{r.side/2 - 1, r.side/2 + 1}
	}
	for i := range m.Shots {
		s := &m.Shots[i]
		if s.X, s.Left, s.Age = s.X+12, s.Left-1, s.Age+1; r.variant == "age" && s.Age > 9 {
			s.Left = 0
		}
		hit := slices.IndexFunc(m.Monsters, func(x monster) bool {
			return max(x.X-s.X, s.X-x.X, x.Y-s.Y, s.Y-x.Y) < 16
		})
		if h := m.hero(s.Owner); hit >= 0 && h != nil {
			m.Monsters, s.Left = slices.Delete(m.Monsters, hit, hit+1), 0
			h.Gold += int32(t.Rand.Range(10, 100))
		}
	}
	m.Shots = slices.DeleteFunc(m.Shots, func(s shot) bool { return s.Left <= 0 })
	if r.variant == "skip" && t.Predicting {
		return
	}
	for t.N >= m.Spawn && len(m.Monsters) < r.monsters {
		x, y := t.Rand.IntN(int(r.side*tile)), t.Rand.IntN(int(r.side*tile))
		m.Monsters = append(m.Monsters, monster{ID: t.NewID(), X: int32(x), Y: int32(y)})
	}
	if t.N >= m.Spawn {
		m.Spawn = t.N + 60
	}
	for i := range m.Monsters {
		r.hunt(m, t, &m.Monsters[i])
	}
}

func (r dungeonRules) hunt(m *dungeon, t *structs.Tick, x *monster) {
	if t.Rand.Chance(1, 30) {
		x.DX = int32(t.Rand.Range(1, 2)) * int32(2*t.Rand.IntN(2)-1)
	}
	x.X, x.Cooldown = r.inside(x.X+x.DX), max(0, x.Cooldown-1)
	for i := range m.Heroes {
		h := &m.Heroes[i]
		if dx, dy := h.X-x.X, h.Y-x.Y; max(dx, -dx, dy, -dy) < 120 {
			x.X, x.Y = x.X+game.Clamp(dx, -3, 3), x.Y+game.Clamp(dy, -3, 3)
			if max(dx, -dx, dy, -dy) < 20 && x.Cooldown == 0 {
				x.Cooldown, h.HP, h.Y = 40, h.HP-1, r.inside(h.Y+10)
				t.After(2, heal{h.Number})
			}
			if h.HP <= 0 {
				h.X, h.Y, h.HP = r.side*tile/2, r.side*tile/2, 5
			}
			return
		}
	}
}

func TestChanceAndEnemiesAreNoMistakes(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for variant, want := range map[string]string{
		"": "", "skip": "", "drunk": "", "jam": "",
		"heat":    "new elements of dungeon.Shots|the field Heroes[0].Heat,",
		"ammo":    "new elements of dungeon.Shots|the field Heroes[0].Ammo,",
		"company": "4 players|new elements of dungeon.Shots|].Heat,",
		"stamina": "dungeon.Heroes[].X is |the field Heroes[0].Stamina,",
		"wind":    "the field Wind,",
		"mud":     "the field Mud,",
		"age":     "dungeon.Shots|].Age,",
		"leash":   "fields of other entities",
		"follow":  "4 players|Options.Contact",
	} {
		t.Run(variant, func(t *testing.T) {
			t.Parallel()
			def := dungeonRules{side: 24, monsters: 12, variant: variant}.game(4)
			err := gametest.Verify(def, gametest.Options{Runs: 1, Ticks: 50})
			if (err == nil) != (want == "") {
				t.Fatalf("got %v, want %q", err, want)
			}
			for part := range strings.SplitSeq(want, "|") {
				if err != nil && (!strings.Contains(err.Error(), part) || strings.Contains(err.Error(), " row ")) {
					t.Errorf("got %v, want %q and no rows", err, part)
				}
			}
		})
	}
}

// BenchmarkVerifyDungeon checks a game with 96x96 tiles and 300 monsters, with the default options.
func BenchmarkVerifyDungeon(b *testing.B) {
	for b.Loop() {
		if err := gametest.Verify(dungeonRules{side: 96, monsters: 300}.game(8), gametest.Options{}); err != nil {
			b.Fatal(err)
		}
	}
}

// Enemies that Start has placed in a map, and that never move, are enemies too.
func TestTurretsAreNoMistake(t *testing.T) {
	type fort struct {
		Heroes  []hero            `show:"predict"`
		Turrets map[int32]monster `show:"all"`
	}
	gametest.Check(t, structs.Rules[fort]{
		Def: game.Def{Name: "fort", Version: 1, Exact: true, Seats: 1},
		Start: func(m *fort, _ game.Setup) error {
			m.Turrets = map[int32]monster{1: {ID: 1, X: 5}}
			return nil
		},
		Join:  func(m *fort, _ *structs.Tick, p game.Player) { m.Heroes = []hero{{Number: p.Number}} },
		Leave: func(m *fort, _ *structs.Tick, _ uint32) { m.Heroes = nil },
		Step: func(m *fort, _ *structs.Tick) {
			turret := m.Turrets[1]
			if turret.Cooldown = (turret.Cooldown + 1) % 40; turret.Cooldown == 0 && len(m.Heroes) > 0 {
				m.Heroes[0].HP--
			}
			m.Turrets[1] = turret
		},
	}.Game(), gametest.Options{Runs: 1, Ticks: 20})
}

// Prediction has no saves, so even the server's whole state does not make this movement right.
func TestMovementFromASaveIsAMistake(t *testing.T) {
	type track struct {
		Heroes []hero `show:"predict"`
	}
	err := gametest.Verify(structs.Rules[track]{
		Def: game.Def{Name: "track", Version: 1, Exact: true, Seats: 1, Saves: true},
		Join: func(m *track, t *structs.Tick, p game.Player) {
			m.Heroes = []hero{{Number: p.Number}}
			t.Save(p.Number, []byte("boots"))
		},
		Leave: func(m *track, _ *structs.Tick, _ uint32) { m.Heroes = nil },
		Input: structs.Input(func(m *track, t *structs.Tick, number uint32, in heroInput) {
			if len(m.Heroes) > 0 {
				m.Heroes[0].X += int32(in.X * float64(8+len(t.Saved(number))))
			}
		}),
		Step: func(*track, *structs.Tick) {},
	}.Game(), gametest.Options{Runs: 1, Ticks: 20})
	if err == nil || !strings.Contains(err.Error(), "Tick.Saved") {
		t.Errorf("got %v, want advice about Tick.Saved", err)
	}
}
