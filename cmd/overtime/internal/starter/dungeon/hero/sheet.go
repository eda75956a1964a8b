// Package hero has what the town and the crypt share: a player's save, their input, and the transfers between the two.
package hero

import (
	"errors"
	"hash/crc32"
	"slices"

	"github.com/overtime-server/overtime/game"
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

// Item is a piece of equipment, or a potion if it is zero. Commands name an item by its value.
type Item struct {
	Slot Slot  `show:"all"`
	Tier int32 `show:"all"` // from 1 to MaxTier
}

// Price returns what the shop asks for the item, in gold.
func (i Item) Price() int32 { return max(10, 20*i.Tier*i.Tier) }

// Noun names the item in a sentence.
func (i Item) Noun() string {
	switch i.Slot {
	case Sword:
		return "a sword"
	case Armor:
		return "armor"
	}
	return "a potion"
}

// Hue returns the color of a player's hero, in degrees.
func Hue(p game.Player) uint32 { return crc32.ChecksumIEEE([]byte(p.ID)) % 360 }

// Sheet is a player's save. Both games declare it with structs.PlayerSave, so every change of it is stored.
type Sheet struct {
	Gold    int32  `show:"all"`
	Potions int32  `show:"all"`
	Bag     []Item `show:"all"`
	Visits  int32  `show:"all"` // at least 1: after a rollback, version 2 would take a hero without any for a new one

	NextReward game.Time `show:"all"` // since version 3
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

// Fits returns why the hero cannot take an item, or nil.
func (s *Sheet) Fits(item Item) error {
	switch potion := item == (Item{}); {
	case potion && s.Potions >= MaxPotions:
		return errors.New("you cannot carry more potions")
	case !potion && (item.Slot != Sword && item.Slot != Armor || item.Tier < 1 || item.Tier > MaxTier):
		return errors.New("there is no such item") // support may mistype a parcel
	case !potion && len(s.Bag) >= BagSize:
		return errors.New("the bag is full")
	}
	return nil
}

// Add gives the hero an item, if it fits.
func (s *Sheet) Add(item Item) error {
	if err := s.Fits(item); err != nil {
		return err
	}
	if item == (Item{}) {
		s.Potions++
	} else {
		s.Bag = append(s.Bag, item)
	}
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
