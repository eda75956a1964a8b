package durable

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// tally counts operators' events. The event "alarm" sets a deadline in an hour, which counts too.
type tally struct {
	Count, Alarm uint32
	Ballast      []byte `json:",omitempty"` // the event "grow" adds 64 KiB
}

func (g *tally) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventAdmin && string(e.Data) == "alarm" {
			g.Alarm = t.N + 3600*hz
		} else if e.Kind == game.EventAdmin && string(e.Data) == "grow" {
			for range 48 << 10 {
				g.Ballast = append(g.Ballast, byte(t.Rand.Uint64()))
			}
		} else if e.Kind == game.EventAdmin && string(e.Data) == "emit" {
			t.Emit("news", nil)
		} else if e.Kind == game.EventAdmin {
			g.Count++
		}
	}
	if g.Alarm != 0 && t.N >= g.Alarm {
		g.Count, g.Alarm = g.Count+1, 0
	}
}

func (g *tally) NextDeadline() uint32 { return g.Alarm }
func (g *tally) Rows(*game.Rows)      {}
func (g *tally) Save(b []byte) []byte { return game.SaveJSON(b, g) }
func (g *tally) Load(b []byte) error  { return json.Unmarshal(b, g) }

const (
	hz         = 5
	sleepAfter = 5 * time.Second
)

func tallyGame(version uint32, loads ...uint32) game.Def {
	return game.Def{
		Name: "tally", Version: version, Loads: loads, Hz: hz, Seats: 2, SeatHold: 30 * 24 * 3600,
		Kinds: []game.Kind{{Name: "k", Fields: []game.Field{{Name: "f", Bits: 1}}}},
		New:   func(game.Setup) (game.Match, error) { return &tally{}, nil },
		Named: func(string) ([]byte, error) { return nil, nil }, Worlds: true,
	}
}

type database struct {
	*store.Store
	down *atomic.Bool // may be nil
}

func (d database) Down() bool { return d.down != nil && d.down.Load() }

func (d database) QueryBriefly(ctx context.Context, f func(context.Context, *store.Store) error) error {
	return d.Query(ctx, false, 0, f)
}

func (d database) Query(ctx context.Context, _ bool, _ time.Duration,
	f func(context.Context, *store.Store) error) error {
	if err := f(ctx, d.Store); err != nil {
		return fmt.Errorf("%w: %w", vocab.ErrUnreachable, err)
	}
	return nil
}

// rig has the parts of a node that a Service needs. Without a database it is a single node, and with one it is the only
// node of a cluster.
type rig struct {
	*Service
	t       *testing.T
	data    string
	db      *store.Store
	down    *atomic.Bool // see database
	conn    *sql.DB      // to the file of db
	history time.Duration
	edge    *netcode.Server
}

// withBothStores runs a test in virtual time, once for the folder and once for the rows.
func withBothStores(t *testing.T, test func(r *rig)) {
	for _, name := range []string{"folder", "rows"} {
		t.Run(name, func(t *testing.T) { withStore(t, name == "rows", test) })
	}
}

func withStore(t *testing.T, rows bool, test func(r *rig)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t, data: t.TempDir()}
		if rows {
			defer r.openDatabase()()
		}
		r.start(tallyGame(1))
		defer r.stop()
		test(r)
	})
}

// openDatabase makes the node that of a cluster from its next start on.
func (r *rig) openDatabase() (closeIt func()) {
	var err error
	address := storetest.SQLite(r.t)
	r.db, err = store.Open(address)
	r.check(err)
	r.conn, err = sql.Open("sqlite", address+"?_pragma=busy_timeout(5000)")
	r.check(err)
	return func() { r.check(errors.Join(r.conn.Close(), r.db.Close())) }
}

// count returns the result of a query, or 0 for a statement without one.
func (r *rig) count(query string) (n int) {
	r.t.Helper()
	if err := r.conn.QueryRow(query).Scan(&n); !errors.Is(err, sql.ErrNoRows) {
		r.check(err)
	}
	return n
}

func (r *rig) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) start(def game.Def) {
	log := slog.New(slog.NewTextHandler(r.t.Output(), nil))
	p := peers.New(peers.Config{ID: peers.NewID("n"), Log: log, View: func([]string) {}})
	keys, err := token.NewKeyring([]token.Key{token.GenerateKey()})
	r.check(err)
	r.edge, err = netcode.New(netcode.Config{Keys: keys, MaxMatches: 10, MaxPlayers: 10, Log: log})
	r.check(err)
	cfg := Config{
		Data: r.data, Durable: true, MaxMatches: 10, Log: log, Peers: p, SleepAfter: sleepAfter, History: r.history,
		Health: &disk.Health{Report: func(why error) { r.t.Error(why) }},
	}
	cfg.Results, err = results.Open(results.Config{Dir: r.data, Log: log})
	r.check(err)
	cfg.Router = routing.New(routing.Config{Peers: p, Results: cfg.Results, Log: log, Wake: func() {}})
	cfg.Host = host.New(host.Config{
		Peers: p, Router: cfg.Router, Results: cfg.Results, Edge: r.edge, Keys: keys, Games: host.Games{def}, Log: log,
		Stats: map[string]*loop.Stats{def.Name: loop.NewStats()}, Stores: true, Durable: true,
		Dispatch: func(*host.Match) {}, Flush: func(*host.Match) {},
	})
	cfg.Scheduler = scheduler.New(scheduler.Config{
		Peers: p, Host: cfg.Host, MaxMatches: 10, MaxPlayers: 100, Connections: func() int { return 0 },
		Overloaded: func() bool { return false }, Copies: func() int { return 0 },
	})
	cfg.Failover = failover.New(failover.Config{
		Peers: p, Router: cfg.Router, Host: cfg.Host, Scheduler: cfg.Scheduler, Log: log, MaxMatches: 10,
	})
	if r.db != nil {
		cfg.Database = database{r.db, r.down}
	}
	r.Service = New(cfg)
	for _, part := range []interface {
		Methods() []peers.Handler
	}{
		cfg.Router, cfg.Scheduler, cfg.Failover, r.Service,
	} {
		p.Serve(part.Methods()...)
	}
	meta := member.Meta{Wire: 1, Format: uint8(journal.Latest())}
	p.Describe(meta)
	if r.db != nil {
		network := simnet.New(1)
		r.check(p.Connect())
		r.check(p.Join(member.Config{
			Label: "test", Keys: [][]byte{make([]byte, 32)}, Meta: meta,
			Transport: network.Host("h").Transport(), Resolve: network.Resolve,
		}))
	}
	r.Restore()
}

// stop follows cluster.Node.Stop.
func (r *rig) stop() {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	n := r.node
	r.Stop()
	n.Scheduler.Stop()
	n.Failover.Leave(ctx)
	n.Host.Shutdown()
	err := r.edge.Shutdown(ctx)
	n.Host.Wait()
	err = errors.Join(err, r.Close(ctx), r.Retry(ctx))
	n.Peers.End()
	n.Failover.Close()
	n.Peers.Close()
	n.Results.Close()
	if err != nil {
		r.t.Error(err)
	}
}

func (r *rig) restart(def game.Def) {
	r.stop()
	r.start(def)
}

// create starts a turn-based match in which Ada has a seat, and counts one event in it.
func (r *rig) create(id string) {
	r.t.Helper()
	spec := vocab.MatchSpec{Game: "tally", Labels: map[string]string{"of": id}}
	_, err := r.node.Failover.Create(r.t.Context(), failover.Order{Match: id, Spec: spec})
	r.check(err)
	r.seat(id, "ada")
	r.send(id, "one")
}

// addWorld is create for a world. It returns the id.
func (r *rig) addWorld(name string) string {
	r.t.Helper()
	prefix := names.Prefix(tallyGame(1), name)
	r.check(r.AddWorld(r.t.Context(), names.NewID(prefix), vocab.MatchSpec{Game: "tally", Name: name}))
	rec, err := r.Wake(r.t.Context(), prefix)
	r.check(err)
	r.send(rec.Match, "one")
	return rec.Match
}

func (r *rig) send(id, event string) {
	r.t.Helper()
	r.check(r.node.Host.Event(r.t.Context(), id, []byte(event)))
	time.Sleep(time.Second)
}

// sleep waits until all matches sleep.
func (r *rig) sleep() {
	r.t.Helper()
	time.Sleep(3 * sleepAfter)
	if n := r.node.Host.Count(); n > 0 {
		r.t.Fatalf("%d matches are awake", n)
	}
}

// wantCount wakes a match, and checks what it has counted.
func (r *rig) wantCount(id string, want uint32) {
	r.t.Helper()
	synctest.Wait() // the record of a copy that has just stopped is changed by another goroutine
	_, err := r.node.Router.Running(r.t.Context(), id)
	r.check(err)
	var got uint32
	r.check(r.node.Host.Get(id).Look(func(_ uint32, m game.Match) { got = m.(*tally).Count }))
	if got != want {
		r.t.Fatalf("match %s has counted %d, want %d", id, got, want)
	}
}

// seat connects a player for a second, whose seat is then held.
func (r *rig) seat(id, player string) {
	r.t.Helper()
	machine := simnet.New(1).Host("h")
	server := &http.Server{Handler: r.edge}
	go server.Serve(machine.Listen(80))
	defer server.Close()
	signed, err := r.node.Host.Sign(id, admin.Player{ID: player}, time.Hour)
	r.check(err)
	c, err := client.New(client.Config{
		URL: "ws://" + machine.Addr(80) + "/v1/play", Token: signed, Dial: machine.Dial, Handler: client.Nop{},
	})
	r.check(err)
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Second)
	defer cancel()
	time.AfterFunc(time.Second/2, machine.Kill) // so that the client does not say goodbye
	_ = c.Run(ctx)
}

// rewrite changes the stored bytes of a match while the node is down.
func (r *rig) rewrite(id string, def game.Def, change func(file []byte) []byte) (file []byte) {
	r.t.Helper()
	r.stop()
	file = change(r.bytes(id))
	if r.db == nil {
		r.check(os.WriteFile(filepath.Join(r.data, "matches", id+".match"), file, 0o600))
	} else {
		row, err := r.db.FindMatch(r.t.Context(), id)
		r.check(err)
		row.State = file
		r.check(r.db.RewriteMatch(r.t.Context(), row, time.Time{}))
	}
	r.start(def)
	return file
}

// bytes returns the file or the row of a match, or nil.
func (r *rig) bytes(id string) []byte {
	if r.db == nil {
		_, file, _ := r.folder.Peek(id)
		return file
	}
	row, err := r.db.ReadMatch(r.t.Context(), id)
	r.check(err)
	if row == nil {
		return nil
	}
	return row.State
}

func (r *rig) wantOutcome(id, want string) {
	r.t.Helper()
	if got, _ := r.node.Results.Get(id); got.Outcome != want {
		r.t.Fatalf("match %s has the outcome %q, want %q", id, got.Outcome, want)
	}
}

// wantIDs returns a function that checks a list of matches.
func (r *rig) wantIDs(want ...string) func([]vocab.Match, error) {
	return func(list []vocab.Match, err error) {
		r.t.Helper()
		var got []string
		for _, m := range list {
			got = append(got, m.ID)
		}
		if err != nil || !slices.Equal(got, want) {
			r.t.Fatalf("listed %v, want %v; error %v", got, want, err)
		}
	}
}

func (r *rig) wantError(err, want error) {
	r.t.Helper()
	if !errors.Is(err, want) {
		r.t.Fatalf("error %v, want %v", err, want)
	}
}
