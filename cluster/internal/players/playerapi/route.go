package playerapi

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/lockout"
	"github.com/overtime-server/overtime/cluster/internal/players/worlds"
	"github.com/overtime-server/overtime/netcode"
)

type routeQuery struct {
	Match string `query:"match" doc:"id of the match"`
}

// route answers GET /v1/route: where a match is played.
func (a *API) route(r *http.Request, in routeQuery) (out routeResponse, err error) {
	// Only unknown matches and stored worlds count against the rate limit, because nodes and the store are asked.
	if rec, known := a.router.Record(in.Match); !known || !rec.Live() && worlds.Is(in.Match) {
		if refusal := a.limits.request(a.caller(r), r); refusal != nil {
			return out, refusal
		}
	}
	if err := a.cfg.Worlds.MayWake(r.Context(), in.Match); err != nil {
		return out, err
	}
	rec, err := a.router.Running(r.Context(), in.Match)
	if err != nil {
		return out, err
	}
	owner, next := a.router.PlayedOn(rec)
	if out.URL, err = a.playersURL(owner, r); err != nil {
		return out, httpapi.Invalid("%v", err)
	}
	if out.Epoch = rec.Since; next != "" {
		out.Standby, _ = a.playersURL(next, r) // the same request named a host just now
	}
	return out, nil
}

type routeResponse struct {
	URL     string `json:"url"`
	Standby string `json:"standby_url"`
	Epoch   uint32 `json:"epoch"`
}

// playersURL is where players of a node's matches connect, for whoever made a request to this one.
func (a *API) playersURL(node string, r *http.Request) (string, error) {
	if node != a.peers.ID() {
		if x, ok := a.peers.Node(node); ok && x.Meta.URL != "" {
			return x.Meta.URL, nil
		}
	}
	if url := a.ToldURL(); url != "" {
		return url, nil
	}
	return address.OfRequest(r)
}

// ToldURL is where players connect who come to this node; "" where that is known from their request only. What the operator says always counts,
// also where players come through any node.
func (a *API) ToldURL() string { return cmp.Or(a.peers.Meta().URL, a.cfg.Public) }

// playURL is where whoever made a request connects to this node.
func (a *API) playURL(r *http.Request) (string, error) { return a.playersURL(a.peers.ID(), r) }

// Route is netcode.Config.Route: where a match is that is not here, see routing.Router.Route.
func (a *API) Route(ctx context.Context, match string, epoch uint32) (netcode.Route, error) {
	node, err := a.router.Route(ctx, match, epoch)
	switch {
	case errors.Is(err, vocab.ErrNotFound):
		return netcode.Route{}, netcode.ErrUnknownMatch
	case lockout.Of(err) == lockout.WorldFailed:
		return netcode.Route{}, netcode.ErrFailed
	case lockout.Of(err) == lockout.Unloadable:
		return netcode.Route{}, netcode.ErrUnloadable
	case err != nil:
		return netcode.Route{}, netcode.ErrBusy
	case node == a.peers.ID():
		return netcode.Route{Here: true}, nil
	}
	return a.wayTo(node)
}

// wayTo is how players get to another node.
func (a *API) wayTo(node string) (netcode.Route, error) {
	x, ok := a.peers.Node(node)
	if !ok {
		return netcode.Route{}, netcode.ErrBusy
	}
	url := a.peers.DirectURL(node)
	if a.cfg.Proxy {
		url = ""
	}
	return netcode.Route{URL: url, Dial: func(ctx context.Context) (net.Conn, error) {
		t, err := a.peers.Links().TLSFor(node)
		if err != nil {
			return nil, err
		}
		c, err := a.cfg.Dial(ctx, "tcp", x.Meta.Link)
		if err != nil {
			return nil, err
		}
		secured := tls.Client(c, t)
		if err := secured.HandshakeContext(ctx); err != nil {
			_ = c.Close()
			return nil, err
		}
		return secured, nil
	}}, nil
}
