package seatbots

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

const (
	keepEvery   = time.Second      // between two checks that the cluster has a standing match
	createAgain = 10 * time.Second // after a node has failed to start one
	maxRank     = 8                // nodes of this rank and beyond wait equally long
)

// A Site is a node, as Runner.Keep uses it. One goroutine calls its methods.
type Site interface {
	// Open returns the node's quickplay matches of the game, if they take players.
	Open() []*loop.Match
	// Elsewhere returns what Runner.Standing does on the other nodes.
	Elsewhere(context.Context) []string
	// State returns the node's situation.
	State() SiteState
	// Create starts a quickplay match on the node, and returns its id.
	Create(context.Context) (string, error)
	// End stops a match, unless somebody is on their way to it.
	End(match string)
}

// SiteState is the result of Site.State.
type SiteState struct {
	Absent  bool // the node drains, or has yet to find its cluster
	Crowded bool // players wait for room
	Alone   bool // the node is in no cluster
	Rank    int  // among the nodes, from 0
}

// patience returns how many checks in a row must find no standing match before the node starts one. That leaves time
// for a match that is changing its node, and lets the nodes try one after the other.
func (s SiteState) patience() int {
	if s.Alone {
		return 1
	}
	return 3 + 2*min(s.Rank, maxRank)
}

// Keep makes sure that the cluster has one standing match: a quickplay match whose bots play without people. It
// returns when Config.Life ends. Call it at most once.
//
// The role is not stored. A node gives it to a match that has bots already, such as one that has just come from
// another node or from the disk, and otherwise starts one. Of two standing matches, that with the greater id gives up.
func (r *Runner) Keep(site Site) {
	k := keeper{runner: r, site: site}
	for {
		k.check(r.cfg.Life)
		select {
		case <-r.cfg.Life.Done():
			return
		case <-time.After(keepEvery):
		}
	}
}

// Standing returns the id of the standing match if it is on this node, or "".
func (r *Runner) Standing() string {
	if m := r.standing.Load(); m != nil {
		return m.ID()
	}
	return ""
}

// keeper is the state of Keep.
type keeper struct {
	runner *Runner
	site   Site
	misses int       // checks in a row that have found no standing match
	failed time.Time // when Site.Create last did, unless it has worked since
}

func (k *keeper) check(ctx context.Context) {
	others := slices.DeleteFunc(k.site.Elsewhere(ctx), func(id string) bool { return id == "" })
	state, open := k.site.State(), k.site.Open()
	own := k.runner.standing.Load()
	misses := k.misses + 1
	k.misses = 0
	switch {
	case state.Absent: // its bots keep their seats for the next node
		k.choose(nil)
	case slices.Contains(open, own) && (hasFillers(own) || !own.Info().Locked):
		if state.Crowded || len(others) > 0 && slices.Min(others) < own.ID() {
			k.giveUp(own)
		}
	case state.Crowded || len(others) > 0:
		k.choose(nil)
	case slices.ContainsFunc(open, hasFillers):
		k.choose(open[slices.IndexFunc(open, hasFillers)])
	case misses < state.patience() || time.Since(k.failed) < createAgain:
		k.choose(nil)
		k.misses = misses
	default:
		k.choose(k.create(ctx))
	}
}

// choose makes a match the standing one. m may be nil.
func (k *keeper) choose(m *loop.Match) {
	k.runner.standing.Store(m)
	if m != nil {
		k.runner.attend(m)
	}
}

// giveUp frees the room of the standing match at once if it has only bots.
func (k *keeper) giveUp(m *loop.Match) {
	k.choose(nil)
	if i := m.Info(); i.Taken == countFillers(i) {
		k.site.End(i.ID)
	}
}

// create returns a new match, or nil.
func (k *keeper) create(ctx context.Context) *loop.Match {
	id, err := k.site.Create(ctx)
	if err != nil {
		if k.failed.IsZero() && ctx.Err() == nil {
			k.runner.cfg.Seat.Log.Warn("cannot start a match for the bots; retrying", "err", err)
		}
		k.failed = time.Now()
		return nil
	}
	k.failed = time.Time{}
	for _, m := range k.site.Open() {
		if m.ID() == id {
			return m
		}
	}
	return nil
}

func hasFillers(m *loop.Match) bool { return countFillers(m.Info()) > 0 }
