package simtest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/netcode/token"
)

// Match is a match and who plays it.
type Match struct {
	ID      string
	Seed    uint64
	Players []*Player
	Asked   bool // an operator asked for its end
}

// World is a cluster in virtual time.
type World struct {
	T        *testing.T
	Seed     uint64
	Rand     *rand.Rand // of the schedule
	Net      *simnet.Net
	Book     *ledgerBook
	Log      *logtest.Buffer // of all nodes
	Secret   string
	Keys     *token.Keyring
	Began    time.Time
	Change   func(*cluster.Config)
	Plans    []Fault    // what operators do besides
	Disks    *DiskWorld // nil: the faults of the schedule know of no data folders
	atEnd    func()     // a last check; may be nil
	Exact    bool
	Stopping sync.WaitGroup // killed nodes whose goroutines are ended

	Conditions Conditions
	rebalanced atomic.Int64 // when a move for balance last began, in Unix nanoseconds

	NoEntry atomic.Bool // players cannot ask an arbitrary node for their match, as they could through a load balancer

	Players []*Player
	Matches []*Match
	Started int
	Misled  int // players who were told that a match is over that goes on
	Waiting int // players of lost matches of which too few nodes are left to tell that they are

	Mu    sync.Mutex // guards the following
	Nodes []*Node    // all that ever were
	wrong []string

	resized time.Time // when a node was last added or stopped
}

// Run runs f on a new world in virtual time, under Easy conditions. A failure prints the faults, the nodes' logs and
// the command that repeats it. The test must not be parallel.
func Run(t *testing.T, seed uint64, f func(w *World)) {
	simulate(t, seed, func(w *World) {
		defer w.close()
		check := w.watchLobby()
		f(w)
		if w.atEnd != nil {
			w.atEnd()
		}
		check()
	})
}

// simulate runs f on a new world, whose nodes f or its cleanups must end.
func simulate(t *testing.T, seed uint64, f func(w *World)) {
	dir, log := t.TempDir(), new(logtest.Buffer)
	bubble(t, seed, log, func(t *testing.T) {
		key := token.GenerateKey()
		keys, err := token.NewKeyring([]token.Key{key})
		if err != nil {
			t.Fatal(err)
		}
		w := &World{T: t, Seed: seed, Rand: rand.New(rand.NewPCG(seed, 0)), Net: simnet.New(seed),
			Book: newLedgerBook(), Keys: keys,
			Secret: filepath.Join(dir, "secret"), Began: time.Now(), Exact: true, Log: log, Conditions: Easy}
		if err := os.WriteFile(w.Secret, []byte(key.Line()), 0o600); err != nil {
			t.Fatal(err)
		}
		w.Net.Latency(simnet.Between(200*time.Microsecond, 2*time.Millisecond))
		t.Cleanup(w.report)
		go w.watchViews()
		f(w)
	})
}

// Fork returns a generator of its own for a goroutine.
func (w *World) Fork() *rand.Rand { return rand.New(rand.NewPCG(w.Rand.Uint64(), 0)) }

// Clock is the virtual time since the start.
func (w *World) Clock() string { return fmt.Sprintf("%.3fs", time.Since(w.Began).Seconds()) }

// Fail notes what is wrong.
func (w *World) Fail(format string, args ...any) {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	if len(w.wrong) < 50 {
		w.wrong = append(w.wrong, w.Clock()+" "+fmt.Sprintf(format, args...))
	}
}

// Grow starts a number of nodes and waits until they know each other, or until a lone one can create matches.
func (w *World) Grow(count int) {
	w.T.Helper()
	for range count {
		w.Add()
	}
	if !w.Eventually(10*time.Second, func() bool { return w.Agree() == nil }) {
		w.T.Fatal(w.Agree())
	}
	if alive := w.Alive(); len(alive) == 1 {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		if err := alive[0].AwaitFormat(ctx); err != nil {
			w.T.Fatal(err)
		}
	}
}

// First starts the first node of a cluster, and waits until it can create matches.
func (w *World) First() *Node {
	w.T.Helper()
	w.Grow(1)
	return w.Alive()[0]
}

// Agree says which node does not know all others.
func (w *World) Agree() error {
	alive := w.Alive()
	for _, n := range alive {
		known := n.Peers.Others()
		if len(known) != len(alive)-1 {
			return fmt.Errorf("%s knows %d other nodes of %d", n.Name, len(known), len(alive)-1)
		}
	}
	return nil
}

// Alive returns the nodes that were not killed nor stopped, those that stand still included.
func (w *World) Alive() (list []*Node) {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	for _, n := range w.Nodes {
		if !n.Dead && !n.Stopped {
			list = append(list, n)
		}
	}
	return list
}

// AnyNode returns one of the nodes that live.
func (w *World) AnyNode(rng *rand.Rand) *Node {
	list := w.Alive()
	if len(list) == 0 {
		return nil
	}
	return list[rng.IntN(len(list))]
}

// ByID returns a node by its id, "" is none.
func (w *World) ByID(id string) *Node {
	w.Mu.Lock()
	defer w.Mu.Unlock()
	for _, n := range w.Nodes {
		if n.ID == id {
			return n
		}
	}
	return nil
}

// Partition cuts some nodes off from all others, until w.Net.Heal.
func (w *World) Partition(ids ...string) {
	var a, b []*simnet.Host
	for _, n := range w.Alive() {
		if slices.Contains(ids, n.ID) {
			a = append(a, n.Machine)
		} else {
			b = append(b, n.Machine)
		}
	}
	w.Net.Partition(a, b)
}

// Eventually waits until something holds; false if it does not in time.
func (w *World) Eventually(limit time.Duration, holds func() bool) bool {
	for end := time.Now().Add(limit); ; time.Sleep(20 * time.Millisecond) {
		if holds() {
			return true
		}
		if time.Now().After(end) {
			return false
		}
	}
}

// Create makes a match through a node, and lets players join it at random nodes.
func (w *World) Create(at *Node, players int) *Match {
	w.T.Helper()
	return w.create(players, func(ctx context.Context, spec vocab.MatchSpec) (vocab.Created, error) {
		return at.Operator.CreateMatch(ctx, spec, "")
	})
}

// CreateOn is Create for a match that a certain node is to own.
func (w *World) CreateOn(owner *Node, players int) *Match {
	w.T.Helper()
	return w.create(players, func(ctx context.Context, spec vocab.MatchSpec) (vocab.Created, error) {
		order := failover.Order{Match: peers.NewID("m"), Spec: spec}
		return vocab.Created{ID: order.Match}, owner.Failover.Host(ctx, order)
	})
}

func (w *World) create(players int, start func(context.Context, vocab.MatchSpec) (vocab.Created, error)) *Match {
	w.T.Helper()
	seed := w.Seed<<16 | uint64(len(w.Matches)+1)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	made, err := start(ctx, vocab.MatchSpec{Seed: &seed})
	if err != nil {
		w.T.Fatalf("create: %v", err)
	}
	m := &Match{ID: made.ID, Seed: seed}
	w.Matches = append(w.Matches, m)
	for range players {
		id := "u" + strconv.Itoa(len(w.Players)+1)
		signed, err := w.Keys.SignPlayer(token.Player{Match: m.ID, ID: id, Name: id, Expiry: time.Now().Add(time.Hour)})
		if err != nil {
			w.T.Fatal(err)
		}
		w.Enter(m, id, w.AnyNode(w.Rand).PlayURL(), signed)
	}
	return m
}

// close ends everything.
func (w *World) close() {
	w.Net.Loss(0)
	w.Net.Heal()
	for _, p := range w.Players {
		p.Cancel()
	}
	for _, p := range w.Players {
		<-p.Done
	}
	for _, n := range w.Alive() {
		w.Freeze(n, false)
		w.Kill(n)
	}
	w.Stopping.Wait()
	time.Sleep(time.Minute) // whatever still has a timer ends
	synctest.Wait()
}

// report prints what was wrong.
func (w *World) report() {
	time.Sleep(time.Minute) // for the timers of what the test's context and cleanups have ended
	if len(w.wrong) == 0 && !w.T.Failed() {
		return
	}
	for _, s := range w.wrong {
		w.T.Error(s)
	}
	w.T.Logf("conditions: %+v; schedule:\n%s", w.Conditions, w.Net.Schedule())
	w.PrintLog()
}

// Populate starts some nodes, matches and players, and waits until all matches are protected.
func (w *World) Populate() {
	w.Exact = w.Rand.IntN(4) > 0
	w.Grow(4 + w.Rand.IntN(3))
	for range 2 + w.Rand.IntN(3) {
		w.Create(w.AnyNode(w.Rand), 1+w.Rand.IntN(3))
	}
	if !w.Eventually(2*time.Second, func() bool { return w.AllProtected() == nil }) {
		w.Fail("after 2 s: %v", w.AllProtected())
	}
	time.Sleep(time.Second)
}

// Match returns the match with an id, or nil.
func (w *World) Match(id string) *Match {
	for _, m := range w.Matches {
		if m.ID == id {
			return m
		}
	}
	return nil
}

// SomeNodes returns up to n nodes that run, at random.
func (w *World) SomeNodes(n int) []*Node {
	nodes := slices.DeleteFunc(w.Alive(), func(x *Node) bool { return x.Paused })
	w.Rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes[:min(n, len(nodes))]
}

// UpTo returns a random duration. Short ones are as likely as long ones, so that faults also hit within milliseconds.
func (w *World) UpTo(limit time.Duration) time.Duration {
	return time.Duration(w.Rand.Int64N(int64(limit>>(3*w.Rand.IntN(4))) + 1))
}

// Endure waits while a fault is in force, during which the lobby need not serve.
func (w *World) Endure(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(min(time.Second, time.Until(end))) {
		w.Mu.Lock()
		w.resized = time.Now()
		w.Mu.Unlock()
	}
}
