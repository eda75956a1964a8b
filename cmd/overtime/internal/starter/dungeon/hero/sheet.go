// Package hero has what the town and the crypt share: a player's save, their input, and the transfers between the two.
package hero

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game/structs"
)

// SaveName is the Def.SaveName of both games.
const SaveName = "mygame"

// Limits of a Sheet.
//
//overtime:show
const (
	BagSize    = 8
	MaxPotions = 5
	MaxTier    = 6
)

// Slot says what an item is for.
type Slot string

// The slots.
const (
	Sword Slot = "sword"
	Armor Slot = "armor"
)

// Item is a piece of equipment. Equal items are interchangeable, so commands name an item by its value.
type Item struct {
	Slot Slot  `show:"all"`
	Tier int32 `show:"all"` // from 1 to MaxTier
}

// Price returns what the shop asks for the item, in gold.
func (i Item) Price() int32 { return 20 * i.Tier * i.Tier }

// Sheet is a player's save. Each match keeps a copy in its state, which only that player is sent.
type Sheet struct {
	Gold    int32  `show:"all"`
	Potions int32  `show:"all"`
	Bag     []Item `show:"all"`
	Visits  int32  `show:"all"` // to the town
}

// Load returns the sheet of a player who joins. A save that does not fit the type is left alone, and the player is
// removed: they would lose whatever they found.
func Load(t *structs.Tick, player uint32) Sheet {
	s, err := structs.Saved[Sheet](t, player)
	if err != nil {
		t.Log("cannot read a save", "err", err)
		t.Kick(player, "your hero cannot be loaded")
	}
	return s
}

// Save stores the sheet. Call it in the tick of every change.
func (s *Sheet) Save(t *structs.Tick, player uint32) {
	_ = structs.SetSaved(t, player, *s) // it logs its errors
}

// Best returns the highest tier in the bag for a slot, or 0. A hero always uses that item.
func (s *Sheet) Best(slot Slot) (tier int32) {
	for _, item := range s.Bag {
		if item.Slot == slot {
			tier = max(tier, item.Tier)
		}
	}
	return tier
}

// Add puts an item into the bag, unless that is full.
func (s *Sheet) Add(item Item) error {
	if len(s.Bag) >= BagSize {
		return errors.New("the bag is full")
	}
	s.Bag = append(s.Bag, item)
	return nil
}

// Remove takes an item out of the bag, if it is there.
func (s *Sheet) Remove(item Item) error {
	i := slices.Index(s.Bag, item)
	if i < 0 {
		return errors.New("you have no such item")
	}
	s.Bag = slices.Delete(s.Bag, i, i+1)
	return nil
}
