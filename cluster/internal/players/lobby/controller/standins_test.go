package controller

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/game"
)

// This file is a node for scale_test.go. Its membership, links, directory, locator, scheduler and lobby are real. Its
// matches do not tick, and it stands in for what packages host, failover, results and playerapi do with the other nodes.

// idleMatch stands in for a match.
type idleMatch struct {
	id, standby       string
	open              bool
	reserved, present []string
}

type scaleNode struct {
	emptyHost
	*Controller // and its peers and locator
	world       *scaleWorld
	routes      *routing.Router
	placement   *scheduler.Scheduler
	repairs     bool // it holds the whole directory, and so takes part in push/pull
	wake        chan struct{}
	kill        func()

	mu       sync.Mutex // guards the following
	matches  map[string]*idleMatch
	arrivals []lobby.Report
	vacant   map[string]*idleMatch
	copies   map[string]bool
	keys     map[string]time.Time // of players and pollers, and until when this node has them
}

func (w *scaleWorld) start(i int) *scaleNode {
	n := &scaleNode{
		world: w, repairs: i >= w.nodes-w.directories, wake: make(chan struct{}, 1), matches: map[string]*idleMatch{},
		vacant: map[string]*idleMatch{}, copies: map[string]bool{}, keys: map[string]time.Time{},
	}
	machine, log := w.net.Host(fmt.Sprint("n", i)), slog.New(slog.DiscardHandler)
	cfg := peers.Config{
		ID: fmt.Sprintf("n%016x", w.rng.Uint64()), Log: log, Dial: machine.Dial, Probe: true,
		Load:    func() member.Load { return n.placement.Load() },
		Message: func(from string, _ uint8, body []byte) { n.Receive(from, body) },
		Gossip:  func(from string, b []byte) { n.routes.Receive(from, b) },
		Up:      func(node string) { n.LinkUp(node) },
		Exited:  func(string) { n.ViewChanged() },
		View:    func([]string) { n.ViewChanged(); n.notify() },
	}
	if n.repairs {
		cfg.State = func(join bool) []byte { return n.routes.State(join) }
		cfg.Merge = func(b []byte, join bool) { n.routes.Merge(b, join) }
	}
	p := peers.New(cfg)
	x := locator.New(p, false)
	x.Keep(n.has)
	n.routes = routing.New(routing.Config{Peers: p, Log: log, Wake: n.notify})
	n.routes.UseLocal(n)
	n.placement = scheduler.New(scheduler.Config{
		Peers: p, Host: scaleHost{n.emptyHost, n}, Log: log, MaxMatches: 10_000, MaxPlayers: 20_000,
		Connections: func() int { return 0 }, Overloaded: func() bool { return false }, Copied: n.Copied,
		Copies: func() (count int) { n.with(func() { count = len(n.copies) }); return count },
	})
	n.Controller = New(Config{Peers: p, Locator: x, Log: log, Seeds: i > 0})
	n.Connect(n.routes, n.emptyHost, n.placement, scaleHost{n.emptyHost, n})
	n.SetRules([]byte(`{"queues": {"duel": {"game": "duel", "size": 2}}}`))
	for _, methods := range [][]peers.Handler{
		n.routes.Methods(), x.Methods(), n.placement.Methods(), n.Methods(), n.standIns(),
	} {
		p.Serve(methods...)
	}
	n.kill = join(w.t, w.net, machine, p, string(rune('a'+i%3)))
	p.Go(n.Run)
	p.Go(n.maintain)
	return n
}

func (n *scaleNode) with(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *scaleNode) notify() {
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

func (n *scaleNode) maintain() {
	for tick := time.Tick(time.Second); ; {
		select {
		case <-n.peers.Life().Done():
			return
		case <-n.wake:
		case <-tick:
			n.peers.Go(n.reportArrivals)
		}
		n.routes.Maintain()
		n.locator.Maintain()
		n.peers.ShareLoad()
	}
}

// reportArrivals stands in for reportTurnout.
func (n *scaleNode) reportArrivals() {
	var reports []lobby.Report
	n.with(func() { reports, n.arrivals = n.arrivals, nil })
	if reports != nil {
		_, _ = peers.Call(n.peers.Life(), n.peers, n.Status().Leader, turnoutMethod, reports)
	}
}

// note lets the node have a key for a time.
func (n *scaleNode) note(key string, d time.Duration) {
	n.with(func() { n.keys[key] = time.Now().Add(d) })
	n.locator.Note(key)
}

func (n *scaleNode) has(key string) (has bool) {
	n.with(func() { has = time.Now().Before(n.keys[key]) })
	return has
}

// These implement routing.Local.

func (n *scaleNode) Runs(match string, _ uint32) (runs bool) {
	n.with(func() { runs = n.matches[match] != nil })
	return runs
}

func (n *scaleNode) Copied(match string) (copied bool) {
	n.with(func() { copied = n.copies[match] })
	return copied
}

func (n *scaleNode) MayOwn(match string) bool { return n.Runs(match, 0) }
func (n *scaleNode) Coming(match string) bool { return n.placement.Reserved(match) }
func (n *scaleNode) Ended(string, uint32)     {}
func (n *scaleNode) Lost(r directory.Record)  { n.world.t.Errorf("match lost: %+v", r) }

// scaleHost implements scheduler.Host and Creator.
type scaleHost struct {
	emptyHost
	n *scaleNode
}

func (h scaleHost) Count() (count int) {
	h.n.with(func() { count = len(h.n.matches) })
	return count
}

func (h scaleHost) Sizes() map[int]int { return map[int]int{openSeats: h.Count()} }
func (h scaleHost) Games() host.Games  { return host.Games{{Name: "duel", Seats: openSeats}} }

func (h scaleHost) Made(match string) (sum [sha256.Size]byte, ok bool) {
	return sum, h.n.Runs(match, 0)
}

func (h scaleHost) Loading(string, uint32, uint32, vocab.MatchSpec) (game.Def, bool) {
	return h.Games()[0], true
}

func (h scaleHost) Create(ctx context.Context, o failover.Order) (_ vocab.Created, err error) {
	node := o.Node
	if node == "" {
		node, err = h.n.placement.Reserve(ctx, scheduler.Claim{Match: o.Match, Spec: o.Spec})
	}
	if err != nil {
		return vocab.Created{}, err
	}
	record, err := peers.Call(ctx, h.n.peers, node, createStandIn, o)
	h.n.routes.Receive(node, record)
	return vocab.Created{ID: o.Match}, err
}

func (n *scaleNode) create(_ context.Context, _ string, o failover.Order) ([]byte, error) {
	m := &idleMatch{id: o.Match, open: o.Spec.Labels[host.OpenLabel] != ""}
	err := n.placement.Use(m.id, func() error {
		n.with(func() {
			if n.matches[m.id] = m; m.open {
				n.vacant[m.id] = m
			}
		})
		return nil
	})
	n.routes.Announce(directory.Record{Match: m.id, Epoch: 1})
	rec, _ := n.routes.Record(m.id)
	n.peers.Go(func() {
		standby, witness, _ := n.placement.Companions(m.id, scheduler.Want{Standby: true, Witness: true})
		time.Sleep(5 * time.Millisecond) // for the snapshot and the vote
		n.world.protect(n, m, standby, witness)
		n.routes.Announce(directory.Record{Match: m.id, Epoch: 2, Standby: standby, Witness: witness})
	})
	return directory.Append(nil, rec), err
}

// end ends a match, whose standby then holds the result for its players.
func (n *scaleNode) end(m *idleMatch) {
	_, _ = peers.Call(n.peers.Life(), n.peers, m.standby, keepStandIn, append(m.present, m.id))
	n.with(func() { delete(n.matches, m.id) })
	n.routes.End(m.id)
}

func (n *scaleNode) reserve(match string, players ...string) (err error) {
	n.with(func() {
		m := n.matches[match]
		if m.reserved = append(m.reserved, players...); len(m.reserved) > openSeats {
			err = vocab.ErrMatchFull
			n.world.t.Errorf("%s is overbooked: %v", match, m.reserved)
		}
	})
	for _, player := range players {
		n.note(player, time.Hour)
	}
	return err
}

// confirm takes no further seat: it must follow a reservation.
func (n *scaleNode) confirm(match, player string) {
	n.with(func() {
		if !slices.Contains(n.matches[match].reserved, player) {
			n.world.t.Errorf("%s confirms a seat for %s that it has not reserved", match, player)
		}
	})
}

// connect seats a player.
func (n *scaleNode) connect(match, player string) {
	n.with(func() {
		m := n.matches[match]
		if !m.open {
			came := map[string]lobby.Presence{player: lobby.Playing}
			n.arrivals = append(n.arrivals, lobby.Report{Queue: "duel", Match: match, Players: came})
		}
		if m.present = append(m.present, player); len(m.present) == openSeats {
			delete(n.vacant, match)
		}
	})
}

func (n *scaleNode) open(in openRequest) (list []lobby.OpenMatch) {
	n.mu.Lock()
	defer n.mu.Unlock()
	report := func(m *idleMatch) {
		list = append(list, lobby.OpenMatch{
			Match: m.id, Game: "duel", Seats: openSeats, Taken: len(m.present), Arrived: slices.Clone(m.present),
		})
	}
	for _, m := range n.vacant {
		report(m)
	}
	for match := range in.Pending {
		if m := n.matches[match]; m != nil && n.vacant[match] == nil {
			report(m)
		}
	}
	return lobby.Shortlist(list, in.Pending, in.Most)
}

// These take the place of methods of other packages.
var (
	createStandIn = peers.Declare[failover.Order, []byte]("create")
	playerStandIn = peers.Declare[host.PlayerQuery, host.Whereabouts]("player")
	keepStandIn   = peers.Declare[[]string, peers.Nothing]("result_keep")
)

// answer makes a handler that cannot fail.
func answer[In, Out any](method peers.Method[In, Out], f func(In) Out) peers.Handler {
	return peers.Handle(method, func(_ context.Context, _ string, in In) (Out, error) { return f(in), nil })
}

func (n *scaleNode) standIns() []peers.Handler {
	return []peers.Handler{
		peers.Handle(createStandIn, n.create),
		answer(openMethod, n.open),
		peers.Handle(holdMethod, func(_ context.Context, _ string, r holdRequest) (peers.Nothing, error) {
			if r.Confirm {
				n.confirm(r.Match, r.Player)
				return peers.Nothing{}, nil
			}
			n.locator.Note(vacancyKey)
			return peers.Nothing{}, n.reserve(r.Match, r.Player)
		}),
		peers.Handle(expectMethod, func(_ context.Context, _ string, in expectRequest) (peers.Nothing, error) {
			return peers.Nothing{}, n.reserve(in.Match, in.Seats[0].Player, in.Seats[1].Player)
		}),
		answer(playerStandIn, func(host.PlayerQuery) host.Whereabouts { return host.Whereabouts{} }),
		answer(PolledMethod, func(list []Poller) []Poller {
			list = slices.DeleteFunc(list, func(p Poller) bool { return !n.has(p.Key()) })
			for i := range list {
				list[i].Source, list[i].Age = list[i].Player, time.Hour
			}
			return list
		}),
		answer(keepStandIn, func(in []string) peers.Nothing {
			for _, player := range in[:openSeats] {
				n.note(player, time.Minute)
			}
			n.with(func() { delete(n.copies, in[openSeats]) })
			return peers.Nothing{}
		}),
	}
}

// quickplay does what POST /v1/quickplay does for a player who has played before.
func (n *scaleNode) quickplay(ctx context.Context, player string) (match string, err error) {
	locator.Ask(ctx, n.locator, []string{player}, func(ctx context.Context, node string, _ []string) (any, error) {
		return peers.Call(ctx, n.peers, node, playerStandIn, host.PlayerQuery{Player: player, Seats: true})
	})
	return n.Seat(ctx, SeatRequest{Game: "duel", Seats: openSeats, Player: player})
}

// queue does what POST /v1/queue and a client's polls do: the first returns at once, and the others wait for 3 s.
func (n *scaleNode) queue(ctx context.Context, player string) (match string, err error) {
	n.Awaited(ctx, "duel", "", []string{player})
	in := Add{Queue: "duel", Ticket: lobby.TicketID("duel", "", peers.NewID("")), Polled: true}
	in.Members, in.Request.Players = []lobby.Member{{ID: player}}, []matchmaker.Player{{ID: player}}
	if _, err = n.Add(ctx, in); err != nil {
		return "", err
	}
	for wait := time.Duration(0); ; wait = 3 * time.Second {
		time.Sleep(30 * time.Millisecond) // to the player and back
		t, err := n.Recall(ctx, in.Ticket, wait)
		if err == nil && t.Ended == 0 {
			n.note(Poller{Ticket: in.Ticket, Player: player}.Key(), lobby.AbandonAfter)
			t, err = n.Poll(ctx, in.Ticket, wait, "", player)
		}
		if err != nil || t.Ended != 0 {
			return t.Match, err
		}
	}
}
