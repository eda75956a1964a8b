package sim

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
)

func (w world) play(m *simtest.Match) {
	w.T.Helper()
	if !w.Single && !w.Eventually(time.Minute, func() bool { return w.Protected(m) == nil }) {
		w.T.Fatal(w.Protected(m))
	}
	time.Sleep(6*time.Second + time.Duration(w.Rand.Int64N(int64(2*time.Second))))
}

func (w world) end(m *simtest.Match) {
	w.T.Helper()
	w.must(w.End(w.AnyNode(w.Rand), m.ID, simtest.OverMessage))
	time.Sleep(3 * time.Second)
}

// begin starts nodes, and plays a match of two for some seconds.
func begin(sim *simtest.World, nodes int, change func(*cluster.Config)) (world, *simtest.Match) {
	w := record(sim.UseDisks(false), change)
	w.Grow(nodes)
	time.Sleep(5 * time.Second)
	m := w.Create(w.AnyNode(w.Rand), 2)
	w.play(m)
	return w, m
}

func files(n *simtest.Node, kind string) []string {
	list, _ := filepath.Glob(filepath.Join(n.Config.Data, "replays", "*."+kind))
	return list
}

func (w world) holders() []*simtest.Node {
	return slices.DeleteFunc(w.Alive(), func(n *simtest.Node) bool { return len(files(n, "replay")) == 0 })
}

func TestSimReplayIsWholeAfterFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 4, func(sim *simtest.World) {
		sim.Exact = sim.Seed%2 == 1
		w, m := begin(sim, 4, func(c *cluster.Config) { c.Games[0].Every = 1 + int(sim.Seed%3) })
		for _, fault := range w.Rand.Perm(4) {
			switch owner := w.Hosts(m)[0]; fault {
			case 0:
				w.Kill(owner) // its data folder never comes back
				w.Boot("")
			case 1:
				w.ShutDown(0, owner)
				w.Boot("")
			case 2:
				owner.Machine.Isolate()
				time.Sleep(8 * time.Second)
				w.Net.Heal()
			case 3:
				p, _ := owner.Host.Get(m.ID).Protection()
				w.Kill(w.ByID(p.Standby))
				w.Boot("")
			}
			time.Sleep(10 * time.Second)
			w.play(m)
		}
		w.end(m)
		w.wantWhole(m)
	})
}

func TestSimReplayIsWholeAfterARelease(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w, m := begin(sim, 3, nil)
		record(w.DiskWorld, func(c *cluster.Config) {
			def := &c.Games[0]
			def.Version, def.Loads = def.Version+1, []uint32{def.Version}
		})
		for _, old := range w.Alive() {
			w.Boot("")
			time.Sleep(5 * time.Second)
			w.ShutDown(0, old)
		}
		w.play(m)
		w.end(m)
		w.wantWhole(m)
	})
}

func TestSimReplayIsWholeOnASingleNode(t *testing.T) {
	simtest.SingleNode(t, 3, func(disks *simtest.DiskWorld) {
		w := record(disks, nil)
		m := w.Create(w.Boot(""), 2)
		w.play(m)
		w.Boot(w.Crash(w.Alive()...)[0])
		w.play(m)
		w.Boot(w.ShutDown(0, w.Alive()...)[0])
		w.play(m)
		w.end(m)
		n := w.Boot(w.ShutDown(0, w.Alive()...)[0])
		if w.wantWhole(m); len(files(n, "tail")) > 0 {
			w.Fail("left behind: %s", files(n, "tail"))
		}
	})
}

func TestSimReplayOutlastsItsNodes(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 4, nil)
		w.end(m)
		first := w.holders()
		// The standby gets every segment from the stream. The checks after the first and the last one may reach it
		// before it has stored them, and then copy them too.
		for _, n := range first {
			got, other := n.Operator.Counters().Replays.Segments, first[0].Operator.Counters().Replays.Segments
			if got["stored"] != other["stored"] || got["copied"] > 2 {
				w.Fail("without a fault, %s has the segments %v, and %s has %v", n.Name, got, first[0].Name, other)
			}
		}
		for _, n := range first {
			w.Kill(n)
			w.Boot("")
			time.Sleep(2 * time.Minute)
		}
		if w.wantWhole(m); len(first) != 2 || len(w.holders()) != 2 {
			w.Fail("%d copies, and then %d", len(first), len(w.holders()))
		}
	})
}

func TestSimStoppingNodeChecksConfirmedCopies(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	const trip = 200 * time.Millisecond // so that the sample has only a few of the replays
	stop := func(sim *simtest.World, lost bool) {
		w, m := begin(sim, 3, nil)
		nodes := w.Alive()
		for w.end(m); len(files(nodes[0], "replay")) < 20; w.end(m) {
			m = w.Create(nodes[0], 1)
			time.Sleep(time.Second)
		}
		distant := w.Boot("")        // a new node makes the others confirm their copies
		time.Sleep(10 * time.Minute) // their indexes are no longer in memory
		for _, file := range append(files(nodes[1], "replay"), files(nodes[2], "replay")...) {
			twin := filepath.Join(nodes[0].Config.Data, "replays", filepath.Base(file))
			if _, err := os.Stat(twin); lost && err == nil {
				w.must(os.Truncate(file, 100))
			}
		}
		w.Net.Delay(nodes[0].Machine, distant.Machine, trip/2)
		start := time.Now()
		w.ShutDown(0, nodes[0])
		if took := time.Since(start); !lost && took >= 20*trip {
			w.Fail("no copy is missing, but the node takes %v to stop", took)
		}
		time.Sleep(10 * time.Second)
		for _, m := range w.Matches {
			w.wantWhole(m)
		}
	}
	for _, copies := range []string{"intact", "lost"} {
		t.Run(copies, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) { stop(sim, copies == "lost") })
		})
	}
}

func TestSimDamageIsRepairedOrNamed(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 3, nil)
		w.end(m)
		link := w.link(m, 0, "players")
		last := w.index(link).segments()[len(w.index(link).segments())-1]
		damage := func(n *simtest.Node) {
			b, err := os.ReadFile(files(n, "replay")[0])
			w.must(err)
			b[len(b)-10] ^= 1
			w.must(os.WriteFile(files(n, "replay")[0], b, 0o600))
		}
		var bodies [][]byte
		for _, n := range w.holders() {
			damage(n)
			body, _ := w.getAt(n, http.StatusOK, link+"/player-1"+last)
			bodies = append(bodies, body)
		}
		for _, n := range w.holders() {
			damage(n)
		}
		problem := w.get(http.StatusInternalServerError, link+"/player-2"+last)
		if !bytes.Equal(bodies[0], bodies[1]) || !bytes.Contains(problem, []byte("replay-damaged")) {
			w.Fail("the nodes differ, or the problem is %s", problem)
		}
	})
}

func TestSimMatchDoesNotNeedItsReplay(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 3, func(c *cluster.Config) {
			if err := os.WriteFile(filepath.Join(c.Data, "replays"), nil, 0o600); err != nil { // so no folder
				t.Fatal(err)
			}
		})
		w.CheckPlaying(m, true)
		if k := w.Hosts(m)[0].Operator.Counters().Replays; k.Segments["lost"] == 0 || k.Segments["stored"] > 0 {
			w.Fail("the counters are %+v", k)
		}
		if problems := fmt.Sprint(w.Problems(w.Hosts(m)[0])); !strings.Contains(problems, "replays") {
			w.Fail("the problems are %s", problems)
		}
	})
}

func TestSimLargeSegmentsReachTheStandbyToo(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := record(sim.UseDisks(false), func(c *cluster.Config) {
			c.Games[0].TypeInfo = "{" + strings.Repeat(" ", 600<<10) + "}" // which each segment begins with
		})
		w.Grow(3)
		time.Sleep(5 * time.Second)
		m := w.Create(w.AnyNode(w.Rand), 0)
		time.Sleep(25 * time.Second)
		w.Kill(w.Hosts(m)[0])
		time.Sleep(10 * time.Second)
		if s := w.index(w.link(m, 0, "public")).Spans; len(s) != 2 || s[1].First-s[0].Last > s[0].Length {
			w.Fail("the spans are %+v", s)
		}
	})
}

// elimination removes everybody in tick 100.
type elimination struct{ game.Match }

func (e elimination) Step(t *game.Tick) {
	e.Match.Step(t)
	for i := 0; i < len(t.Players) && t.N == 100; i++ {
		t.Send(game.Own(t.Players[i].Number), []byte("7th place"))
		t.Kick(t.Players[i].Number, "eliminated")
	}
}

func TestSimReplayHasTheLastWordsToAPlayer(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w, m := begin(sim, 3, func(c *cluster.Config) {
			ledger := c.Games[0].New
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				m, err := ledger(s)
				return elimination{m}, err
			}
		})
		time.Sleep(10 * time.Second)
		if got := w.watch(w.link(m, 0, "players"), "player-1").messages; slices.Index(got, "7th place") != len(got)-1 {
			w.Fail("the messages are %q", got)
		}
	})
}

func TestSimReplayIsWholeUpToASleep(t *testing.T) {
	simtest.SingleNode(t, 1, func(disks *simtest.DiskWorld) {
		w := record(disks, func(c *cluster.Config) {
			c.Games[0], c.SeatHold, c.EmptyAfter = cards.Game(), 0, 0
			c.Games[0].Replays = true
		})
		n := w.Boot("")
		_, made := w.Call(n, "POST", "/v1/matches", "", simtest.SlowGame)
		m := &simtest.Match{ID: made["match_id"].(string)}
		running := n.Host.Get(m.ID)
		time.Sleep(time.Minute)
		last := running.Tick()
		x := w.index(w.link(m, 0, "public"))
		if simtest.CountSleeping(n.Node) != 1 || !x.Live || x.Spans[0].Last != last {
			w.Fail("the match sleeps after tick %d, and the index is %+v", last, x)
		}
	})
}
