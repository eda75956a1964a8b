// Package identity decides who a player is. A guest who signs in gets the id of an account, while seats, tickets and
// results keep the id that they were made with. Code that looks for a player therefore asks a Registry for their ids,
// and does not compare one id with another.
//
// Every node has the links between guests and accounts in memory, so lookups do not wait and work without a database.
// Links are sent to all nodes at sign-in, fetched from other nodes after a gap, and kept in the data folder.
package identity

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	loadEvery     = 10 * time.Second // at most, for one player
	loadTimeout   = 500 * time.Millisecond
	stableTimeout = 2 * time.Second
	retryAfter    = time.Second // a load has timed out, so that the steps of one request do not each wait
	maxLoaded     = 1 << 16     // players whose load is remembered; others are loaded every time
)

// Config is what a Registry is made from.
type Config struct {
	Peers   *peers.Peers
	Data    string // the node's data folder; "": links are in memory only
	Log     *slog.Logger
	Enabled func() bool // whether players can sign in

	// Stored returns the account that has a player's progress, and guests whose progress has moved to it, beginning
	// with the one who did so first. It is nil without a store.
	Stored func(ctx context.Context, player string) (account string, guests []string, err error)
	// Deleted returns when an account was last deleted, or the zero time. It is nil without a store.
	Deleted func(ctx context.Context, account string) (time.Time, error)
	// Allowance returns what the timeouts of those two add for the distance to the store. It may be nil.
	Allowance func() time.Duration
}

// Registry knows the ids of players. Its methods may be called from any goroutine. In a nil Registry, every player has
// one id.
type Registry struct {
	cfg Config

	mu       sync.Mutex // guards the following
	table    table
	file     *disk.Log            // nil until the first write
	appended int                  // links since the file was begun
	written  uint64               // number of the last write to file
	failing  bool                 // the disk error has been logged
	cursors  map[string]cursor    // by node
	loaded   map[string]bool      // players, since loadedAt
	timedOut map[string]time.Time // likewise
	loadedAt time.Time
}

// Open reads the links in the data folder.
func Open(cfg Config) (*Registry, error) {
	r := &Registry{cfg: cfg, cursors: map[string]cursor{}}
	return r, r.read()
}

// Links returns how many links are in memory.
func (r *Registry) Links() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.table.log)
}

// Owner returns the id under which a player's progress is stored.
func (r *Registry) Owner(player string) string {
	if r == nil {
		return player
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.table.owner(player)
}

// IDs returns the ids whose seats, tickets and results belong to a player, beginning with the given one.
func (r *Registry) IDs(player string) []string {
	if r == nil {
		return []string{player}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.table.group(player, r.table.owner(player))
}

// SeatIDs is IDs for the seats and tickets of one game. With stable ids, an account does not have those of a guest who
// has kept their own progress: the game would take the account for that guest.
func (r *Registry) SeatIDs(player string, stable bool) []string {
	ids := r.IDs(player)
	if !stable || len(ids) == 1 {
		return ids
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(ids, func(id string) bool { return r.table.owner(id) != r.table.owner(player) })
}

// Related returns the ids that share a player's ban, beginning with the given one. Unlike IDs, it also leads from a
// guest with a temporary link to the account.
func (r *Registry) Related(player string) []string {
	if r == nil {
		return []string{player}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.table.group(player, cmp.Or(r.table.byGuest[player].Account, player))
}

// Index returns the position of a player in a list of ids, or -1. The given id is preferred to their other ones.
func (r *Registry) Index(list []string, player string) int { return Index(list, r.IDs(player)) }

// Index returns the position in a list of the first of some ids that it has, or -1.
func Index(list, ids []string) int {
	for _, id := range ids {
		if i := slices.Index(list, id); i >= 0 {
			return i
		}
	}
	return -1
}

// Link records that a guest has signed in; see the type Link. It returns when the link is on this node's disk and on
// all nodes that respond. It reports whether the guest is permanently linked to this account.
func (r *Registry) Link(ctx context.Context, guest, account string, permanent bool) bool {
	r.mu.Lock()
	old := r.table.byGuest[guest]
	at := max(time.Now().UnixNano(), old.Time+1)
	if permanent { // the store may now name another guest as the first
		delete(r.loaded, account)
		delete(r.loaded, guest)
	}
	r.mu.Unlock()
	r.publish(ctx, []Link{{Guest: guest, Account: account, Permanent: permanent, Time: at, Cuts: old.Cuts}})
	return r.Owner(guest) == account
}

// Release ends a guest's temporary link, if any, because they play on as a guest.
func (r *Registry) Release(ctx context.Context, guest string) {
	if r == nil {
		return
	}
	r.mu.Lock()
	l := r.table.byGuest[guest]
	r.mu.Unlock()
	if l.Account != "" && !l.Permanent {
		r.Link(ctx, guest, "", false)
	}
}

// Cut ends all links to the accounts among some ids, which the store has just deleted. It returns like Link.
func (r *Registry) Cut(ctx context.Context, ids []string) {
	if r == nil {
		return
	}
	var cuts []Link
	r.mu.Lock()
	for _, id := range ids {
		for _, guest := range r.table.byAccount[id] {
			cuts = append(cuts, r.table.byGuest[guest].cut())
		}
	}
	r.mu.Unlock()
	r.publish(ctx, cuts)
}

// Load adds those links of a player that only the store has: old ones, and those made by v0.3.0. It also ends those
// whose Cut this node has missed. Call it where a player's id enters the node. The error is an vocab.ErrUnreachable.
func (r *Registry) Load(ctx context.Context, player string) error {
	_, err := r.Stable(ctx, player)
	return err
}

// TryLoad is Load for a caller who must work during an outage, with the known links. It waits less.
func (r *Registry) TryLoad(ctx context.Context, player string) { _ = r.load(ctx, player, loadTimeout) }

// Stable returns the id that a player keeps through a sign-in: that of the first guest whose progress has moved to
// their account, or else their own. The error is an vocab.ErrUnreachable, if the store does not respond.
func (r *Registry) Stable(ctx context.Context, player string) (string, error) {
	return r.stable(ctx, player, stableTimeout)
}

// StableIfKnown is Stable for a caller who can do without. It waits less, and returns "" instead of an error.
func (r *Registry) StableIfKnown(ctx context.Context, player string) string {
	id, _ := r.stable(ctx, player, loadTimeout)
	return id
}

func (r *Registry) stable(ctx context.Context, player string, limit time.Duration) (string, error) {
	if r == nil {
		return player, nil
	}
	if r.load(ctx, player, limit) != nil {
		return "", peers.Unavailable("the player cannot be identified right now: the store is unavailable")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return cmp.Or(r.table.first(r.table.owner(player)).Guest, player), nil
}

func (r *Registry) load(ctx context.Context, player string, limit time.Duration) error {
	if r == nil || r.cfg.Stored == nil || !r.cfg.Enabled() || !r.due(player) {
		return nil
	}
	if limit == loadTimeout && r.hasTimedOut(player) {
		return context.DeadlineExceeded
	}
	if r.cfg.Allowance != nil {
		limit += r.cfg.Allowance()
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	links, err := r.corrections(limited, player)
	if err != nil {
		if limited.Err() != nil && ctx.Err() == nil {
			r.noteTimeout(player)
		}
		return err
	}
	r.publish(ctx, links)
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.loaded) < maxLoaded {
		r.loaded[player] = true
	}
	return nil
}

// corrections returns the links that make the table agree with the store about a player.
func (r *Registry) corrections(ctx context.Context, player string) ([]Link, error) {
	r.mu.Lock()
	asked := r.table.end()
	r.mu.Unlock()
	owner, guests, err := r.cfg.Stored(ctx, player)
	if err != nil {
		return nil, err
	}
	links := r.missing(owner, guests, asked)
	doubtful := r.unconfirmed(player, owner, guests)
	if len(doubtful) == 0 {
		return links, nil
	}
	deleted, err := r.cfg.Deleted(ctx, doubtful[0].Account)
	for _, l := range doubtful {
		if l.Time/int64(time.Millisecond) <= deleted.UnixMilli() {
			links = append(links, l.cut())
		}
	}
	return links, err
}

// unconfirmed returns the links of a player that an answer of Config.Stored lacks. They lead to one account.
func (r *Registry) unconfirmed(player, owner string, guests []string) (links []Link) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if l := r.table.byGuest[player]; l.Account != "" && l.Account != owner {
		return []Link{l}
	}
	for _, guest := range r.table.byAccount[owner] {
		if !slices.Contains(guests, guest) {
			links = append(links, r.table.byGuest[guest])
		}
	}
	return links
}

// missing returns the links of an answer of Config.Stored that the table lacks. asked is the table's end before that.
func (r *Registry) missing(account string, guests []string, asked int) (links []Link) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now, first := time.Now().UnixNano(), r.table.first(account)
	for i, guest := range guests {
		l := r.table.byGuest[guest]
		if l.Cuts > 0 && l.Account == "" && slices.Contains(r.table.since(asked), l) {
			continue // the answer may be from before the deletion
		}
		known := l.Permanent
		if !known {
			l = Link{Guest: guest, Account: account, Permanent: true, Time: now, Cuts: l.Cuts}
		}
		if i == 0 && first.Guest != guest && l.Account == account {
			l.First, known = max(now, first.First+1), false
		}
		if !known {
			links = append(links, l)
		}
	}
	return links
}

func (r *Registry) due(player string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.loadedAt) > loadEvery {
		r.loaded, r.timedOut, r.loadedAt = map[string]bool{}, map[string]time.Time{}, time.Now()
	}
	return !r.loaded[player]
}

func (r *Registry) noteTimeout(player string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.timedOut) < maxLoaded {
		r.timedOut[player] = time.Now()
	}
}

func (r *Registry) hasTimedOut(player string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Since(r.timedOut[player]) < retryAfter
}

// add puts links into the table and the file.
func (r *Registry) add(links []Link) {
	r.mu.Lock()
	before := r.table.dropped
	var added []Link
	for _, l := range links {
		if r.table.add(l) {
			added = append(added, l)
		}
	}
	if len(added) > 0 {
		r.writeLocked(added)
	}
	dropped := r.table.dropped
	r.mu.Unlock()
	if before == 0 && dropped > 0 || before/maxLinks != dropped/maxLinks {
		r.cfg.Log.Info("oldest links between guests and accounts dropped from memory", "dropped", dropped)
	}
}
