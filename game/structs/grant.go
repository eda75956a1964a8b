package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// A Grant identifies a kind of value that can be given to a player, wherever they are or whenever they return. The
// value is encoded as JSON, in up to [game.MaxGrantData] bytes. Game logic sends it with Send, and the server's own
// code with cluster.Give. The games that hold the player's save declare a handler with [Receive].
//
//	var Parcel = structs.Grant[Item]{Name: "parcel"}
type Grant[T any] struct {
	Name string // 1 to 32 lower-case letters, digits and hyphens

	// Refund has [Grant.Send] name the command's player as the one who pays, as SendFrom does. Without it, Send gives a
	// reward, which is not refunded. SendFrom ignores it.
	Refund bool
}

// SendFrom gives a value to the player with the ID to, and returns at once; see [game.Tick.Grant]. from is the ID of
// the player who pays for it, or "" for a reward. Take the value out of their save in the same tick: the grant then
// fails if that change cannot be stored. A refused grant goes back to them, even if they have left, and one that
// exceeds [game.MaxPendingWrites] is sent later. A [GrantOutcome] replaces both, unless the match ends before it runs.
//
// SendFrom panics if value cannot be encoded as JSON. In client-side prediction, it does nothing.
func (g Grant[T]) SendFrom(t *Tick, from, to string, value T) {
	if !inBrowser && !t.Predicting {
		t.grant(game.Grant{Kind: g.Name, From: from, To: to}, value, g.Refund, true)
	}
}

// Send is [Grant.SendFrom] for the player whose command is running, who gets a refund only with Refund.
//
// Elsewhere the grant has no sender, and so nobody gets a refund. For a kind with Refund that is a mistake: the grant is
// delivered, but gametest.Check and check-matches fail.
func (g Grant[T]) Send(t *Tick, playerID string, value T) {
	if !inBrowser && !t.Predicting {
		t.grant(game.Grant{Kind: g.Name, To: playerID}, value, g.Refund, false)
	}
}

// Receive declares that the game accepts grants of the kind g. The handler puts the value into the player's save, which
// then has that effect exactly once. It runs as soon as the player has a seat, after Rules.Join.
//
// If the handler returns an error, as for a full bag, all that it has done is undone and the grant is delivered
// again later. A grant also waits while it does not fit T, has fields of a later version, or would leave a save that
// cannot be written.
func Receive[S, T any](g Grant[T], handler func(s *S, t *Tick, player uint32, value T) error) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	run := func(s unsafe.Pointer, t *Tick, player uint32, data []byte) (any, error) {
		var value T
		if err := t.decode(data, &value); err != nil {
			return nil, err
		}
		return nil, handler((*S)(s), t, player, value)
	}
	return Handler[S]{callback: callback{
		trigger: onGrant, name: g.Name, argument: reflect.TypeFor[T](), run: run,
	}}
}

// GrantOutcome declares an optional handler for the grants that the game sends. It runs exactly once for each.
// If err is nil, the store has the grant. If it wraps [game.ErrCallRefused], as for a player who has been deleted, put
// the value back into the state. After any other error, do not; see [game.Tick.Grant].
func GrantOutcome[S, T any](g Grant[T], handler func(s *S, t *Tick, playerID string, value T, err error)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	answer := func(s unsafe.Pointer, t *Tick, a *game.Answer) (any, error) {
		var value T
		to := t.decodeSentGrant(a, &value)
		handler((*S)(s), t, to, value, a.Err)
		return nil, nil
	}
	return Handler[S]{callback: callback{
		trigger: onGrantOutcome, name: g.Name, argument: reflect.TypeFor[T](), answer: answer,
	}}
}

// decodeSentGrant fills in as much of the value of an answer's grant as it can, and returns its recipient.
func (t *Tick) decodeSentGrant(a *game.Answer, value any) (to string) {
	sent, _ := a.Grant()
	if t.decode(sent.Data, value) != nil {
		t.Log("a part of the data of a grant does not fit its type, and is left out", "grant", sent.Kind)
	}
	return sent.To
}
