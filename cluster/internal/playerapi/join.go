package playerapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/netcode/token"
)

// askJoin is the body of POST /v1/join.
type askJoin struct {
	Match string `json:"match_id"`
	Name  string `json:"name"` // shown to others; default: the guest's
}

// joinMatch answers POST /v1/join: a place in a match that the player knows by its id, from an invite link or from before.
func (a *API) joinMatch(w http.ResponseWriter, r *http.Request) {
	var asked askJoin
	if !admin.Read(w, r, MaxBody, true, &asked) {
		return
	}
	if asked.Match == "" {
		admin.Problem(w, http.StatusBadRequest, "match_id is missing")
		return
	}
	if _, err := a.playURL(r); err != nil {
		admin.Problem(w, http.StatusBadRequest, err.Error())
		return
	}
	g, ok := a.identify(w, r, asked.Name)
	if !ok {
		return
	}
	owner, err := a.admitted(r.Context(), askAdmit{asked.Match, g.ID})
	if err != nil {
		a.unavailable(w, err)
		return
	}
	a.answerPlace(w, r, owner, g, token.Player{Match: asked.Match})
}

// askAdmit asks the owner of a match whether a player may join it.
type askAdmit struct {
	Match  string `json:"match"`
	Player string `json:"player"`
}

// admitted returns the node that plays a match if the player may join it, wherever it is by now.
func (a *API) admitted(ctx context.Context, in askAdmit) (owner string, err error) {
	ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
	defer cancel()
	for {
		rec, err := a.router.Running(ctx, in.Match)
		if err != nil {
			return "", err
		}
		owner, _ := a.router.PlayedOn(rec)
		_, err = peers.Call[peers.Nothing](ctx, a.peers, owner, "admit", in)
		if !errors.Is(err, admin.ErrMoved) {
			return owner, err
		}
		select {
		case <-ctx.Done():
			return "", err
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// handleAdmit says whether a player may join a match of this node: one who has a seat there always, others where quickplay may send them and there is room.
func (a *API) handleAdmit(_ context.Context, _ string, in askAdmit) (peers.Nothing, error) {
	m, err := a.host.Find(in.Match)
	if err != nil {
		return peers.Nothing{}, err
	}
	switch i := m.Info(); {
	case m.Moved():
		err = admin.ErrMoved
	case i.Outcome != 0:
		err = admin.ErrOver
	case slices.Contains(i.Present, in.Player):
	case slices.Contains(i.Removed, in.Player):
		err = admin.ErrRemoved
	case i.Locked:
		err = admin.ErrLocked
	case !m.Open():
		err = admin.ErrClosed
	case i.Taken >= i.Seats:
		err = admin.ErrMatchFull
	}
	return peers.Nothing{}, err
}
