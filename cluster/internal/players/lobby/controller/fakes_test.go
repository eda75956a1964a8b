package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/listener"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
)

// fakeMatch is a match that does not run.
type fakeMatch struct {
	failover.Order
	owner   string
	state   directory.State
	result  bool              // it is over, and its result is stored
	seats   map[string]string // by player: the ticket, or "" for quickplay
	refuses map[string]error  // by player
}

// fakeMatches are all matches of a cluster. They stand in for Router, Scheduler, Creator and local.go.
type fakeMatches struct {
	mu      sync.Mutex // guards the following
	owner   string     // the node that gets new matches
	byID    map[string]*fakeMatch
	playing []string        // players who are in some other match
	polling map[string]bool // by player
	refusal error           // of Reserve and Create
	stall   bool            // the next Create makes its match, and never answers

	expectTime time.Duration // until ticket_expect answers
}

// openSeats is the size of a quickplay match.
const openSeats = 2

func (f *fakeMatches) with(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

// running returns copies of the matches that have not ended.
func (f *fakeMatches) running() (list []fakeMatch) {
	f.with(func() {
		for _, m := range f.byID {
			if x := *m; m.state == directory.Running {
				x.seats = maps.Clone(m.seats)
				list = append(list, x)
			}
		}
	})
	return list
}

func (f *fakeMatches) Draining() bool { return false }

func (f *fakeMatches) Refills(string) bool { return true }
func (f *fakeMatches) Release(_, _ string) {}

func (f *fakeMatches) Reserve(context.Context, scheduler.Claim) (node string, err error) {
	f.with(func() { node, err = f.owner, f.refusal })
	return node, err
}

func (f *fakeMatches) Create(ctx context.Context, o failover.Order) (made vocab.Created, err error) {
	stall := false
	f.with(func() {
		if err = f.refusal; err == nil {
			f.byID[o.Match] = &fakeMatch{Order: o, owner: f.owner, state: directory.Running, seats: map[string]string{}}
			stall, f.stall = f.stall, false
		}
	})
	if stall {
		<-ctx.Done()
		err = vocab.ErrUnreachable
	}
	return vocab.Created{ID: o.Match}, err
}

func (f *fakeMatches) NewRoomID(context.Context) string { return peers.NewID("r") }

func (f *fakeMatches) Record(match string) (r directory.Record, ok bool) {
	f.with(func() {
		if m := f.byID[match]; m != nil {
			r, ok = directory.Record{Match: match, Owner: m.owner, Standby: "standby", State: m.state}, true
		}
	})
	return r, ok
}

func (f *fakeMatches) Running(_ context.Context, match string) (directory.Record, error) {
	if r, ok := f.Record(match); ok && r.Live() {
		return r, nil
	}
	return directory.Record{}, vocab.ErrNotFound
}

func (f *fakeMatches) Find(_ context.Context, match string) (routing.Location, error) {
	if r, ok := f.Record(match); ok {
		return routing.Location{Record: r}, nil
	}
	return routing.Location{}, vocab.ErrNotFound
}

func (f *fakeMatches) Named(context.Context, string, bool) (directory.Record, error) {
	return directory.Record{}, vocab.ErrNotFound
}

func (f *fakeMatches) Search(ctx context.Context, match string) (routing.Location, error) {
	return f.Find(ctx, match)
}

func (f *fakeMatches) HasResult(_ context.Context, _, match string) (has bool, _ error) {
	f.with(func() { has = f.byID[match].result })
	return has, nil
}

func (f *fakeMatches) Refresh(context.Context, string, string) {}

func (f *fakeMatches) PlayedOn(r directory.Record) (node, next string) { return r.Owner, "" }

// lockedMethod serves a call with the lock held.
func lockedMethod[In, Out any](f *fakeMatches, method peers.Method[In, Out],
	handle func(In) (Out, error)) peers.Handler {
	return peers.Handle(method, func(_ context.Context, _ string, in In) (out Out, err error) {
		f.with(func() { out, err = handle(in) })
		return out, err
	})
}

// methods replace the handlers of local.go on one node.
func (f *fakeMatches) methods(node string) []peers.Handler {
	local := func(yield func(*fakeMatch) bool) {
		for _, m := range f.byID {
			if m.owner == node && m.state == directory.Running && !yield(m) {
				return
			}
		}
	}
	return []peers.Handler{
		lockedMethod(f, PolledMethod, func(list []Poller) ([]Poller, error) {
			return slices.DeleteFunc(list, func(p Poller) bool { return node != f.owner || !f.polling[p.Player] }), nil
		}),
		lockedMethod(f, openMethod, func(openRequest) (list []lobby.OpenMatch, _ error) {
			for m := range local {
				if m.Spec.Labels[host.OpenLabel] != "" {
					list = append(list, lobby.OpenMatch{Match: m.Match, Game: m.Spec.Game, Seats: openSeats})
				}
			}
			return list, nil
		}),
		lockedMethod(f, holdMethod, func(r holdRequest) (out peers.Nothing, err error) {
			if err = f.byID[r.Match].refuses[r.Player]; err == nil { // it has no limit: the leader must count
				f.byID[r.Match].seats[r.Player] = ""
			}
			return out, err
		}),
		peers.Handle(expectMethod, func(_ context.Context, _ string,
			in expectRequest) (out peers.Nothing, err error) {
			var delay time.Duration
			f.with(func() {
				delay = f.expectTime
				for _, s := range in.Seats {
					if err = f.byID[in.Match].refuses[s.Player]; err != nil {
						return
					}
					f.byID[in.Match].seats[s.Player] = s.Ticket
				}
			})
			time.Sleep(delay)
			return out, err
		}),
		lockedMethod(f, playingMethod, func(playingRequest) (playingResponse, error) {
			return playingResponse{slices.Clone(f.playing)}, nil
		}),
		lockedMethod(f, dropMethod, func(in dropRequest) (out peers.Nothing, _ error) {
			f.byID[in.Match].state = directory.Ended
			return out, nil
		}),
		lockedMethod(f, unusedMethod, func(peers.Nothing) (map[string]string, error) {
			unused := map[string]string{}
			for m := range local {
				for _, ticket := range m.seats {
					unused[m.Match] = ticket
				}
			}
			return unused, nil
		}),
	}
}

// emptyHost is the Host of a node without real matches.
type emptyHost struct{}

func (emptyHost) Games() host.Games                { return nil }
func (emptyHost) All() []*host.Match               { return nil }
func (emptyHost) Involving([]string) []*host.Match { return nil }
func (emptyHost) Get(string) *host.Match           { return nil }
func (emptyHost) Find(string) (*host.Match, error) { return nil, vocab.ErrNotFound }

// testNode is a Controller with its peers, and nothing else of a node.
type testNode struct {
	*Controller
	machine *simnet.Host
	kill    func()
}

// testCluster is three controllers in a simulated network.
type testCluster struct {
	*testing.T
	*fakeMatches
	net *simnet.Net

	leader, follower, other *testNode // as at the start; new matches are on the follower
}

// inCluster runs a test in virtual time, once a lobby with a queue configuration serves.
func inCluster(t *testing.T, queues string, f func(c *testCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &testCluster{T: t, fakeMatches: &fakeMatches{byID: map[string]*fakeMatch{}}, net: simnet.New(1)}
		c.polling = map[string]bool{}
		c.net.Latency(simnet.Between(time.Millisecond, 2*time.Millisecond))
		defer time.Sleep(time.Minute) // whatever still has a timer ends
		var nodes []*testNode
		for i := range 3 {
			nodes = append(nodes, c.start(fmt.Sprint("n", i), queues))
			defer nodes[i].kill()
		}
		time.Sleep(5 * time.Second)
		s := nodes[0].Status()
		i := slices.IndexFunc(nodes, func(n *testNode) bool { return n.peers.ID() == s.Leader })
		if !s.Serving || len(s.Voters) != 3 {
			t.Fatalf("no lobby: %+v", s)
		}
		c.leader, c.follower, c.other = nodes[i], nodes[(i+1)%3], nodes[(i+2)%3]
		c.with(func() { c.owner = c.follower.peers.ID() })
		f(c)
	})
}

func (c *testCluster) start(id, queues string) *testNode {
	n, log := &testNode{machine: c.net.Host(id)}, logtest.New(c.T).Logger()
	p := peers.New(peers.Config{
		ID: id, Log: log, Dial: n.machine.Dial, Probe: true,
		Message: func(from string, _ uint8, body []byte) { n.Receive(from, body) },
		Up:      func(node string) { n.LinkUp(node) },
		Exited:  func(string) { n.ViewChanged() },
		View:    func([]string) { n.ViewChanged() },
	})
	n.Controller = New(Config{Peers: p, Locator: locator.New(p, false), Log: log, Seeds: id != "n0"})
	n.Connect(c.fakeMatches, emptyHost{}, c.fakeMatches, c.fakeMatches)
	n.UseBans(func(player string) bool { return player == "banned" })
	n.SetRules([]byte(queues))
	p.Serve(n.Methods()...)
	p.Serve(c.methods(id)...)
	n.kill = join(c.T, c.net, n.machine, p, "")
	p.Go(n.Run)
	return n
}

// join lets a node join the host n0 in a simulated network, and returns what kills it.
func join(t *testing.T, network *simnet.Net, machine *simnet.Host, p *peers.Peers, zone string) (kill func()) {
	const port = 7947
	links, err := listener.Open(func(_, _ string) (net.Listener, error) { return machine.Listen(port), nil }, "", "")
	if err = errors.Join(err, p.Connect()); err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("GET /link/v1", p.Links())
	links.ForNodes(mux, p.Links().TLS(), slog.New(slog.DiscardHandler))
	go func() { _ = links.Serve() }() // ends with the node
	err = p.Join(member.Config{
		Label: "test", Keys: [][]byte{make([]byte, 32)}, Join: []string{network.Host("n0").Addr(simnet.GossipPort)},
		Meta:      member.Meta{Wire: 1, Link: machine.Addr(port), URL: "ws://" + machine.Name(), Zone: zone},
		Transport: machine.Transport(),
	})
	if err != nil {
		t.Fatal(err)
	}
	return sync.OnceFunc(func() {
		machine.Kill()
		p.End()
		links.Close()
		p.Close()
	})
}

func (c *testCluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// only returns the one match that runs.
func (c *testCluster) only() fakeMatch {
	c.Helper()
	list := c.running()
	if len(list) != 1 {
		c.Fatalf("%d matches run, want 1: %+v", len(list), list)
	}
	return list[0]
}
