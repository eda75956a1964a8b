package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// A Transfer identifies a kind of transfer, which moves players and a value of type T to another match; see
// [game.Tick.Transfer]. The value is encoded as JSON. The sending game may declare a handler with [Outcome]. The
// receiving game declares one with [Arrival], or lists the name in Def.Arrivals; a game with Def.Named needs neither
// for a Transfer[struct{}] of players.
//
//	var Descend = structs.Transfer[Party]{Name: "descend"}
type Transfer[T any] struct {
	Name string // 1 to 32 lower-case letters, digits and hyphens
}

// Send starts a transfer and returns at once. A transfer without players must be addressed to a named match. Remove
// whatever data represents from the state in the same tick. The handler of [Outcome] runs exactly once and receives
// data, so it can restore the state after a refusal. Without one, the players of a refused transfer get the reason as
// an error, and its data waits for a version that has one. Send panics if data cannot be encoded as JSON.
// In client-side prediction, it does nothing.
func (x Transfer[T]) Send(t *Tick, to game.Destination, data T, players ...uint32) {
	if !inBrowser && !t.Predicting {
		t.transfer(game.Transfer{Kind: x.Name, To: to, Players: players}, data)
	}
}

// Outcome declares the handler for the outcomes of the transfers that the game sends. If r.Err is nil, the receiver has
// accepted the data, and Rules.Leave has run for the players. If r.Err wraps [game.ErrCallRefused], put the data back
// into the state. After any other error, the receiver may have received the data, so taking it back could duplicate it.
func Outcome[S, T any](x Transfer[T], handler func(s *S, t *Tick, data T, r game.TransferResult)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	return transferHandler(onOutcome, x, handler)
}

// Arrival declares that the game accepts transfers of the kind x. The handler runs once for each of them, after
// Rules.Join has run for its players.
func Arrival[S, T any](x Transfer[T], handler func(s *S, t *Tick, data T, a game.Arrival)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	return transferHandler(onArrival, x, handler)
}

func transferHandler[S, T, E any](r trigger, x Transfer[T], handler func(*S, *Tick, T, E)) Handler[S] {
	run := func(s unsafe.Pointer, t *Tick, encoded []byte, event any) {
		var data T
		t.decodeTransfer(x.Name, encoded, &data)
		handler((*S)(s), t, data, event.(E))
	}
	return Handler[S]{callback: callback{trigger: r, name: x.Name, argument: reflect.TypeFor[T](), transfer: run}}
}

// decodeTransfer fills in as much of a transfer's data as it can.
func (t *Tick) decodeTransfer(kind string, encoded []byte, data any) {
	if len(encoded) > 0 && t.decode(encoded, data) != nil {
		t.Log("a part of the data of a transfer does not fit its type, and is left out", "transfer", kind)
	}
}
