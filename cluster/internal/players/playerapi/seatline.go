package playerapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/game"
)

// This file has what join and enter share: their players wait in line for a seat in one particular match.

// attempt is one try for a seat, as the line sees it.
type attempt struct {
	host.Standing
	behind bool // see askAdmit
}

func mayWait(r *http.Request) bool { return r.URL.Query().Get("line") != "" }

// lineKey stands for a match in a lobby.Need. That of a world is known before it is woken.
func lineKey(match string) string {
	if worlds.Is(match) {
		return names.PrefixOf(match)
	}
	return match
}

// forOneMatch marks the errors after which a player waits for a seat in this match, without holding up anybody else.
func forOneMatch(err error) error {
	if errors.Is(err, vocab.ErrFull) || errors.Is(err, peers.ErrWorldLine) {
		return nodeFull{err}
	}
	return err
}

// throughOutage is for the error of somebody who is in a world's line. While the world moves or fails over, they
// wait on. Otherwise all would be sent away to retry, and the seat would go to whoever is back first.
func throughOutage(err error) error {
	away := errors.Is(err, vocab.ErrUnreachable) || errors.Is(err, vocab.ErrMoved) ||
		errors.Is(err, context.DeadlineExceeded)
	if away && lockout.Of(err) == lockout.Unavailable && !outcomeOf(err).Refused() {
		return nodeFull{err}
	}
	return err
}

// offerLine adds the cause peers.ErrWorldLine to the refusal of a full world that has a line.
func offerLine(m *host.Match, err error) error {
	full := errors.Is(err, vocab.ErrMatchFull) || errors.Is(err, game.ErrWorldFull)
	if full && m.Config().World && m.Config().Game.WorldLine {
		return peers.Because(err, peers.ErrWorldLine)
	}
	return err
}

// heldIn reports whether a player has a seat in the world with a lineKey. It does not wake that.
func (a *API) heldIn(r *http.Request, player, key string) bool {
	where := a.whereabouts(r, host.PlayerQuery{Player: player, Seats: true})
	return slices.ContainsFunc(where().Seats, func(s host.Seat) bool { return lineKey(s.Match) == key })
}

// needIn returns what a player waits for who wants a seat in a match. Its Fills says whether that is known to run.
func (a *API) needIn(match string) lobby.Need {
	if rec, ok := a.cfg.Worlds.Running(match); ok {
		return lobby.NeedSeatIn(lineKey(match), a.peers.RegionOf(rec.Owner), worlds.Is(match))
	}
	rec, _ := a.router.Record(match)
	return lobby.NeedWake(lineKey(match), []string{a.peers.RegionOf(cmp.Or(rec.Owner, a.peers.ID()))})
}
