package host

import (
	"context"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/pages"
	"github.com/overtime-server/overtime/game/loop"
)

// Origin is what a node knows of a match besides its state. It is sent to the standby as JSON.
type Origin struct {
	Spec admin.MatchSpec `json:"spec"`          // that the match was made from
	Key  []byte          `json:"key,omitempty"` // hash of the idempotency key that made it
	// Generation lets the match write checkpoints to the store, if it is of a kind that has them; 0: it writes none.
	Generation int64 `json:"generation,omitempty"`
}

// Disk keeps the matches of a node in files and in the store; see package durable.
type Disk interface {
	// Keep is called before a match starts or continues, and may give it a replica. started is called once it runs.
	Keep(cfg *loop.Config, o Origin) (started func(*Match))
	// Seal is called for a match with checkpoints that has ended, before anything follows from that. It returns Ended
	// once the store has the last state, or else the Exit that counts instead.
	Seal(m *Match) Exit
	// SleepingShared returns a page of the matches that sleep in the store.
	SleepingShared(ctx context.Context, q admin.MatchQuery) (pages.Page, error)
	// SeatedShared returns those of them in which any of a player's ids has a seat.
	SeatedShared(ctx context.Context, ids []string) ([]admin.Match, error)
	// Await returns when a new match has its file, or the disk has taken too long.
	Await(match string)
	// Sleeping calls yield for the sleeping matches whose ids come after one, in order, until it returns false.
	Sleeping(after string, yield func(admin.Match) bool)
	// Seated returns the sleeping matches in which a player has a seat.
	Seated(player string) []admin.Match
	// Discard loses a match that waits for another version of its game, and reports whether there is one.
	Discard(match string) bool
}

// noDisk is the Disk until UseDisk.
type noDisk struct{}

func (noDisk) Keep(*loop.Config, Origin) func(*Match)  { return func(*Match) {} }
func (noDisk) Seal(*Match) Exit                        { return Ended }
func (noDisk) Await(string)                            {}
func (noDisk) Sleeping(string, func(admin.Match) bool) {}
func (noDisk) Seated(string) []admin.Match             { return nil }
func (noDisk) Discard(string) bool                     { return false }

func (noDisk) SeatedShared(context.Context, []string) ([]admin.Match, error) { return nil, nil }

func (noDisk) SleepingShared(context.Context, admin.MatchQuery) (pages.Page, error) {
	return pages.Page{}, nil
}

// UseDisk must be called before the first match starts.
func (h *Host) UseDisk(d Disk) { h.disk = d }

// AwaitStored returns when a new match would outlast a crash, at least as a lost match, or the disk has taken too long.
func (h *Host) AwaitStored(match string) { h.disk.Await(match) }

// SeatedAsleep returns the sleeping matches in which a player has a seat, without waking them.
func (h *Host) SeatedAsleep(player string) (list []admin.Match) {
	for _, id := range h.cfg.Players.IDs(player) {
		list = append(list, h.disk.Seated(id)...)
	}
	slices.SortStableFunc(list, func(a, b admin.Match) int { return strings.Compare(a.ID, b.ID) })
	return slices.CompactFunc(list, func(a, b admin.Match) bool { return a.ID == b.ID })
}

// SeatedShared is SeatedAsleep for the matches that sleep in the store, which belong to no node. The error is an
// admin.ErrUnreachable.
func (h *Host) SeatedShared(ctx context.Context, player string) ([]admin.Match, error) {
	return h.disk.SeatedShared(ctx, h.cfg.Players.IDs(player))
}

// Summary shows a match as the API does, with its roster and the results of its rounds.
func (h *Host) Summary(m *Match) admin.Match {
	out, i := h.describe(m), m.Info()
	out.Roster = i.Roster
	for _, r := range i.Results {
		out.Rounds = append(out.Rounds, admin.RoundResult{Round: r.Round, Tick: r.Tick, Result: asJSON(r.Result)})
	}
	return out
}
