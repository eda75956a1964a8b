package host

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// Reservation is a seat that is kept for a player who is on their way to a match. It keeps an empty match alive
// and awake.
type Reservation struct {
	Player string
	Team   int    // from 0; for a match from tickets
	Role   string // likewise
	Ticket string // "" for quickplay
	Until  time.Time
}

// reservations are those of one match on this node. The match's state has a copy; see promises.go. It locks itself.
type reservations struct {
	match string     // static
	index *seatIndex // static; has the keys of all, until the match is over

	admitting sync.Mutex // held while free seats are counted and reserved; taken before mu

	mu      sync.Mutex // guards the following
	all     map[string]*reservation
	present []string // as the match last said
	closed  bool     // the match stops for lack of players
	over    bool
	first   string // the player of the first one
}

type reservation struct {
	Reservation
	came, left bool
	wasPresent bool // when it was made: a spectator who wants to play has not used it by watching
}

// follow is called with everybody who has a seat, whenever that may have changed, and with nil at the match's end.
func (r *reservations) follow(present []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.present = present
	now := time.Now()
	for player, x := range r.all {
		here := slices.Contains(present, player)
		x.came, x.left = x.came || here, x.came && !here
		if !now.Before(x.Until) {
			delete(r.all, player)
			r.index.change(r.match, []string{player}, nil)
		}
	}
	if present == nil {
		r.over = true
		r.index.change(r.match, slices.Collect(maps.Keys(r.all)), nil)
	}
}

// awaited is the match's loop.Config.Awaited. Once it has said no, no seat can be reserved.
func (r *reservations) awaited() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range r.all {
		if !x.came && time.Now().Before(x.Until) {
			return true
		}
	}
	r.closed = true
	return false
}

// ahead is the match's loop.Config.Ahead.
func (r *reservations) ahead(player string) (others []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	pending := func(x *reservation) bool { return x != nil && !x.left && now.Before(x.Until) }
	if pending(r.all[player]) {
		return nil
	}
	for id, x := range r.all {
		if pending(x) {
			others = append(others, id)
		}
	}
	return others
}

// StopUnlessAwaited ends the match as empty at its next tick, unless somebody with a reservation has yet to come. If it
// does, no seat can be reserved meanwhile. Any goroutine.
func (m *Match) StopUnlessAwaited() {
	if !m.reserved.awaited() {
		m.Stop(loop.OverEmpty)
	}
}

// SleepUnlessAwaited lets the match leave as Asleep if allow agrees, and reports whether it does. It stays while
// somebody with a reservation has yet to come. Admit then answers vocab.ErrMoved. It does not wait for
// Admit, so the match's goroutine may call it.
func (m *Match) SleepUnlessAwaited(allow func() bool) bool {
	if !m.reserved.admitting.TryLock() {
		return false
	}
	defer m.reserved.admitting.Unlock()
	if m.Awaited() > 0 || !allow() {
		return false
	}
	m.Leave(Asleep)
	return true
}

// Reserve keeps seats, in place of their players' earlier reservations. It does not check that there is room. It
// reports false if the match is about to stop.
func (m *Match) Reserve(list ...Reservation) bool {
	defer m.replicate(list)
	return m.reserved.add(list)
}

// add is Reserve for this node alone.
func (r *reservations) add(list []Reservation) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[string]*reservation{}
	}
	for _, x := range list {
		r.first = cmp.Or(r.first, x.Player)
		if r.all[x.Player] == nil && !r.over {
			r.index.change(r.match, nil, []string{x.Player})
		}
		here := slices.Contains(r.present, x.Player)
		r.all[x.Player] = &reservation{Reservation: x, came: here, wasPresent: here}
	}
	return !r.closed
}

// Unreserve frees the seat that is kept for a player. Their reservation counts as used.
func (m *Match) Unreserve(player string) {
	if m.reserved.cancel(player) {
		m.replicate([]Reservation{{Player: player}})
	}
}

// cancel reports whether the player had yet to come.
func (r *reservations) cancel(player string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	x := r.all[player]
	if x == nil || x.came {
		return false
	}
	x.came, x.left = true, true
	return true
}

// Assigned returns the seat that a queue has given to a player who has not come yet. The match waits for them during
// their reservation, and for as long as their absence would be a loss.
func (m *Match) Assigned(player string) (seat Reservation, found bool) {
	i := m.Info()
	pending, _ := m.Reservations(i)
	return m.assigned(i, pending, player)
}

func (m *Match) assigned(i *loop.Info, pending []Reservation, player string) (seat Reservation, found bool) {
	ids := m.players.SeatIDs(player)
	for _, r := range pending {
		if r.Ticket != "" && slices.Contains(ids, r.Player) {
			return r, true
		}
	}
	for _, e := range i.Lineup {
		if e.Status == game.StatusExpected && slices.Contains(ids, e.ID) { // also if the match has changed its node
			return Reservation{Player: e.ID, Team: max(0, int(e.Team)-1), Role: e.Role}, true
		}
	}
	for _, p := range i.Expected {
		if slices.Contains(ids, p.ID) {
			return Reservation{Player: p.ID, Team: max(0, int(p.Team)-1), Role: i.Lineup.Find(p.ID).Role}, true
		}
	}
	return seat, false
}

// Reservations returns those that have neither expired nor been used, and the players who have used theirs, as of an
// Info of the match: a player is counted either in i.Taken or in pending, unless they have come and gone.
func (m *Match) Reservations(i *loop.Info) (pending []Reservation, used []string) {
	r := m.reserved
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	for player, x := range r.all {
		if !x.came && hasGone(i, x.Reservation) {
			x.came, x.left = true, true
		}
		if x.left || i.Seated(player) || !x.wasPresent && slices.Contains(i.Present, player) {
			used = append(used, player)
		} else if now.Before(x.Until) {
			pending = append(pending, x.Reservation)
		}
	}
	return pending, used
}

// hasGone reports whether the player of a reservation has come and gone. No Info has had them as present if that took
// one tick, or ticks that were released together. A leaver may ask for a seat again, but no queue gives them one.
func hasGone(i *loop.Info, r Reservation) bool {
	return slices.Contains(i.Removed, r.Player) || r.Ticket != "" && i.Lineup.Find(r.Player).Status == game.StatusGone
}

// Awaited returns how many players with a reservation have yet to come. It is cheaper than Reservations.
func (m *Match) Awaited() (players int) {
	r := m.reserved
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	for _, x := range r.all {
		if !x.came && now.Before(x.Until) {
			players++
		}
	}
	return players
}
