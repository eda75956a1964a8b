package hero

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// PartySize is the most players who go into the crypt together.
const PartySize = 4

// Trip is what a party takes into the crypt. Their belongings travel in their saves.
type Trip struct {
	Party string // its code, so that it is still a party when it returns
}

// Report is what players bring back to the town.
type Report struct {
	Party   string
	Floor   uint32
	Victory bool
}

// The transfers between the two games.
var (
	Descend = structs.Transfer[Trip]{Name: "descend"}
	Return  = structs.Transfer[Report]{Name: "return"}
)

// Parcel delivers an item to a player, in whichever game they are or enter next. It waits while the item does not fit.
var Parcel = structs.Grant[Item]{Name: "parcel", Refund: true}

// Unpack adds the item of a Parcel if it fits, and tells the player.
func (s *Sheet) Unpack(t *structs.Tick, number uint32, item Item) error {
	if err := s.Add(item); err != nil {
		return err
	}
	t.Send(game.Own(number), Notice{Text: "You have received " + item.Noun()})
	return nil
}

// Notice is a message that a player's screen shows for a moment.
type Notice struct{ Text string }
