// Package crypt is the dungeon. Each party gets a match, named after its code, in which each floor is a round.
package crypt

import (
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/level"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Floors is the number of files level/maps/floorN.tmj.
const Floors = 5

// sight is how far heroes and monsters see, in tiles.
//
//overtime:show
const sight = 7.5

// Crypt is the state. Each round starts with a new one, except for the fields that are kept.
type Crypt struct {
	level.Map
	Floor  uint32 `show:"all"`
	Sealed bool   `show:"all"` // the stairs open when the floor's boss is dead

	Heroes   []*Hero   `show:"predict" round:"keep"`
	Monsters []Monster `show:"past"`
	Bolts    []Bolt    `show:"all"`
	Loot     []Loot    `show:"all"`

	Town  string `round:"keep"` // where the party came from
	Party string `round:"keep"`

	leavers  []leaver `round:"keep"` // the latest
	defeat   uint32   // the id of the latest Defeat timer
	entrance level.Point
	unplaced []level.Object // until Step can give them ids, and knows the size of the party
}

// Game returns the definition of the crypt.
func Game() game.Def {
	return structs.Rules[Crypt]{
		Def: game.Def{
			Name: "crypt", Version: hero.Version, Loads: hero.Loads(), Exact: true, Seats: hero.PartySize, Pause: 1,
			Saves: true, SaveName: hero.SaveName, Renames: true,
			Named: func(string) ([]byte, error) { return nil, nil }, // admit in main.go lets only the town use names
			// An operator who watches sees the monsters.
			Overview: true,
		},
		Start:   (*Crypt).start,
		Door:    (*Crypt).door,
		Join:    (*Crypt).join,
		Renamed: (*Crypt).renamed,
		Leave:   (*Crypt).leave,
		Input:   structs.Input((*Crypt).act),
		Step:    (*Crypt).step,
		Topics:  (*Crypt).topics,
		Commands: []structs.Handler[Crypt]{
			structs.Command("drink", (*Crypt).drink),
			structs.Command("flee", (*Crypt).flee),
			structs.Command("say", (*Crypt).say),
			structs.Command("whisper", (*Crypt).whisper),
		},
		Handlers: []structs.Handler[Crypt]{
			structs.PlayerSave((*Crypt).sheet),
			structs.Receive(hero.Parcel, (*Crypt).unpack),
			structs.Arrival(hero.Descend, (*Crypt).arrived),
			structs.Outcome(hero.Return, (*Crypt).returned),
			structs.Published(hero.Chat, (*Crypt).heard),
			structs.Receive(hero.Whispers, hero.Hear[Crypt]),
			structs.Timer((*Crypt).carryHome),
			// What is out of sight is not sent, so a changed client cannot show it.
			structs.Sees(func(m *Crypt, player uint32, e *Monster) bool { return m.sees(player, e.Point) }),
			structs.Sees(func(m *Crypt, player uint32, e *Bolt) bool { return m.sees(player, e.Point) }),
			structs.Sees(func(m *Crypt, player uint32, e *Loot) bool { return m.sees(player, e.Point) }),
		},
		Messages: []any{hero.Notice{}, Hit{}, Found{}, hero.Said{}},
	}.Game()
}

func (m *Crypt) start(s game.Setup) (err error) {
	m.Floor = min(s.Round, Floors)
	name, classes := "floor"+strconv.Itoa(int(m.Floor)), []string{string(Chest)}
	for _, kind := range slices.Sorted(maps.Keys(breeds)) {
		classes = append(classes, string(kind))
	}
	m.Map, m.entrance, m.unplaced, err = level.Load(name, level.Classes{Any: classes})
	if err == nil && !slices.Contains(m.Tiles, level.Stairs) {
		return errors.New("map " + name + ": no visible tile has the class stairs")
	}
	return err
}

// door keeps strangers out of a party's crypt. Without it, whoever has the id of a named match can join.
func (m *Crypt) door(v game.Visitor) error {
	wasHere := slices.ContainsFunc(m.leavers, func(l leaver) bool { return l.id == v.ID })
	if m.Party == "" || v.Spectator || v.Transfer == hero.Descend.Name || wasHere {
		return nil
	}
	return errors.New("this crypt belongs to another party")
}

func (m *Crypt) arrived(_ *structs.Tick, trip hero.Trip, a game.Arrival) {
	m.Town, m.Party = a.From.Name, trip.Party
}

func (m *Crypt) sees(player uint32, p level.Point) bool {
	h := m.hero(player)
	return h != nil && m.InSight(h.Point, p, sight)
}

func (m *Crypt) step(t *structs.Tick) {
	if t.Predicting { // a browser predicts only its own hero
		return
	}
	if len(m.Heroes) == 0 { // the match starts before its party arrives
		return
	}
	for _, o := range m.unplaced {
		m.place(t, o)
	}
	m.unplaced = nil
	for i := range m.Monsters {
		m.think(t, &m.Monsters[i])
	}
	m.moveBolts(t)
	m.bury(t)
	for _, h := range m.Heroes {
		m.pickUp(t, h)
		h.wearArmor()
		m.helpUp(h)
	}
	m.Sealed = slices.ContainsFunc(m.Monsters, func(e Monster) bool { return breeds[e.Kind].boss })
	if !m.Sealed && m.gatheredAtStairs() {
		m.takeStairs(t)
	}
}

// gatheredAtStairs reports whether one hero is on the stairs, and all others who can walk are near.
func (m *Crypt) gatheredAtStairs() bool {
	i := slices.IndexFunc(m.Heroes, func(h *Hero) bool { return h.active() && m.At(h.Point) == level.Stairs })
	return i >= 0 && !slices.ContainsFunc(m.Heroes, func(h *Hero) bool {
		return h.active() && !h.Within(m.Heroes[i].Point, 3)
	})
}

func (m *Crypt) takeStairs(t *structs.Tick) {
	for _, h := range m.Heroes {
		if h.cleared < m.Floor { // the last stairs are taken again if the way home was blocked
			h.cleared = m.Floor
			h.Score += 100 * int32(m.Floor)
		}
	}
	if m.Floor < Floors {
		t.End(nil)
	} else {
		m.sendHome(t, true, m.everybody()...)
	}
}

// Scores implements game.Scorer. The server keeps each player's best on the leaderboard "crypt".
func (m *Crypt) Scores(scores []game.Score) []game.Score {
	for _, h := range m.Heroes {
		scores = append(scores, game.Score{Player: h.Number, Points: h.Score})
	}
	return scores
}
