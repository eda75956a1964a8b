package host

import (
	"cmp"
	"context"

	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/results"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
)

// Nodes of v0.4.0 have a method for each part of a PlayerQuery. This file serves and calls those, for as long as such
// nodes may be in the cluster.

type seatedResponse struct {
	Seat
	Code string `json:"code,omitempty"` // of a room
}

type keptRequest struct {
	Game   string `json:"game"`
	Player string `json:"player"`
}

type keptResponse struct {
	Match string `json:"match,omitempty"` // an open one of the game
}

type endedRequest struct {
	Player string `json:"player"`
	EndingsQuery
}

type endedResponse struct {
	Results []results.Own `json:"results"`
	More    bool          `json:"more,omitempty"`
}

func (h *Host) legacyMethods() map[string]peers.Method {
	return map[string]peers.Method{
		"seated": peers.Handle(func(ctx context.Context, from, player string) (list []seatedResponse, _ error) {
			got, err := h.handlePlayer(ctx, from, PlayerQuery{Player: player, Seats: true})
			for _, seat := range got.Seats {
				list = append(list, seatedResponse{seat, rooms.Code(seat.Match)})
			}
			return list, err
		}),
		"kept": peers.Handle(func(ctx context.Context, from string, in keptRequest) (keptResponse, error) {
			got, err := h.handlePlayer(ctx, from, PlayerQuery{Player: in.Player, Seats: true})
			return keptResponse{cmp.Or(got.OpenSeats(in.Game)...)}, err
		}),
		"transfer_inbound": peers.Handle(func(_ context.Context, _ string, ids []string) ([]Arrival, error) {
			return h.inbound(ids), nil
		}),
		"ended": peers.Handle(func(_ context.Context, _ string, in endedRequest) (endedResponse, error) {
			list, more := h.endings(h.cfg.Players.IDs(in.Player), &in.EndingsQuery)
			return endedResponse{list, more}, nil
		}),
	}
}

func (h *Host) askLegacy(ctx context.Context, node string, q PlayerQuery) (out Whereabouts, err error) {
	p := h.cfg.Peers
	if q.Seats {
		out.Seats, err = peers.Call[[]Seat](ctx, p, node, "seated", q.Player)
	}
	open := map[string]string{} // by game
	for i := 0; i < len(out.Seats) && err == nil; i++ {
		seat := &out.Seats[i]
		if _, asked := open[seat.Game]; !asked {
			var kept keptResponse
			kept, err = peers.Call[keptResponse](ctx, p, node, "kept", keptRequest{seat.Game, q.Player})
			open[seat.Game] = kept.Match
		}
		seat.Open = seat.Match == open[seat.Game]
	}
	if q.Inbound && err == nil {
		out.Inbound, err = peers.Call[[]Arrival](ctx, p, node, "transfer_inbound", h.cfg.Players.IDs(q.Player))
	}
	if q.Endings != nil && err == nil {
		var ended endedResponse
		ended, err = peers.Call[endedResponse](ctx, p, node, "ended", endedRequest{q.Player, *q.Endings})
		out.Endings, out.Partial = ended.Results, ended.More
	}
	return out, err
}
