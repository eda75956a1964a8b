package pending

import (
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// Buyers tells which players wait for calls. It is valid until the next transition or Step.
type Buyers struct {
	state    *State
	facts    Facts
	game     game.Match
	purchase uint32 // ticks for which a call with side effects keeps a seat
}

// Buyers returns those of a game. saves says whether it has any. A pause holds the answer to a purchase back.
func (s *State) Buyers(f Facts, m game.Match, saves, paused bool) Buyers {
	b := Buyers{state: s, facts: f, game: m, purchase: calls.PurchaseTicks(saves, f.Head.Hz)}
	if paused && saves {
		b.purchase = math.MaxUint32
	}
	return b
}

// Within sets another limit for calls with side effects, in ticks.
func (b Buyers) Within(purchase uint32) Buyers {
	b.purchase = purchase
	return b
}

// Awaits reports whether a player waits for a recent call.
func (b Buyers) Awaits(player uint32) bool {
	return b.awaits(func(buyer uint32) bool { return buyer == player }, math.MaxUint32)
}

// Any reports whether anybody does.
func (b Buyers) Any() bool {
	return b.awaits(func(buyer uint32) bool { return buyer != 0 }, math.MaxUint32)
}

// Purchases returns for how many recent calls anybody waits.
func (b Buyers) Purchases() (n int) {
	b.awaits(func(buyer uint32) bool {
		if buyer != 0 {
			n++
		}
		return false
	}, math.MaxUint32)
	return n
}

// awaits reports whether one of some players waits for a recent call whose number is below a limit.
func (b Buyers) awaits(counts func(buyer uint32) bool, below uint32) bool {
	defer func() { _ = recover() }() // nobody waits if the game panics; it is called outside of ticks
	w, ok := hosting.Find[game.Awaiter](b.game)
	if !ok {
		return false
	}
	for call := range b.state.Recent(b.facts, below, b.purchase) {
		if counts(w.AwaitedBy(call)) {
			return true
		}
	}
	return false
}

// Delays reports whether a call is a stage of a transfer that the node must not start yet. Only calls up to its own
// tick count, so one that has started is never held back again.
func (b Buyers) Delays(call Call) bool {
	travelers := Departing(&call.Call)
	if len(travelers) == 0 {
		return false
	}
	last := call.Number
	for i := range b.state.calls {
		if c := &b.state.calls[i]; c.Tick == call.Tick && b.facts.has(behavior.StayingBuyers) {
			last = max(last, c.Number)
		}
	}
	travels := func(buyer uint32) bool {
		return slices.ContainsFunc(travelers, func(t Traveler) bool { return t.Number == buyer })
	}
	return b.awaits(travels, last+1)
}
