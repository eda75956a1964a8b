package calls

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// AdmitTransfer returns what is wrong with a transfer, or nil. find returns a player of the sending match and whether
// they are in another transfer; its Number is 0 if there is none. The texts become part of match states.
func AdmitTransfer(x *game.Transfer, find func(number uint32) (p game.Player, moving bool)) error {
	switch size := len(x.Data) + len(x.To.Settings); {
	case x.Kind == "" || len(x.Kind) > 32 || len(x.To.Game) > 32:
		return errors.New("the kind of a transfer and the name of a game have 1 to 32 bytes")
	case len(x.To.Name) > game.MaxMatchName:
		return fmt.Errorf("the name of the match has %d bytes, the maximum is %d", len(x.To.Name), game.MaxMatchName)
	case size > game.MaxTransferData:
		return fmt.Errorf("the data has %d bytes, the maximum is %d", size, game.MaxTransferData)
	case len(x.Players) > game.MaxTransferPlayers:
		return fmt.Errorf("there are %d players, the maximum is %d", len(x.Players), game.MaxTransferPlayers)
	case len(x.Players) == 0 && x.To.Name == "":
		return errors.New("a transfer without players needs the name of a match")
	case x.To.Existing && x.To.Name == "":
		return errors.New("Destination.Existing needs the name of a match")
	case len(x.To.Settings) > 0 && x.To.Name != "":
		return errors.New("a named match gets its settings from Def.Named")
	case len(x.To.Settings) > 0 && !json.Valid(x.To.Settings):
		return errors.New("the settings are not valid JSON")
	}
	for i, number := range x.Players {
		switch p, moving := find(number); {
		case p.Number == 0 || p.Spectator:
			return fmt.Errorf("player %d has no seat in this match", number)
		case slices.Index(x.Players, number) < i:
			return fmt.Errorf("player %d is named twice", number)
		case moving:
			return fmt.Errorf("player %d is already on the way to another match", number)
		}
	}
	return nil
}

// HasData reports whether the data of a transfer is more than an empty struct.
func HasData(data []byte) bool { return string(bytes.TrimSpace(data)) != "{}" }

// Accepts reports whether a game takes a kind of transfer. One whose matches have names need not declare a transfer
// that only moves players, who could as well enter by that name.
func Accepts(def *game.Def, kind string, data []byte, players int) bool {
	return slices.Contains(def.Arrivals, kind) || def.Named != nil && players > 0 && !HasData(data)
}

// MaxTransferBytes bounds the requests of a match's pending transfers, in each direction.
const MaxTransferBytes = 1 << 20

// TooManyTransfers returns why a match whose pending transfers have reached a limit cannot start another.
func TooManyTransfers() error {
	return fmt.Errorf("too many transfers are pending: the maximum is %d, with %d bytes", game.MaxPendingCalls,
		MaxTransferBytes)
}

// Reasons for which a match refuses a transfer. They become part of match states.
const (
	RefusedFull   = "the match is full"
	RefusedLocked = "the match is locked"
	RefusedOver   = "the match is over"
	RefusedFailed = "the game could not handle the transfer"
	RefusedSelf   = "a match cannot transfer to itself"

	RefusedMissing    = "there is no match with that name"
	RefusedLargeParty = "at most 24 players with large saves can arrive together"
)

// MaxLargeParty is the most players of a transfer to a game with large saves, all of which must fit into one tick.
const MaxLargeParty = 24

// RefusedKind returns the reason for a transfer that a game does not declare.
func RefusedKind(game, kind string) string { return "game " + game + " accepts no transfer " + kind }

// RefusedRemoved returns the reason for a transfer of a player whom the receiver has kicked, by the sender's number.
func RefusedRemoved(player uint32) string {
	return fmt.Sprintf("player %d has been removed from the match", player)
}
