package main

import (
	"maps"
	"slices"
	"sort"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Order struct {
	Points  map[uint32]int
	Mass    map[uint32]float64
	Players map[uint32]*Player
	List    []uint32
	Winner  uint32
	Sum     float64
	N       int
}

func (m *Order) ids() (ids []uint32) {
	for id := range m.Points {
		ids = append(ids, id)
	}
	return ids
}

func (m *Order) race() {
	racers := slices.Collect(maps.Values(m.Players)) // want maporder
	slices.SortFunc(racers, func(a, b *Player) int { return a.Laps - b.Laps })
	racers[0].Laps++
}

func (m *Order) wrong(t *structs.Tick) {
	best := 0
	for id, points := range m.Points { // want maporder
		if points > best {
			best, m.Winner = points, id
		}
	}
	var leader *Player
	for _, p := range m.Players { // want maporder
		if leader == nil || p.Points > leader.Points {
			leader = p
		}
	}
	m.Winner = leader.Number
	for _, p := range m.Players { // want maporder
		if p.Health > 0 {
			p.Health--
			break
		}
	}
	for id, points := range m.Points { // want maporder
		if points >= 10 {
			t.Finish(id)
		}
	}
	for _, p := range m.Players { // want maporder
		p.X = t.Rand.IntN(9)
	}
	for id := range m.Players { // want maporder
		t.Send(game.All, id)
	}
	for _, mass := range m.Mass { // want maporder
		m.Sum += mass
	}
	for _, p := range m.Players { // want maporder
		p.X = m.N
		m.N++
	}
	if len(m.Points) > 1 {
		for id, points := range m.Points { // want maporder
			if points == best {
				t.Finish(id)
			}
		}
	}
	for _, p := range m.Players { // want maporder
		p.Number, m.List = m.List[0], m.List[1:]
	}
	m.race()
	var ranks []uint32
	for id := range m.Points { // want maporder
		ranks = append(ranks, id)
	}
	sort.Slice(ranks, func(i, j int) bool { return m.Points[ranks[i]] > m.Points[ranks[j]] })
	m.Winner = ranks[0]
	for id := range m.Points { // want maporder
		m.List = append(m.List, id)
	}
	m.List = slices.Collect(maps.Keys(m.Points)) // want maporder
}

func (m *Order) right(t *structs.Tick, n uint32) {
	var gone []uint32
	for id, p := range m.Players {
		m.N += p.Points
		m.N = max(m.N, p.Gold)
		m.Points[id]++
		p.score()
		t.Send(game.Own(id), p)
		if p.Health <= 0 {
			gone = append(gone, id)
		}
	}
	for _, id := range gone {
		delete(m.Players, id)
	}
	for _, points := range m.Points {
		if points > m.N {
			m.N = points
		}
	}
	for id, points := range m.Points {
		if points > m.N || points == m.N && id < m.Winner {
			m.N, m.Winner = points, id
		}
	}
	for _, p := range m.Players {
		if p.Number != n {
			continue
		}
		p.X = t.Rand.IntN(9)
		break
	}
	for id, votes := range m.Points {
		if votes > len(m.Players)/2 {
			m.Winner = id
		}
	}
	if len(m.Players) == 1 {
		for id := range m.Players {
			t.Finish(id)
		}
	}
	for range m.Points { // the last variable depends on the first in 8^12 ways
		a := n
		b := a * a * a * a * a * a * a * a
		c := b * b * b * b * b * b * b * b
		d := c * c * c * c * c * c * c * c
		e := d * d * d * d * d * d * d * d
		f := e * e * e * e * e * e * e * e
		g := f * f * f * f * f * f * f * f
		h := g * g * g * g * g * g * g * g
		i := h * h * h * h * h * h * h * h
		j := i * i * i * i * i * i * i * i
		k := j * j * j * j * j * j * j * j
		l := k * k * k * k * k * k * k * k
		z := l * l * l * l * l * l * l * l
		m.Winner = z
	}
	for id, p := range m.Players {
		if p.X--; p.X == m.N && p.Y == m.N {
			m.Winner = id
		}
	}
	alive := 0
	for id, p := range m.Players {
		if p.Health > 0 {
			alive++
			m.Winner = id
		}
	}
	if alive == 1 {
		m.List = m.ids()
		slices.Sort(m.List)
	}
	m.List = slices.Sorted(maps.Keys(m.Points))
}

var _ = structs.Rules[Order]{Step: (*Order).wrong, Leave: (*Order).right}
