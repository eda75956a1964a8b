// Package town is where players meet, chat, shop and form parties. It is a world: it outlasts its players and servers.
package town

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/level"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Name is the name of the only town. Any other name that checkName accepted would be a separate town.
const Name = "harbor"

// reach is the number of tiles within which one can use the shop, the gate or another player.
const reach = 2.5

// Newcomers get up to openSeats. The others are kept for heroes who come back from the crypt.
const openSeats, keptSeats = 100, 60

// Town is the state.
type Town struct {
	level.Map
	Shop level.Point `show:"all"`
	Gate level.Point `show:"all"`

	Villagers []*Villager `show:"predict"`
	Stock     []Offer     `show:"all"`
	Chat      []Line      `show:"all"`
	Victories int32       `show:"all"`

	square level.Point // where players appear
}

// Villager is a player in the town.
type Villager struct {
	Number uint32 `show:"player"`
	level.Point
	Name    string `show:"all"`
	Hue     uint32 `show:"all"` // since version 3
	Online  bool   `show:"all"`
	PartyID uint32 `show:"all"` // equal for the members of a party

	Party   string     `show:"own"` // the code in the party's invite link
	Sheet   hero.Sheet `show:"own"`
	Leaving bool       `show:"own"` // a transfer to the crypt is pending

	id         string // of the player; since version 4
	talksUntil uint32 // a tick; each line of chat adds a second
}

// Game returns the definition of the town.
func Game() game.Def {
	return structs.Rules[Town]{
		Def: game.Def{
			Name: "town", Version: hero.Version, Loads: hero.Loads(), Exact: true,
			Seats: openSeats + keptSeats, SeatHold: 30,
			Saves: true, SaveName: hero.SaveName, Renames: true,
			Worlds: true, WorldLine: true, Named: checkName, Clock: true,
		},
		Start:   func(m *Town, _ game.Setup) error { return m.build() },
		Loaded:  (*Town).rebuild,
		Door:    (*Town).door,
		Join:    (*Town).join,
		Renamed: (*Town).renamed,
		Leave:   (*Town).leave,
		Input:   structs.Input((*Town).walk),
		Topics:  (*Town).topics,
		Commands: []structs.Handler[Town]{
			structs.Command("say", (*Town).say),
			structs.Command("whisper", (*Town).whisper),
			structs.Command("claim", (*Town).claim),
			structs.Command("buy", (*Town).buy),
			structs.Command("sell", (*Town).sell),
			structs.Command("give", (*Town).give),
			structs.Command("joinParty", (*Town).joinParty),
			structs.Command("leaveParty", (*Town).leaveParty),
			structs.Command("descend", (*Town).descend),
		},
		Handlers: []structs.Handler[Town]{
			structs.PlayerSave((*Town).sheet),
			structs.Receive(hero.Parcel, (*Town).unpack),
			structs.Outcome(hero.Descend, (*Town).descended),
			structs.Arrival(hero.Return, (*Town).returned),
			structs.Published(hero.Chat, (*Town).heard),
			structs.Receive(hero.Whispers, hero.Hear[Town]),
			structs.Timer((*Town).expire),
			structs.Handle(Forget, (*Town).forget),
			structs.Migration(2, (*Town).expireOldLines),
			structs.Migration(3, (*Town).colorVillagers),
			structs.Migration(4, (*Town).identifyVillagers),
		},
		Messages: []any{hero.Notice{}, hero.Said{}},
	}.Game()
}

func checkName(name string) (settings []byte, err error) {
	if name != Name {
		return nil, errors.New("there is no such town")
	}
	return nil, nil
}

// build sets the map and the stock.
func (m *Town) build() (err error) {
	var objects []level.Object
	m.Map, m.square, objects, err = level.Load("town", level.Classes{One: []string{"shop", "gate"}})
	for _, o := range objects {
		switch o.Class {
		case "shop":
			m.Shop = o.Point
		case "gate":
			m.Gate = o.Point
		}
	}
	m.Stock = stock()
	return err
}

// rebuild gives a town that an earlier version has saved the current map and prices.
func (m *Town) rebuild() {
	before := m.Tiles
	_ = m.build() // it has succeeded in Start
	if !slices.Equal(m.Tiles, before) {
		for _, v := range m.Villagers {
			v.Point = m.square // they may be inside a new wall
		}
	}
}

func (m *Town) villager(number uint32) *Villager {
	if i := slices.IndexFunc(m.Villagers, func(v *Villager) bool { return v.Number == number }); i >= 0 {
		return m.Villagers[i]
	}
	return nil
}

func (m *Town) sheet(number uint32) *hero.Sheet {
	if v := m.villager(number); v != nil {
		return &v.Sheet
	}
	return nil
}

func (m *Town) door(v game.Visitor) error {
	if !v.Spectator && v.Transfer != hero.Return.Name && v.Free <= keptSeats {
		return game.ErrWorldFull // so they wait in line
	}
	return nil
}

// join makes a new hero. If the player has a save, it then replaces the sheet.
func (m *Town) join(t *structs.Tick, p game.Player) {
	v := Villager{Number: p.Number, Name: p.Name, Hue: hero.Hue(p), Sheet: hero.Sheet{Gold: 30, Potions: 2, Visits: 1}}
	v.id = p.ID
	v.Point = m.freeSpot(t, m.square)
	v.foundParty(t)
	m.Villagers = append(m.Villagers, &v)
}

func (m *Town) renamed(_ *structs.Tick, p game.Player) {
	if v := m.villager(p.Number); v != nil {
		v.Name = p.Name
	}
}

// colorVillagers is the migration to version 3.
func (m *Town) colorVillagers(t *structs.Tick, _ game.Migration) {
	for _, v := range m.Villagers {
		v.Hue = hero.Hue(t.Player(v.Number))
	}
}

// freeSpot returns a point near another, at which nobody stands unless it is crowded there.
func (m *Town) freeSpot(t *structs.Tick, near level.Point) (p level.Point) {
	for range 50 {
		p = near
		m.Move(&p, float64(t.Rand.Range(-9, 9))/10, float64(t.Rand.Range(-9, 9))/10)
		if !slices.ContainsFunc(m.Villagers, func(v *Villager) bool { return v.Within(p, 0.7) }) {
			break
		}
	}
	return p
}

func (m *Town) leave(_ *structs.Tick, number uint32) {
	m.Villagers = slices.DeleteFunc(m.Villagers, func(v *Villager) bool { return v.Number == number })
}

func (m *Town) walk(t *structs.Tick, number uint32, in hero.Input) {
	if v := m.villager(number); v != nil {
		x, y := in.Direction()
		m.Move(&v.Point, x*hero.Speed*t.Dt, y*hero.Speed*t.Dt)
		v.Online = t.Player(number).Online
	}
}
