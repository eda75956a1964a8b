package lobby

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// promiseFor is how long a seat is kept between the answer to a player and their joining: pages load for a while first.
const promiseFor = 30 * time.Second

// place is an open match with the seats that are promised in it, or one that is to be made.
type place struct {
	OpenMatch           // Match is "" until it is made
	number    uint64    // names it until then
	promised  []promise // oldest first

	// not state: where it is in the openIndex
	game    *gameIndex
	order   uint64 // ascending in World.open
	heapAt  int    // in game.joinable; -1: not there
	removed bool
}

// promise is a seat for a player on their way.
type promise struct {
	player string
	tick   uint32 // when it was given; it counts from the match's beginning on
	ref    uint64 // of the Reply that waits for the match to be made; 0: none does
}

func (p *place) filled() int   { return p.Taken + len(p.promised) }
func (p *place) hasRoom() bool { return p.filled() < p.Seats }

// before says which of two places is filled first: the fuller one, so that players meet, and else the older one.
func (p *place) before(q *place) bool {
	return p.filled() > q.filled() || p.filled() == q.filled() && p.order < q.order
}

// revoke drops some promises.
func (p *place) revoke(which func(promise) bool) {
	p.promised = slices.DeleteFunc(p.promised, func(x promise) bool {
		if !which(x) {
			return false
		}
		delete(p.game.byPlayer, x.player)
		return true
	})
	p.rank()
}

// seat promises a player a seat in an open match; where there is none it wants one made.
func (w *World) seat(s *Seat, ref uint64) {
	w.seldom = nil
	p := w.placeFor(s)
	if p == nil {
		if len(w.open) >= maxOpen {
			r := Reply{Ref: ref}
			r.refuse(CodeFull, fmt.Errorf("%d open matches", maxOpen))
			w.reply(r)
			return
		}
		w.number++
		p = &place{OpenMatch: OpenMatch{Game: s.Game, Seats: max(1, s.Seats)}, number: w.number}
		w.addPlace(p)
		w.changes++
	}
	if p.Match != "" {
		w.reply(Reply{Ref: ref, Match: p.Match})
		ref = 0
	}
	x := promise{s.Player, w.tick, ref}
	p.promised = append(p.promised, x)
	p.note(x)
	p.rank()
}

// placeFor returns the best place that has room for a player, or nil. They give up the seat that they were promised before.
func (w *World) placeFor(s *Seat) (best *place) {
	g := w.index.games[s.Game]
	if g == nil {
		return nil
	}
	had := g.byPlayer[s.Player]
	if had != nil {
		had.revoke(func(x promise) bool { return x.player == s.Player })
	}
	g.expire(w.tick, w.ticks(promiseFor))
	if len(g.joinable) > 0 {
		best = g.joinable[0]
	}
	if had != nil && had.hasRoom() && (best == nil || had.before(best)) { // even if it is fading
		return had
	}
	return best
}

func (w *World) addPlace(p *place) {
	w.open = append(w.open, p)
	w.index.add(p)
}

func (w *World) removePlace(p *place) {
	i, _ := slices.BinarySearchFunc(w.open, p, func(a, b *place) int { return cmp.Compare(a.order, b.order) })
	w.open = slices.Delete(w.open, i, i+1)
	w.index.remove(p)
}

// opened handles the news that a match was made, or cannot be: those who wait for it are told.
func (w *World) opened(o *Opened) {
	i := slices.IndexFunc(w.open, func(p *place) bool { return p.number == o.Number && p.Match == "" })
	if i < 0 {
		return // it comes again
	}
	w.seldom = nil
	p := w.open[i]
	for k, x := range p.promised {
		w.reply(Reply{Ref: x.ref, Match: o.Match, Code: o.Code, Text: o.Text})
		p.promised[k] = promise{x.player, w.tick, 0}
	}
	if o.Match == "" {
		w.removePlace(p)
		return
	}
	if twin := w.index.byMatch[o.Match]; twin != nil { // its node was quicker to report it
		p.Seats, p.Taken, p.Fading = twin.Seats, twin.Taken, twin.Fading
		p.promised = append(p.promised, twin.promised...)
		w.removePlace(twin)
	}
	p.Match, w.index.byMatch[o.Match] = o.Match, p
	for _, x := range p.promised {
		p.note(x)
	}
	p.rank()
}

// report updates the open matches. Whoever took a seat since the last report counts as the one who was promised theirs the longest ago.
func (w *World) report(o *Open) {
	w.seldom = nil
	for _, id := range o.Gone {
		if p := w.index.byMatch[id]; p != nil {
			w.removePlace(p)
		}
	}
	for _, m := range o.Matches {
		switch p := w.index.byMatch[m.Match]; {
		case p != nil:
			joined := m.Taken - p.Taken
			p.Seats, p.Taken, p.Fading = m.Seats, m.Taken, m.Fading
			p.revoke(func(promise) bool { joined--; return joined >= 0 })
		case len(w.open) < maxOpen:
			w.addPlace(&place{OpenMatch: m})
		default:
			w.counts.Refused++
		}
	}
}
