package host

import (
	"cmp"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// seatHold returns for how long a match holds the seat of a disconnected player.
func (h *Host) seatHold(def game.Def, spec vocab.MatchSpec) time.Duration {
	if seconds := cmp.Or(spec.SeatHoldSeconds, def.SeatHold); seconds > 0 {
		return time.Duration(seconds) * time.Second
	}
	return h.cfg.SeatHold
}

// unfinished lets the players of a match that did not finish look up its outcome. It is nil without players.
func unfinished(roster []loop.Participant, hold time.Duration) *netcode.Ending {
	if len(roster) == 0 {
		return nil
	}
	e := &netcode.Ending{Until: time.Now().Add(hold).UTC()}
	for _, p := range roster {
		e.Seats = append(e.Seats, netcode.EndedSeat{ID: p.ID, Team: p.Team})
	}
	return e
}
