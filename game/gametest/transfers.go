package gametest

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// Settle removes Transfers[i], and queues its outcome for the next tick. If err is nil, its players leave. Otherwise
// err should wrap game.ErrCallRefused or game.ErrCallUnknown.
func (s *Sim) Settle(i int, err error) {
	s.edited().Settle(s.transfers[i], err)
	s.Transfers, s.transfers = slices.Delete(s.Transfers, i, i+1), slices.Delete(s.transfers, i, i+1)
	s.showPlayers()
}

// Arrive queues a transfer from another match for the next tick, and returns the numbers of its players. a.Players is
// ignored. Those whose IDs have no seat here join, and one without an ID gets one. As on a server, they are offline
// during that tick, and the game gets their [game.EventReturn] in the next. That is left out for one whose own events,
// such as a command, are queued.
func (s *Sim) Arrive(a game.Arrival, players ...game.Player) (numbers []uint32) {
	x := loop.Transfer{Kind: a.Kind, From: a.From, Data: a.Data}
	var newcomers []uint32
	for _, p := range players {
		if p.ID == "" {
			p.ID = fmt.Sprint("traveler-", s.nextNumber())
		}
		number := s.numberOf(p.ID)
		if number == 0 {
			number = s.Join(p)
			newcomers = append(newcomers, number)
		}
		numbers, x.Players = append(numbers, number), append(x.Players, loop.Traveler{ID: p.ID})
	}
	s.edited().Arrive(x, newcomers)
	return numbers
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
			a.join = game.Player{Name: "traveler", ID: fmt.Sprint("player-", s.nextNumber())}
		}
		d.do(s, a)
	}
}
