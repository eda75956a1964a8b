package results

import (
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/pages"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/netcode"
)

// Bounds of the results that are held for players. Beyond them, those that would expire first are dropped and counted.
const (
	maxForPlayers      = 20_000
	maxForPlayersBytes = 32 << 20
	heldSeatBytes      = 128 // estimated
)

// held indexes results by player until their seat hold ends, and keeps those that recent forgets sooner. It locks
// itself, and may be called with the lock of recent. The zero value is ready.
type held struct {
	mu       sync.Mutex    // guards the following, and the entries
	order    []*heldResult // by Ending.Until
	byID     map[string]*heldResult
	byPlayer map[string][]*heldResult
	bytes    int
	dropped  uint64
}

type heldResult struct {
	Result
	size    int
	offered []string // players who have been sent to it; not stored
}

// size estimates the bytes of a result.
func (m Result) size() int {
	size := pages.Size(&m.Match)
	if m.Ending != nil {
		size += len(m.Ending.Result) + heldSeatBytes*len(m.Ending.Seats)
	}
	return size
}

// put replaces the result of a match. It keeps the new one only if that has seats that are still held.
func (h *held) put(m Result) {
	now := time.Now()
	h.mu.Lock()
	defer h.mu.Unlock()
	if old := h.byID[m.ID]; old != nil {
		h.removeLocked(slices.Index(h.order, old))
	}
	if m.Ending == nil || !m.Ending.Until.After(now) {
		return
	}
	if h.byID == nil {
		h.byID, h.byPlayer = map[string]*heldResult{}, map[string][]*heldResult{}
	}
	x := &heldResult{Result: m, size: m.size()}
	at := sort.Search(len(h.order), func(i int) bool { return h.order[i].Ending.Until.After(m.Ending.Until) })
	h.order, h.byID[m.ID], h.bytes = slices.Insert(h.order, at, x), x, h.bytes+x.size
	for _, seat := range m.Ending.Seats {
		h.byPlayer[seat.ID] = append(h.byPlayer[seat.ID], x)
	}
	for h.expireLocked(now); len(h.order) > maxForPlayers || h.bytes > maxForPlayersBytes; h.dropped++ {
		h.removeLocked(0)
	}
}

func (h *held) expireLocked(now time.Time) {
	for len(h.order) > 0 && !h.order[0].Ending.Until.After(now) {
		h.removeLocked(0)
	}
}

func (h *held) removeLocked(i int) {
	x := h.order[i]
	h.order, h.bytes = slices.Delete(h.order, i, i+1), h.bytes-x.size
	delete(h.byID, x.ID)
	for _, seat := range x.Ending.Seats {
		h.byPlayer[seat.ID] = slices.DeleteFunc(h.byPlayer[seat.ID], func(y *heldResult) bool { return y == x })
		if len(h.byPlayer[seat.ID]) == 0 {
			delete(h.byPlayer, seat.ID)
		}
	}
}

func (h *held) get(match string) (Result, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if x := h.byID[match]; x != nil {
		return x.Result, true
	}
	return Result{}, false
}

// has reports whether a result is held for a player.
func (h *held) has(player string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.expireLocked(time.Now())
	return len(h.byPlayer[player]) > 0
}

// except returns the held results that are not in byID, the oldest first.
func (h *held) except(byID map[string]Result) (list []Result) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.expireLocked(time.Now())
	for _, x := range h.order {
		if _, skip := byID[x.ID]; !skip {
			list = append(list, x.Result)
		}
	}
	slices.SortFunc(list, func(a, b Result) int { return byEnd(a.Match, b.Match) })
	return list
}

// complete adds its Ending to a result from the webhook's spool, which does not store it.
func (h *held) complete(m Result) Result {
	h.mu.Lock()
	defer h.mu.Unlock()
	if x := h.byID[m.ID]; x != nil && x.Rank() == m.Rank() {
		m.Ending = x.Ending
	}
	return m
}

// Own is what one player may learn of a match that has ended.
type Own struct {
	Rank
	Match   string         `json:"match"`
	Game    string         `json:"game"`
	Ended   time.Time      `json:"ended"`
	Ending  netcode.Ending `json:"ending"`            // with the player's seat only
	Offered bool           `json:"offered,omitempty"` // by an earlier call of Store.Own
}

// Own returns the matches in which a player had a seat at the end, until the seat hold is over, the newest first.
// wanted selects them by id, and must not call the store. With offer, later calls report them as Offered.
func (s *Store) Own(player string, wanted func(match string) bool, offer bool) (list []Own) {
	h := &s.recent.held
	h.mu.Lock()
	defer h.mu.Unlock()
	h.expireLocked(time.Now())
	for _, x := range h.byPlayer[player] {
		if !wanted(x.ID) {
			continue
		}
		own := Own{x.Rank(), x.ID, x.Game, x.Ended, *x.Ending, slices.Contains(x.offered, player)}
		i := slices.IndexFunc(x.Ending.Seats, func(seat netcode.EndedSeat) bool { return seat.ID == player })
		own.Ending.Seats = x.Ending.Seats[i : i+1]
		if list = append(list, own); offer && !own.Offered {
			x.offered = append(x.offered, player)
		}
	}
	slices.SortFunc(list, NewestFirst)
	return list
}

// NewestFirst is the order of a player's results.
func NewestFirst(a, b Own) int {
	return byEnd(vocab.Match{ID: b.Match, Ended: b.Ended}, vocab.Match{ID: a.Match, Ended: a.Ended})
}

// HeldDropped counts the results that were dropped before their seat hold was over.
func (s *Store) HeldDropped() uint64 {
	h := &s.recent.held
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.dropped
}
