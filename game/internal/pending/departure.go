package pending

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/codec"
)

// This file is the sender of a transfer.

// settleSeconds bounds StageSettle, unless the sender may last: a receiver never drops the unsettled receipts of those.
const settleSeconds = 10 * 60

// Seated is a player whom a game wants to transfer.
type Seated struct {
	game.Player
	Renames bool // see journal.Join
}

// Transfer starts a transfer of the game. players are those of asked.Players whom the match has, and closing says that
// the game has ended it. The error says why the game cannot start the transfer.
func (s *State) Transfer(f Facts, asked game.Transfer, players []Seated, closing bool) (Effects, error) {
	switch {
	case !f.Head.Outbox:
		return 0, ErrNoOutbox
	case closing:
		return 0, errors.New(calls.RefusedOver)
	case s.crowded(StageFind, StageOffer, StageSettle):
		return 0, calls.TooManyTransfers()
	}
	var moving []uint32
	if len(players) > 0 {
		moving = s.Moving()
	}
	err := calls.AdmitTransfer(&asked, func(number uint32) (game.Player, bool) {
		if i := slices.IndexFunc(players, func(p Seated) bool { return p.Number == number }); i >= 0 {
			return players[i].Player, slices.Contains(moving, number)
		}
		return game.Player{}, false
	})
	if err != nil {
		return 0, err
	}
	x := Transfer{Stage: StageFind, Kind: asked.Kind, To: asked.To, Data: asked.Data}
	for _, p := range players {
		x.Players = append(x.Players, Traveler{Number: p.Number, ID: p.ID, Name: p.Name, Claims: p.Claims, Bot: p.Bot,
			Renames: p.Renames})
	}
	return s.add(f, x.call()), nil
}

// crowded reports whether the transfers in some stages have reached their limits.
func (s *State) crowded(stages ...Stage) bool {
	count, bytes := 0, 0
	for i := range s.calls {
		if call := &s.calls[i].Call; slices.Contains(stages, StageOf(call)) {
			count++
			bytes += len(call.Request)
		}
	}
	return count >= game.MaxPendingCalls || bytes >= calls.MaxTransferBytes
}

// Moving returns the numbers of the players who are in a transfer to another match.
func (s *State) Moving() (numbers []uint32) {
	for i := range s.calls {
		for _, p := range Departing(&s.calls[i].Call) {
			numbers = append(numbers, p.Number)
		}
	}
	return numbers
}

// Departing returns the players whom a call is about to take to another match.
func Departing(call *game.Call) []Traveler {
	if stage := StageOf(call); stage != StageFind && stage != StageOffer {
		return nil
	}
	x, _ := ParseTransfer(call.Request) // a malformed one has no players
	return x.Players
}

// AwaitsTransfers reports whether data is on its way to or from the game, which includes grants and points.
func (s *State) AwaitsTransfers() bool {
	return slices.ContainsFunc(s.calls, func(c Call) bool {
		stage := StageOf(&c.Call)
		return stage != 0 && stage != StageSettle || calls.BuiltIn(&c.Call)
	})
}

// AdvanceTransfers follows the events and timeouts of a tick that has Changed. It takes the transfers whose calls are
// answered to their next stage, and drops surplus receipts. It returns the transfers that their receivers have
// accepted, whose players leave now. lasting says that the match can sleep.
func (s *State) AdvanceTransfers(f Facts, lasting bool) (accepted []Transfer, effects Effects) {
	s.arrivals.trim()
	for {
		i := slices.IndexFunc(s.calls, func(c Call) bool {
			stage := StageOf(&c.Call)
			return c.answered() && stage >= StageFind && stage <= StageSettle
		})
		if i < 0 {
			return accepted, effects
		}
		call := s.calls[i]
		s.calls = slices.Delete(s.calls, i, i+1)
		switch x, err := ParseTransfer(call.Request); {
		case err != nil || x.Stage == StageSettle:
		case call.status == callReplied && len(call.reply) > 0:
			effects |= s.offerTo(f, x, call.reply)
		default:
			if call.status == callReplied {
				accepted = append(accepted, x)
			}
			effects |= s.conclude(f, call, x, lasting)
		}
	}
}

// offerTo offers a transfer to the receiver that a Target.Reply names.
func (s *State) offerTo(f Facts, x Transfer, reply []byte) Effects {
	r := codec.NewReader(reply)
	x.Target = readTarget(&r)
	if x.Stage == StageFind {
		x.Oldest = x.Target.Serial
	}
	x.Stage = StageOffer
	return s.add(f, x.call())
}

// conclude keeps the last answer of a transfer for the game, and tells a receiver that has decided about it.
func (s *State) conclude(f Facts, call Call, x Transfer, lasting bool) Effects {
	decided := x.Stage == StageOffer && call.status != callUnknown
	x.Stage = stageDone
	call.Request = x.Append(nil)
	s.calls = append(s.calls, call)
	if !decided {
		return 0
	}
	settle := (&Transfer{Stage: StageSettle, Target: x.Target}).call()
	if !lasting && !f.Head.World {
		settle.Timeout = f.seconds(settleSeconds)
	}
	return s.add(f, settle)
}
