package main

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Brawl has the mistakes, and their correct neighbours, in the shapes of a whole game.
type Brawl struct {
	Fighters []Fighter
	Shots    []Shot
	Mobs     map[uint32]*Fighter
	Votes    map[string]int
	Crops    structs.Collection[uint32, Fighter]
	Teams    [2]Fighter
	Pile     Pile
	Prices   map[string]int
	Notes    []Note
	Text     string
	Clock    int
}

type Fighter struct {
	ID                   uint32
	Pos                  Vec
	HP, Power, Coins, XP int
	Ready                bool
	Marks                []Vec
}

type Shot struct {
	ID       uint32
	Pos, Vel Vec
	Life     int
}

type Note struct {
	ID   int
	Text string
}

type Vec struct{ X, Y float64 }

func (a Vec) add(b Vec) Vec {
	a.X += b.X
	a.Y += b.Y
	return a
}

func (a Vec) distance(b Vec) float64 {
	a.X -= b.X
	a.Y -= b.Y
	return math.Sqrt(a.X*a.X + a.Y*a.Y)
}

type Pile []int

func (p Pile) draw() int {
	top := p[0]
	p = p[1:] // want receiver
	return top
}

func (f *Fighter) hit(n int) bool {
	f.HP -= n
	return f.HP <= 0
}

var prices = map[string]int{"axe": 1}

var visits int

func (m Brawl) join(t *structs.Tick, p game.Player) {
	m.Fighters = append(m.Fighters, Fighter{}) // want receiver
	for i := range m.Fighters {
		m.Fighters[i].Ready = false
	}
}

func (m *Brawl) fighter(id uint32) (Fighter, bool) {
	for _, f := range m.Fighters {
		if f.ID == id {
			return f, true
		}
	}
	return Fighter{}, false
}

func (m *Brawl) pointer(i int) *Fighter {
	f := m.Fighters[i]
	return &f // want copy
}

func (m *Brawl) nearest(to Vec) (best *Fighter) {
	least := math.Inf(1)
	for _, mob := range m.Mobs { // want maporder
		if d := mob.Pos.distance(to); d < least {
			best, least = mob, d
		}
	}
	return best
}

func (m *Brawl) anyMob() uint32 {
	for id := range m.Mobs { // want maporder
		return id
	}
	return 0
}

func (m *Brawl) allReady() bool {
	for _, mob := range m.Mobs {
		if !mob.Ready {
			return false
		}
	}
	return true
}

func (m *Brawl) wrong(t *structs.Tick) {
	visits++          // want global
	m.Prices = prices // want global
	m.Prices["axe"] = m.Pile.draw()
	m.pointer(0).XP++
	m.nearest(Vec{})
	if f, ok := m.fighter(m.anyMob()); ok {
		f.Ready = true // want copy
	}
	for _, s := range m.Shots {
		s.Pos = s.Pos.add(s.Vel) // want copy
		if s.Pos.distance(Vec{}) > 9 {
			m.Clock++
		}
	}
	for i, s := range m.Shots {
		if s.Life--; s.Life == 0 { // want copy
			m.Shots = slices.Delete(m.Shots, i, i+1)
		}
	}
	for _, f := range m.Fighters {
		if f.hit(1) { // want copy
			t.Kick(f.ID, "")
		}
	}
	var weakest *Fighter
	for _, f := range m.Fighters {
		if weakest == nil || f.HP < weakest.HP {
			weakest = &f // want copy
		}
	}
	weakest.Coins++
	var found Fighter
	for _, f := range m.Fighters {
		found = f
	}
	found.Power = 3 // want copy
	team := m.Teams[0]
	team.Power++ // want copy
	t.Log("goal", "n", team.Power)
	crops := m.Crops
	for id := range crops.All() {
		crops.Delete(id) // want copy
	}
	var names []string
	for name := range m.Votes { // want maporder
		names = append(names, name)
	}
	m.Text = names[t.Rand.IntN(len(names))]
	m.Text = strings.Join(slices.Collect(maps.Keys(m.Votes)), ",") // want maporder
	for _, mob := range m.Mobs {                                   // want maporder
		if m.Clock > 0 {
			m.Clock--
			mob.Ready = true
		}
	}
}

func header(b []byte) (kind byte) {
	kind, b = b[0], b[1:]
	return kind
}

func (m *Brawl) scatter(r *game.Rand) { m.Clock = r.IntN(9) }

func (m *Brawl) right(t *structs.Tick, n uint32) {
	r := *game.NewRand(uint64(header(nil)))
	m.scatter(&r)
	best := 0
	for _, f := range m.Fighters {
		if f.Coins += f.XP; f.Coins > best {
			best, n = f.Coins, f.ID
		}
	}
	attacker := m.Fighters[0]
	if attacker.Power += 2; attacker.Power > m.Fighters[n].Power && m.allReady() {
		m.Clock++
	}
	left := m.Shots[:0]
	for _, s := range m.Shots {
		if s.Life--; s.Life > 0 {
			left = append(left, s)
		}
	}
	m.Shots = left
	var mobs []*Fighter
	for id, mob := range m.Mobs {
		for _, s := range m.Shots {
			if s.Pos.distance(mob.Pos) < 1 {
				mob.hit(1)
				break
			}
		}
		m.Crops.Set(id, *mob)
		mobs = append(mobs, mob)
	}
	slices.SortFunc(mobs, func(a, b *Fighter) int { return cmp.Or(a.HP-b.HP, cmp.Compare(a.ID, b.ID)) })
	m.Teams[0] = *mobs[0]
	var amounts []int
	for _, votes := range m.Votes {
		amounts = append(amounts, votes)
	}
	for i := range amounts {
		m.Clock += amounts[i]
	}
	var strongest *Fighter
	for _, mob := range m.Mobs {
		if strongest == nil || mob.Power > strongest.Power {
			strongest = mob
		}
	}
	m.Clock = strongest.Power
}

func (m *Brawl) mark(_ *structs.Tick, n uint32, at Vec) error {
	for i := range m.Fighters {
		if f := &m.Fighters[i]; f.ID == n {
			f.Marks = append(f.Marks, at) // want unbounded
			return nil
		}
	}
	return errors.New("no fighter")
}

func (m *Brawl) note(_ *structs.Tick, _ uint32, text string) (int, error) {
	m.Clock++
	m.Notes = append(m.Notes, Note{m.Clock, text}) // want unbounded
	return len(m.Notes), nil
}

func (m *Brawl) resign(t *structs.Tick, _ uint32, card int) error {
	m.Notes = append(m.Notes, Note{})
	t.Finish(nil)
	return nil
}

var _ = structs.Rules[Brawl]{
	Join: (*Brawl).join, Step: (*Brawl).wrong, Leave: (*Brawl).right,
	Commands: []structs.Handler[Brawl]{
		structs.Command("mark", (*Brawl).mark),
		structs.Request("note", (*Brawl).note),
		structs.Command("resign", (*Brawl).resign),
	},
}
