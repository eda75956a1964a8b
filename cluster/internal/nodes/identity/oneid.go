package identity

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"
)

// A player has one id. An account takes that of the guest whom it adopts, and can adopt one until it has had a seat.
// The table has that id in a link from the account to itself.
//
// An early account has signed in before its cluster had that rule, and has no such link. Games know it by its own id or
// by that of its first guest, and each goes on doing so.

// Identity has the ids by which a player is known. They differ only for an early account.
type Identity struct {
	ID     string // for routes and clients
	InGame string
	Stable string // that of an early account's first guest; "" if only the store knows it, and does not respond
}

// An Adoption is the outcome of a sign-in.
type Adoption struct {
	ID     string // of the account from now on; "" for an early one
	Seated bool   // the player has had a seat, so that id is final
	Moved  bool   // the guest belongs to the account
}

// UsesFirstGuest reports whether a game knows an early account by its first guest. Routes, whose game is "", and later
// games do so if all recorded games do.
func (r *Registry) UsesFirstGuest(game string) bool {
	if r == nil {
		return false
	}
	games := r.earlyGames()
	if uses, listed := games[game]; listed {
		return uses
	}
	return len(games) > 0 && !slices.Contains(slices.Collect(maps.Values(games)), false)
}

func (r *Registry) earlyGames() map[string]bool {
	if recorded := r.recorded.Load(); recorded != nil {
		return *recorded
	}
	return r.cfg.Games
}

func (r *Registry) lacksRecord() bool {
	return r.cfg.RecordGames != nil && r.recorded.Load() == nil && r.cfg.Enabled()
}

// recordGames makes the store's list of games this node's, so that it holds whatever later programs declare.
func (r *Registry) recordGames(ctx context.Context) error {
	if !r.lacksRecord() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, r.allowing(stableTimeout))
	defer cancel()
	games, err := r.cfg.RecordGames(ctx, r.cfg.Games)
	if err == nil {
		r.recorded.Store(&games)
	}
	return err
}

// Identify returns a player's ids, in a game or with "" outside of games. It fails with a vocab.ErrUnreachable if only
// the store can say which of an early account's ids that is, and does not respond.
func (r *Registry) Identify(ctx context.Context, game, player string) (Identity, error) {
	if r == nil {
		return Identity{player, player, player}, nil
	}
	limit := loadTimeout
	if r.needsStore(game, player) {
		limit = stableTimeout
	}
	err := r.load(ctx, player, limit)
	id, first := r.lookUp(player)
	if id != "" {
		return Identity{id, id, id}, nil
	}
	if err == nil && first != "" {
		err = r.recordGames(ctx)
	}
	if err != nil && r.needsStore(game, player) {
		return Identity{}, errUnidentified
	}
	who := Identity{ID: player, InGame: player, Stable: cmp.Or(first, player)}
	if r.UsesFirstGuest("") {
		who.ID = who.Stable
	}
	if r.UsesFirstGuest(game) {
		who.InGame = who.Stable
	}
	if err != nil && r.mayBeEarly(player) {
		who.Stable = ""
	}
	return who, nil
}

// lookUp returns the id that a player's account has taken, and the account's first guest. Either may be "".
func (r *Registry) lookUp(player string) (id, first string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	owner := r.table.owner(player)
	return r.table.byGuest[owner].ID, r.table.first(owner).Guest
}

func (r *Registry) mayBeEarly(player string) bool {
	id, first := r.lookUp(player)
	return id == "" && (first != "" || r.cfg.IsAccount(player))
}

func (r *Registry) needsStore(game, player string) bool {
	if !r.mayBeEarly(player) {
		return false
	}
	if _, first := r.lookUp(player); first != "" && r.lacksRecord() {
		return true
	}
	return r.UsesFirstGuest(game) || game == "" && slices.Contains(slices.Collect(maps.Values(r.earlyGames())), true)
}

func (r *Registry) linkOf(id string) (l Link, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l, known = r.table.byGuest[id]
	return l, known
}

// KnownAs returns the id that an account has taken. If this node knows nothing about that, it returns a default.
func (r *Registry) KnownAs(account, unknown string) string {
	if r == nil {
		return unknown
	}
	if l, known := r.linkOf(account); known {
		return l.ID
	}
	return unknown
}

// Recall is TryLoad for the bearer of a token, which says what id their account had taken. That counts if neither the
// store nor the table can tell.
func (r *Registry) Recall(ctx context.Context, player, id string) {
	if r == nil {
		return
	}
	hasStore := r.cfg.Stored != nil
	if err := r.load(ctx, player, loadTimeout); hasStore && err == nil {
		return
	}
	if _, known := r.linkOf(player); known || !r.cfg.Enabled() || !r.cfg.IsAccount(player) {
		return
	}
	if _, first := r.lookUp(player); !hasStore && first == "" {
		id = cmp.Or(id, player) // an early account, which must not adopt a guest
	}
	links := []Link{{Guest: player, Account: player, ID: id, Permanent: !hasStore}} // the time 0 yields to a deletion
	if _, known := r.linkOf(id); !known {
		links = append(links, Link{Guest: id, Account: player, Permanent: true})
	}
	r.add(links) // other nodes fetch them
}

// Adoption decides a sign-in without the store, and changes nothing. guest may be "", and is taken to have had a seat.
func (r *Registry) Adoption(guest, account string) Adoption {
	l, _ := r.linkOf(account)
	_, first := r.lookUp(account)
	switch isEarly := l.ID == "" && first != ""; {
	case l.Permanent || isEarly:
		return Adoption{ID: l.ID, Seated: true, Moved: guest != "" && r.Owner(guest) == account}
	case guest == "":
		return Adoption{ID: cmp.Or(l.ID, account)}
	}
	return Adoption{ID: guest, Seated: true, Moved: true}
}

// HasBeenSeated reports whether this node knows that an account's id is final. The store may not know yet.
func (r *Registry) HasBeenSeated(account string) bool {
	l, _ := r.linkOf(account)
	return l.Permanent
}

// Name records the id that an account has taken, unless that is "". It returns like Link.
func (r *Registry) Name(ctx context.Context, account, id string, seated bool) {
	old, _ := r.linkOf(account)
	r.publish(ctx, renamed(old, account, id, seated))
}

// renamed returns the link, if any, that replaces an account's link to itself.
func renamed(old Link, account, id string, seated bool) []Link {
	if id == "" || id == old.ID && (old.Permanent || !seated) || old.Permanent && !seated {
		return nil
	}
	at := max(time.Now().UnixNano(), old.Time+1)
	l := Link{Guest: account, Account: account, ID: id, Permanent: seated, Time: at, Cuts: old.Cuts}
	if old.Permanent {
		l.First = max(at, old.First+1)
	}
	return []Link{l}
}

// Seat makes a player's id final. Call it before they take a seat. If the store does not respond, it learns of an
// account's seat at a later load.
func (r *Registry) Seat(ctx context.Context, player string) {
	if !r.Enabled() {
		return
	}
	err := r.load(ctx, player, loadTimeout)
	owner := r.Owner(player)
	id := r.KnownAs(owner, "")
	if err == nil && r.cfg.Settle != nil && !r.isStoredAsSeated(player) {
		limited, cancel := context.WithTimeout(ctx, r.allowing(loadTimeout))
		defer cancel()
		if stored, err := r.cfg.Settle(limited, owner, id, true); err == nil {
			id = cmp.Or(stored, id)
			r.noteLoaded(player, true)
		}
	}
	r.Name(ctx, owner, id, true)
}

func (r *Registry) isStoredAsSeated(player string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.loaded[player]
}

// reconcile returns the link that gives an account its stored id. If the table is ahead, because the store was down or
// has gone back, it corrects the store instead. asked is the table's end before the store has answered.
func (r *Registry) reconcile(ctx context.Context, stored Record, asked int) ([]Link, error) {
	r.mu.Lock()
	own := r.table.byGuest[stored.Owner]
	isLater := slices.Contains(r.table.since(asked), own)
	r.mu.Unlock()
	if isLater {
		return nil, nil
	}
	if own.ID != "" && own.ID != stored.ID {
		deleted, err := r.cfg.Deleted(ctx, stored.Owner)
		if err != nil {
			return nil, err
		}
		if own.precedes(deleted) {
			return append([]Link{own.cut()}, renamed(own.cut(), stored.Owner, stored.ID, stored.Seated)...), nil
		}
	}
	if own.ID != "" && (stored.ID == "" || own.Permanent && !stored.Seated) {
		_, err := r.cfg.Settle(ctx, stored.Owner, own.ID, own.Permanent)
		return nil, err
	}
	return renamed(own, stored.Owner, stored.ID, stored.Seated), nil
}
