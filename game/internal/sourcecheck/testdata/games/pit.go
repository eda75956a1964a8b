package main

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Pit struct{ Fighter *Gladiator }

type Gladiator struct {
	Health int32
	Gear   Gear
}

type Gear struct{ Level int32 }

func (m *Pit) forget() {
	*m.Fighter = Gladiator{Health: 1} // want zero-save
}

func (m *Pit) keep() {
	*m.Fighter = Gladiator{Health: 1, Gear: m.Fighter.Gear}
	*m.Fighter = Gladiator{1, m.Fighter.Gear}
	gear := m.Fighter.Gear
	*m.Fighter = Gladiator{Health: 1}
	m.Fighter.Gear = gear
	*m.Fighter = Gladiator{}
}

var pit = structs.Rules[Pit]{
	Def:  game.Def{Name: "pit", Saves: true},
	Join: func(m *Pit, _ *structs.Tick, _ game.Player) { *m.Fighter = Gladiator{Health: 1} },
	Step: func(m *Pit, _ *structs.Tick) {
		m.forget()
		m.keep()
	},
	Handlers: []structs.Handler[Pit]{structs.PlayerSave(func(m *Pit, _ uint32) *Gear { return &m.Fighter.Gear })},
}
