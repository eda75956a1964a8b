package routing

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// Receive takes a message of another node: records. Called by the goroutine of Members, as Merge is.
func (r *Router) Receive(from string, b []byte) {
	recs, err := directory.Parse(b)
	if err != nil {
		r.log.Warn("malformed match records from a node", "node", from, "err", err)
		return
	}
	r.Learn(recs)
}

// Relay tells all nodes of a record that another node should have written.
func (r *Router) Relay(rec directory.Record) {
	r.Learn([]directory.Record{rec})
	r.publish(rec)
}

// Learn takes records from others.
func (r *Router) Learn(recs []directory.Record) {
	r.apply(slices.DeleteFunc(recs, r.deferOwn))
}

func (r *Router) apply(recs []directory.Record) {
	changed, lost := r.dir.Apply(time.Now(), recs)
	for _, rec := range changed {
		if rec.Owner == r.self {
			r.publish(rec) // others believe that this node has a match that it does not know
		}
		if rec.State == directory.Ended {
			r.local.Ended(rec.Match, rec.Epoch)
		}
	}
	r.lost(lost...)
}

// lost handles records that have replaced those of this node.
func (r *Router) lost(recs ...directory.Record) {
	var kept []directory.Record
	for _, rec := range recs {
		if _, asleep := r.disk.Holds(rec.Match); asleep && rec.State == directory.Lost { // while its node was away
			kept = append(kept, r.dir.Put(time.Now(),
				directory.Record{Match: rec.Match, Epoch: rec.Epoch, Since: rec.Since}))
		} else {
			r.local.Lost(rec)
		}
	}
	r.publish(kept...)
}

// fresh says that this node has just joined others and has not heard of any match: the records are on their way.
func (r *Router) fresh() bool {
	matches, over := r.dir.Len()
	return time.Since(r.peers.Began()) < freshFor && matches+over == 0 && len(r.peers.Others()) > 0
}

// freshFor is how long a node that has just started answers so.
const freshFor = 3 * time.Second

// State is what another node is told in push/pull: our id and a digest of our records.
func (r *Router) State(bool) []byte {
	b := append([]byte{byte(len(r.self))}, r.self...)
	return append(b, r.dir.Digest()...)
}

// Merge compares a node's digest with our records. What differs is pulled by Maintain, since this goroutine may not wait.
func (r *Router) Merge(b []byte, _ bool) {
	if len(b) < 1 || len(b) < 1+int(b[0]) {
		return
	}
	end := 1 + int(b[0]) // as an int: a byte would wrap
	from := string(b[1:end])
	owners, err := r.dir.Diff(b[end:])
	if err != nil {
		r.log.Warn("malformed digest from a node", "node", from, "err", err)
		return
	}
	r.mu.Lock()
	for _, owner := range owners {
		if len(r.pulls) < maxPulls {
			r.pulls[owner] = from
		}
	}
	r.mu.Unlock()
	if r.cfg.Wake != nil {
		r.cfg.Wake()
	}
}

// SyncWith fetches a node's digest: at once when the link to it comes up, since this node may have been away and what it believes
// to own may be over or somebody else's.
func (r *Router) SyncWith(node string) {
	r.peers.Go(func() {
		ctx, cancel := r.peers.Within(peers.CallTime)
		defer cancel()
		if b, err := peers.Call(ctx, r.peers, node, digestMethod, peers.Nothing{}); err == nil {
			r.Merge(b, false)
		} // else push/pull does it later
	})
}

func (r *Router) handleDigest(context.Context, string, peers.Nothing) ([]byte, error) {
	return r.State(false), nil
}

// recordsRequest asks for the records of some owners.
type recordsRequest struct {
	Owners []string `json:"owners"`
	Sums   []byte   `json:"sums,omitempty"`  // directory.Directory.Sums of the only owner
	After  string   `json:"after,omitempty"` // from the response before
}

type recordsResponse struct {
	Records []byte `json:"records"`         // directory.Append
	After   string `json:"after,omitempty"` // the last match, if the response is full
}

// pageSize is the number of bytes at which a recordsResponse is full.
const pageSize = 2 << 20

func (r *Router) handleRecords(_ context.Context, _ string, in recordsRequest) (out recordsResponse, _ error) {
	for _, owner := range in.Owners {
		for _, rec := range r.dir.Unmatched(owner, in.Sums) {
			if rec.Match <= in.After {
				continue
			}
			if out.Records = directory.Append(out.Records, rec); len(out.Records) >= pageSize {
				out.After = rec.Match
				return out, nil
			}
		}
	}
	return out, nil
}

// pull fetches the records that digests showed to differ. Each node is asked in a goroutine of its own, so that one
// that hangs holds up no other. An owner's records come from one node at a time: a node that joins hears of them from
// all.
func (r *Router) pull() {
	r.mu.Lock()
	byNode := map[string][]string{}
	for owner, from := range r.pulls {
		if !r.pulling[owner] {
			byNode[from], r.pulling[owner] = append(byNode[from], owner), true
			delete(r.pulls, owner)
		}
	}
	r.mu.Unlock()
	for from, owners := range byNode {
		r.peers.Go(func() {
			defer r.pulled(owners)
			for _, owner := range owners {
				if err := r.fetch(from, owner); err != nil {
					r.log.Debug("cannot fetch match records from a node", "node", from, "err", err)
					return
				}
			}
		})
	}
}

// pulled lets the next pull of some owners' records begin.
func (r *Router) pulled(owners []string) {
	r.mu.Lock()
	for _, owner := range owners {
		delete(r.pulling, owner)
	}
	more := len(r.pulls) > 0
	r.mu.Unlock()
	if more && r.cfg.Wake != nil {
		r.cfg.Wake()
	}
}

// fetch takes the records of an owner that a node has and this one lacks.
func (r *Router) fetch(from, owner string) error {
	for in := (recordsRequest{Owners: []string{owner}, Sums: r.dir.Sums(owner)}); ; {
		ctx, cancel := r.peers.Within(peers.CallTime)
		got, err := peers.Call(ctx, r.peers, from, recordsMethod, in)
		if cancel(); err != nil {
			return err
		}
		if r.Receive(from, got.Records); got.After <= in.After {
			return nil
		}
		in.After = got.After
	}
}

// Announce writes the record of a match of this node and tells everybody.
func (r *Router) Announce(rec directory.Record) {
	stands := r.dir.Put(time.Now(), rec)
	if stands.Owner == r.self {
		r.publish(stands)
		return
	}
	r.lost(stands)
}

// Enter writes the record of a match that is stored on this node. There may be very many, so the other nodes learn of
// them by comparing digests.
func (r *Router) Enter(rec directory.Record) {
	if stands := r.dir.Put(time.Now(), rec); stands.Owner != r.self || !stands.Live() {
		r.lost(stands)
	}
}

// End says that a match of this node is over, unless it belongs to another node by now.
func (r *Router) End(match string) { r.EndTerm(match, directory.MaxCount) }

// EndTerm is End, unless this node has become the owner again since an epoch.
func (r *Router) EndTerm(match string, epoch uint32) {
	rec, ok := r.dir.Get(match)
	if !ok || rec.Owner != r.self || !rec.Live() || rec.Since > epoch {
		return
	}
	rec.State, rec.Standby, rec.Witness = directory.Ended, "", ""
	r.Announce(rec)
}

// maxPulls bounds the repairs that wait. What is left out comes again with the next push/pull.
const maxPulls = 4096
