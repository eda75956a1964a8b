package identity

import (
	"cmp"
	"slices"
	"time"
)

// maxLinks bounds the links that a node remembers. Beyond it the oldest are dropped and counted; a store still has the
// permanent ones.
const maxLinks = 100_000

// maxGuests bounds the guests whose seats an account has besides its first: the latest ones. Older ones still lead to
// the account.
const maxGuests = 32

// Link says which account a guest has signed in to. Its JSON form is stored, and sent to other nodes.
type Link struct {
	Guest   string `json:"guest"`
	Account string `json:"account,omitempty"` // "": the link has ended
	// Permanent makes the guest's id another id of the account. A temporary link gives the account the guest's seats,
	// but leaves the guest their own progress.
	Permanent bool  `json:"permanent,omitempty"`
	Time      int64 `json:"time"` // Unix nanoseconds

	// First says when the store has named this guest as the account's first, although Time says otherwise.
	First int64 `json:"first,omitempty"`
	// Cuts counts the links of this guest that the deletion of an account has ended.
	Cuts int `json:"cuts,omitempty"`

	// ID is the id that an account has taken, in its link to itself. That is permanent once the player has had a seat.
	ID string `json:"id,omitempty"`
}

// precedes reports whether a link is from before a time of the store.
func (l Link) precedes(t time.Time) bool { return l.Time/int64(time.Millisecond) <= t.UnixMilli() }

// cut returns the link that ends l for good. It is the same on every node.
func (l Link) cut() Link { return Link{Guest: l.Guest, Time: l.Time + 1, Cuts: l.Cuts + 1} }

// replaces orders the links of one guest, so that nodes agree in whatever order they learn them: of those since the
// last cut, the first permanent link wins, or else the latest temporary one.
func (l Link) replaces(old Link) bool {
	switch {
	case l.Cuts != old.Cuts:
		return l.Cuts > old.Cuts
	case l.Permanent != old.Permanent:
		return l.Permanent
	case l.Account == old.Account && l.First != old.First:
		return l.First > old.First
	case l.Time == old.Time:
		return l.Account < old.Account
	}
	return l.Permanent == (l.Time < old.Time)
}

// table is a set of links. The zero value is ready. It is not safe for concurrent use.
type table struct {
	log       []Link // in the order of arrival, including links that have been replaced
	dropped   int    // from the front of log
	byGuest   map[string]Link
	byAccount map[string][]string // guests, in the order of arrival
}

// add reports whether a link has changed the table.
func (t *table) add(l Link) bool {
	old, known := t.byGuest[l.Guest]
	isValid := l.Guest != "" && (l.Guest == l.Account) == (l.ID != "") && (l.Account != "" || !l.Permanent)
	if !isValid || known && !l.replaces(old) {
		return false
	}
	if t.byGuest == nil {
		t.byGuest, t.byAccount = map[string]Link{}, map[string][]string{}
	}
	t.remove(old)
	t.log, t.byGuest[l.Guest] = append(t.log, l), l
	if l.Account != "" && l.ID == "" {
		t.byAccount[l.Account] = append(t.byAccount[l.Account], l.Guest)
	}
	if len(t.log) > maxLinks {
		t.remove(t.log[0])
		t.log, t.dropped = t.log[1:], t.dropped+1
	}
	return true
}

// remove does nothing for a link that has been replaced.
func (t *table) remove(l Link) {
	if t.byGuest[l.Guest] != l {
		return
	}
	delete(t.byGuest, l.Guest)
	t.byAccount[l.Account] = slices.DeleteFunc(t.byAccount[l.Account], func(id string) bool { return id == l.Guest })
	if len(t.byAccount[l.Account]) == 0 {
		delete(t.byAccount, l.Account)
	}
}

// end returns the position of the next link that arrives.
func (t *table) end() int { return t.dropped + len(t.log) }

// since returns the links that have arrived from a position on.
func (t *table) since(position int) []Link { return t.log[max(0, position-t.dropped):] }

func (t *table) owner(id string) string {
	if l := t.byGuest[id]; l.Permanent {
		return l.Account
	}
	return id
}

// first returns the link of the first guest whose progress has moved to an account, or the zero Link.
func (t *table) first(account string) (first Link) {
	for _, guest := range t.byAccount[account] {
		l := t.byGuest[guest]
		order := cmp.Or(cmp.Compare(first.First, l.First), cmp.Compare(l.Time, first.Time),
			cmp.Compare(guest, first.Guest))
		if l.Permanent && (first.Guest == "" || order < 0) {
			first = l
		}
	}
	return first
}

// group returns id, and then the other ids of an account.
func (t *table) group(id, account string) []string {
	ids := []string{id}
	if account != id {
		ids = append(ids, account)
	}
	guests := t.byAccount[account]
	for _, guest := range slices.Backward(guests[max(0, len(guests)-maxGuests):]) {
		if guest != id {
			ids = append(ids, guest)
		}
	}
	if len(guests) > maxGuests {
		for _, guest := range []string{t.first(account).Guest, t.byGuest[account].ID} {
			if guest != "" && !slices.Contains(ids, guest) {
				ids = append(ids, guest)
			}
		}
	}
	return ids
}
