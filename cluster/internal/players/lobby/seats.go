package lobby

import (
	"cmp"
	"container/heap"
	"errors"
	"slices"
	"time"
)

// ErrNoSeat means that all open matches of a game are full, and the request may not create another one.
var ErrNoSeat = errors.New("no open match has a free seat")

// OpenMatch is a node's report of a running match that quickplay may send players to.
type OpenMatch struct {
	Match   string   `json:"match"`
	Game    string   `json:"game"`
	Region  string   `json:"-"` // of its node, which the leader knows
	Seats   int      `json:"seats"`
	Taken   int      `json:"taken"`
	Fading  bool     `json:"fading,omitempty"`  // about to end for lack of players, unless somebody is on their way
	Locked  bool     `json:"locked,omitempty"`  // it takes nobody new
	Arrived []string `json:"arrived,omitempty"` // players who have used their reservation

	Settings string `json:"settings,omitempty"` // the key of those that its players have chosen, or ""
}

// Pending has reservations that are not known to be used, by match and player, with the time left for each.
type Pending map[string]map[string]time.Duration

// Shortlist cuts a node's report down to what the leader needs: the matches in pending, and the fullest others that have
// room, up to most of each game. The fullest of each Pool is always listed, or rare settings would never meet. It
// reuses list.
func Shortlist(list []OpenMatch, pending Pending, most int) []OpenMatch {
	list = slices.DeleteFunc(list, func(m OpenMatch) bool { return m.Taken >= m.Seats && pending[m.Match] == nil })
	rank := func(m OpenMatch) int {
		if m.Locked || m.Fading { // the leader may still take them for vacant
			return -1
		}
		return m.Taken
	}
	slices.SortFunc(list, func(a, b OpenMatch) int {
		return cmp.Or(cmp.Compare(rank(b), rank(a)), cmp.Compare(a.Match, b.Match))
	})
	listed, kept := map[string]int{}, list[:0]
	seen := map[Pool]bool{}
	for _, m := range list {
		if pending[m.Match] == nil {
			listed[m.Game]++
		}
		if pending[m.Match] != nil || listed[m.Game] <= most || !seen[m.pool()] {
			kept = append(kept, m)
		}
		seen[m.pool()] = seen[m.pool()] || m.Taken < m.Seats
	}
	return kept
}

// Seats picks the open match for each player of quickplay. It knows the matches that nodes have reported lately, and
// those with reservations. It is not safe for concurrent use.
type Seats struct {
	places  map[string]*place // by match
	vacant  map[Pool]*vacant  // none is empty
	drained map[Pool]string   // see Drain
	added   uint64            // places so far
	held    map[seatKey]*Reservation
	order   []*Reservation // oldest first; may hold released ones
}

type seatKey struct{ game, player string }

// A Pool is the open matches in which players meet. Its fields are those of OpenMatch.
type Pool struct{ Game, Region, Settings string }

func (m *OpenMatch) pool() Pool { return Pool{m.Game, m.Region, m.Settings} }

type place struct {
	OpenMatch
	number   uint64 // see Seats.added
	held     int    // reservations
	closed   bool   // until its node reports it
	reported int64  // when it was last known to exist
	at       int    // in vacant; -1: it takes nobody new
}

func (p *place) filled() int { return p.Taken + p.held }

// vacant is a heap of a pool's matches that take a new player: the fullest on top, and of those the oldest.
type vacant []*place

func (v vacant) Len() int { return len(v) }

func (v vacant) Less(i, j int) bool {
	return cmp.Or(cmp.Compare(v[j].filled(), v[i].filled()), cmp.Compare(v[i].number, v[j].number)) < 0
}

func (v vacant) Swap(i, j int) {
	v[i], v[j] = v[j], v[i]
	v[i].at, v[j].at = i, j
}

func (v *vacant) Push(p any) { p.(*place).at, *v = len(*v), append(*v, p.(*place)) }

func (v *vacant) Pop() any {
	last := len(*v) - 1
	p := (*v)[last]
	p.at, *v = -1, slices.Delete(*v, last, last+1)
	return p
}

// best returns the first match in the order of the heap that is not in avoid, or nil. It looks at the entry i and those
// below it.
func (v vacant) best(i int, avoid []string) *place {
	switch {
	case i >= len(v):
		return nil
	case !slices.Contains(avoid, v[i].Match):
		return v[i]
	}
	a, b := v.best(2*i+1, avoid), v.best(2*i+2, avoid)
	if a == nil || b != nil && v.Less(b.at, a.at) {
		return b
	}
	return a
}

// NewSeats returns a Seats that honours the reservations of a State. It knows no match before the first Report.
func NewSeats(reservations []Reservation) *Seats {
	s := &Seats{places: map[string]*place{}, vacant: map[Pool]*vacant{}, held: map[seatKey]*Reservation{}}
	s.drained = map[Pool]string{}
	for _, r := range reservations {
		if s.places[r.Match] == nil {
			s.add(OpenMatch{Match: r.Match, Game: r.Game}).closed = true
		}
		s.hold(r)
	}
	return s
}

// add notes a match. The caller must call rank.
func (s *Seats) add(m OpenMatch) *place {
	s.added++
	p := &place{OpenMatch: m, number: s.added, at: -1}
	s.places[m.Match] = p
	return p
}

// rank must follow each change of a place.
func (s *Seats) rank(p *place) {
	v := s.vacant[p.pool()]
	if v == nil {
		v = new(vacant)
		s.vacant[p.pool()] = v
	}
	switch takes := !p.closed && p.filled() < p.Seats && !p.Locked && (!p.Fading || p.held > 0); {
	case takes && p.at < 0:
		heap.Push(v, p)
	case takes:
		heap.Fix(v, p.at)
	case p.at >= 0:
		heap.Remove(v, p.at)
	}
	if len(*v) == 0 {
		delete(s.vacant, p.pool())
	}
}

func (s *Seats) hold(r Reservation) {
	s.held[seatKey{r.Game, r.Player}] = &r
	s.order = append(s.order, &r)
	s.places[r.Match].held++
	s.rank(s.places[r.Match])
}

// Release gives up a player's reservation, if it is for this match.
func (s *Seats) Release(game, player, match string) {
	if r := s.held[seatKey{game, player}]; r != nil && r.Match == match {
		delete(s.held, seatKey{game, player})
		s.places[match].held--
		s.rank(s.places[match])
	}
}

func (s *Seats) expire(now int64) {
	for ; len(s.order) > 0 && now-s.order[0].At >= int64(ReserveFor); s.order = s.order[1:] {
		if r := s.order[0]; s.held[seatKey{r.Game, r.Player}] == r {
			s.Release(r.Game, r.Player, r.Match)
		}
	}
}

// Reserve holds a seat in a pool for r.Player: where they hold one already, or else in the fullest match that has
// room, so that players meet. It skips the matches in avoid. If none has room it holds the seat in r.Match, a new match
// with so many seats, which the caller must create. If r.Match is "", it fails instead. It returns the reservation.
func (s *Seats) Reserve(r Reservation, pool Pool, seats int, avoid []string) (Reservation, error) {
	s.expire(r.At)
	var best *place
	if had := s.held[seatKey{r.Game, r.Player}]; had != nil {
		s.Release(r.Game, r.Player, had.Match)
		if p := s.places[had.Match]; !p.closed && p.pool() == pool && !slices.Contains(avoid, p.Match) {
			best = p
		}
	}
	if v := s.vacant[pool]; best == nil && v != nil {
		best = v.best(0, avoid)
	}
	if best == nil {
		if r.Match == "" {
			return r, ErrNoSeat
		}
		best = s.add(OpenMatch{
			Match: r.Match, Game: r.Game, Region: pool.Region, Settings: pool.Settings, Seats: max(1, seats),
		})
	}
	r.Match = best.Match
	s.hold(r)
	return r, nil
}

// HeldIn returns the match of a pool in which a player has a reservation at a time, or "".
func (s *Seats) HeldIn(now int64, player string, pool Pool) string {
	s.expire(now)
	if r := s.held[seatKey{pool.Game, player}]; r != nil && s.places[r.Match].pool() == pool {
		return r.Match
	}
	return ""
}

// Drain returns the match to avoid so that its room becomes free: the emptiest, and then the same one while it lasts.
// It is "" if none has a free seat.
func (s *Seats) Drain(game, region string) string {
	key := Pool{Game: game, Region: region} // one match for all settings
	if s.places[s.drained[key]] != nil {
		return s.drained[key]
	}
	delete(s.drained, key)
	var all []*place
	for pool, v := range s.vacant {
		if pool.Game == game && pool.Region == region {
			all = append(all, *v...)
		}
	}
	if len(all) > 0 {
		s.drained[key] = slices.MinFunc(all, func(a, b *place) int {
			return cmp.Or(a.filled()-b.filled(), cmp.Compare(a.Settings, b.Settings))
		}).Match
	}
	return s.drained[key]
}

// VacantBeside reports whether a match of the pool's game and region, but with other settings, takes a new player.
func (s *Seats) VacantBeside(pool Pool) bool {
	for other := range s.vacant {
		if other.Game == pool.Game && other.Region == pool.Region && other != pool {
			return true
		}
	}
	return false
}

// Empty reports whether a match is known to have neither players nor reservations.
func (s *Seats) Empty(match string) bool {
	p := s.places[match]
	return p != nil && p.filled() == 0
}

// Close sends nobody to a match until its node reports it again.
func (s *Seats) Close(match string) {
	if p := s.places[match]; p != nil {
		p.closed = true
		s.rank(p)
	}
}

// Report takes a node's open matches at a time, and returns the reservations that their players have now used.
func (s *Seats) Report(now int64, list []OpenMatch) (used []Reservation) {
	for _, m := range list {
		p := s.places[m.Match]
		if p == nil {
			p = s.add(m)
		}
		m.Game = p.Game
		if m.pool() != p.pool() { // it changes its heap
			s.Close(m.Match)
		}
		p.OpenMatch, p.closed, p.reported = m, false, now
		s.rank(p)
		for _, player := range m.Arrived {
			if r := s.held[seatKey{m.Game, player}]; r != nil && r.Match == m.Match {
				used = append(used, *r)
				s.Release(m.Game, player, m.Match)
			}
		}
	}
	return used
}

// Prune forgets the matches that no node has reported since a time. One with reservations is kept: it may be being
// created, or moving between nodes.
func (s *Seats) Prune(before int64) {
	for match, p := range s.places {
		if p.reported < before && p.held == 0 {
			s.Close(match)
			delete(s.places, match)
		}
	}
}

// Len returns the number of matches that are known.
func (s *Seats) Len() int { return len(s.places) }

// Pending returns the reservations that are pending at a time.
func (s *Seats) Pending(now int64) Pending {
	s.expire(now)
	all := Pending{}
	for _, r := range s.held {
		if all[r.Match] == nil {
			all[r.Match] = map[string]time.Duration{}
		}
		all[r.Match][r.Player] = ReserveFor - time.Duration(now-r.At)
	}
	return all
}
