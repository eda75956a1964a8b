package pending

import (
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// This file is the receiver of a transfer.
//
// A match answers an offer once, and keeps a receipt so that a repeated offer gets the same answer. An accepted
// transfer is a pending call in StageArrive, which reserves its seats. Answering that call seats the players and hands
// the data to the game. That happens at once unless saves have to be loaded, which the sender must first let go of.
//
// Receipts are numbered by a serial. When one is dropped, a delayed copy of its offer must not be accepted again. So an
// offer has a serial that is lower than its receipt's, and is stale if that is below the highest dropped one. A sender
// that is still waiting renews the serial, and its receipt, which it has not settled, cannot have been dropped.

const (
	maxSettled   = 64   // receipts that are kept so that offers are rarely stale
	maxUnsettled = 1024 // beyond, those of senders that do not last are dropped, and then offers have to wait

	// inboundSeconds is how long a player who has not followed a transfer is led to it.
	inboundSeconds = 5 * 60
)

// Errors of Review.
var (
	// ErrCrowded means that the offer has to be repeated later.
	ErrCrowded = errors.New("too many transfers are arriving")
	// ErrStale means that the offer has to be repeated with a serial of now.
	ErrStale = errors.New("the offer is too old")
	// ErrForgotten wraps game.ErrCallUnknown.
	ErrForgotten = fmt.Errorf("%w: the match no longer knows whether it has accepted the transfer", game.ErrCallUnknown)
)

type receipt struct {
	key, refusal     string
	serial           uint32
	lasting, settled bool
}

// inbound is a player who has been seated by a transfer, and has not connected yet.
type inbound struct {
	Traveler
	from game.Origin // without its Name
	tick uint32
}

// arrivals is the state of a receiver. It is saved only once there has been an offer.
type arrivals struct {
	serial    uint32 // of the newest receipt
	stale     uint32 // the highest serial of a receipt that was dropped
	forgotten uint32 // and of one that was dropped unsettled
	receipts  []receipt
	inbound   []inbound
}

// Inbound is a player who is on the way from another match.
type Inbound struct {
	Traveler
	From   game.Origin // without its Name
	Seated bool        // false while their save is being loaded
}

func (a *arrivals) find(key string) *receipt {
	if i := slices.IndexFunc(a.receipts, func(r receipt) bool { return r.key == key }); i >= 0 {
		return &a.receipts[i]
	}
	return nil
}

// outdate raises the serial of a receipt above that of an offer.
func (a *arrivals) outdate(r *receipt, offer uint32) {
	r.serial = max(r.serial, offer+1)
	a.serial = max(a.serial, r.serial)
}

func (a *arrivals) count(f func(receipt) bool) (n int) {
	for _, r := range a.receipts {
		if f(r) {
			n++
		}
	}
	return n
}

// trim drops the oldest receipts that are beyond their bounds.
func (a *arrivals) trim() {
	settled := a.count(func(r receipt) bool { return r.settled })
	unsettled := len(a.receipts) - settled
	a.receipts = slices.DeleteFunc(a.receipts, func(r receipt) bool {
		switch {
		case r.settled && settled > maxSettled:
			settled--
		case !r.settled && !r.lasting && unsettled > maxUnsettled:
			unsettled, a.forgotten = unsettled-1, max(a.forgotten, r.serial)
		default:
			return false
		}
		a.stale = max(a.stale, r.serial)
		return true
	})
}

// Review returns how an offer was answered before, if it is known: with a refusal, or "". For a new one, the errors are
// ErrForgotten, ErrStale and ErrCrowded.
func (s *State) Review(x *Transfer) (known bool, refusal string, err error) {
	a := &s.arrivals
	if r := a.find(x.Target.Key); r != nil {
		return true, r.refusal, nil
	}
	switch {
	case !x.Lasting && x.Oldest < a.forgotten:
		err = ErrForgotten
	case x.Target.Serial < a.stale:
		err = ErrStale
	case s.crowded(StageArrive) || a.count(func(r receipt) bool { return r.lasting && !r.settled }) >= maxUnsettled:
		err = ErrCrowded
	}
	return false, "", err
}

// OfferEvent returns the journal.EventOffer that answers an offer with a refusal, or accepts it. With seated, its
// players join in the same record.
func OfferEvent(x Transfer, refusal string, seated bool) journal.Event {
	x.refusal = refusal
	e := journal.Event{Kind: journal.EventOffer, Data: x.Append(nil)}
	if seated {
		e.Number = 1
	}
	return e
}

// Offer applies a journal.EventOffer. The error is about a malformed one.
func (s *State) Offer(f Facts, e *journal.Event) (Effects, error) {
	x, err := ParseTransfer(e.Data)
	if err != nil {
		return 0, fmt.Errorf("tick %d: %w", f.Tick, err)
	}
	a := &s.arrivals
	if known := a.find(x.Target.Key); known != nil {
		a.outdate(known, x.Target.Serial)
		return Changed | Sync, nil
	}
	r := receipt{key: x.Target.Key, refusal: x.refusal, serial: a.serial + 1, lasting: x.Lasting}
	a.outdate(&r, x.Target.Serial)
	a.receipts = append(a.receipts, r)
	if x.refusal != "" {
		return Changed | Sync, nil
	}
	x.Stage = StageArrive
	effects := s.add(f, x.call())
	if e.Number == 1 {
		s.calls[len(s.calls)-1].status = callReplied
	}
	for _, p := range x.Players {
		a.dropInbound(p.ID)
		a.inbound = append(a.inbound, inbound{p, game.Origin{Match: x.From.Match, Game: x.From.Game}, f.Tick})
	}
	return effects, nil
}

func (a *arrivals) dropInbound(id string) {
	a.inbound = slices.DeleteFunc(a.inbound, func(in inbound) bool { return in.ID == id })
}

// Settle applies a journal.EventSettle.
func (s *State) Settle(e *journal.Event) Effects {
	r := s.arrivals.find(string(e.Data))
	if r == nil {
		return 0
	}
	r.settled = true
	s.arrivals.outdate(r, e.Number)
	return Changed
}

// An Acceptance is an offer that a tick has accepted, and can still take back.
type Acceptance struct {
	Transfer
	ID cause.ID // of its arrival
}

// Acceptances returns those of a tick.
func (s *State) Acceptances(tick uint32) (list []Acceptance) {
	for i := range s.calls {
		if call := &s.calls[i]; call.Tick == tick && StageOf(&call.Call) == StageArrive {
			if x, _ := ParseTransfer(call.Request); s.arrivals.find(x.Target.Key) != nil {
				list = append(list, Acceptance{x, call.id()})
			}
		}
	}
	return list
}

// TakeBack refuses one of the Acceptances of a tick, which the game cannot handle. So its sender keeps the data.
func (s *State) TakeBack(tick uint32, x Acceptance) {
	a := &s.arrivals
	s.calls = slices.DeleteFunc(s.calls, func(c Call) bool { return c.Tick == tick && c.id() == x.ID })
	a.find(x.Target.Key).refusal = calls.RefusedFailed
	a.inbound = slices.DeleteFunc(a.inbound, func(in inbound) bool {
		return in.tick == tick && slices.Contains(x.Players, in.Traveler)
	})
}

// Refusal returns why the offer with a key was refused, or "".
func (s *State) Refusal(key string) string {
	if r := s.arrivals.find(key); r != nil {
		return r.refusal
	}
	return ""
}

// Halt is for a world that has failed, and removes all its players. If it has saves, the arrivals that have seated
// people wait again, to do so when the game runs.
func (s *State) Halt(saves bool) (effects Effects) {
	s.arrivals.inbound = nil
	for i := range s.calls {
		if call := &s.calls[i]; saves && StageOf(&call.Call) == StageArrive && call.answered() {
			if x, _ := ParseTransfer(call.Request); HasPeople(&x) {
				call.reopen()
				effects = Changed
			}
		}
	}
	return effects
}

// Arriving returns the ids of the players for whom seats are reserved.
func (s *State) Arriving() (ids []string) {
	for i := range s.calls {
		if call := &s.calls[i]; StageOf(&call.Call) == StageArrive && !call.answered() {
			x, _ := ParseTransfer(call.Request)
			for _, p := range x.Players {
				ids = append(ids, p.ID)
			}
		}
	}
	return ids
}

// Serial returns that of the newest receipt, or 0 if there has never been an offer; see Target.
func (s *State) Serial() uint32 { return s.arrivals.serial }

// Unsettled returns the keys of the calls in StageArrive whose senders may still have to store saves.
func (s *State) Unsettled() (keys []string) {
	for i := range s.calls {
		if call := &s.calls[i].Call; StageOf(call) == StageArrive {
			x, _ := ParseTransfer(call.Request)
			if r := s.arrivals.find(x.Target.Key); r != nil && !r.settled {
				keys = append(keys, r.key)
			}
		}
	}
	return keys
}

// HasInbound reports whether any player of a transfer has not connected yet.
func (s *State) HasInbound() bool { return len(s.arrivals.inbound) > 0 }

// Inbound returns those players, without Seated.
func (s *State) Inbound() (list []Inbound) {
	for _, in := range s.arrivals.inbound {
		list = append(list, Inbound{Traveler: in.Traveler, From: in.from})
	}
	return list
}

// ExpireInbound forgets those of Inbound who have connected, have left, or have not followed for too long. present are
// the ones whom the match has.
func (s *State) ExpireInbound(f Facts, present []game.Player) {
	arriving := s.Arriving()
	s.arrivals.inbound = slices.DeleteFunc(s.arrivals.inbound, func(in inbound) bool {
		i := slices.IndexFunc(present, func(p game.Player) bool { return p.ID == in.ID })
		return !slices.Contains(arriving, in.ID) &&
			(i < 0 || present[i].Online && in.tick < f.Tick || f.Tick-in.tick >= f.seconds(inboundSeconds))
	})
}
