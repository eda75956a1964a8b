package town

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/starter/dungeon/hero"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Amounts of gold.
//
//overtime:show
const (
	dailyReward = 25
	baseResale  = 5 // what the shop pays for an item, times the square of its tier
)

// Offer is what the shop sells.
type Offer struct {
	Item  hero.Item `show:"all"`
	Price int32     `show:"all"`
}

func stock() []Offer {
	offers := []Offer{{Price: hero.Item{}.Price()}} // a potion
	for tier := int32(1); tier <= 4; tier++ {       // better ones are only found in the crypt
		for _, slot := range []hero.Slot{hero.Sword, hero.Armor} {
			item := hero.Item{Slot: slot, Tier: tier}
			offers = append(offers, Offer{item, item.Price()})
		}
	}
	return offers
}

var errNotAtShop = errors.New("go to the shop first")

// claim pays the daily reward. Its date is in the save, so it holds wherever the hero goes.
func (m *Town) claim(t *structs.Tick, number uint32, _ struct{}) error {
	s := m.sheet(number)
	if t.Now() < s.NextReward {
		return errors.New("come back tomorrow")
	}
	s.Gold, s.NextReward = s.Gold+dailyReward, t.Now().Next(game.Day, 0) // midnight UTC
	return nil
}

// buy takes the gold and sends the item in one tick. The buyer gets it even if they are in the crypt by then.
func (m *Town) buy(t *structs.Tick, number uint32, offer Offer) error {
	v := m.villager(number)
	switch {
	case !v.Within(m.Shop, reach):
		return errNotAtShop
	case !slices.Contains(m.Stock, offer):
		return errors.New("that is not for sale")
	case v.Sheet.Gold < offer.Price:
		return errors.New("you do not have enough gold")
	}
	if err := v.Sheet.Fits(offer.Item); err != nil {
		return err
	}
	v.Sheet.Gold -= offer.Price
	buyer := t.Player(number).ID
	hero.Parcel.SendFrom(t, buyer, buyer, offer.Item)
	return nil
}

func (m *Town) unpack(t *structs.Tick, number uint32, item hero.Item) error {
	return m.sheet(number).Unpack(t, number, item)
}

func (m *Town) sell(_ *structs.Tick, number uint32, item hero.Item) error {
	v := m.villager(number)
	if !v.Within(m.Shop, reach) {
		return errNotAtShop
	}
	if err := v.Sheet.Remove(item); err != nil {
		return err
	}
	v.Sheet.Gold += baseResale * item.Tier * item.Tier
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
	t.Send(game.Own(to.Number), hero.Notice{Text: from.Name + " has given you " + gift.Item.Noun()})
	return nil
}
