package main

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game/structs"
)

type Copies struct {
	Players []Player
	ByID    map[uint32]Player
	Hands   map[uint32][]int
	Trees   structs.Collection[uint32, Player]
	Cells   []Point
	Stats   []struct{ Wins, Draws, Losses int }
	Waits   []int
	Boss    Player
	Next, N int
}

type Point struct{ X, Y int }

type Player struct {
	Point
	Number                             uint32
	Points, Health, Gold, Speed, Armor int
	Shield, Laps                       int
	Items                              []int
}

func (p *Player) score() { p.Points++ }

func (p *Player) covers(c Point) bool { return p.X == c.X }

func (p Player) won() bool { return p.Points > 9 }

func (p Player) heal() { p.Health = 100 } // want receiver

func (p Player) drop() { p.Items[0] = 0 }

func reward(p Player) { p.Gold += 5 } // want copy

func fell(trees structs.Collection[uint32, Player]) { trees.Delete(1) } // want copy

func (p Player) hurt() bool {
	p.Health-- // want receiver
	return p.Health <= 0
}

func (m Copies) newID() int {
	m.Next++ // want receiver
	return m.Next
}

func (p Player) richer() Player {
	p.Gold++
	return p
}

func (p Player) canPay(n int) bool {
	p.Gold -= n // want receiver
	return p.Gold >= 0
}

func (p Player) absorb(n int) bool {
	p.Shield -= n // want receiver
	return p.Shield <= 0
}

func (p Player) lap() int {
	p.Laps++ // want receiver
	return p.Laps
}

func (p *Player) walk() {
	p.X += p.Speed
	p.Health--
}

func (m *Copies) blocked(n uint32) bool {
	p := m.Players[n]
	if p.walk(); p.X > 100 {
		return true
	}
	return m.N == 0
}

func (m *Copies) get(i uint32) Player { return m.Players[i] }

func (m *Copies) put(p Player) { m.ByID[p.Number] = p }

func (m *Copies) find(number uint32) *Player {
	for _, p := range m.Players {
		if p.Number == number {
			return &p // want copy
		}
	}
	return nil
}

func (m *Copies) peek(number uint32) *Player {
	p := m.ByID[number]
	return &p
}

func (m *Copies) wrong(t *structs.Tick, n uint32, _ struct{}) error {
	m.Boss.heal()
	m.Boss.hurt()
	m.newID()
	reward(m.Boss)
	fell(m.Trees)
	if p := m.find(n); p != nil {
		p.Armor++
	}
	for _, p := range m.Players {
		p.Points++ // want copy
		if p.Points >= 10 {
			t.Finish(p.Number)
		}
	}
	for _, p := range m.Players {
		if p.score(); p.won() { // want copy
			t.Finish(p)
		}
	}
	for _, p := range m.Players {
		p.Speed-- // want copy
		p.Y += p.Speed
	}
	for _, wait := range m.Waits {
		if wait > 0 {
			wait-- // want copy
		}
	}
	for _, tree := range m.Trees.All() {
		tree.Items[0] = 1 // want copy
	}
	if tree, ok := m.Trees.Get(n); ok {
		if tree.Health--; tree.Health == 0 { // want copy
			m.Trees.Delete(n)
		}
	}
	if m.Boss.absorb(m.Boss.lap()) {
		m.Boss.richer() // want copy
	}
	for _, ghost := range m.Players {
		if ghost.Points++; ghost.Points >= m.Boss.Armor { // want copy
			m.N++
		}
	}
	m.Players = slices.DeleteFunc(m.Players, func(p Player) bool {
		p.Health-- // want copy
		return p.Health <= 0
	})
	for i, p := range m.Players {
		if p.Speed > 0 {
			p.Speed-- // want copy
			continue
		}
		m.Players[i] = p
	}
	for _, s := range m.Stats {
		if s.Wins++; s.Wins >= m.N { // want copy
			m.N = 0
		}
	}
	for _, p := range m.Players {
		m.Cells = slices.DeleteFunc(m.Cells, p.covers)
		p.Gold++ // want copy
	}
	m.Stats[n].Wins++
	buyer := m.get(n)
	if buyer.Gold -= 5; buyer.Gold < 0 { // want copy
		return errors.New("too dear")
	}
	owner := m.ByID[n]
	owner.Items = append(owner.Items, 1) // want copy
	hand := m.Hands[n]
	hand = append(hand, 1) // want copy
	trees := m.Trees
	trees.Set(n, Player{}) // want copy
	boss := m.Boss
	boss.X = 0 // want copy
	save, _ := structs.Saved[Player](t, n)
	save.Gold++ // want copy
	late := Player{}
	m.put(late)
	late.Health = 100 // want copy
	return nil
}

func (m *Copies) right(t *structs.Tick, n uint32, in Point) error {
	in.X = max(in.X, 0)
	m.Boss.drop()
	if m.Boss.canPay(m.peek(n).Gold) {
		m.Boss = m.Boss.richer()
	}
	for i, p := range m.Players {
		p.score()
		m.Players[i] = p
	}
	for i, p := range m.Players {
		if p.X += p.Speed; p.X < 100 {
			m.Players[i].X += p.Speed
		}
	}
	for _, p := range m.Players {
		p.Items = nil
		t.Send(0, p)
	}
	for _, p := range m.Players {
		p.Armor += 2
		m.N -= p.Armor
	}
	for _, cell := range m.Cells {
		if cell.Y++; cell.Y > 20 {
			m.N = 0
		}
	}
	if !m.blocked(n) {
		m.Players[n].walk()
	}
	stored := m.get(n)
	stored.Gold++
	m.put(stored)
	pointer := m.peek(n)
	pointer.Gold++
	m.put(*pointer)
	deferred := m.get(n)
	defer func() { m.put(deferred) }()
	deferred.Gold++
	aliased := m.get(n)
	m.Boss, pointer = Player{}, &aliased
	aliased.Gold++
	trees := m.Trees
	trees.Clear()
	m.Trees = trees
	save, _ := structs.Saved[Player](t, n)
	save.Gold++
	return structs.SetSaved(t, n, save)
}

var _ = structs.Rules[Copies]{Commands: []structs.Handler[Copies]{
	structs.Command("wrong", (*Copies).wrong), structs.Command("right", (*Copies).right).DuringPause(),
}}
