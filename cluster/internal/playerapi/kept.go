package playerapi

import (
	"context"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/peers"
)

// askKept asks a node for the open match of a game in which a player has a seat.
type askKept struct {
	Game   string `json:"game"`
	Player string `json:"player"`
}

type gotKept struct {
	Match string `json:"match,omitempty"` // "": none
}

// keptSeat returns the open match in which a player has a seat already: who loads a page anew goes back there. "" if there is none.
func (a *API) keptSeat(ctx context.Context, in askKept) (match string, rec directory.Record) {
	all, _ := peers.CallAll[gotKept](ctx, a.peers, "kept", in) // a node that does not answer cannot take the player back either
	asleep, _ := a.host.SeatedAsleep(ctx, host.Anywhere, in.Player)
	all = append(all, gotKept{openMatch(asleep, in.Game)})
	for _, got := range all {
		if got.Match == "" {
			continue
		}
		if rec, err := a.router.Running(ctx, got.Match); err == nil {
			return got.Match, rec
		}
	}
	return "", rec
}

// openMatch returns the id of the last open match of a game in a list, or "".
func openMatch(list []admin.Match, game string) (id string) {
	for _, m := range list {
		if m.Labels[host.OpenLabel] == "true" && m.Game == game {
			id = m.ID
		}
	}
	return id
}

func (a *API) handleKept(ctx context.Context, _ string, in askKept) (got gotKept, err error) {
	asleep, _ := a.host.SeatedAsleep(ctx, host.ThisNode, in.Player)
	got.Match = openMatch(asleep, in.Game)
	for _, m := range a.host.Seated(in.Player) {
		if i := m.Info(); m.Open() && i.Game == in.Game && i.Outcome == 0 {
			got.Match = m.ID()
		}
	}
	return got, nil
}
