// Package identity decides who a player is. Games, routes and clients know a player by one id; see Registry.Identify.
// The store keeps their progress under the id of their account, and seats, tickets and results have the id that they
// were made with. Code that looks for a player therefore asks a Registry for their ids, and does not compare one id
// with another.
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
	"sync/atomic"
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

	IsAccount func(id string) bool
	Games     map[string]bool // by name: game.Def.StableIDs

	// Stored returns what the store knows of a player. It is nil without a store.
	Stored func(ctx context.Context, player string) (Record, error)
	// Settle is store.Store.Settle, and RecordGames is store.Store.RecordGames. Both are nil without a store.
	Settle      func(ctx context.Context, player, id string, seated bool) (string, error)
	RecordGames func(ctx context.Context, games map[string]bool) (map[string]bool, error)
	// Deleted returns when an account was last deleted, or the zero time. It is nil without a store.
	Deleted func(ctx context.Context, account string) (time.Time, error)
	// Allowance returns what the timeouts of those add for the distance to the store. It may be nil.
	Allowance func() time.Duration
}

// Record is what the store knows of a player.
type Record struct {
	Owner  string   // who has their progress
	Guests []string // whose progress has moved to the owner, beginning with the one who did so first
	ID     string   // that the owner has taken, if that is an account
	Seated bool     // the player has had a seat
}

var errUnidentified = peers.Unavailable("the player cannot be identified right now: the store is unavailable")

// Registry knows the ids of players. Its methods may be called from any goroutine. In a nil Registry, every player has
// one id.
type Registry struct {
	cfg      Config
	recorded atomic.Pointer[map[string]bool] // Config.Games as the store has them

	mu       sync.Mutex // guards the following
	table    table
	file     *disk.Log            // nil until the first write
	appended int                  // links since the file was begun
	written  uint64               // number of the last write to file
	failing  bool                 // the disk error has been logged
	cursors  map[string]cursor    // by node
	loaded   map[string]bool      // by player, since loadedAt: Record.Seated
	timedOut map[string]time.Time // likewise
	loadedAt time.Time
}

// Open reads the links in the data folder.
func Open(cfg Config) (*Registry, error) {
	r := &Registry{cfg: cfg, cursors: map[string]cursor{}, loaded: map[string]bool{}}
	return r, r.read()
}

// Enabled reports whether players can sign in.
func (r *Registry) Enabled() bool { return r != nil && r.cfg.Enabled() }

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

// SeatIDs is IDs without the guests who have kept their own progress, for whom a game must not take the account.
func (r *Registry) SeatIDs(player string) []string {
	ids := r.IDs(player)
	if len(ids) == 1 {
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
	if l.Account != "" && l.Account != guest && !l.Permanent {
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
		if own := r.table.byGuest[id]; own.ID != "" {
			cuts = append(cuts, own.cut())
		}
	}
	r.mu.Unlock()
	r.publish(ctx, cuts)
}

// Load adds those links of a player that only the store has: old ones, and those made by v0.3.0. It also ends those
// whose Cut this node has missed. Call it where a player's id enters the node. The error is an vocab.ErrUnreachable.
func (r *Registry) Load(ctx context.Context, player string) error {
	if r.load(ctx, player, stableTimeout) != nil {
		return errUnidentified
	}
	return nil
}

// TryLoad is Load for a caller who must work during an outage, with the known links. It waits less.
func (r *Registry) TryLoad(ctx context.Context, player string) { _ = r.load(ctx, player, loadTimeout) }

func (r *Registry) load(ctx context.Context, player string, limit time.Duration) error {
	if r == nil || r.cfg.Stored == nil || !r.cfg.Enabled() || !r.due(player) {
		return nil
	}
	if limit == loadTimeout && r.hasTimedOut(player) {
		return context.DeadlineExceeded
	}
	limited, cancel := context.WithTimeout(ctx, r.allowing(limit))
	defer cancel()
	r.mu.Lock()
	asked := r.table.end()
	r.mu.Unlock()
	var links []Link
	stored, err := r.cfg.Stored(limited, player)
	if err == nil {
		links, err = r.corrections(limited, player, stored, asked)
	}
	if err != nil {
		if limited.Err() != nil && ctx.Err() == nil {
			r.noteTimeout(player)
		}
		return err
	}
	r.publish(ctx, links)
	r.noteLoaded(player, stored.Seated)
	return nil
}

// allowing returns a timeout for a query.
func (r *Registry) allowing(limit time.Duration) time.Duration {
	if r.cfg.Allowance == nil {
		return limit
	}
	return limit + r.cfg.Allowance()
}

func (r *Registry) noteLoaded(player string, seated bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.loaded) < maxLoaded {
		r.loaded[player] = seated
	}
}

// corrections returns the links that make the table agree with the store about a player. asked is the table's end
// before the store has answered.
func (r *Registry) corrections(ctx context.Context, player string, stored Record, asked int) ([]Link, error) {
	links, err := r.reconcile(ctx, stored, asked)
	if err != nil {
		return nil, err
	}
	links = append(links, r.missing(stored.Owner, stored.Guests, asked)...)
	doubtful := r.unconfirmed(player, stored.Owner, stored.Guests)
	if len(doubtful) == 0 {
		return links, nil
	}
	deleted, err := r.cfg.Deleted(ctx, doubtful[0].Account)
	for _, l := range doubtful {
		if l.precedes(deleted) {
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
	_, loaded := r.loaded[player]
	return !loaded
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
