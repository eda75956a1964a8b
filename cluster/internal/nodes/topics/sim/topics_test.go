package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func TestSimTopicsOutlastFailoverMigrationAndSleep(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w, h := sim.OpenRealm(false, false), &halls{World: sim}
		world, _ := hallGames(10)
		w.Games, w.Format = []game.Def{world}, 0
		w.Grow(3)
		stay := func(name string) (*simtest.Player, string) {
			p, v := w.Stay(fmt.Sprint("u", len(w.Players)), "world", name)
			return p, *v.Match.Load()
		}
		for _, name := range []string{"north", "south", "east"} {
			_, id := stay(name)
			h.ids = append(h.ids, id)
		}
		time.Sleep(3 * time.Second)
		h.wantAllHeard("at the start")

		h.talk(true, h.ids...)
		w.Kill(h.owner(h.ids[0]))
		time.Sleep(5 * time.Second)
		h.wantAllHeard("after a failover")

		h.talk(true, h.ids...)
		w.Grow(1)
		time.Sleep(15 * time.Second)
		w.Stop(h.owner(h.ids[0]), 10*time.Second)
		time.Sleep(5 * time.Second)
		h.wantAllHeard("after a migration")

		guest, attic := stay("attic")
		guest.Cancel()
		h.talk(true, h.ids...)
		asleep := func() bool {
			return !slices.ContainsFunc(w.Alive(), func(n *simtest.Node) bool { return n.Host.Get(attic) != nil })
		}
		h.talk(false, h.ids[1:]...)
		if !w.Eventually(time.Minute, asleep) {
			t.Fatal("publications keep a world awake")
		}
		keys := h.total("topic_keys")
		h.succeed(h.publish(w.Alive()[0], "attic", "too early", 1))
		time.Sleep(time.Second)
		if !asleep() || keys > len(h.ids)+len(w.Alive()) {
			w.Fail("asleep: %v; the nodes hear %d keys", asleep(), keys)
		}
		stay("attic")
		h.ids = append([]string{attic}, h.ids...)
		h.wantAllHeard("after a sleep")
		if h.look(attic).Count["too early"] != 0 {
			w.Fail("a world has got what was published while it slept")
		}
	})
}

func TestSimTopicsOnOneNode(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		h := useMatches(w)
		n := h.addAlone()
		h.createOn(n)
		h.createOn(n)
		h.wantAllHeard("alone")
		published := h.total(`publications_total{game="hall"}`)
		if got := h.total(`topic_deliveries_total{game="hall"}`); published == 0 || got != 2*(published+20)+1 {
			w.Fail("the metrics have %d publications of matches, and %d deliveries", published, got)
		}
		for _, id := range h.ids {
			h.succeed(w.End(n, id, "{}"))
		}
		if keys := h.total("topic_keys"); keys != 0 {
			w.Fail("%d keys are heard without a match", keys)
		}
	})
}

// Links between regions close when they are idle, and the next publication has to open them.
func TestSimTopicsAcrossRegions(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		h := useMatches(w)
		nodes := w.GrowContinents(2, nil)
		for _, region := range simtest.Continents {
			h.createOn(nodes[region][0])
		}
		time.Sleep(90 * time.Second)
		h.wantAllHeard("across regions")
		if sent, batches := h.total("publications_sent_total"), h.total("publication_batches_total"); sent < 2*batches {
			w.Fail("%d publications took %d batches", sent, batches)
		}
	})
}

// A match moves between two nodes, of which one has a slow link to a third. What either sends or gets is then out of
// step with the other.
func TestSimAMatchThatMovesKeepsTheOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		h := useMatches(w)
		near := []*simtest.Node{w.AddIn("eu", nil), w.AddIn("eu", nil), w.AddIn("eu", nil)}
		far := w.AddIn("us", nil)
		w.Net.Delay(far.Machine, near[1].Machine, 200*time.Millisecond)
		w.Grow(0)
		time.Sleep(10 * time.Second)
		moving, _ := h.createOn(near[0]), h.createOn(far)
		h.talk(true, h.ids...)
		for i := range 4 {
			time.Sleep(3 * time.Second)
			from := h.owner(moving)
			h.succeed(from.Failover.Move(w.T.Context(), from.Host.Get(moving), near[(i+1)%2].ID))
		}
		time.Sleep(time.Second)
		h.wantAllHeard("after the moves")
	})
}

func TestSimAFloodCostsItsOwnKey(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		h := useMatches(w)
		w.Grow(3)
		time.Sleep(5 * time.Second)
		for _, n := range w.Nodes {
			h.createOn(n)
		}
		time.Sleep(2 * time.Second)
		name, refused := h.look(h.ids[1]).Name, 0
		for round := range 30 {
			for k, n := range w.Nodes {
				for i := range 300 {
					err := h.publish(n, "all", n.Name, round*300+i+1)
					if errors.Is(err, admin.ErrBusy) && errors.Is(err, game.ErrCallRefused) {
						refused++
					} else {
						h.succeed(err)
					}
				}
				h.succeed(h.publish(n, name, fmt.Sprint("whisper", k), round+1))
			}
			time.Sleep(100 * time.Millisecond)
		}
		m := h.look(h.ids[1])
		if whispers := m.Count["whisper0"] + m.Count["whisper1"] + m.Count["whisper2"]; whispers != 90 {
			w.Fail("%d of 90 whispers have arrived beside a flood", whispers)
		}
		counted := h.total(`server_publications_total{outcome="rate"}`)
		lost := h.total(`topic_deliveries_lost_total{game="hall",reason="inbox_full"}`)
		if refused < 14_000 || counted != refused || lost == 0 {
			w.Fail("%d were refused, the metric has %d, and %d deliveries were lost", refused, counted, lost)
		}
	})
}

func TestSimDeliveriesHaveARateForTheWholeNode(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Run(t, 1, func(w *simtest.World) {
		h := useMatches(w)
		n := h.addAlone()
		for range 100 {
			h.createOn(n)
		}
		time.Sleep(time.Second)
		for i := range 800 {
			h.succeed(h.publish(n, "all", "flood", i+1))
		}
		time.Sleep(time.Second)
		dropped := h.total(`publications_dropped_total{reason="fan_out"}`)
		if got := h.look(h.ids[0]).Count["flood"]; got != 500 || dropped != 300 {
			w.Fail("%d have arrived, and %d were dropped", got, dropped)
		}
	})
}

func TestSimANodeThatHangsDelaysNoOther(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		h := useMatches(w)
		w.Grow(4)
		time.Sleep(5 * time.Second)
		id := h.createOn(w.Nodes[1])
		time.Sleep(2 * time.Second)
		protection, _ := w.Nodes[1].Host.Get(id).Protection()
		hung := w.Nodes[2]
		if protection.Standby == hung.ID {
			hung = w.Nodes[3]
		}
		w.Pause(hung, true)
		for i := range 10 {
			h.succeed(h.publish(w.Nodes[0], "all", "server", i+1))
			time.Sleep(100 * time.Millisecond)
		}
		if got := h.look(id).Count["server"]; got != 10 {
			w.Fail("%d of 10 lines have arrived", got)
		}
		time.Sleep(5 * time.Second)
		if lost := h.metric(w.Nodes[0], `publications_dropped_total{reason="unreachable"}`); lost != 10 {
			w.Fail("%d lines are counted as lost", lost)
		}
		w.Pause(hung, false)
	})
}

func TestSimPublishNamesWhyItRefuses(t *testing.T) {
	for _, format := range []journal.Format{journal.Previous, journal.Latest()} {
		simtest.Run(t, 1, func(w *simtest.World) {
			w.Change = func(c *cluster.Config) { c.ConfirmFormat = int(format) }
			n, ctx := w.Add().Node, w.T.Context()
			long := strings.Repeat("x", 5000)
			if err := cluster.Publish(ctx, n, chat, "all", Line{}); !errors.Is(err, admin.ErrBusy) {
				w.Fail("while the node looks for its cluster: %v", err)
			}
			w.Grow(1)
			time.Sleep(5 * time.Second)
			for cause, err := range map[string]error{
				"the maximum is 4096": cluster.Publish(ctx, n, chat, "all", Line{Text: long}),
				"the maximum is 256":  cluster.Publish(ctx, n, chat, long, Line{}),
				"name of topic":       n.Publish(ctx, game.Publication{Data: []byte("1")}),
				"not valid as JSON":   n.Publish(ctx, game.Publication{TopicKey: chat.Of("all")}),
			} {
				if !errors.Is(err, game.ErrCallRefused) || !errors.Is(err, admin.ErrInvalid) ||
					!strings.Contains(err.Error(), cause) {
					w.Fail("with format %d, want %q: %v", format, cause, err)
				}
			}
		})
	}
}
