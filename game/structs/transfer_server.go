//go:build !wasip1

package structs

import (
	"errors"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
)

func (t *Tick) transfer(x game.Transfer, data any) {
	var err error
	room := game.MaxTransferData - len(x.To.Settings)
	if x.Data, err = t.encode(data, room); err != nil { // it could not be given back either
		panic("structs: the data of a transfer must be valid as JSON: " + err.Error())
	}
	if calls.HasData(x.Data) {
		t.match.noteSent(game.Grant{})
	}
	if err = t.Tick.Transfer(x); err != nil {
		reason := strings.TrimPrefix(err.Error(), game.ErrCallRefused.Error()+": ")
		t.deferred.Refused = append(t.deferred.Refused, t.match.newTransferRefusal(x, reason))
	}
}

// tellTravelers tells the players of a failed transfer why they stay, when no handler does.
func (m *match) tellTravelers(u *unhandled) {
	if u.err == nil || u.waited || len(u.Transfer.Players) == 0 || !m.amended(behavior.TransferErrors) {
		return
	}
	for _, player := range u.Transfer.Players {
		m.reply(player, "", false, nil, errors.New(game.TransferResult{Err: u.err}.Reason()))
	}
}

// RandomArrival returns the data of a transfer that the game accepts, with random values, or nil. Package gametest
// sends these.
func (m *match) RandomArrival(kind string, r *game.Rand) []byte {
	if h := m.handler(onArrival, kind); h != nil {
		return h.randomJSON(h.argument, r)
	}
	return nil
}

// departs is cause.Calls.Departs. Such a player must not wait for a service.
func (m *match) departs(player uint32) bool {
	r := m.recorder()
	return r != nil && m.has(behavior.StayingBuyers) && r.Calls.Departs(player)
}
