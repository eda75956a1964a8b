// Package presence says where some players are online, and lists all who are. Nothing is stored: a lookup asks the
// nodes that the locator names, and a list asks every node for no more players than fit on its page.
package presence

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress"
)

const (
	maxPlayers   = 1000 // of a lookup, and of a page
	defaultLimit = 100
	maxID        = 64 // bytes of a player's id

	// Together, these are how old a page can be.
	ownLife  = 200 * time.Millisecond // of a node's sorted connections
	pageLife = 800 * time.Millisecond // on the node that has asked

	maxPages = 256 // in a lane's cache; it asks for others every time

	// A lane gathers one page in each gatherEvery, after a burst. A page that would wait for longer is refused.
	gatherEvery = 50 * time.Millisecond
	gatherBurst = 20
	maxWait     = 2 * time.Second
)

var onlineMethod = peers.Declare[Query, []host.Connection]("online")

// Query selects a page.
type Query struct {
	Game  string `json:"game,omitempty"`  // "": all
	After string `json:"after,omitempty"` // a player's id
	Limit int    `json:"limit"`           // in players
}

// A Page must not be changed.
type Page struct {
	Players [][]host.Connection // those of each player, by the ids of their matches
	Next    string              // Query.After for the next page; "": there is none
	Partial bool                // players may be missing
}

// Service may be used from any goroutine.
type Service struct {
	peers  *peers.Peers
	router *routing.Router
	host   *host.Host

	own          progress.PageCache[struct{}, []host.Connection]
	first, later lane // anybody can make up an After, and must not crowd out the first pages that way
	refused      atomic.Uint64
}

// A lane bounds the calls to all nodes for some pages.
type lane struct {
	pages progress.PageCache[Query, *Page] // nil for one that was refused

	mu   sync.Mutex // guards the following
	next time.Time  // the first turn that is free
}

// reserve returns how long a page has to wait for its turn, or false if that is too long.
func (l *lane) reserve() (wait time.Duration, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	wait = max(l.next.Sub(now), -gatherBurst*gatherEvery)
	if wait <= maxWait {
		l.next = now.Add(wait + gatherEvery)
	}
	return wait, wait <= maxWait
}

// New returns the Service of a node.
func New(p *peers.Peers, r *routing.Router, h *host.Host) *Service {
	return &Service{peers: p, router: r, host: h}
}

// Methods are what other nodes may call.
func (s *Service) Methods() []peers.Handler {
	return []peers.Handler{peers.Handle(onlineMethod, s.handleOnline)}
}

// Count adds the Service's counters.
func (s *Service) Count(c *vocab.ClusterCounters) {
	c.Errors["online_pages_refused"] = s.refused.Load()
}

// Lookup returns those of some players who are online, in the given order, each once. Its errors are ctx's, and
// vocab.ErrInvalid for too many players.
func (s *Service) Lookup(ctx context.Context, ids []string) (Page, error) {
	if len(ids) > maxPlayers {
		return Page{}, fmt.Errorf("%w: a lookup takes at most %d ids, got %d", vocab.ErrInvalid, maxPlayers, len(ids))
	}
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return len(id) > maxID }) // nobody has those
	where := s.host.Whereabouts(ctx, host.PlayerQuery{Online: slices.Compact(slices.Sorted(slices.Values(ids)))})
	found := map[string][]host.Connection{}
	for _, own := range byPlayer(where.Online) {
		found[own[0].Player] = own
	}
	page := Page{Partial: where.Partial}
	for _, id := range ids {
		if own := found[id]; own != nil {
			page.Players = append(page.Players, own)
			delete(found, id)
		}
	}
	return page, ctx.Err()
}

// List returns a page of the players who are online, by id. Its errors are ctx's, vocab.ErrGame, vocab.ErrInvalid,
// and vocab.ErrUnreachable if too many pages wait.
func (s *Service) List(ctx context.Context, q Query) (Page, error) {
	if _, err := s.host.Games().Find(q.Game); err != nil {
		return Page{}, err
	}
	if q.Limit < 0 || q.Limit > maxPlayers {
		return Page{}, fmt.Errorf("%w: limit must be from 1 to %d, got %d", vocab.ErrInvalid, maxPlayers, q.Limit)
	}
	if len(q.After) > maxID {
		return Page{}, fmt.Errorf("%w: after must be the next of an earlier page", vocab.ErrInvalid)
	}
	q.Limit = cmp.Or(q.Limit, defaultLimit)
	l, done := &s.later, make(chan *Page, 1)
	if q.After == "" {
		l = &s.first
	}
	gather := func(q Query) *Page { return s.gather(l, q) }
	go func() { // other callers may wait for the same page, so it is not canceled
		page, cached := l.pages.Get(q, pageLife, maxPages, gather)
		if !cached {
			page = gather(q)
		}
		done <- page
	}()
	select {
	case page := <-done:
		if page == nil {
			s.refused.Add(1)
			return Page{}, peers.Unavailable("too many pages of who is online are being asked for: try again later")
		}
		return *page, nil
	case <-ctx.Done():
		return Page{}, ctx.Err()
	}
}

// gather merges the pages of all nodes, once the lane allows it. It returns nil if the lane is full.
func (s *Service) gather(l *lane, q Query) *Page {
	if !s.peers.Alone() {
		wait, ok := l.reserve()
		if !ok {
			return nil
		}
		time.Sleep(wait)
	}
	incomplete := s.router.Incomplete() // a node that comes back from now on may not be asked
	parts, silent := peers.CallAll(s.peers.Life(), s.peers, onlineMethod, q)
	page := &Page{Players: byPlayer(slices.Concat(parts...))}
	page.Partial = len(silent) > 0 || incomplete || s.router.Incomplete()
	if len(page.Players) > q.Limit {
		page.Players = page.Players[:q.Limit]
		page.Next = page.Players[q.Limit-1][0].Player
	}
	return page
}

// handleOnline returns this node's connections of the players on a page, and of one more if there is any.
func (s *Service) handleOnline(_ context.Context, _ string, q Query) (page []host.Connection, _ error) {
	all, _ := s.own.Get(struct{}{}, ownLife, 1, func(struct{}) []host.Connection {
		return sorted(s.host.Connections())
	})
	players := 0
	for _, c := range all[sort.Search(len(all), func(i int) bool { return all[i].Player > q.After }):] {
		if q.Game != "" && c.Game != q.Game {
			continue
		}
		if len(page) == 0 || page[len(page)-1].Player != c.Player {
			if players > q.Limit {
				break
			}
			players++
		}
		page = append(page, c)
	}
	return page, nil
}

// sorted orders a list in place, and removes repeats: two nodes may have one match while it moves.
func sorted(list []host.Connection) []host.Connection {
	order := func(a, b host.Connection) int {
		return cmp.Or(cmp.Compare(a.Player, b.Player), cmp.Compare(a.Match, b.Match))
	}
	slices.SortFunc(list, order)
	return slices.CompactFunc(list, func(a, b host.Connection) bool { return order(a, b) == 0 })
}

// byPlayer sorts a list, and groups it.
func byPlayer(list []host.Connection) (players [][]host.Connection) {
	for _, c := range sorted(list) {
		if last := len(players) - 1; last >= 0 && players[last][0].Player == c.Player {
			players[last] = append(players[last], c)
		} else {
			players = append(players, []host.Connection{c})
		}
	}
	return players
}
