package crypt

import (
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/level"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// LootKind says what lies on the floor.
type LootKind string

// The kinds of loot.
const (
	Chest  LootKind = "chest"
	Gold   LootKind = "gold"
	Potion LootKind = "potion"
	Gear   LootKind = "gear"
)

// Loot goes to the first hero who touches it and has room for it.
type Loot struct {
	ID uint32 `show:"id"`
	level.Point
	Kind   LootKind  `show:"all"`
	Amount int32     `show:"all"` // of Gold
	Item   hero.Item `show:"all"` // of Gear
}

// Found is a message to the player who has picked something up.
type Found struct{ Loot Loot }

func (m *Crypt) drop(t *structs.Tick, at level.Point, loot Loot) {
	loot.ID, loot.Point = t.NewID(), at
	if loot.Kind != Chest {
		m.Move(&loot.Point, float64(t.Rand.Range(-9, 9))/10, float64(t.Rand.Range(-9, 9))/10)
	}
	m.Loot = append(m.Loot, loot)
}

// scatter drops what a monster or a chest holds. Bosses and chests are rich.
func (m *Crypt) scatter(t *structs.Tick, at level.Point, rich bool) {
	floor, piles := int32(m.Floor), 1
	if rich {
		piles = 4
	}
	for range piles {
		m.drop(t, at, Loot{Kind: Gold, Amount: floor + int32(t.Rand.IntN(3))})
	}
	if t.Rand.Chance(piles, 10) {
		m.drop(t, at, Loot{Kind: Potion})
	}
	if rich && t.Rand.Chance(1, 2) {
		slot := []hero.Slot{hero.Sword, hero.Armor}[t.Rand.IntN(2)]
		m.drop(t, at, Loot{Kind: Gear, Item: hero.Item{Slot: slot, Tier: min(floor+int32(t.Rand.IntN(2)),
			hero.MaxTier)}})
	}
}

func (m *Crypt) pickUp(t *structs.Tick, h *Hero) {
	i := slices.IndexFunc(m.Loot, func(l Loot) bool { return h.active() && h.Within(l.Point, 0.8) && h.hasRoom(l) })
	if i < 0 {
		return
	}
	loot := m.Loot[i]
	m.Loot = slices.Delete(m.Loot, i, i+1)
	switch loot.Kind {
	case Chest:
		m.scatter(t, loot.Point, true)
		return
	case Gold:
		h.Sheet.Gold, h.Score = h.Sheet.Gold+loot.Amount, h.Score+loot.Amount
	case Potion, Gear:
		_ = h.Sheet.Add(loot.Item) // there is room
	}
	t.Send(game.Own(h.Number), Found{loot})
}

func (m *Crypt) unpack(t *structs.Tick, number uint32, item hero.Item) error {
	return m.sheet(number).Unpack(t, number, item)
}

func (h *Hero) hasRoom(l Loot) bool {
	return l.Kind == Chest || l.Kind == Gold || h.Sheet.Fits(l.Item) == nil
}
