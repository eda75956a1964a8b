package sim

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
)

type object = map[string]any

// near returns the latencies of a player on a continent.
func near(home string) object {
	ms := object{}
	for _, region := range simtest.Continents {
		ms[region] = 20 + simtest.RoundTrip(home, region).Milliseconds()
	}
	return ms
}

// wantPlace asks a node for a place, and checks its region.
func wantPlace(w *simtest.World, n *simtest.Node, player, path string, body object, region string) object {
	status, place := w.Ask(n, player, "POST", path, body)
	if status/100 != 2 || place["region"] != region {
		w.Fail("%s of %s through %s: %d in %v (%v), want %s", path, player, n.Config.Region, status, place["region"],
			place["detail"], region)
	}
	return place
}

// openDuels gives nodes a queue for two that players may enter.
func openDuels(w *simtest.World) func(*cluster.Config) {
	dir := w.T.TempDir()
	write := func(name, text string) string {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			w.T.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	queues, players := write("queues", `{"queues":{"duel":{"size":2}}}`), write("players", `{"queues":{"duel":{}}}`)
	return func(c *cluster.Config) { c.Queues, c.Players = queues, players }
}

// duel queues two players through a node, and returns the region of their match and how long they have waited.
func duel(w *simtest.World, n *simtest.Node, name string, latency object) (region string, waited time.Duration) {
	began := time.Now()
	var regions [2]string
	var both sync.WaitGroup
	for i := range regions {
		both.Go(func() {
			player := fmt.Sprint(name, i)
			_, ticket := w.Ask(n, player, "POST", "/v1/queue", object{"queue": "duel", "latency_ms": latency})
			for ticket["ticket_id"] != nil && ticket["place"] == nil && time.Since(began) < 20*time.Second {
				_, ticket = w.Ask(n, player, "GET", fmt.Sprint("/v1/queue/", ticket["ticket_id"], "?wait=2s"), nil)
			}
			if regions[i] = fmt.Sprint(ticket); ticket["place"] != nil {
				regions[i] = fmt.Sprint(ticket["place"].(object)["region"])
			}
		})
	}
	both.Wait()
	return regions[0], time.Since(began)
}

func TestSimRegionsPlayNearby(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		nodes := w.GrowContinents(3, openDuels(w))
		for i, home := range simtest.Continents {
			far := nodes[simtest.Continents[(i+1)%3]][i]
			for _, path := range []string{"/v1/quickplay", "/v1/rooms"} {
				wantPlace(w, far, home+"-measured", path, object{"latency_ms": near(home), "can_measure": true}, home)
				wantPlace(w, nodes[home][i], home+"-silent", path, nil, home)
				wantPlace(w, far, home+"-chooses", path, object{"latency_ms": object{home: 400}}, home)
			}
			room := wantPlace(w, far, home+"-host", "/v1/rooms", object{"latency_ms": near(home)}, home)
			for _, region := range simtest.Continents {
				wantPlace(w, nodes[region][0], region+"-friend", "/v1/join", object{"code": room["code"]}, home)
				wrong := object{"code": "BCDFG" + "HJK"[i:i+1]}
				if status, got := w.Ask(nodes[region][i], "x", "POST", "/v1/join", wrong); status != 404 {
					w.Fail("a wrong code in %s: %d %v", region, status, got)
				}
			}
			if got, _ := duel(w, far, home+"-duel", near(home)); got != home {
				w.Fail("a duel of players in %s is in %s", home, got)
			}
			if got, _ := duel(w, nodes[home][0], home+"-old", nil); got != home {
				w.Fail("a duel without latencies through %s is in %s", home, got)
			}
		}

		n := nodes["us"][0]
		blocked := object{"eu": 60_000, "us": 60_000, "asia": 60_000}
		if got, _ := duel(w, n, "blocked", blocked); got != "us" {
			w.Fail("a duel of players who cannot measure is in %s", got)
		}
		outdated := object{"can_measure": true, "latency_ms": object{"eu": 1}}
		status, got := w.Ask(n, "new", "POST", "/v1/quickplay", outdated)
		if status != 428 {
			w.Fail("a client that has not measured all regions gets %d %v", status, got)
		}
		_, got = w.Ask(n, "new", "GET", "/v1/regions", nil)
		list, _ := got["regions"].([]any)
		for _, x := range list {
			at := func(n *simtest.Node) bool { return x.(object)["url"] == "http://"+n.Machine.Addr(8080)+"/healthz" }
			if !slices.ContainsFunc(nodes[x.(object)["name"].(string)], at) {
				w.Fail("region %v is measured elsewhere", x)
			}
		}
		if len(list) != 3 {
			w.Fail("regions: %v", got)
		}
		for region, trip := range n.Peers.RoundTrips() {
			if (trip - simtest.RoundTrip("us", region)).Abs() > 10*time.Millisecond {
				w.Fail("the round trip from us to %s is measured as %v", region, trip)
			}
		}
	})
}

func TestSimRegionsSpillOver(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		duels := openDuels(w)
		nodes := w.GrowContinents(1, func(c *cluster.Config) {
			if duels(c); c.Region == "asia" {
				c.MaxMatches, c.AddressMatches = 1, 100
			}
		})
		w.Operate(201, "POST", "/v1/matches", object{"region": "asia"})
		for _, path := range []string{"/v1/quickplay", "/v1/rooms"} {
			wantPlace(w, nodes["eu"][0], "measured", path, object{"latency_ms": near("asia")}, "us")
			wantPlace(w, nodes["asia"][0], "silent", path, nil, "us")
			choice := object{"latency_ms": object{"asia": 20}}
			status, got := w.Ask(nodes["eu"][0], "chooses", "POST", path, choice)
			if status != 503 || !strings.Contains(fmt.Sprint(got["detail"]), "servers in region asia are full") {
				w.Fail("%s in a chosen region that is full: %d %v", path, status, got)
			}
		}
		got, waited := duel(w, nodes["eu"][0], "a", object{"asia": 20, "us": 70, "eu": 90})
		if got != "us" || waited > 5*time.Second {
			w.Fail("a duel beside a full region is in %s after %v", got, waited)
		}
		// Tickets that accept only the full region hold no others up.
		var stuck sync.WaitGroup
		stuck.Go(func() {
			if got, _ := duel(w, nodes["us"][0], "b", object{"asia": 20}); !strings.Contains(got, "reason:capacity") {
				w.Fail("a duel for a full region: %s", got)
			}
		})
		time.Sleep(10 * time.Second)
		if got, waited := duel(w, nodes["eu"][0], "c", object{"eu": 20}); got != "eu" || waited > 3*time.Second {
			w.Fail("a duel elsewhere is in %s after %v", got, waited)
		}
		stuck.Wait()
	})
}

func TestSimRegionIsLost(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, each := range []int{1, 3} {
		t.Run(fmt.Sprint(each, " each"), func(t *testing.T) {
			simtest.Seeds(t, 1, func(w *simtest.World) {
				nodes := w.GrowContinents(each, nil)
				lobby := nodes["eu"][0].Lobby.Status()
				lost := w.ByID(lobby.Leader).Config.Region
				pauses, end := map[string]*time.Duration{}, time.Now().Add(20*time.Second)
				var players sync.WaitGroup
				for _, region := range simtest.Continents {
					if region == lost {
						continue
					}
					longest := new(time.Duration)
					pauses[region] = longest
					players.Go(func() {
						for i := 0; time.Now().Before(end); i++ {
							began := time.Now()
							wantPlace(w, nodes[region][0], fmt.Sprint(region, i), "/v1/quickplay", nil, region)
							*longest = max(*longest, time.Since(began))
							time.Sleep(300 * time.Millisecond)
						}
					})
				}
				time.Sleep(3 * time.Second)
				for _, n := range nodes[lost] {
					w.LoseHost(n)
				}
				players.Wait()
				for region, longest := range pauses {
					t.Logf("without %s, quickplay in %s has taken up to %v", lost, region, *longest)
					if *longest > 5*time.Second {
						w.Fail("quickplay in %s has taken %v", region, *longest)
					}
				}
				n := w.AnyNode(w.Rand)
				if got := n.Lobby.Status(); got.Generation != lobby.Generation {
					w.Fail("the lobby had to be recovered: %+v", got)
				}
				if got := w.Operate(200, "GET", "/v1/problems", nil); !strings.Contains(fmt.Sprint(got), "no reachable") {
					w.Fail("the problems lack the lost region: %v", got)
				}
				next := map[string]string{"eu": "us", "us": "eu", "asia": "us"}[lost]
				wantPlace(w, n, "refugee", "/v1/quickplay", object{"latency_ms": near(lost)}, next)
				w.Net.Heal()
			})
		})
	}
}

// Quickplay does not wait for the timeouts of a database that is lost with its region.
func TestSimRegionOfTheDatabaseIsLost(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Games = append([]game.Def{arena.Game()}, w.Games...)
		nodes := w.GrowContinents(1, nil)
		w.SetDatabase(func() { w.Silent = true })
		w.LoseHost(nodes["us"][0])
		var players sync.WaitGroup
		for i := range 20 {
			players.Go(func() {
				began := time.Now()
				wantPlace(sim, nodes["eu"][0], fmt.Sprint("p", i), "/v1/quickplay", nil, "eu")
				if took := time.Since(began); took > 4*time.Second {
					w.Fail("quickplay has taken %v", took)
				}
			})
			time.Sleep(400 * time.Millisecond)
		}
		players.Wait()
		w.SetDatabase(func() { w.Silent = false })
		w.Net.Heal()
	})
}

// A match has a standby only in its own region, and a witness anywhere.
func TestSimRegionsStartSmall(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		nodes := w.GrowContinents(1, nil)
		alone := nodes["asia"][0]
		place := wantPlace(w, alone, "ann", "/v1/quickplay", nil, "asia")
		id := place["match_id"].(string)
		w.TakeSeat(alone, id, "ann")
		time.Sleep(15 * time.Second)
		m := w.Operate(200, "GET", "/v1/matches/"+id, nil)
		if m["standby"] != "" || m["protected"] != false || m["region"] != "asia" {
			w.Fail("the match of a lone node: %v", m)
		}
		got := w.Problems(alone)
		if len(got) != 1 || !strings.Contains(got[0].Text, `region "asia" has only this node`) {
			w.Fail("problems: %v", got)
		}
		asia := w.Operate(200, "GET", "/v1/regions", nil)["regions"].([]any)[0].(object)
		if asia["name"] != "asia" || asia["players"] != 1.0 || asia["unprotected"] != 1.0 || asia["ping_ms"] == nil {
			w.Fail("the operator sees %v", asia)
		}

		second := w.AddIn("asia", nil)
		protected := func() bool { p, _ := alone.Host.Get(id).Protection(); return p.Protected }
		if !w.Eventually(20*time.Second, protected) {
			w.Fail("two nodes in a region do not protect its match")
		}
		time.Sleep(5 * time.Second)
		if p, _ := alone.Host.Get(id).Protection(); p.Witness != nodes["us"][0].ID {
			w.Fail("the witness is not the nearest node")
		}
		w.LoseHost(alone)
		if !w.Eventually(3*time.Second, func() bool { return second.Host.Get(id) != nil }) {
			w.Fail("the standby does not take over with a distant witness")
		}
		w.Net.Heal()
	})
}

func TestSimWorldsKeepTheirRegions(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		nodes := w.GrowContinents(2, nil)
		enter := func(through, home, name, want string) object {
			body := object{"game": "realm", "match_name": name, "latency_ms": near(home)}
			return wantPlace(sim, nodes[through][0], "p-"+home, "/v1/enter", body, want)
		}
		ids := map[string]string{}
		for _, home := range simtest.Continents {
			ids[home], _ = enter("eu", home, home, home)["match_id"].(string)
			w.Found(home, 7)
		}
		w.UntilAllSleep()
		for _, home := range simtest.Continents {
			wantPlace(sim, nodes["us"][1], "guest", "/v1/join", object{"match_id": ids[home]}, home)
		}

		_, visitor := w.Stay("stays", "realm", "asia")
		w.Operate(422, "POST", "/v1/worlds/"+ids["asia"]+"/move", object{"region": "mars"})
		w.Operate(204, "POST", "/v1/worlds/"+ids["asia"]+"/move", object{"region": "eu"})
		frames := visitor.Frames.Load()
		if !w.Eventually(5*time.Second, func() bool { return visitor.Frames.Load() > frames+5 }) {
			w.Fail("the player does not follow the world")
		}
		enter("asia", "asia", "asia", "eu")
		w.WantWorld("asia", ids["asia"], 7)
		if got := w.Operate(200, "GET", "/v1/worlds/"+ids["asia"], nil)["match"].(object); got["region"] != "eu" {
			w.Fail("the moved world is shown as %v", got)
		}

		again := w.Operate(201, "POST", "/v1/worlds/"+ids["us"]+"/reset", nil)["match_id"].(string)
		w.Operate(204, "POST", "/v1/worlds/"+again+"/move", object{"region": "asia"})
		w.Operate(201, "POST", "/v1/worlds/"+again+"/reset", nil)
		enter("us", "us", "us", "asia")
		w.Operate(422, "POST", "/v1/matches", object{"game": "realm", "name": "typo", "region": "mars"})

		// A world whose region is lost continues in the nearest one, and keeps its own.
		for _, n := range nodes["eu"] {
			w.LoseHost(n)
		}
		runs := func() bool {
			rec, err := nodes["asia"][0].Router.Running(context.Background(), ids["asia"])
			return err == nil && !w.ByID(rec.Owner).Dead
		}
		if !w.Eventually(2*time.Minute, runs) {
			w.Fail("the world does not continue")
		}
		enter("asia", "asia", "asia", "us")
		w.WantWorld("asia", ids["asia"], 7)
		if got := w.Operate(200, "GET", "/v1/worlds/"+ids["asia"], nil)["match"].(object); got["region"] != "eu" {
			w.Fail("the world has lost its region: %v", got)
		}
		w.Net.Heal()
	})
}

// Worlds from the time before a cluster had regions stay where its nodes were.
func TestSimRegionsComeLater(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Games = append(w.Games, arena.Game()) // for quickplay
		w.Grow(3)
		old := w.Alive()
		for _, name := range simtest.RealmNames {
			w.Found(name, 7)
		}
		w.UntilAllSleep()
		for i, n := range old {
			named := w.AddIn("eu", nil)
			w.Grow(0)
			w.StopAll(n)
			body := object{"game": "arena", "can_measure": true}
			if status, got := w.Ask(named, "ann", "POST", "/v1/quickplay", body); status != 200 {
				w.Fail("quickplay with %d named nodes: %d %v", i+1, status, got)
			}
		}
		time.Sleep(10 * time.Second)
		far := w.AddIn("asia", nil)
		time.Sleep(10 * time.Second)
		for _, name := range simtest.RealmNames {
			wantPlace(sim, far, "bob", "/v1/enter", object{"match_name": name, "latency_ms": near("asia")}, "eu")
		}
	})
}
