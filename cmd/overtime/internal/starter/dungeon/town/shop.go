package town

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Offer is what the shop sells. One without an item is a potion.
type Offer struct {
	Item  hero.Item `show:"all"`
	Price int32     `show:"all"`
}

func stock() []Offer {
	offers := []Offer{{Price: 10}}
	for tier := int32(1); tier <= 4; tier++ { // better ones are only found in the crypt
		for _, slot := range []hero.Slot{hero.Sword, hero.Armor} {
			item := hero.Item{Slot: slot, Tier: tier}
			offers = append(offers, Offer{item, item.Price()})
		}
	}
	return offers
}

var errNotAtShop = errors.New("go to the shop first")

func (m *Town) buy(t *structs.Tick, number uint32, offer Offer) error {
	v := m.villager(number)
	switch s := &v.Sheet; {
	case !v.Within(m.Shop, reach):
		return errNotAtShop
	case !slices.Contains(m.Stock, offer):
		return errors.New("that is not for sale")
	case s.Gold < offer.Price:
		return errors.New("you do not have enough gold")
	case offer.Item.Tier > 0:
		if err := s.Add(offer.Item); err != nil {
			return err
		}
	case s.Potions >= hero.MaxPotions:
		return errors.New("you cannot carry more potions")
	default:
		s.Potions++
	}
	v.Sheet.Gold -= offer.Price
	v.Sheet.Save(t, number)
	return nil
}

// sell pays a quarter of the price.
func (m *Town) sell(t *structs.Tick, number uint32, item hero.Item) error {
	v := m.villager(number)
	if !v.Within(m.Shop, reach) {
		return errNotAtShop
	}
	if err := v.Sheet.Remove(item); err != nil {
		return err
	}
	v.Sheet.Gold += item.Price() / 4
	v.Sheet.Save(t, number)
	return nil
}

// Gift is the argument of the command give.
type Gift struct {
	To   uint32
	Item hero.Item
}

// give changes both saves in one tick. A world stores them together, so no fault loses or duplicates the item.
func (m *Town) give(t *structs.Tick, number uint32, gift Gift) error {
	from, to := m.villager(number), m.villager(gift.To)
	switch {
	case to == nil || to == from || !from.Within(to.Point, reach):
		return errors.New("stand next to somebody first")
	case len(to.Sheet.Bag) >= hero.BagSize:
		return errors.New("their bag is full")
	}
	if err := from.Sheet.Remove(gift.Item); err != nil {
		return err
	}
	to.Sheet.Bag = append(to.Sheet.Bag, gift.Item)
	from.Sheet.Save(t, from.Number)
	to.Sheet.Save(t, to.Number)
	t.Send(game.Own(to.Number), hero.Notice{Text: from.Name + " has given you something"})
	return nil
}
