package routing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/place"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	askFirst    = 100 * time.Millisecond // the nodes that would know a match best
	askAll      = 200 * time.Millisecond // all others
	askedFirst  = 3                      // how many are asked first
	maxSearches = 64                     // that are on their way at a time
)

// whereRequest asks where a match is, or was.
type whereRequest struct {
	Match string `json:"match"`
}

type whereResponse struct {
	Record []byte `json:"record,omitempty"` // directory.Append, if the node has a record
	Result bool   `json:"result,omitempty"` // the match is over and the node has its result
	Coming bool   `json:"coming,omitempty"` // the node is having it made, or keeps room for it
	Unsure bool   `json:"unsure,omitempty"` // the node does not see most of the cluster: that it knows nothing says nothing
}

func (r *Router) handleWhere(_ context.Context, _ string, in whereRequest) (got whereResponse, err error) {
	if rec, ok := r.dir.Get(in.Match); ok {
		got.Record = directory.Append(nil, rec)
	}
	got.Result = r.cfg.Local.HasResult(in.Match)
	got.Coming = r.cfg.Local.Coming(in.Match)
	got.Unsure = r.peers.Isolated()
	return got, nil
}

// Location is what is known of a match.
type Location struct {
	Record directory.Record // Match is "" if there is none
	Result string           // node that has the result of a match that is over; "" if none is known
}

// Node is where the match is, or its result.
func (l *Location) Node() string {
	if l.Result != "" {
		return l.Result
	}
	return l.Record.Owner
}

// Find returns what is known of a match, here or elsewhere, within askFirst and askAll. Errors: admin.ErrNotFound if no node
// knows it; admin.ErrUnreachable if too many searches are on their way, if so many nodes are out of reach that one of them may know it, or if
// this node has just started.
func (r *Router) Find(ctx context.Context, match string) (Location, error) {
	l, err := r.Search(ctx, match)
	restarting := r.cfg.Restarting != nil && r.cfg.Restarting()
	if errors.Is(err, admin.ErrNotFound) && token.ValidID(match) && (r.peers.Isolated() || r.fresh() || restarting) {
		err = peers.Unavailable("too few nodes are reachable to tell whether the match exists")
	}
	return l, err
}

// Running finds the record of a match that is running. Errors are those of Find.
func (r *Router) Running(ctx context.Context, match string) (directory.Record, error) {
	l, err := r.Find(ctx, match)
	if err == nil && !l.Record.Live() || err == nil && l.Record.Match == "" {
		err = admin.ErrNotFound
	}
	return l.Record, err
}

// Owner returns the node to ask about a match, running or over; "" is this one. It implements a method of admin.Node.
func (r *Router) Owner(ctx context.Context, match string) (string, error) {
	if r.cfg.Local.Runs(match, 0) {
		return "", nil
	}
	l, err := r.Find(ctx, match)
	switch node := l.Node(); {
	case err != nil:
		return "", err
	case node == r.self:
		return "", nil
	case l.Record.State == directory.Lost:
		return "", fmt.Errorf("%w: its node has failed", admin.ErrNotFound)
	default:
		return node, nil
	}
}

// Search is Find, but trusts that there is no match that no node knows, also where this one is isolated.
func (r *Router) Search(ctx context.Context, match string) (l Location, err error) {
	if !token.ValidID(match) {
		return l, admin.ErrNotFound
	}
	if r.cfg.Wanted != nil {
		if err := r.cfg.Wanted(ctx, match); err != nil {
			return l, err
		}
	}
	if r.cfg.Local.HasResult(match) {
		l.Result = r.self
	}
	if rec, ok := r.dir.Get(match); ok {
		l.Record = rec
		if rec.State != directory.Ended || l.Result != "" || r.peers.Status(rec.Owner) < peers.Dead {
			return l, nil
		}
		l.Result = r.findResult(ctx, match)
		return l, nil
	}
	if l.Result != "" {
		return l, nil
	}
	others := r.peers.Others()
	if len(others) == 0 {
		return l, admin.ErrNotFound
	}
	select {
	case r.slots <- struct{}{}:
		defer func() { <-r.slots }()
	default:
		return l, peers.Unavailable("too many match lookups are in progress")
	}
	ranked := place.Rendezvous(match, others)
	first := min(askedFirst, len(ranked))
	l, silent, found := r.askWhere(ctx, match, ranked[:first], askFirst)
	if !found && len(ranked) > first {
		more := 0
		l, more, found = r.askWhere(ctx, match, ranked[first:], askAll)
		silent += more
	}
	switch {
	case found:
		return l, nil
	case 2*silent > len(ranked): // of all: one of those asked last may be the only one of them
		return l, peers.Unavailable("most of the nodes that could know the match are not responding")
	}
	return l, admin.ErrNotFound
}

// askWhere asks some nodes at once and returns the first that knows something; else how many of them did not answer, or could not say.
func (r *Router) askWhere(ctx context.Context, match string, nodes []string, limit time.Duration) (l Location, silent int, found bool) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	type reply struct {
		node string
		got  whereResponse
		err  error
	}
	replies := make(chan reply, len(nodes))
	for _, node := range nodes {
		go func() { // ends with ctx
			got, err := peers.Call[whereResponse](ctx, r.peers, node, "where", whereRequest{match})
			replies <- reply{node, got, err}
		}()
	}
	for range nodes {
		x := <-replies
		if x.err != nil {
			silent++
			continue
		}
		recs, err := directory.Parse(x.got.Record)
		if err == nil && len(recs) == 1 {
			r.Learn(recs)
			return Location{Record: recs[0]}, 0, true
		}
		if x.got.Result {
			return Location{Result: x.node}, 0, true
		}
		if x.got.Unsure {
			silent++
		}
	}
	return Location{}, silent, false
}

// HasResult says whether a node has the result of a match that is over.
func (r *Router) HasResult(ctx context.Context, node, match string) (bool, error) {
	got, err := peers.Call[whereResponse](ctx, r.peers, node, "where", whereRequest{match})
	return got.Result, err
}

// findResult returns a node that has the result of a match whose own node is gone; "" if none says so.
func (r *Router) findResult(ctx context.Context, match string) string {
	ctx, cancel := context.WithTimeout(ctx, askAll)
	defer cancel()
	others := r.peers.Others()
	found := make(chan string, len(others))
	for _, node := range others {
		go func() { // ends with ctx
			got, err := peers.Call[whereResponse](ctx, r.peers, node, "where", whereRequest{match})
			if err != nil || !got.Result {
				node = ""
			}
			found <- node
		}()
	}
	for range others {
		if node := <-found; node != "" {
			return node
		}
	}
	return ""
}
