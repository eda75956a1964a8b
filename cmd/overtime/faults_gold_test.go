package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/demo"
	"github.com/overtime-server/overtime/netcode/client"
)

const (
	goldNodes   = 3
	goldPlayers = 6
	goldLimit   = 15 * time.Minute // of one siege
	// revivalTime is a little more than the time after which a world that nobody renews is revived.
	revivalTime = 35 * time.Second
)

// goldSiege is a siege of worlds and saves, with the PostgreSQL server of .ci/postgres. Its fields belong to the
// goroutine of the test.
type goldSiege struct {
	*siege
	rng    *rand.Rand
	worlds map[string]worldReport // by name, as last read
}

// TestSoakGold is the cell "gold" of make soak: players move gold between worlds and saves through faults of the nodes
// and the database, and its total must not change. Each siege has every fault once, in random order.
func TestSoakGold(t *testing.T) {
	runs := soakRuns(t, "gold")
	if os.Getenv("TEST_POSTGRES_RUN") == "" {
		t.Skip("no TEST_POSTGRES_RUN: run the test with .ci/postgres")
	}
	if err := demo.Possible("stop"); err != nil {
		t.Skip(err)
	}
	t.Parallel()
	for ; runs > 0; runs -= perSiege {
		if err := besiegeGold(t, rand.Uint64()); err != nil {
			t.Errorf("gold (load %s): %v", machineLoad(), err)
		}
	}
}

// postgres runs a program of PostgreSQL in the folder of its server.
func postgres(args ...string) error {
	if out, err := exec.Command(os.Getenv("TEST_POSTGRES_RUN"), args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", args[0], err, out)
	}
	return nil
}

func besiegeGold(t *testing.T, seed uint64) (err error) {
	ctx, cancel := context.WithTimeout(t.Context(), goldLimit)
	defer cancel()
	address, schema := os.Getenv("TEST_POSTGRES_URL"), fmt.Sprint("gold_", seed)
	if err := postgres("psql", "-c", "CREATE SCHEMA "+schema, address); err != nil {
		return err
	}
	cfg := demo.Defaults()
	cfg.Exe = siegeOf(t, 0, 0, 0).exe
	var told buffer
	d, err := demo.New(cfg, &told, time.Now())
	if err != nil {
		return err
	}
	s := &goldSiege{&siege{Demonstration: d, say: t.Logf}, rand.New(rand.NewPCG(seed, 1)), map[string]worldReport{}}
	s.env = func(n *demo.Node) []string {
		return []string{asProgram + "=" + goldGame, "OVERTIME_DATA=" + s.dataOf(n),
			"OVERTIME_STORE=" + address + "&search_path=" + schema}
	}
	defer func() {
		demo.Quit(s.Nodes, 0)
		if d.API.HTTP.CloseIdleConnections(); err != nil {
			d.Keep()
			t.Log(told.String())
		}
		d.Clean()
	}()
	t.Logf("seed %d", seed)
	if err := s.grow(ctx, goldNodes); err != nil {
		return err
	}
	players, err := s.play(ctx)
	if err != nil {
		return err
	}
	return s.count(ctx, players)
}

// dataOf returns the data folder of the nodes that have one address in turn.
func (s *goldSiege) dataOf(n *demo.Node) string {
	_, port, _ := strings.Cut(n.Player, ":")
	return filepath.Join(s.Dir, "data-"+port)
}

// play lets players wander during all faults, and returns when they have left.
func (s *goldSiege) play(ctx context.Context) (players []*wanderer, err error) {
	var urls []string // a new node takes the addresses of the one that it replaces
	for _, n := range s.up {
		urls = append(urls, "http://"+n.Player)
	}
	var wandering sync.WaitGroup
	defer wandering.Wait()
	playing, stop := context.WithCancel(ctx)
	defer stop()
	for range goldPlayers {
		p := &wanderer{rng: rand.New(rand.NewPCG(s.rng.Uint64(), 1)), gifts: map[string]int32{}}
		players = append(players, p)
		wandering.Go(func() { p.wander(playing, urls) })
	}
	if err := s.awaitTrade(ctx); err != nil {
		return nil, err
	}
	faults := s.faults(ctx)
	s.rng.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
	for _, f := range faults {
		began := time.Now()
		if err = f.inject(); err != nil {
			return nil, fmt.Errorf("%s: %w", f.name, err)
		}
		repaired := time.Now()
		if err = s.awaitTrade(ctx); err != nil {
			return nil, fmt.Errorf("after %s: %w", f.name, err)
		}
		s.say("%s: lasted %.1f s, and all worlds traded again %.1f s later", f.name, repaired.Sub(began).Seconds(),
			time.Since(repaired).Seconds())
	}
	return players, nil
}

// goldFault is a fault. inject returns when all nodes and the database are back.
type goldFault struct {
	name   string
	inject func() error
}

func (s *goldSiege) faults(ctx context.Context) []goldFault {
	hit := func(fault string, count int, away time.Duration) func() error {
		return func() error { return s.hit(ctx, fault, count, away) }
	}
	wait := func() error { demo.Pause(ctx, 5*time.Second); return ctx.Err() }
	return []goldFault{
		{"kill one node", hit("kill", 1, time.Second)},
		{"freeze one node", hit("freeze", 1, freezeFor)},
		{"stop one node", hit("stop", 1, freezeFor)},
		{"restart one node", hit("restart", 1, 0)},
		{"restart all nodes", hit("restart", goldNodes, 0)},
		{"freeze two nodes beyond a revival", hit("freeze", 2, revivalTime)},
		{"kill all nodes and delete their data", hit("kill", goldNodes, 0)},
		{"stop the database", func() error { return withoutDatabase("fast", wait) }},
		{"crash the database and kill one node", func() error {
			return withoutDatabase("immediate", hit("kill", 1, freezeFor))
		}},
	}
}

// withoutDatabase runs f while the database is stopped in a mode of pg_ctl.
func withoutDatabase(mode string, f func() error) error {
	if err := postgres("pg_ctl", "-D", "data", "-m", mode, "-w", "stop"); err != nil {
		return err
	}
	return errors.Join(f(), postgres("pg_ctl", "-D", "data", "-l", "log", "-w", "restart")) // with its last options
}

// hit injects a fault of a cell into random nodes, and brings them back after a while. Only "restart" keeps their data
// folders.
func (s *goldSiege) hit(ctx context.Context, fault string, count int, away time.Duration) error {
	s.rng.Shuffle(len(s.up), func(i, j int) { s.up[i], s.up[j] = s.up[j], s.up[i] })
	victims := slices.Clone(s.up[:count])
	for _, v := range victims {
		if err := s.hurt(v, fault); err != nil {
			return err
		}
	}
	demo.Pause(ctx, away)
	var errs []error
	for _, v := range victims {
		switch fault {
		case "freeze":
			s.up, errs = append(s.up, v), append(errs, v.Resume())
		case "restart":
			errs = append(errs, awaitExit(v))
		default:
			v.Stop(0)
			errs = append(errs, os.RemoveAll(s.dataOf(v)))
		}
	}
	for _, v := range victims {
		if fault != "freeze" {
			_, err := s.add(ctx, v)
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// awaitTrade waits until the nodes know each other, and then until new transfers have arrived in every world.
func (s *goldSiege) awaitTrade(ctx context.Context) error {
	if err := s.meet(ctx); err != nil {
		return err
	}
	first := map[string]int{}
	return s.awaitWorlds(ctx, "transfers arrive in all worlds", func(name string, w worldReport) bool {
		if _, ok := first[name]; !ok {
			first[name] = w.Arrived
		}
		return w.Arrived >= first[name]+3
	})
}

// awaitWorlds reads the worlds until a condition holds for all of them.
func (s *goldSiege) awaitWorlds(ctx context.Context, what string, holds func(string, worldReport) bool) error {
	return s.until(ctx, revivalTime+patience, what, func() (why string) {
		demo.Pause(ctx, 250*time.Millisecond)
		for _, name := range goldWorlds {
			var w worldReport
			if err := s.get(ctx, "/world/"+name, &w); err != nil {
				return err.Error()
			}
			if was := s.worlds[name].ID; was != "" && was != w.ID {
				return fmt.Sprintf("world %s was %s, and is now %s", name, was, w.ID)
			}
			if s.worlds[name] = w; !holds(name, w) {
				why = fmt.Sprintf("%s has %+v", name, w)
			}
		}
		return why
	})
}

func (s *goldSiege) get(ctx context.Context, path string, out any) error {
	return s.API.Get(ctx, "http://"+s.up[rand.N(len(s.up))].Player+path, out)
}

// count waits until no gold is on its way, and checks the total.
func (s *goldSiege) count(ctx context.Context, players []*wanderer) error {
	atRest := func(_ string, w worldReport) bool { return w.Seated+w.Underway == 0 }
	for range 2 { // the first time, a transfer may arrive in a world that has been read
		if err := s.awaitWorlds(ctx, "all worlds are at rest", atRest); err != nil {
			return err
		}
	}
	var sum treasury
	for _, w := range s.worlds {
		sum = treasury{Gold: sum.Gold + w.Gold, Arrived: sum.Arrived + w.Arrived, Refunded: sum.Refunded + w.Refunded,
			Unknown: sum.Unknown + w.Unknown, Revivals: sum.Revivals + w.Revivals}
	}
	var saved, gifts int32
	for _, p := range players {
		for id, confirmed := range p.gifts {
			var save purse
			if err := s.until(ctx, patience, "the save of "+id, func() string {
				if err := s.get(ctx, "/purse/"+id, &save); err != nil {
					return err.Error()
				}
				return ""
			}); err != nil {
				return err
			}
			if save.Gifts < confirmed {
				return fmt.Errorf("player %s has %d of %d confirmed gifts", id, save.Gifts, confirmed)
			}
			saved, gifts = saved+save.Gold-save.Gifts, gifts+save.Gifts
		}
	}
	report := fmt.Sprintf("%d gold in worlds, %d in saves; %d transfers arrived, %d refused, %d unknown; %d gifts, "+
		"%d revivals", sum.Gold, saved, sum.Arrived, sum.Refunded, sum.Unknown, gifts, sum.Revivals)
	if sum.Gold+saved != 0 || sum.Unknown > 0 || sum.Revivals == 0 {
		return fmt.Errorf("want a total of 0, no unknown outcome, and a revival: %s", report)
	}
	s.say("gold: %s, load %s", report, machineLoad())
	return nil
}

// wanderer is a guest who goes from world to world. Its fields belong to wander until that returns.
type wanderer struct {
	rng   *rand.Rand
	gifts map[string]int32 // that were confirmed, for every id under which they have played
}

func (p *wanderer) wander(ctx context.Context, urls []string) {
	server := client.Server{HTTP: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	for demo.Pause(ctx, time.Duration(p.rng.Int64N(int64(time.Second)))) {
		server.URL = urls[p.rng.IntN(len(urls))]
		visit, end := context.WithTimeout(ctx, time.Second+time.Duration(p.rng.Int64N(int64(9*time.Second))))
		if place, err := server.Enter(visit, goldGame, goldWorlds[p.rng.IntN(len(goldWorlds))]); err == nil {
			p.gifts[place.Player] += 0
			p.stay(visit, place)
			if ask("POST", server.URL+"/gift/"+place.Player, "", nil) == http.StatusOK {
				p.gifts[place.Player]++
			}
		}
		end()
	}
}

// stay plays until ctx ends, and then gives up the seat or just disconnects. Faults end a visit in many other ways.
func (p *wanderer) stay(ctx context.Context, place client.Place) {
	cfg := place.Config(client.Nop{})
	cfg.GiveUp = 4 * time.Second // it also bounds a Leave in the background
	c, err := client.New(cfg)
	if err != nil {
		panic(err)
	}
	if p.rng.IntN(2) == 0 {
		defer context.AfterFunc(ctx, c.Leave)()
		ctx = context.WithoutCancel(ctx)
	}
	_ = c.Run(ctx)
}
