package gametest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/structs"
)

// Transfer implements game.Host, with the limits of a server. The transfer waits in Transfers.
func (s *Sim) Transfer(x game.Transfer) error {
	err := calls.AdmitTransfer(&x, func(number uint32) (p game.Player, moving bool) {
		if seated := s.Player(number); seated != nil {
			p = *seated
		}
		return p, slices.ContainsFunc(s.Transfers, func(x game.Transfer) bool {
			return slices.Contains(x.Players, number)
		})
	})
	size := 0
	for _, other := range s.Transfers {
		size += len(other.Data) + len(other.To.Settings)
	}
	switch {
	case s.closing:
		err = errors.New(calls.RefusedOver)
	case len(s.Transfers) >= game.MaxPendingCalls || size >= calls.MaxTransferBytes:
		err = calls.TooManyTransfers()
	}
	if err != nil {
		return fmt.Errorf("%w: %w", game.ErrCallRefused, err)
	}
	x.Players, x.Data, x.To.Settings = slices.Clone(x.Players), slices.Clone(x.Data), slices.Clone(x.To.Settings)
	s.Transfers, s.transferNumbers = append(s.Transfers, x), append(s.transferNumbers, s.called)
	s.called++
	return nil
}

// Settle removes Transfers[i], and queues its outcome for the next tick. If err is nil, its players leave. Otherwise
// err should wrap game.ErrCallRefused or game.ErrCallUnknown.
func (s *Sim) Settle(i int, err error) {
	r := game.TransferResult{Transfer: s.Transfers[i]}
	if err != nil {
		r.Err = calls.Flatten(err)
	} else {
		s.finishLeaves() // which come first on a server
		for _, player := range r.Players {
			s.remove(player)
		}
	}
	if len(s.transferNumbers) == len(s.Transfers) { // unless the test has changed Transfers
		s.transferNumbers = slices.Delete(s.transferNumbers, i, i+1)
	}
	s.transferred, s.Transfers = append(s.transferred, r), slices.Delete(s.Transfers, i, i+1)
}

// Arrive queues a transfer from another match for the next tick, and returns the numbers of its players. a.Players is
// ignored. Those whose IDs have no seat here join. As on a server, they are offline during that tick, and the game gets
// their [game.EventReturn] in the next. That is left out for one whose own events, such as a command, are queued.
func (s *Sim) Arrive(a game.Arrival, players ...game.Player) []uint32 {
	a.Players = nil
	for _, p := range players {
		number := s.numberOf(p.ID)
		if number == 0 {
			number = s.Join(p)
			s.travelers = append(s.travelers, number)
		}
		a.Players = append(a.Players, number)
	}
	s.arrivals = append(s.arrivals, a)
	return a.Players
}

// seatTravelers takes those offline who arrive in this tick, unless the test has taken charge of their connection.
func (s *Sim) seatTravelers() {
	for _, number := range s.travelers {
		own := func(e game.Event) bool { return e.Player == number }
		i, join := s.index(number), slices.IndexFunc(s.events, own)
		if i >= 0 && s.Players[i].Online && !slices.ContainsFunc(s.events[join+1:], own) {
			s.seats[i].connects = true
			s.Players[i].Online = false
			s.events = slices.Insert(s.events, join+1, game.Event{Kind: game.EventDrop, Player: number})
			s.noteEvent(game.EventDrop, s.Players[i], s.Tick)
		}
	}
	s.travelers = nil
}

func (s *Sim) connectTravelers() {
	for i := range s.seats {
		if s.seats[i].connects {
			s.seats[i].connects = false
			s.Reload(s.Players[i].Number)
		}
	}
}

// numberOf returns 0 if no player has the id.
func (s *Sim) numberOf(id string) uint32 {
	if i := slices.IndexFunc(s.Players, func(p game.Player) bool { return p.ID == id }); i >= 0 && id != "" {
		return s.Players[i].Number
	}
	return 0
}

// transfer lets the driver settle a pending transfer now and then, and makes up arrivals.
func (d *driver) transfer(s *Sim) {
	if len(s.Transfers) > 0 && d.rand.Chance(1, 4) {
		outcomes := []error{nil, nil, game.ErrCallRefused, game.ErrCallUnknown}
		d.do(s, act{kind: actSettle, call: d.rand.IntN(len(s.Transfers)), err: outcomes[d.rand.IntN(len(outcomes))]})
	}
	if kinds := s.Def.Arrivals; len(kinds) > 0 && d.rand.Chance(1, 40) {
		a := act{kind: actArrive, method: kinds[d.rand.IntN(len(kinds))], data: d.garbage(200)}
		if typed, ok := structs.Inspect(s.Match); ok {
			a.data = typed.RandomArrival(a.method, d.rand)
		}
		if len(s.Players) < s.Setup.Seats && d.rand.Chance(1, 2) {
			a.join = game.Player{Name: "traveler", ID: fmt.Sprint("player-", s.numbers+1)}
		}
		d.do(s, a)
	}
}
