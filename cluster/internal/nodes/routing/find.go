package routing

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/netcode/token"
)

const (
	askFirst    = 100 * time.Millisecond // the homes of a match
	askAll      = 200 * time.Millisecond // all others
	askedFirst  = 3                      // how many are asked first
	maxSearches = 64                     // that are on their way at a time
)

// whereRequest asks where a match is, or was.
type whereRequest struct {
	Match   string   `json:"match"`
	Holders []string `json:"holders,omitempty"` // nodes that may have the match, if they still run
}

type whereResponse struct {
	Record []byte `json:"record,omitempty"` // directory.Append, if the node has a record
	Result bool   `json:"result,omitempty"` // the match is over and the node has its result
	Coming bool   `json:"coming,omitempty"` // the node is having it made, or keeps room for it
	Unsure bool   `json:"unsure,omitempty"` // the node does not see most of the cluster: that it knows nothing says nothing
	Stored bool   `json:"stored,omitempty"` // the match may continue, see mayContinue

	Rank    results.Rank `json:"rank,omitzero"`     // of the result
	Exited  []string     `json:"exited,omitempty"`  // the holders whose exit the node has seen
	Silent  []string     `json:"silent,omitempty"`  // see silentHolders
	Missing string       `json:"missing,omitempty"` // for a prefix: the match of directory.Missing
}

func (r *Router) handleWhere(_ context.Context, _ string, in whereRequest) (got whereResponse, err error) {
	if rec, ok := r.dir.Get(in.Match); ok {
		got.Record = directory.Append(nil, rec)
	}
	got.Rank, got.Result = r.result(in.Match)
	got.Coming = r.local.Coming(in.Match)
	got.Unsure = r.peers.Isolated()
	got.Stored, got.Silent = r.mayContinue(in.Match), r.silentHolders(in.Match)
	got.Exited = slices.DeleteFunc(in.Holders, func(node string) bool { return !r.exited(node) })
	return got, nil
}

func (r *Router) exited(node string) bool { return r.peers.Status(node) == peers.Exited }

// mayContinue reports whether this node has a reason to expect a match back that has no live record: it has a copy or a
// file of it, or it misses a data folder. match may be a room's prefix.
func (r *Router) mayContinue(match string) bool {
	return r.local.Runs(match, 0) || r.local.Copied(match) || r.Stored(match) || r.disk.Awaiting()
}

// silentHolders returns the nodes that may have a match whose record is missing here because they are silent.
func (r *Router) silentHolders(match string) []string {
	rec, _ := r.dir.Missing(match)
	return slices.DeleteFunc(r.holders(rec), func(node string) bool { return r.peers.Status(node) == peers.Alive })
}

// Incomplete reports whether matches may exist that no node which answers knows of, because their own are silent.
func (r *Router) Incomplete() bool {
	return r.disk.Awaiting() || slices.ContainsFunc(r.dir.Absent(), func(node string) bool { return !r.exited(node) })
}

// TurnedUp reports whether a result says that a match is lost which is running again.
func (r *Router) TurnedUp(match string, rank results.Rank) bool {
	rec, ok := r.dir.Get(match)
	return rank.Lost() && ok && rec.Live()
}

// anyInDoubt reports whether any of some holders of a match does not answer, and no node has seen it exit.
func (r *Router) anyInDoubt(ctx context.Context, match string, holders []string) bool {
	holders = slices.DeleteFunc(holders, func(node string) bool { return node == r.self || r.exited(node) })
	if len(holders) == 0 {
		return false
	}
	for x := range r.where(ctx, whereRequest{match, slices.Clone(holders)}, r.peers.Others(), askAll) {
		holders = slices.DeleteFunc(holders, x.clears)
	}
	return len(holders) > 0
}

// holders returns the other nodes that a record names as having the match, unless they have exited.
func (r *Router) holders(rec directory.Record) []string {
	return slices.DeleteFunc([]string{rec.Owner, rec.Standby}, func(node string) bool {
		return node == "" || node == r.self || r.exited(node)
	})
}

// Location is what is known of a match.
type Location struct {
	Record directory.Record // Match is "" if there is none
	Result string           // node that has the result of a match that is over; "" if none is known
	Stored bool             // no node runs the match, but a data folder or a silent node may hold it

	rank   results.Rank // of the result
	silent []string     // holders that other nodes have named
}

// settled reports whether the match has a result that no other one is likely to replace.
func (l *Location) settled() bool { return l.Result != "" && !l.rank.Lost() }

// offer notes a node that has a result, unless one is known that is no worse.
func (l *Location) offer(node string, rank results.Rank) {
	if l.Result == "" || rank.Beats(l.rank) {
		l.Result, l.rank = node, rank
	}
}

// Node is where the match is, or its result.
func (l *Location) Node() string {
	if l.Result != "" {
		return l.Result
	}
	return l.Record.Owner
}

// Find returns what is known of a match, here or elsewhere, within a few round trips. Errors: vocab.ErrNotFound if no
// node knows it; vocab.ErrUnreachable if too many searches are on their way, if so many nodes are out of reach that one
// of them may know it, or if this node has just started, or if the match may be in a data folder or on a silent node.
func (r *Router) Find(ctx context.Context, match string) (Location, error) {
	l, err := r.Search(ctx, match)
	unknown := errors.Is(err, vocab.ErrNotFound) && token.ValidID(match)
	switch {
	case l.Stored:
		err = peers.Unavailable("the match may be on a node that is not back yet")
	case unknown && (r.peers.Isolated() || r.fresh()):
		err = peers.Unavailable("too few nodes are reachable to tell whether the match exists")
	}
	return l, err
}

// Running finds the record of a match that is running. Errors are those of Find.
func (r *Router) Running(ctx context.Context, match string) (directory.Record, error) {
	l, err := r.Find(ctx, match)
	if err == nil && !l.Record.Live() || err == nil && l.Record.Match == "" {
		err = vocab.ErrNotFound
	}
	return l.Record, err
}

// Owner returns the node to ask about a match, running or over; "" is this one. It implements a method of admin.Node.
func (r *Router) Owner(ctx context.Context, match string) (string, error) {
	if _, asleep := r.disk.Holds(match); r.local.Runs(match, 0) || asleep && !r.Elsewhere(match) {
		return "", nil
	}
	l, err := r.Find(ctx, match)
	_, unloadable := errors.AsType[UnloadableError](err)
	switch node := l.Node(); {
	case unloadable: // any node can discard it
		return "", nil
	case err != nil:
		return "", err
	case node == r.self:
		return "", nil
	case l.Record.State == directory.Lost && l.Result == "":
		return "", fmt.Errorf("%w: its server has failed", vocab.ErrNotFound)
	default:
		return node, nil
	}
}

// Search is Find, but trusts that there is no match that no node knows, also where this one is isolated.
func (r *Router) Search(ctx context.Context, match string) (Location, error) {
	if !token.ValidID(match) {
		return Location{}, vocab.ErrNotFound
	}
	l, err := r.searchNodes(ctx, match)
	if l.Result != "" || err == nil && l.Record.Live() || err != nil && !errors.Is(err, vocab.ErrNotFound) {
		return l, err
	}
	if directory.IsPrefix(match) { // anybody can compute or guess one, so only Named wakes a match by it
		return l, err
	}
	if rec, wakeErr := r.disk.Wake(ctx, match); !errors.Is(wakeErr, vocab.ErrNotFound) {
		return Location{Record: rec}, wakeErr
	}
	return l, err
}

// Live returns the record of a match if it runs, without waking it. It asks the other nodes if this one has none.
func (r *Router) Live(ctx context.Context, match string) (directory.Record, bool) {
	rec, ok := r.dir.Get(match)
	if !ok || !rec.Live() {
		rec = r.trace(ctx, match, Location{Record: directory.Record{Match: match, State: directory.Lost}}).Record
	}
	if known, ok := r.dir.Get(match); ok && directory.Newer(&known, &rec) {
		rec = known
	}
	return rec, rec.Live()
}

// searchNodes is Search among the matches that a node runs or holds.
func (r *Router) searchNodes(ctx context.Context, match string) (Location, error) {
	held := r.Wake(ctx, match)
	l, err := r.locate(ctx, match)
	elsewhere := l.Record.Match != "" && l.Record.Live() && l.Record.Owner != r.self
	if held == nil || elsewhere || l.Result != "" { // what this node holds may be out of date
		return l, err
	}
	return Location{}, held
}

// locate finds the record or the result of a match. It wakes nothing.
func (r *Router) locate(ctx context.Context, match string) (l Location, err error) {
	rec, known := r.dir.Get(match)
	l = r.own(match, rec)
	if l.settled() {
		return l, nil
	}
	if !known && l.Result == "" {
		if l, err = r.ask(ctx, match); err != nil {
			silent := append(l.silent, r.silentHolders(match)...)
			l.Stored = errors.Is(err, vocab.ErrNotFound) &&
				(l.Stored || r.mayContinue(match) || r.anyInDoubt(ctx, match, silent))
			return l, err
		}
	}
	rec = l.Record
	if rec.Match != "" && rec.Live() {
		return Location{Record: rec}, nil // it has turned up, if it was reported as lost
	}
	if l.settled() {
		return l, nil
	}
	select {
	case r.slots <- struct{}{}:
		defer func() { <-r.slots }()
	default:
		if l.Result != "" {
			return l, nil
		}
		r.refused.Add(1)
		return l, errSearches
	}
	if l.Result != "" || rec.State == directory.Lost || r.peers.Status(rec.Owner) >= peers.Dead {
		return r.trace(ctx, match, l), nil
	}
	// The node that announced the end may only have removed a record that was out of date, or put the match to sleep.
	limited, cancel := r.peers.WithLimit(ctx, askFirst, rec.Owner)
	defer cancel()
	got, err := peers.Call(limited, r.peers, rec.Owner, whereMethod, whereRequest{Match: match})
	if got.Result {
		l.offer(rec.Owner, got.Rank)
	}
	if err == nil && !l.settled() {
		l = r.trace(ctx, match, l)
	}
	return l, nil
}

// own returns a Location with a record, and with this node's result if it has one.
func (r *Router) own(match string, rec directory.Record) Location {
	l := Location{Record: rec}
	if rank, ok := r.result(match); ok {
		l.offer(r.self, rank)
	}
	return l
}

var errSearches = peers.Unavailable("too many match lookups are in progress")

// ask asks the other nodes about a match of which this one has no record.
func (r *Router) ask(ctx context.Context, match string) (l Location, err error) {
	others := r.peers.Others()
	if len(others) == 0 {
		return l, vocab.ErrNotFound
	}
	select {
	case r.slots <- struct{}{}:
		defer func() { <-r.slots }()
	case <-time.After(r.peers.Limit(askFirst)): // many players may come to new matches at once
		r.refused.Add(1)
		return l, errSearches
	}
	ranked := place.Rendezvous(homeKey(match), others)
	first := min(askedFirst, len(ranked))
	l, silent, found := r.askWhere(ctx, match, ranked[:first], askFirst)
	if !found && len(ranked) > first {
		r.askedAll.Add(1)
		more, earlier := 0, l
		l, more, found = r.askWhere(ctx, match, ranked[first:], askAll)
		silent, l.Stored = silent+more, !found && (l.Stored || earlier.Stored)
		l.silent = append(l.silent, earlier.silent...)
	}
	switch {
	case found:
		return l, nil
	case 2*silent > len(ranked): // of all: one of those asked last may be the only one of them
		return l, peers.Unavailable("most of the nodes that could know the match are not responding")
	}
	return l, vocab.ErrNotFound
}

// reply is a node's answer to a whereRequest.
type reply struct {
	node string
	got  whereResponse
	err  error
}

// clears reports whether a reply removes the doubt about a holder: it is that node's own, or confirms its exit.
func (x reply) clears(holder string) bool {
	return x.err == nil && (holder == x.node || slices.Contains(x.got.Exited, holder))
}

// where asks some nodes at once, and yields their replies as they come.
func (r *Router) where(ctx context.Context, in whereRequest, nodes []string, limit time.Duration) iter.Seq[reply] {
	return func(yield func(reply) bool) {
		ctx, cancel := r.peers.WithLimit(ctx, limit, nodes...)
		defer cancel()
		replies := make(chan reply, len(nodes))
		for _, node := range nodes {
			go func() { // ends with ctx
				got, err := peers.Call(ctx, r.peers, node, whereMethod, in)
				replies <- reply{node, got, err}
			}()
		}
		for range nodes {
			if !yield(<-replies) {
				return
			}
		}
	}
}

// askWhere asks some nodes at once and returns the first that knows something; else how many of them did not answer, or could not say.
func (r *Router) askWhere(ctx context.Context, match string, nodes []string, limit time.Duration) (l Location, silent int, found bool) {
	for x := range r.where(ctx, whereRequest{Match: match}, nodes, limit) {
		if x.err != nil {
			silent++
			continue
		}
		recs, err := directory.Parse(x.got.Record)
		if err == nil && len(recs) == 1 {
			l = Location{Record: recs[0]}
			r.Learn(recs)
			return l, 0, true
		}
		if x.got.Result {
			return Location{Result: x.node, rank: x.got.Rank}, 0, true
		}
		if x.got.Unsure {
			silent++
		}
		l.Stored, l.silent = l.Stored || x.got.Stored, append(l.silent, x.got.Silent...)
	}
	return l, silent, false
}

// Refresh asks a node for its record of a match, which may be newer than this node's.
func (r *Router) Refresh(ctx context.Context, node, match string) {
	if node != r.self {
		r.askWhere(ctx, match, []string{node}, askFirst)
	}
}

// HasResult says whether a node has the result of a match that is over.
func (r *Router) HasResult(ctx context.Context, node, match string) (bool, error) {
	got, err := peers.Call(ctx, r.peers, node, whereMethod, whereRequest{Match: match})
	return got.Result, err
}

// trace asks all nodes what has become of a match whose node cannot say. One of them may have its result, or a
// better one than l. A match that was declared lost may also be in a data folder, or have continued from one. And it
// may be on its owner or its standby, until each has answered, some node has seen it exit, or DoubtFor is over.
func (r *Router) trace(ctx context.Context, match string, l Location) Location {
	rec, stored := l.Record, r.mayContinue(match)
	var silent []string
	if rec.State == directory.Lost && time.Duration(rec.Age)*time.Second < directory.DoubtFor {
		silent = r.holders(rec)
	}
	for x := range r.where(ctx, whereRequest{match, slices.Clone(silent)}, r.peers.Others(), askAll) {
		silent = slices.DeleteFunc(silent, x.clears)
		if x.got.Result {
			l.offer(x.node, x.got.Rank)
		}
		if l.settled() {
			return l
		}
		recs, _ := directory.Parse(x.got.Record) // none if it is malformed
		if len(recs) == 1 && recs[0].Live() && directory.Newer(&recs[0], &rec) {
			live := Location{Record: recs[0]}
			r.Learn(recs)
			return live
		}
		stored = stored || x.got.Stored
	}
	l.Stored = (stored || len(silent) > 0) && l.Result == "" && !rec.Over()
	return l
}
