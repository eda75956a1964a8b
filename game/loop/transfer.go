package loop

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/pending"
)

// A transfer is a sequence of calls to the node itself, one for each Stage; see package pending. This file is the
// sender, and arrival.go the receiver.

// TransferService is the Service of those calls. No game can declare it.
const TransferService = pending.TransferService

// Stage says what a call to TransferService asks of the node.
type Stage = pending.Stage

// The values are stored.
const (
	StageFind   = pending.StageFind   // find or create the receiver
	StageOffer  = pending.StageOffer  // give the receiver Match.Offer until it answers
	StageSettle = pending.StageSettle // give the receiver Match.Settle
	StageArrive = pending.StageArrive // of the receiver: load the players' saves, and call Match.Arrive
)

type (
	// Transfer is the request of a call to TransferService.
	Transfer = pending.Transfer
	// Target is the receiver of a transfer.
	Target = pending.Target
	// Traveler is a player in a transfer.
	Traveler = pending.Traveler
)

// ParseTransfer reads what Transfer.Append has written. The result shares memory with b.
func ParseTransfer(b []byte) (x Transfer, err error) { return pending.ParseTransfer(b) }

// Transfer implements game.Host.
func (h host) Transfer(asked game.Transfer) error {
	c := h.c
	var players []pending.Seated
	for _, number := range asked.Players {
		if p := c.find(number); p != nil {
			players = append(players, pending.Seated{Player: p.seat(), Renames: p.who.Renames})
		}
	}
	effects, err := c.pending.Transfer(c.facts(), asked, players, c.finale.Closing())
	if err != nil {
		c.remark("transfer refused", "%s: %v", asked.Kind, err)
		return fmt.Errorf("%w: %w", game.ErrCallRefused, err)
	}
	c.cur.effects |= effects
	return nil
}

// depart removes the players of a transfer that its receiver has accepted.
func (c *Core) depart(x *Transfer) {
	to := Onward{Match: x.Target.Match, Game: x.Target.Game}
	for _, p := range x.Players {
		if c.find(p.Number) != nil {
			c.leave(p.Number, removal{Player: p.Number, Why: TransferredText, To: to})
		}
	}
}

// TransferredText is what a client shows that does not follow a transfer by itself.
const TransferredText = "you have moved to another match: enter again to continue there"

// Onward is the match to which a player has been transferred.
type Onward struct{ Match, Game string }
