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
