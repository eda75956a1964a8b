package cluster

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/simnet"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// realm is a game of worlds, in which the players who are online move gold at random: between their saves and the
// world's vault, and from world to world, with or without going along.
type realm struct {
	Vault             int32 `show:"all"`
	Name              string
	Arrived, Refunded int
	Unknown, Revivals int
}

// purse is a save of the realm.
type purse struct {
	Gold   int32
	Minted int32 // by routes, which is included in Gold
}

const realmGold = 1000 // of each new world

var (
	realmNames = []string{"north", "south", "east"}
	caravan    = structs.Transfer[int32]{Name: "caravan"}
	audit      = structs.Method[struct{}, realm]{Name: "audit"}
	endow      = structs.Method[int32, bool]{Name: "endow"}
	// dispatch sends gold from the vault, with everybody who is there.
	dispatch = structs.Method[game.Destination, bool]{Name: "dispatch"}
)

func realmRules(busy bool) structs.Rules[realm] {
	type tick = structs.Tick
	act := func(m *realm, t *tick, player uint32) {
		save, _ := structs.Saved[purse](t, player)
		to := game.Destination{Name: realmNames[t.Rand.IntN(len(realmNames))]}
		amount := int32(1 + t.Rand.IntN(9))
		switch t.Rand.IntN(30) {
		case 0, 1, 2, 3:
			m.Vault, save.Gold = m.Vault-amount, save.Gold+amount
		case 4, 5:
			m.Vault, save.Gold = m.Vault+amount, save.Gold-amount
		case 6, 7:
			m.Vault -= amount
			caravan.Send(t, to, amount)
		case 8:
			save.Gold -= amount
			caravan.Send(t, to, amount, player)
		}
		if err := structs.SetSaved(t, player, save); err != nil {
			panic(err)
		}
	}
	return structs.Rules[realm]{
		Def: game.Def{Name: "realm", Version: 1, Hz: 10, Seats: 3, SeatHold: 5, Exact: true, Saves: true, Worlds: true,
			Named: func(name string) ([]byte, error) {
				if strings.HasPrefix(name, "-") {
					return nil, errors.New("no such realm")
				}
				return nil, nil
			}},
		Start: func(m *realm, s game.Setup) error { m.Vault, m.Name = realmGold, s.Name; return nil },
		Step: func(m *realm, t *tick) {
			if t.Revived {
				m.Revivals++
			}
			for _, p := range t.Players {
				if p.Online && busy {
					act(m, t, p.Number)
				}
			}
		},
		Handlers: []structs.Handler[realm]{
			structs.Arrival(caravan, func(m *realm, _ *tick, gold int32, _ game.Arrival) {
				m.Vault, m.Arrived = m.Vault+gold, m.Arrived+1
			}),
			structs.Outcome(caravan, func(m *realm, _ *tick, gold int32, r game.TransferResult) {
				if errors.Is(r.Err, game.ErrCallRefused) {
					m.Vault, m.Refunded = m.Vault+gold, m.Refunded+1
				} else if r.Err != nil {
					m.Unknown++
				}
			}),
			structs.Handle(audit, func(m *realm, _ *tick, _ struct{}) (realm, error) { return *m, nil }),
			structs.Handle(endow, func(m *realm, _ *tick, gold int32) (bool, error) {
				if m.Vault += gold; gold == 0 {
					panic("nothing")
				}
				return true, nil
			}),
			structs.Handle(dispatch, func(m *realm, t *tick, to game.Destination) (bool, error) {
				var players []uint32
				for _, p := range t.Players {
					players = append(players, p.Number)
				}
				m.Vault -= 100
				caravan.Send(t, to, 100, players...)
				return true, nil
			}),
		},
	}
}

// realmWorld is a simulation whose nodes share a database that can fail.
type realmWorld struct {
	*diskWorld
	games []game.Def // of the nodes that start from now on
	store string

	dbMu    sync.Mutex // guards the following
	dbRand  *rand.Rand
	outage  bool
	latency time.Duration   // of every query
	cutOff  map[string]bool // nodes that cannot reach the database
	flaky   bool            // queries are slow, and some fail before or after their commit
}

var errNoDatabase = errors.New("no route to the database")

func (sim *simWorld) openRealm(single, busy bool) *realmWorld {
	w := &realmWorld{diskWorld: sim.useDisks(false), games: []game.Def{realmRules(busy).Game()}, dbRand: sim.fork(),
		store: filepath.Join(sim.t.TempDir(), "players.db"), cutOff: map[string]bool{}}
	w.single = single
	w.adjust = func(c *Config) {
		name := fmt.Sprint("n", w.started)
		c.Games, c.Store, c.sharedFile, c.Durable = w.games, w.store, true, false
		c.EmptyAfter, c.disk.SleepAfter = 5*time.Second, 3*time.Second
		c.net.store = func(ctx context.Context, query func(context.Context) error) error {
			return w.route(ctx, name, query)
		}
	}
	return w
}

func (w *realmWorld) route(ctx context.Context, node string, query func(context.Context) error) error {
	w.dbMu.Lock()
	delay, fate := time.Duration(w.dbRand.Int64N(int64(2*time.Millisecond))), 2
	if w.flaky {
		delay, fate = delay*200, w.dbRand.IntN(8)
	}
	latency := w.latency
	w.dbMu.Unlock()
	time.Sleep(latency + delay)
	for ; !w.runs(node); time.Sleep(50 * time.Millisecond) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	w.dbMu.Lock()
	down := w.outage || w.cutOff[node]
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

func (w *realmWorld) setDatabase(change func()) {
	w.dbMu.Lock()
	defer w.dbMu.Unlock()
	change()
}

// exec changes the database behind the nodes' backs. It has no effect while a node writes.
func (w *realmWorld) exec(statement string) {
	db, err := sql.Open("sqlite", w.store)
	if err != nil {
		w.t.Fatal(err)
	}
	defer db.Close()
	_, _ = db.Exec(statement)
}

// loseAll kills all nodes, and returns what starts as many with empty data folders.
func (w *realmWorld) loseAll() (mend func()) {
	nodes := w.alive()
	for _, n := range nodes {
		w.kill(n)
	}
	return func() {
		for range nodes {
			w.boot("")
		}
	}
}

// endure waits while a fault is in force, during which the lobby need not serve.
func (w *simWorld) endure(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(min(time.Second, time.Until(end))) {
		w.mu.Lock()
		w.resized = time.Now()
		w.mu.Unlock()
	}
}

func (w *realmWorld) databaseFaults() []simFault {
	toggle := func(flag *bool) func(*simWorld) func() {
		return func(*simWorld) func() {
			w.setDatabase(func() { *flag = true })
			return func() { w.setDatabase(func() { *flag = false }) }
		}
	}
	return []simFault{
		{"database outage", toggle(&w.outage)},
		{"flaky database", toggle(&w.flaky)},
		{"database cut off", func(*simWorld) func() {
			for _, n := range w.alive() {
				w.setDatabase(func() { w.cutOff[n.name] = w.rng.IntN(2) == 0 })
			}
			return func() { w.setDatabase(func() { clear(w.cutOff) }) }
		}},
	}
}

// enterAs asks a node for a place in a named match.
func (w *simWorld) enterAs(from *simnet.Host, n *simNode, player, game, name string) (place Place, err error) {
	bearer, _ := w.keys.SignGuest(token.Guest{ID: player, Name: player, Expiry: time.Now().Add(time.Hour)})
	body, _ := json.Marshal(map[string]string{"game": game, "match_name": name})
	r, _ := http.NewRequest(http.MethodPost, "http://"+n.host.Addr(8080)+"/v1/enter", bytes.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+bearer)
	r.Header.Set("Content-Type", "application/json")
	c := http.Client{Transport: &http.Transport{DialContext: from.Dial, DisableKeepAlives: true},
		Timeout: 12 * time.Second}
	resp, err := c.Do(r)
	if err != nil {
		return place, err
	}
	defer resp.Body.Close()
	var answer struct {
		Place
		Detail string
	}
	if err = json.NewDecoder(resp.Body).Decode(&answer); resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%d: %s", resp.StatusCode, answer.Detail)
	}
	return answer.Place, err
}

// visitor is a client that notes where it has been welcomed.
type visitor struct {
	frames atomic.Int64
	match  atomic.Pointer[string]

	command atomic.Pointer[[]byte] // is sent after the next frame
}

func (v *visitor) Frame(c *client.Client, _ uint32) {
	v.frames.Add(1)
	if data := v.command.Swap(nil); data != nil {
		_ = c.Command(*data)
	}
}

func (v *visitor) Welcome(_ *client.Client, w *schema.Welcome, _ bool) { v.match.Store(new(w.Match)) }
func (v *visitor) Roster(*client.Client, []schema.RosterEntry)         {}
func (v *visitor) Message(*client.Client, uint8, []byte)               {}

// playAt plays at a place until ctx ends or the server ends it.
func (w *simWorld) playAt(ctx context.Context, p *simPlayer, v *visitor, place Place) error {
	p.match = &simMatch{id: place.Match}
	c, err := client.New(client.Config{URL: place.URL, Token: place.Token, Handler: v, Dial: p.host.Dial,
		Locate: p.locate, Seed: w.seed, GiveUp: 5 * time.Minute, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	return c.Run(ctx)
}

// spawn runs a player's script on a host of their own.
func (w *simWorld) spawn(id string, script func(ctx context.Context, p *simPlayer)) *simPlayer {
	p := &simPlayer{world: w, id: id, host: w.net.Host(fmt.Sprint("p", len(w.players))), done: make(chan struct{}),
		rng: w.fork()}
	ctx, cancel := context.WithCancel(context.Background())
	p.cancel, w.players = cancel, append(w.players, p)
	go func() {
		defer close(p.done)
		script(ctx, p)
	}()
	return p
}

// stay lets a player enter a named match and stay there.
func (w *simWorld) stay(id, game, name string) (*simPlayer, *visitor) {
	w.t.Helper()
	n, v := w.anyNode(w.rng), new(visitor)
	place, err := w.enterAs(n.host, n, id, game, name)
	if err != nil {
		w.t.Fatalf("%s enters %s: %v", id, name, err)
	}
	p := w.spawn(id, func(ctx context.Context, p *simPlayer) { _ = w.playAt(ctx, p, v, place) })
	if !w.eventually(5*time.Second, func() bool { return v.frames.Load() > 0 }) {
		w.fail("%s gets no frame of %s", id, name)
	}
	return p, v
}

// wander lets a player go from world to world. Between two visits, a route gives them gold now and then; minted counts
// the gifts that were confirmed.
func (w *realmWorld) wander(id string, minted *atomic.Int32) {
	rng := w.fork()
	w.spawn(id, func(ctx context.Context, p *simPlayer) {
		for ; ctx.Err() == nil; time.Sleep(time.Duration(rng.Int64N(int64(time.Second)))) {
			n := w.anyNode(rng)
			if n == nil {
				continue
			}
			if rng.IntN(3) == 0 && UpdateSave(ctx, n.Node, id, "realm", func(s *purse) error {
				s.Gold, s.Minted = s.Gold+1, s.Minted+1
				return nil
			}) == nil {
				minted.Add(1)
			}
			if place, err := w.enterAs(p.host, n, id, "realm", realmNames[rng.IntN(len(realmNames))]); err == nil {
				limited, cancel := context.WithTimeout(ctx, time.Duration(rng.Int64N(int64(10*time.Second))))
				_ = w.playAt(limited, p, new(visitor), place)
				cancel()
			}
		}
	})
}

// inspect returns the id and the state of a world, and creates or wakes it.
func (w *realmWorld) inspect(name string) (id string, state realm, err error) {
	n := w.anyNode(w.rng).Node
	if id, err = n.Create(context.Background(), Match{Game: "realm", Name: name}); err == nil {
		state, err = Invoke(context.Background(), n, id, audit, struct{}{})
	}
	return id, state, err
}

// awake counts the matches that run on any node.
func (w *simWorld) awake() (count int) {
	for _, n := range w.alive() {
		count += n.Node.host.Count()
	}
	return count
}

// goldRun is the outcome of moving gold through some faults.
type goldRun struct {
	surplus, giftsGone                   int32
	arrived, refunded, unknown, revivals int
}

// moveGold lets players wander during some faults. It then waits until everything is at rest, and counts the gold.
func (w *realmWorld) moveGold(faults func()) (run goldRun) {
	var minted atomic.Int32
	players := []string{"ga", "gb", "gc", "gd"}
	for _, id := range players {
		w.wander(id, &minted)
	}
	time.Sleep(5 * time.Second)
	faults()
	time.Sleep(5 * time.Second)
	for _, p := range w.players {
		p.cancel()
	}
	for _, p := range w.players {
		<-p.done
	}
	for _, name := range realmNames { // a world that nobody asks for may still have transfers to finish
		w.eventually(3*time.Minute, func() bool { _, _, err := w.inspect(name); return err == nil })
	}
	if !w.eventually(3*time.Minute, func() bool { return w.awake() == 0 }) {
		w.fail("%d worlds do not fall asleep%s", w.awake(), w.dumpPending())
	}
	for _, name := range realmNames {
		_, m, err := w.inspect(name)
		if err != nil {
			w.fail("world %s: %v", name, err)
		}
		run = goldRun{run.surplus + m.Vault - realmGold, 0, run.arrived + m.Arrived, run.refunded + m.Refunded,
			run.unknown + m.Unknown, run.revivals + m.Revivals}
	}
	for _, id := range players {
		save, err := ReadSave[purse](context.Background(), w.anyNode(w.rng).Node, id, "realm")
		if err != nil {
			w.fail("the save of %s: %v", id, err)
		}
		run.surplus += save.Gold - save.Minted
		minted.Add(-save.Minted)
	}
	run.giftsGone = max(0, minted.Load()) // although they were confirmed
	run.surplus -= run.giftsGone
	return run
}

func (w *simWorld) dumpPending() (text string) {
	for _, n := range w.alive() {
		for _, m := range n.Node.host.All() {
			i := m.Info()
			text += fmt.Sprintf("\n%s has %s at tick %d, synced %d: present %v, inbound %v, %d saves, %d calls", n.name,
				m.Config().Name, i.Tick, m.Synced(), i.Present, i.Inbound, len(i.Pending.Saves), len(i.Pending.Calls))
		}
	}
	return text
}
