package host

import (
	"context"
	"errors"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/loop"
)

// Origin is what a node knows of a match besides its state. It is sent to the standby as JSON.
type Origin struct {
	Spec vocab.MatchSpec `json:"spec"`          // that the match was made from
	Key  []byte          `json:"key,omitempty"` // hash of the idempotency key that made it
	// FencingToken lets the match write checkpoints, if it is of a kind that has them; 0: it writes none.
	FencingToken int64 `json:"generation,omitempty"`
}

// WithToken returns the origin with a fencing token.
func (o Origin) WithToken() Origin {
	if o.FencingToken == 0 {
		o.FencingToken = int64(1<<62 | randomBits()>>1)
	}
	return o
}

// Disk stores the matches of a node; see package durable. Its errors are vocab.ErrUnreachable.
type Disk interface {
	// Keep is called before a match starts or continues, and may give it a replica. started is called once it runs, and
	// returns nil if the match is not stored.
	Keep(cfg *loop.Config, o Origin) (started func(*Match) Keeper)
	// Sleeping returns sleeping matches in the order of their ids. After an error it returns those that it could find.
	Sleeping(ctx context.Context, scope Scope, q vocab.MatchQuery) ([]vocab.Match, error)
	// Seated is Sleeping for the matches in which any of a player's ids has a seat.
	Seated(ctx context.Context, scope Scope, ids []string) ([]vocab.Match, error)
	// Waiting reports whether any of the ids may have a seat in a state that waits here for other nodes.
	Waiting(ids []string) bool
	// Find reports whether a stored match sleeps, without loading it. The error is vocab.ErrNotFound if there is none.
	Find(ctx context.Context, match string) (asleep bool, err error)
	// Delete ends a world that runs nowhere, or loses a match that cannot be loaded. It reports whether there was one.
	Delete(ctx context.Context, match string) bool
}

// Scope says which sleeping matches a node answers for, when one node asks all of them.
type Scope uint8

const (
	// ThisNode is for a node that is asked: the matches that no other node can find. That never waits or fails.
	ThisNode Scope = iota
	// Anywhere is for the node that asks: also those that belong to no node.
	Anywhere
)

// Keeper stores one match while it runs on this node. Its methods may be called from any goroutine.
type Keeper interface {
	// Await returns when a new match would outlast a crash, at least as a lost match, or the disk has taken too long.
	Await()
	// Seal is called for a match that has ended, before anything follows from that. It returns Ended once the match
	// cannot come back in an earlier state, or else the Exit that counts instead.
	Seal() Exit
	// Revives reports whether another node continues the match if all that have it are lost.
	Revives() bool
	// Follow says whether the disk is to get every tick of a match in a cluster, and which nodes may be its next owner.
	// With again, it reports false while the disk has a state that does not name them all, and calls again when that
	// may have changed. Neither may block.
	Follow(on bool, heirs []string, again func()) (ready bool)
}

// noDisk is the Disk until UseDisk, and the Keeper of a match that is not stored.
type noDisk struct{}

func (noDisk) Keep(*loop.Config, Origin) func(*Match) Keeper {
	return func(*Match) Keeper { return nil }
}
func (noDisk) Delete(context.Context, string) bool { return false }
func (noDisk) Waiting([]string) bool               { return false }
func (noDisk) Await()                              {}
func (noDisk) Seal() Exit                          { return Ended }
func (noDisk) Revives() bool                       { return false }

func (noDisk) Follow(bool, []string, func()) bool { return true }

func (noDisk) Find(context.Context, string) (bool, error) { return false, vocab.ErrNotFound }

func (noDisk) Sleeping(context.Context, Scope, vocab.MatchQuery) ([]vocab.Match, error) {
	return nil, nil
}
func (noDisk) Seated(context.Context, Scope, []string) ([]vocab.Match, error) { return nil, nil }

// UseDisk must be called before the first match starts.
func (h *Host) UseDisk(d Disk) { h.disk = d }

// AwaitStored is Keeper.Await for a match, if it runs here.
func (h *Host) AwaitStored(match string) {
	if m := h.Get(match); m != nil {
		m.keeper.Await()
	}
}

// Returning reports whether a match that runs nowhere may be about to continue from this node's disk, as after a
// restart. One that sleeps is not. It waits until the disk has been read, or ctx ends.
func (h *Host) Returning(ctx context.Context, match string) bool {
	runs := func() bool {
		rec, known := h.cfg.Router.Record(match)
		return h.Get(match) != nil || known && rec.Live() && rec.Owner != h.cfg.Peers.ID()
	}
	if runs() || h.cfg.Results.Has(match) {
		return false
	}
	asleep, err := h.disk.Find(ctx, match)
	return !asleep && !errors.Is(err, vocab.ErrNotFound) && !runs()
}

// Revives is Keeper.Revives.
func (m *Match) Revives() bool { return m.keeper.Revives() }

// Follow is Keeper.Follow.
func (m *Match) Follow(on bool, heirs []string, again func()) (ready bool) {
	return m.keeper.Follow(on, heirs, again)
}

// SeatedAsleep is Disk.Seated for a player. It wakes no match.
func (h *Host) SeatedAsleep(ctx context.Context, scope Scope, player string) ([]vocab.Match, error) {
	return h.disk.Seated(ctx, scope, h.cfg.Players.SeatIDs(player))
}

// Summary shows a match as the API does, with its roster and the results of its rounds.
func (h *Host) Summary(m *Match) vocab.Match {
	out, i := h.describe(m), m.Info()
	out.Roster = i.Roster
	out.Replication, out.ReplicationReason = "", "" // summaries are stored, and outlast the run that these describe
	for _, r := range i.Results {
		out.Rounds = append(out.Rounds, vocab.RoundResult{Round: r.Round, Tick: r.Tick, Result: asJSON(r.Result)})
	}
	return out
}
