package simtest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// RealmWorld is a simulation whose nodes share a database that can fail.
type RealmWorld struct {
	*DiskWorld
	Games  []game.Def     // of the nodes that start from now on
	Format journal.Format // their cluster.Config.ConfirmFormat
	Store  string

	dbMu    sync.Mutex // guards the following
	dbRand  *rand.Rand
	Outage  bool
	Silent  bool            // queries get no answer
	Latency time.Duration   // of every query
	CutOff  map[string]bool // nodes that cannot reach the database
	Flaky   bool            // queries are slow, and some fail before or after their commit
}

var errNoDatabase = errors.New("no route to the database")

// OpenRealm gives the nodes that start from now on the realm and a database. With busy, players move gold.
// With an even seed, they have the match format and the SQL schema of an upgrade that is not confirmed.
func (sim *World) OpenRealm(single, busy bool) *RealmWorld {
	w := &RealmWorld{DiskWorld: sim.UseDisks(false), Games: []game.Def{RealmRules(busy).Game()}, dbRand: sim.Fork(),
		Store: filepath.Join(sim.T.TempDir(), "players.db"), CutOff: map[string]bool{}}
	w.Single = single
	if sim.Seed%2 == 0 {
		w.Format = journal.Previous
	}
	if busy {
		w.Games[0] = Varied(sim, RealmRules(true)).Game()
	}
	w.Adjust = func(c *cluster.Config) {
		name := fmt.Sprint("n", w.Started)
		c.Games, c.Store, nodetest.Env(c).SharedFile, c.Durable = w.Games, w.Store, true, false
		c.ConfirmFormat = int(w.Format)
		c.EmptyAfter, nodetest.Env(c).SleepAfter = 5*time.Second, 3*time.Second
		nodetest.Env(c).Store = func(ctx context.Context, query func(context.Context) error) error {
			return w.route(ctx, name, query)
		}
	}
	return w
}

func (w *RealmWorld) route(ctx context.Context, node string, query func(context.Context) error) error {
	w.dbMu.Lock()
	delay, fate := time.Duration(w.dbRand.Int64N(int64(2*time.Millisecond))), 2
	if w.Flaky {
		delay, fate = delay*200, w.dbRand.IntN(8)
	}
	latency, silent := w.Latency, w.Silent
	w.dbMu.Unlock()
	if silent {
		<-ctx.Done()
		return ctx.Err()
	}
	time.Sleep(latency + delay)
	for ; !w.Runs(node); time.Sleep(50 * time.Millisecond) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	w.dbMu.Lock()
	down := w.Outage || w.CutOff[node]
	w.dbMu.Unlock()
	if down || fate == 0 || ctx.Err() != nil {
		return errNoDatabase
	}
	err := query(context.WithoutCancel(ctx)) // it takes no virtual time
	if time.Sleep(delay); fate == 1 {
		return errNoDatabase
	}
	return err
}

// SetDatabase runs a change of the database's faults under their lock.
func (w *RealmWorld) SetDatabase(change func()) {
	w.dbMu.Lock()
	defer w.dbMu.Unlock()
	change()
}

// Exec changes the database behind the nodes' backs. It has no effect while a node writes.
func (w *RealmWorld) Exec(statement string) {
	db, err := sql.Open("sqlite", w.Store)
	if err != nil {
		w.T.Fatal(err)
	}
	defer db.Close()
	_, _ = db.Exec(statement)
}

// LoseAll kills all nodes, and returns what starts as many with empty data folders.
func (w *RealmWorld) LoseAll() (mend func()) {
	nodes := w.Alive()
	for _, n := range nodes {
		w.Kill(n)
	}
	return func() {
		for range nodes {
			w.Boot("")
		}
	}
}

// DatabaseFaults returns the faults of the database, for World.Plans.
func (w *RealmWorld) DatabaseFaults() []Fault {
	toggle := func(flag *bool) func(*World) func() {
		return func(*World) func() {
			w.SetDatabase(func() { *flag = true })
			return func() { w.SetDatabase(func() { *flag = false }) }
		}
	}
	return []Fault{
		{"database outage", toggle(&w.Outage)},
		{"flaky database", toggle(&w.Flaky)},
		{"database cut off", func(*World) func() {
			for _, n := range w.Alive() {
				w.SetDatabase(func() { w.CutOff[n.Name] = w.Rand.IntN(2) == 0 })
			}
			return func() { w.SetDatabase(func() { clear(w.CutOff) }) }
		}},
	}
}

// Inspect returns the id and the state of a world, and creates or wakes it.
func (w *RealmWorld) Inspect(name string) (id string, state Realm, err error) {
	n := w.AnyNode(w.Rand).Node
	if id, err = n.Create(context.Background(), cluster.Match{Game: "realm", Name: name}); err == nil {
		state, err = cluster.Invoke(context.Background(), n, id, Audit, struct{}{})
	}
	return id, state, err
}

// Awake counts the matches that run on any node.
func (w *World) Awake() (count int) {
	for _, n := range w.Alive() {
		count += n.Host.Count()
	}
	return count
}

// Everywhere runs a test on a single node, and on a cluster of three.
func Everywhere(t *testing.T, f func(w *RealmWorld)) {
	for name, size := range map[string]int{"single": 1, "cluster": 3} {
		t.Run(name, func(t *testing.T) {
			Seeds(t, 1, func(sim *World) {
				w := sim.OpenRealm(size == 1, false)
				if size == 1 {
					w.Boot("")
				} else {
					w.Grow(size)
				}
				f(w)
			})
		})
	}
}

// Found creates a world with some more gold, and returns its id.
func (w *RealmWorld) Found(name string, gold int32) string {
	w.T.Helper()
	id, _, err := w.Inspect(name)
	if err == nil {
		_, err = cluster.Invoke(context.Background(), w.AnyNode(w.Rand).Node, id, Endow, gold)
	}
	if err != nil {
		w.T.Fatalf("world %s: %v", name, err)
	}
	return id
}

// WantWorld checks the id and the gold of a world, and returns its state.
func (w *RealmWorld) WantWorld(name, id string, gold int32) Realm {
	w.T.Helper()
	got, m, err := w.Inspect(name)
	if err != nil || got != id || m.Vault != RealmGold+gold || m.Name != name {
		w.Fail("world %s is %s with %+v, %v; want %s with %d more gold", name, got, m, err, id, gold)
	}
	return m
}

// UntilAllSleep waits until no match runs.
func (w *World) UntilAllSleep() {
	w.T.Helper()
	if !w.Eventually(2*time.Minute, func() bool { return w.Awake() == 0 }) {
		w.Fail("matches do not fall asleep:%s", w.DumpPending())
	}
	time.Sleep(time.Second)
}

// Redeploy kills all nodes, and starts as many after a while. Those of a cluster get empty data folders.
func (w *RealmWorld) Redeploy(after time.Duration) {
	data := w.Crash(w.Alive()...)
	time.Sleep(after)
	if w.Single {
		w.Boot(data[0])
	} else {
		w.Grow(len(data))
	}
}
