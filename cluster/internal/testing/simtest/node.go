package simtest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode"
)

// Node is a node on a host of the simulated network.
type Node struct {
	*cluster.Node
	nodetest.Parts
	Name    string
	Machine *simnet.Host

	Dead    bool // killed
	Stopped bool // stopped in peace
	Paused  bool
	frozen  atomic.Pointer[chan struct{}] // closed at the thaw; nil: it is not frozen
	Exited  chan struct{}                 // closed when its stop is over

	survivors []*Node // the nodes that lived when it was killed
}

// PlayURL is where players come to the node, and how it names itself to them.
func (n *Node) PlayURL() string { return "ws://" + n.Machine.Addr(8080) + address.PlayPath }

const linkPort = 7947

// Add starts a node on a new host.
func (w *World) Add() *Node {
	cfg := cluster.Config{
		AdminKey: "key", SecretFile: w.Secret, EmptyAfter: time.Hour, SeatHold: 10 * time.Minute, Store: "off",
	}
	n := w.newNode(fmt.Sprint("n", w.Started+1), &cfg)
	cfg.Games = []game.Def{w.ledgerGame(n.PlayURL())}
	cfg.Gossip, cfg.Link = n.Machine.Addr(simnet.GossipPort), n.Machine.Addr(linkPort)
	for _, x := range w.Alive() {
		cfg.Join = append(cfg.Join, x.Machine.Addr(simnet.GossipPort))
	}
	if w.Change != nil {
		w.Change(&cfg)
	}
	if err := w.start(n, cfg); err != nil {
		w.T.Fatal(err)
	}
	return n
}

// newNode creates the host of a node, and points a configuration at it.
func (w *World) newNode(name string, cfg *cluster.Config) *Node {
	w.Started++
	n := &Node{Name: name, Machine: w.Net.Host(name)}
	w.drawDelays(n)
	cfg.Listen, cfg.Admin, cfg.Log = n.Machine.Addr(8080), n.Machine.Addr(8081), w.logger(name)
	env := nodetest.Env(cfg)
	env.ID = fmt.Sprintf("n%016x", rand.New(rand.NewPCG(w.Seed, uint64(w.Started))).Uint64())
	env.Listen, env.Dial = n.listen, n.Machine.Dial
	env.Gossip = func(c *member.Config) { c.Transport, c.Resolve = n.Machine.Transport(), w.Net.Resolve }
	env.Alarm = func() *netcode.Alarm { return nil }
	env.NoAllowance = w.Conditions.Churn
	env.Frozen = func() {
		if thawed := n.frozen.Load(); thawed != nil {
			<-*thawed
		}
	}
	return n
}

func (n *Node) listen(_, addr string) (net.Listener, error) {
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	p, err := strconv.Atoi(port)
	return n.Machine.Listen(p), err
}

func (w *World) start(n *Node, cfg cluster.Config) (err error) {
	if n.Node, err = cluster.Start(cfg); err != nil {
		return err
	}
	n.Parts = nodetest.Inside(n.Node)
	fmt.Fprintf(w.Log, "%s %s is %s\n", w.Clock(), n.Name, n.ID)
	w.Mu.Lock()
	defer w.Mu.Unlock()
	w.Nodes, w.resized = append(w.Nodes, n), time.Now()
	return nil
}

// Kill ends a node as kill -9 does. Its goroutines are ended without a word reaching anybody.
func (w *World) Kill(n *Node) {
	n.survivors = w.Alive()
	w.Mu.Lock()
	n.Dead = true
	w.Mu.Unlock()
	n.Machine.Kill()
	if n.Stopped { // its stop goes on unheard, and ends its goroutines
		return
	}
	w.Stopping.Go(func() {
		n.Scheduler.Stop()
		n.Durable.Stop()
		for _, h := range n.Host.All() {
			h.Leave(host.Outvoted)
		}
		gone, cancel := context.WithCancel(context.Background())
		cancel()
		_ = n.Edge.Shutdown(gone)
		n.Host.Wait()
		n.Close()
	})
}

// Stop ends a node in peace.
func (w *World) Stop(n *Node, within time.Duration) {
	w.Mu.Lock()
	n.Stopped, n.Exited, w.resized = true, make(chan struct{}), time.Now()
	w.Mu.Unlock()
	w.Stopping.Go(func() {
		defer close(n.Exited)
		ctx, cancel := context.WithTimeout(context.Background(), within)
		defer cancel()
		if err := n.Stop(ctx); err != nil {
			fmt.Fprintf(w.Log, "%s stop of %s: %v\n", w.Clock(), n.Name, err)
		}
	})
}

// Pause stops a node's process as others see it, or lets it go on.
func (w *World) Pause(n *Node, stop bool) {
	n.Machine.Pause(stop)
	w.Mu.Lock()
	defer w.Mu.Unlock()
	n.Paused = stop
}

// Grace is the time that StopAll gives each node.
const Grace = 30 * time.Second

// StopAll stops nodes within a few milliseconds of each other, and returns how long the slowest took.
func (w *World) StopAll(nodes ...*Node) time.Duration {
	began := time.Now()
	var stops sync.WaitGroup
	for _, n := range nodes {
		w.Mu.Lock()
		n.Stopped = true
		w.Mu.Unlock()
		delay := time.Duration(w.Rand.IntN(3)*w.Rand.IntN(20)) * time.Millisecond
		stops.Go(func() {
			time.Sleep(delay)
			ctx, cancel := context.WithTimeout(context.Background(), Grace)
			defer cancel()
			if err := n.Stop(ctx); err != nil {
				w.Fail("stop of %s: %v", n.Name, err)
			}
		})
	}
	stops.Wait()
	return time.Since(began)
}

// Runs reports whether a node is neither killed nor frozen.
func (w *World) Runs(name string) bool {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	return !slices.ContainsFunc(w.Nodes, func(n *Node) bool { return n.Name == name && (n.Dead || n.Paused) })
}

// Freeze is pause, but also stops the node's guards. After a pause they have counted the time, as behind a partition.
// After a freeze they notice only then that their peers are gone, as after SIGCONT.
func (w *World) Freeze(n *Node, stop bool) {
	if stop {
		thawed := make(chan struct{})
		n.frozen.Store(&thawed)
	} else if thawed := n.frozen.Swap(nil); thawed != nil {
		close(*thawed)
	}
	w.Pause(n, stop)
}

// LoseHost is a power failure: no connection is closed or refused.
func (w *World) LoseHost(n *Node) {
	n.Machine.Isolate()
	w.Kill(n)
}
