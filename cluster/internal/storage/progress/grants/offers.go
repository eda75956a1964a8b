package grants

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// A node offers the grants that wait in the store to its seats: when a seat is new here, when its player connects, when
// a sender says so, and every offerEvery while the player is connected. A match recognizes a grant that it has had, so
// any of this may be repeated. Nothing here runs unless a game accepts grants.

const (
	lookEvery    = 100 * time.Millisecond // for new seats
	offerEvery   = 10 * time.Second       // for declined grants and lost notices; the pause doubles up to this
	backlogEvery = 2 * time.Second        // likewise, while further grants wait behind those on offer
	declinePause = 100 * time.Millisecond // after a batch with a declined grant, for which its tick may have run again
	acceptedFor  = 30 * time.Second       // a grant is not offered again, while its save is on the way to the store

	maxOffering = 64   // seats that get grants at once; others stay due
	maxNotices  = 4096 // players whom senders have named; beyond, the periodic offer has to do
	askBatch    = 1000 // players in one use of a connection
	offerBatch  = 32   // grants in one tick
)

// grantSeat is a seat in a game that accepts grants. It belongs to the goroutine of the offerer.
type grantSeat struct {
	m      *host.Match
	player string
	lease  uint64

	online, busy bool
	due          time.Time // zero: only for a new cause
	pause        time.Duration
	accepted     map[int64]time.Time // by the grants' ids
}

// followed is the seats of a match as of an Info, by lease.
type followed struct {
	info  *loop.Info
	seats map[uint64]*grantSeat
}

// offered is the outcome of offering grants to a seat.
type offered struct {
	seat               *grantSeat
	accepted, declined []int64
	failed             bool
	backlog, advanced  bool // the player has one; it has become shorter
}

// offerer offers grants. Its fields belong to the goroutine that runs it.
type offerer struct {
	*Service
	matches map[*host.Match]followed
	running int
	done    chan offered // room for maxOffering
}

func (s *Service) acceptsGrants() bool {
	return slices.ContainsFunc(s.cfg.Host.Games(), func(def game.Def) bool { return len(def.Grants) > 0 })
}

// tellSeats tells the nodes that may have a seat of a player that a grant waits. It does not block.
func (s *Service) tellSeats(player string) {
	p := s.cfg.Peers
	p.Go(func() {
		locator.Ask(p.Life(), s.cfg.Host.Locator(), s.cfg.Players.IDs(player),
			func(ctx context.Context, node string, _ []string) (peers.Nothing, error) {
				return peers.Call(ctx, p, node, grantedMethod, player)
			})
	})
}

func (s *Service) handleGranted(_ context.Context, _ string, player string) (peers.Nothing, error) {
	if s.notices != nil && len(s.cfg.Host.Seated(player)) > 0 {
		select {
		case s.notices <- player:
		default:
			s.db.Note(database.GrantFailed, "grants are late", errors.New("they come faster than they are offered"))
		}
	}
	return peers.Nothing{}, nil
}

// offerGrants runs until the node ends.
func (s *Service) offerGrants() {
	o := offerer{Service: s, matches: map[*host.Match]followed{}, done: make(chan offered, maxOffering)}
	ctx, look := s.cfg.Peers.Life(), time.NewTicker(lookEvery)
	defer look.Stop()
	for {
		var seats []*grantSeat
		select {
		case <-ctx.Done():
			return
		case <-look.C:
			seats = o.allSeats()
		case player := <-s.notices:
			for seats = o.wake(player); len(s.notices) > 0 && len(seats) < askBatch; {
				seats = append(seats, o.wake(<-s.notices)...)
			}
		case x := <-o.done:
			o.finish(x)
			seats = []*grantSeat{x.seat}
		}
		now := time.Now()
		seats = slices.DeleteFunc(seats, func(x *grantSeat) bool {
			return x.busy || x.due.IsZero() || x.due.After(now)
		})
		for batch := range slices.Chunk(seats, askBatch) {
			o.ask(ctx, batch)
		}
	}
}

func (o *offerer) allSeats() (seats []*grantSeat) {
	maps.DeleteFunc(o.matches, func(m *host.Match, _ followed) bool { return m.Info().Outcome != 0 })
	for _, m := range o.cfg.Host.All() {
		seats = slices.AppendSeq(seats, maps.Values(o.follow(m)))
	}
	return seats
}

// wake makes the seats of a player due, and returns them.
func (o *offerer) wake(player string) (seats []*grantSeat) {
	ids := o.cfg.Players.IDs(player)
	for _, m := range o.cfg.Host.Seated(player) {
		for _, x := range o.follow(m) {
			if slices.Contains(ids, x.player) {
				x.due, seats = time.Now(), append(seats, x)
			}
		}
	}
	return seats
}

// follow returns the seats of a match. Those that are new, or whose players have connected, are due.
func (o *offerer) follow(m *host.Match) map[uint64]*grantSeat {
	i, before := m.Info(), o.matches[m]
	if i == before.info || i.Outcome != 0 || len(m.Config().Game.Grants) == 0 {
		return before.seats
	}
	seats := make(map[uint64]*grantSeat, len(i.Leases))
	for k, lease := range i.Leases {
		if lease == 0 || slices.Contains(i.Yielded, lease) {
			continue
		}
		x, online := before.seats[lease], i.Roster[k].Online
		if x == nil {
			x = &grantSeat{m: m, player: i.Present[k], lease: lease, due: time.Now()}
		} else if online && !x.online {
			x.due = time.Now()
		}
		x.online, seats[lease] = online, x
	}
	o.matches[m] = followed{i, seats}
	return seats
}

// ask finds the grants that wait for some seats, and starts to offer them.
func (o *offerer) ask(ctx context.Context, seats []*grantSeat) {
	var players []string
	for _, x := range seats {
		players = append(players, x.player)
	}
	slices.Sort(players)
	players = slices.Compact(players)
	var waiting []store.Waiting
	var backlog map[string]bool
	err := database.ErrDown
	if o.running < maxOffering {
		err = o.db.Read(ctx, func(ctx context.Context) (err error) { // it reports outages itself
			if backlog, err = o.db.Store.Backlogged(ctx, players); err == nil {
				waiting, err = o.db.Store.WaitingFor(ctx, players)
			}
			return err
		})
	}
	if err != nil {
		return // they stay due
	}
	o.noteUnaccepted(waiting)
	byPlayer := map[string][]store.Waiting{}
	for _, g := range waiting {
		byPlayer[g.Player] = append(byPlayer[g.Player], g)
	}
	for _, x := range seats {
		ids, foreign := x.wanted(byPlayer[x.player])
		out := offered{seat: x, backlog: backlog[x.player] && x.online}
		switch {
		case x.busy: // it is in the list twice
		case len(ids) == 0 && !out.backlog:
			x.pause = 0
			x.dueIn(offerEvery, x.online)
		case o.running < maxOffering:
			x.busy, x.due, o.running = true, time.Time{}, o.running+1
			o.cfg.Peers.Go(func() { o.done <- o.offer(ctx, out, ids, foreign) })
		}
	}
}

// noteUnaccepted tells the operator of a grant that waits for another version of the game.
func (o *offerer) noteUnaccepted(waiting []store.Waiting) {
	for _, g := range waiting {
		if _, save := o.Kind(g.Kind); save == "" {
			o.db.Note(database.GrantFailed, "a grant waits",
				fmt.Errorf("no game of this version accepts %.32q for %s", g.Kind, g.Player))
			return
		}
	}
}

// wanted returns the ids of those grants that the seat is to be offered. A seat that is only held gets none once
// another match has its save. foreign are those for its save whose kinds its game does not accept.
func (x *grantSeat) wanted(waiting []store.Waiting) (ids, foreign []int64) {
	maps.DeleteFunc(x.accepted, func(_ int64, at time.Time) bool { return time.Since(at) > acceptedFor })
	def := x.m.Config().Game
	other := func(g store.Waiting) bool { return g.Game != host.SaveName(def) }
	waiting = slices.DeleteFunc(slices.Clone(waiting), other)
	// The save of a second tab can put any number back on offer.
	for _, g := range waiting[:min(len(waiting), journal.MaxReceipts)] {
		_, accepted := x.accepted[g.ID]
		switch {
		case accepted || !x.online && g.Lease != int64(x.lease):
		case slices.ContainsFunc(def.Grants, func(k game.GrantKind) bool { return k.Name == g.Kind }):
			ids = append(ids, g.ID)
		default:
			foreign = append(foreign, g.ID)
		}
	}
	return ids, foreign
}

// dueIn rounds to a second, so that seats share their queries. A seat that is only held is not offered grants again
// and again, which would keep its match awake.
func (x *grantSeat) dueIn(pause time.Duration, again bool) {
	if x.due = (time.Time{}); again {
		x.due = time.Now().Add(pause).Round(time.Second)
	}
}

func (o *offerer) finish(out offered) {
	x := out.seat
	x.busy, o.running = false, o.running-1
	for _, id := range out.accepted {
		if x.accepted == nil {
			x.accepted = map[int64]time.Time{}
		}
		x.accepted[id] = time.Now()
	}
	switch {
	case !x.due.IsZero(): // for a new cause
	case out.backlog && (len(out.accepted) > 0 || out.advanced):
		x.pause, x.due = 0, time.Now().Add(lookEvery)
	case out.backlog: // there is room once the save is stored
		x.pause = min(max(2*x.pause, lookEvery), backlogEvery)
		x.due = time.Now().Add(x.pause)
	case len(out.declined) > 0 || out.failed:
		x.pause = min(max(2*x.pause, time.Second), offerEvery)
		x.dueIn(x.pause, x.online || out.failed)
	default:
		x.pause = 0
		x.dueIn(offerEvery, x.online)
	}
}

// offer gives a match some grants in their order, and advances the backlog. It reads only the seat's static fields.
func (s *Service) offer(ctx context.Context, out offered, ids, foreign []int64) offered {
	declined := 0
	for batch := range slices.Chunk(ids, offerBatch) {
		if len(out.declined) > declined {
			declined = len(out.declined)
			select {
			case <-time.After(declinePause):
			case <-ctx.Done():
			}
		}
		limited, cancel := context.WithTimeout(ctx, database.Timeout)
		err := s.offerInOneTick(limited, &out, batch)
		cancel()
		if out.failed = err != nil; out.failed {
			return out
		}
	}
	if out.backlog {
		out.failed = s.advance(ctx, &out, append(foreign, out.declined...)) != nil
	}
	return out
}

// advance puts the next portion of a backlog on offer. Accepted grants make room only once their save is stored.
func (s *Service) advance(ctx context.Context, out *offered, passed []int64) error {
	player, save := out.seat.player, host.SaveName(out.seat.m.Config().Game)
	if len(out.accepted) > 0 {
		limited, cancel := context.WithTimeout(ctx, database.Timeout)
		_ = s.cfg.Saves.Flush(limited, player, save) // or else the match stores it within seconds
		cancel()
	}
	return s.db.Write(ctx, func(ctx context.Context) error {
		count, err := s.db.Store.Advance(ctx, player, save, passed)
		out.advanced = err == nil && count > len(passed)
		return err
	})
}

func (s *Service) offerInOneTick(ctx context.Context, out *offered, ids []int64) error {
	var grants []store.Grant
	err := s.db.Read(ctx, func(ctx context.Context) (err error) {
		grants, err = s.db.Store.Grants(ctx, int64(out.seat.lease), ids)
		return err
	})
	m := out.seat.m
	var replies []<-chan loop.Reply
	for k := 0; k < len(grants) && err == nil; k++ {
		err = m.Submit(ctx, func() error {
			g := game.Grant{Kind: grants[k].Kind, To: out.seat.player, Data: grants[k].Data}
			g.Data = s.cfg.Host.Games().MarkGrant(m.Config().Game, g.Kind, g.Data, grants[k].Release)
			reply, err := m.Grant(out.seat.lease, uint64(grants[k].ID), g)
			if err == nil {
				replies = append(replies, reply)
			}
			return err
		})
	}
	reasons := map[int64]string{}
	for k, reply := range replies {
		select {
		case r := <-reply:
			if r.Err != nil {
				out.declined = append(out.declined, grants[k].ID)
				s.declined.Add(1)
				if r.Tick != 0 && !errors.Is(r.Err, loop.ErrBusy) { // else the match has not looked at it
					reasons[grants[k].ID] = r.Err.Error()
				}
				continue
			}
			out.accepted = append(out.accepted, grants[k].ID)
			s.accepted.Add(1)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if len(reasons) > 0 {
		_ = s.db.Attempt(ctx, database.Timeout, func(ctx context.Context) error { // the next offer tries again
			return s.db.Store.NoteDeclines(ctx, out.seat.player, reasons)
		})
	}
	return err
}
