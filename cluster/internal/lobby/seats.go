package lobby

import (
	"errors"
	"slices"
	"time"
)

const maxOpen = 10_000 // open matches of one game

// ErrTooManyOpen means that all open matches of a game are full, and no other may be created.
var ErrTooManyOpen = errors.New("too many open matches")

// OpenMatch is a node's report of a running match that quickplay may send players to.
type OpenMatch struct {
	Match   string   `json:"match"`
	Game    string   `json:"game"`
	Seats   int      `json:"seats"`
	Taken   int      `json:"taken"`
	Fading  bool     `json:"fading,omitempty"`  // about to end for lack of players, unless somebody is on their way
	Locked  bool     `json:"locked,omitempty"`  // it takes nobody new
	Arrived []string `json:"arrived,omitempty"` // players who have used their reservation
}

// Seats picks the open match for each player of quickplay. It is not safe for concurrent use.
type Seats struct {
	places map[string]*place   // by match
	games  map[string][]*place // oldest first
	held   map[seatKey]*Reservation
	order  []*Reservation // oldest first; may hold released ones
}

type seatKey struct{ game, player string }

type place struct {
	OpenMatch
	held     int   // reservations
	closed   bool  // until its node reports it
	reported int64 // when it was last known to exist
}

func (p *place) filled() int { return p.Taken + p.held }

// NewSeats returns a Seats that honours the reservations of a State. It knows no match before the first Report.
func NewSeats(reservations []Reservation) *Seats {
	s := &Seats{places: map[string]*place{}, games: map[string][]*place{}, held: map[seatKey]*Reservation{}}
	for _, r := range reservations {
		if s.places[r.Match] == nil {
			s.add(OpenMatch{Match: r.Match, Game: r.Game}).closed = true
		}
		s.hold(r)
	}
	return s
}

func (s *Seats) add(m OpenMatch) *place {
	p := &place{OpenMatch: m}
	s.places[m.Match], s.games[m.Game] = p, append(s.games[m.Game], p)
	return p
}

func (s *Seats) hold(r Reservation) {
	s.held[seatKey{r.Game, r.Player}] = &r
	s.order = append(s.order, &r)
	s.places[r.Match].held++
}

// Release gives up a player's reservation, if it is for this match.
func (s *Seats) Release(game, player, match string) {
	if r := s.held[seatKey{game, player}]; r != nil && r.Match == match {
		delete(s.held, seatKey{game, player})
		s.places[match].held--
	}
}

func (s *Seats) expire(now int64) {
	for ; len(s.order) > 0 && now-s.order[0].At >= int64(ReserveFor); s.order = s.order[1:] {
		if r := s.order[0]; s.held[seatKey{r.Game, r.Player}] == r {
			s.Release(r.Game, r.Player, r.Match)
		}
	}
}

// Reserve holds a seat for r.Player: where they hold one already, or else in the fullest match that has room, so that
// players meet. It skips the matches in avoid. If none has room it holds the seat in r.Match, a new match with so many
// seats, which the caller must create. If r.Match is "", it fails instead. It returns the reservation.
func (s *Seats) Reserve(r Reservation, seats int, avoid []string) (Reservation, error) {
	s.expire(r.At)
	usable := func(p *place) bool { return !p.closed && !slices.Contains(avoid, p.Match) }
	var best *place
	if had := s.held[seatKey{r.Game, r.Player}]; had != nil {
		if s.Release(r.Game, r.Player, had.Match); usable(s.places[had.Match]) {
			best = s.places[had.Match]
		}
	}
	if best == nil {
		for _, p := range s.games[r.Game] {
			open := p.filled() < p.Seats && !p.Locked && (!p.Fading || p.held > 0)
			if open && (best == nil || p.filled() > best.filled()) && usable(p) {
				best = p
			}
		}
	}
	if best == nil {
		if r.Match == "" || len(s.games[r.Game]) >= maxOpen {
			return r, ErrTooManyOpen
		}
		best = s.add(OpenMatch{Match: r.Match, Game: r.Game, Seats: max(1, seats)})
	}
	r.Match = best.Match
	s.hold(r)
	return r, nil
}

// Close sends nobody to a match until its node reports it again.
func (s *Seats) Close(match string) {
	if p := s.places[match]; p != nil {
		p.closed = true
	}
}

// Report takes a node's open matches at a time, and returns the reservations that their players have now used.
func (s *Seats) Report(now int64, list []OpenMatch) (used []Reservation) {
	for _, m := range list {
		p := s.places[m.Match]
		if p == nil {
			p = s.add(m)
		}
		p.OpenMatch, p.closed, p.reported = m, false, now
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
	for game, list := range s.games {
		s.games[game] = slices.DeleteFunc(list, func(p *place) bool {
			gone := p.reported < before && p.held == 0
			if gone {
				delete(s.places, p.Match)
			}
			return gone
		})
		if len(s.games[game]) == 0 {
			delete(s.games, game)
		}
	}
}

// Pending returns the reservations that are not known to be used, by match and player, with the time left for each.
func (s *Seats) Pending(now int64) map[string]map[string]time.Duration {
	s.expire(now)
	all := map[string]map[string]time.Duration{}
	for _, r := range s.held {
		if all[r.Match] == nil {
			all[r.Match] = map[string]time.Duration{}
		}
		all[r.Match][r.Player] = ReserveFor - time.Duration(now-r.At)
	}
	return all
}
