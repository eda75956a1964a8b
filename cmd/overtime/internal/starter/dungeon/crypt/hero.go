package crypt

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/level"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Durations in ticks, of which a second has 30.
//
//overtime:show
const (
	swingTicks = 13
	safeTicks  = 10 // after a blow, in which no other one hurts
	dodgeTicks = 27 // until the next dodge
	rollTicks  = 7  // the first of those, in which the hero is fast and cannot be hit
)

const swordReach, baseHealth = 1.5, 12

// Hero is a player in the crypt. Whatever act reads is shown, so that the player's browser can predict it.
type Hero struct {
	Number uint32 `show:"player"`
	level.Point
	FaceX, FaceY float64 `show:"scale=100"`
	Swing, Dodge int32   `show:"all"` // ticks until the next one

	Name              string `show:"all"`
	Hue               uint32 `show:"all"` // since version 3
	Health, MaxHealth int32  `show:"all"`
	Score             int32  `show:"all"`
	Online, Leaving   bool   `show:"all"`

	Sheet hero.Sheet `show:"own"`

	id        string // of the player
	safeUntil uint32 // tick
	cleared   uint32 // the last floor whose stairs have scored

	talksUntil uint32 // a tick; each line of chat adds a second; since version 4
}

// leaver is what the crypt remembers of a hero who has left, so that they come back as they were.
type leaver struct {
	id                string
	health, maxHealth int32
	score             int32  // since version 4
	cleared           uint32 // likewise
}

const maxLeavers = 32

// Hit is a message that lets pages show a blow.
type Hit struct {
	X, Y   float64
	Damage int32
	Player uint32 // who was hit; 0 for a monster
}

// active reports whether the hero can act and be attacked.
func (h *Hero) active() bool { return h.Health > 0 && h.Online && !h.Leaving }

func (h *Hero) rolling() bool { return h.Dodge > dodgeTicks-rollTicks }

// wearArmor sets MaxHealth, and adds what it has risen by to Health, unless the hero has fallen.
func (h *Hero) wearArmor() {
	if h.Health > 0 {
		most := baseHealth + 4*h.Sheet.Best(hero.Armor)
		h.Health, h.MaxHealth = h.Health+most-h.MaxHealth, most
	}
}

func (m *Crypt) hero(number uint32) *Hero {
	if i := slices.IndexFunc(m.Heroes, func(h *Hero) bool { return h.Number == number }); i >= 0 {
		return m.Heroes[i]
	}
	return nil
}

func (m *Crypt) sheet(number uint32) *hero.Sheet {
	if h := m.hero(number); h != nil {
		return &h.Sheet
	}
	return nil
}

func (m *Crypt) anybodyActive() bool {
	return slices.ContainsFunc(m.Heroes, func(h *Hero) bool { return h.active() })
}

func (m *Crypt) renamed(_ *structs.Tick, p game.Player) {
	if h := m.hero(p.Number); h != nil {
		h.Name = p.Name
	}
}

// join also runs for everybody at the start of each floor. The player's save fills the sheet afterwards.
func (m *Crypt) join(_ *structs.Tick, p game.Player) {
	if m.hero(p.Number) == nil {
		h := &Hero{Number: p.Number, Name: p.Name, FaceX: 1, Health: baseHealth, MaxHealth: baseHealth}
		m.Heroes = append(m.Heroes, h)
	}
	h := m.hero(p.Number)
	h.id, h.Point, h.Hue, h.Health = p.ID, m.entrance, hero.Hue(p), min(h.MaxHealth, h.Health+h.MaxHealth/3)
	if i := slices.IndexFunc(m.leavers, func(l leaver) bool { return l.id == p.ID }); i >= 0 {
		h.Health, h.MaxHealth = m.leavers[i].health, m.leavers[i].maxHealth
		h.Score, h.cleared = m.leavers[i].score, m.leavers[i].cleared
		m.leavers = slices.Delete(m.leavers, i, i+1)
	}
	m.Move(&h.Point, float64(p.Number%2)*0.8, float64(p.Number/2%2)*0.8)
}

func (m *Crypt) leave(t *structs.Tick, number uint32) {
	if h := m.hero(number); h != nil && h.id != "" {
		gone := leaver{h.id, h.Health, h.MaxHealth, h.Score, h.cleared}
		m.leavers = append(m.leavers[max(0, len(m.leavers)+1-maxLeavers):], gone)
	}
	m.Heroes = slices.DeleteFunc(m.Heroes, func(h *Hero) bool { return h.Number == number })
	m.checkDefeat(t, 3)
}

func (m *Crypt) act(t *structs.Tick, number uint32, in hero.Input) {
	h := m.hero(number)
	if h == nil {
		return
	}
	if online := t.Player(number).Online; online != h.Online {
		h.Online = online
		m.checkDefeat(t, 15) // time for a reload
	}
	h.Swing, h.Dodge = max(0, h.Swing-1), max(0, h.Dodge-1)
	if !h.active() {
		return
	}
	x, y := in.Direction()
	if (x != 0 || y != 0) && !h.rolling() {
		h.FaceX, h.FaceY, _ = level.Point{}.Toward(level.Point{X: x, Y: y})
	}
	if in.Dodge && h.Dodge == 0 {
		h.Dodge = dodgeTicks
	}
	if h.rolling() {
		x, y = 2.4*h.FaceX, 2.4*h.FaceY
	} else if in.Attack && h.Swing == 0 {
		h.Swing = swingTicks
		m.strike(t, h)
	}
	m.Move(&h.Point, x*hero.Speed*t.Dt, y*hero.Speed*t.Dt)
}

// strike hits all monsters around a hero, where that player's screen has shown them.
func (m *Crypt) strike(t *structs.Tick, h *Hero) {
	if t.Predicting {
		return
	}
	for i := range m.Monsters {
		e := &m.Monsters[i]
		if e.Health <= 0 || !m.InSight(h.Point, structs.Saw(t, h.Number, *e).Point, swordReach) {
			continue
		}
		damage := 2 + h.Sheet.Best(hero.Sword) + int32(t.Rand.IntN(2))
		if e.Health -= damage; e.Health <= 0 {
			h.Score += e.MaxHealth
		}
		if x, y, _ := h.Toward(e.Point); !breeds[e.Kind].boss {
			m.Move(&e.Point, 0.4*x, 0.4*y)
		}
		t.Send(game.All, Hit{X: e.X, Y: e.Y, Damage: damage})
	}
}

// hurt reports false if the hero has evaded the blow. One who falls loses a fifth of their gold.
func (m *Crypt) hurt(t *structs.Tick, h *Hero, damage int32) bool {
	if !h.active() || h.rolling() || t.N < h.safeUntil {
		return false
	}
	h.safeUntil = t.N + safeTicks
	t.Send(game.All, Hit{X: h.X, Y: h.Y, Damage: damage, Player: h.Number})
	if h.Health = max(0, h.Health-damage); h.Health == 0 {
		h.Sheet.Gold -= h.Sheet.Gold / 5
		t.Send(game.Own(h.Number), hero.Notice{Text: "You lose a fifth of your gold. Wait for a friend, or flee."})
		m.checkDefeat(t, 3)
	}
	return true
}

// helpUp revives the fallen whom a hero touches.
func (m *Crypt) helpUp(helper *Hero) {
	for _, h := range m.Heroes {
		if helper.active() && h.Health == 0 && h.Within(helper.Point, 0.7) {
			h.Health = h.MaxHealth / 3
		}
	}
}

func (m *Crypt) drink(_ *structs.Tick, number uint32, _ struct{}) error {
	h := m.hero(number)
	switch {
	case h.Sheet.Potions == 0:
		return errors.New("you have no potion")
	case h.Health == 0:
		return errors.New("a friend must help you up")
	case h.Health == h.MaxHealth:
		return errors.New("you are not hurt")
	}
	h.Sheet.Potions--
	h.Health = min(h.MaxHealth, h.Health+2*h.MaxHealth/3)
	return nil
}
