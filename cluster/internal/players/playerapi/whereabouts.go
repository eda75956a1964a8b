package playerapi

import (
	"context"
	"net/http"
	"slices"
	"sync"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
)

// whereabouts returns where the player of a request is. The first call asks other nodes.
type whereabouts func() *host.Whereabouts

// whereabouts prepares the one question of a request, to which it adds the player's transfers.
func (a *API) whereabouts(r *http.Request, q host.PlayerQuery) whereabouts {
	return sync.OnceValue(func() *host.Whereabouts {
		if _, known := bearerToken(r); !known { // new guests have been nowhere
			return &host.Whereabouts{}
		}
		q.Inbound = a.cfg.Worlds.Transfers()
		if a.cfg.Progress != nil {
			q.StoreTimeout = a.cfg.Progress.DB.BriefTimeout()
		}
		return new(a.host.Whereabouts(r.Context(), q))
	})
}

// onward returns the match to which a transfer has taken a player who has not followed it, if wanted accepts that.
func (a *API) onward(ctx context.Context, where whereabouts, wanted func(host.Arrival) bool) (directory.Record, bool) {
	if !a.cfg.Worlds.Transfers() {
		return directory.Record{}, false
	}
	i := slices.IndexFunc(where().Inbound, wanted)
	if i < 0 {
		return directory.Record{}, false
	}
	rec, err := a.router.Running(ctx, where().Inbound[i].Match)
	return rec, err == nil
}

// from selects the transfers from a match.
func from(match string) func(host.Arrival) bool {
	return func(to host.Arrival) bool { return to.From.Match == match }
}

// listOwn answers a query whose result the player gets as a list. That is partial unless the store has confirmed the
// player's ids, so it waits longer for the store than a request that leads into a match.
func (a *API) listOwn(r *http.Request, q host.PlayerQuery) host.Whereabouts {
	err := a.cfg.Players.Load(r.Context(), q.Player)
	where := a.host.Whereabouts(r.Context(), q)
	where.Partial = where.Partial || err != nil
	return where
}
