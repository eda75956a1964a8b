package sim

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// longestStall freezes a node for a while, without waiting.
func longestStall(w *simtest.World, n *simtest.Node, d time.Duration) {
	w.Pause(n, true)
	w.Stopping.Go(func() {
		time.Sleep(d)
		w.Pause(n, false)
	})
}

// busyCluster starts nodes with running matches, and returns the ids of some matches that have ended with a result.
func busyCluster(w *simtest.World, nodes int) (ended []string) {
	w.Grow(nodes)
	for range 3 {
		m := w.Create(w.AnyNode(w.Rand), 0)
		w.Matches = w.Matches[:len(w.Matches)-1]
		if _, err := w.Hosts(m)[0].Host.End(context.Background(), m.ID, []byte("1")); err != nil {
			w.T.Fatal(err)
		}
		ended = append(ended, m.ID)
	}
	for range 6 {
		w.Create(w.AnyNode(w.Rand), 1)
	}
	time.Sleep(2 * time.Second)
	return ended
}

// Nodes that stop together lose no match and no result, also if a node that stays stalls just then.
func TestSimStopLosesNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, c := range []struct {
		name             string
		old, added, stop int
	}{
		{"3 to 1", 3, 0, 2}, {"3 to 2", 3, 0, 1}, {"2 to 1", 2, 0, 1}, {"5 to 2", 5, 0, 3}, {"4 to 3", 4, 0, 1},
		{"one by one", 1, 1, 1}, {"blue green", 3, 3, 3}, {"3 to a new one", 3, 1, 3},
	} {
		for _, stall := range []time.Duration{0, 2 * time.Second, 8 * time.Second} {
			t.Run(c.name+" stall "+stall.String(), func(t *testing.T) {
				simtest.Seeds(t, 1, func(w *simtest.World) {
					ended := busyCluster(w, c.old)
					w.Grow(c.added)
					time.Sleep(time.Duration(w.Rand.IntN(1500)) * time.Millisecond)
					nodes := w.Alive()
					if stall > 0 { // before, during or just after the migrations
						after := time.Duration(w.Rand.IntN(2)*w.Rand.IntN(600)) * time.Millisecond
						w.Stopping.Go(func() { time.Sleep(after); longestStall(w, nodes[len(nodes)-1], stall) })
					}
					if took := w.StopAll(nodes[:c.stop]...); took > stall+6*time.Second {
						w.Fail("the stop took %v", took)
					}
					time.Sleep(stall + 17*time.Second) // a match without a quorum would have ended by now
					for _, m := range w.Matches {
						if n := len(w.Hosts(m)); n != 1 {
							w.Fail("match %s runs on %d nodes%s", m.ID, n, w.Dump(m))
						}
						w.CheckPlaying(m, true)
					}
					// A reply can be ahead of the last frame for a moment.
					w.Eventually(time.Second, func() bool { return w.Passes(w.CheckHistories) })
					w.CheckHistories()
					list, _, _ := w.Alive()[0].Results.Results(context.Background(), vocab.ResultQuery{Limit: 100})
					for _, id := range ended {
						if !slices.ContainsFunc(list, func(m vocab.Match) bool { return m.ID == id }) {
							w.Fail("the result of %s is lost", id)
						}
					}
				})
			})
		}
	}
}

func TestSimStopOfAllNodesIsPrompt(t *testing.T) {
	for _, nodes := range []int{1, 2, 3, 5} {
		simtest.Seeds(t, 1, func(w *simtest.World) {
			busyCluster(w, nodes)
			if took := w.StopAll(w.Alive()...); took > 4*time.Second {
				w.Fail("%d nodes took %v to stop", nodes, took)
			}
		})
	}
}

func TestSimStopAfterTheOthersCrashedIsPrompt(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		busyCluster(w, 3)
		w.Kill(w.Nodes[0])
		w.Kill(w.Nodes[1])
		time.Sleep(time.Second)
		if took := w.StopAll(w.Nodes[2]); took > 4*time.Second {
			w.Fail("the stop took %v", took)
		}
	})
}

// The only other node never answers: the stop uses its grace period, ends in time, and logs an error.
func TestSimStopGivesUpWithAnError(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		busyCluster(w, 2)
		w.Pause(w.Nodes[1], true)
		if took := w.StopAll(w.Nodes[0]); took < simtest.Grace-6*time.Second || took > simtest.Grace+2*time.Second {
			w.Fail("the stop took %v", took)
		}
		if !w.Log.Has(`level=ERROR msg="match not migrated before shutdown`) || w.Log.Has("full") {
			w.Fail("the log does not say that matches were given up, or calls a silent node full")
		}
	})
}

// A node whose drain is undone, during it or afterwards, is a full member again: it can be the only one that stays.
func TestSimUndrain(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, after := range []time.Duration{0, 20 * time.Millisecond, 90 * time.Second} {
		simtest.Seeds(t, 1, func(w *simtest.World) {
			busyCluster(w, 3)
			nodes := w.Alive()
			path := "/v1/nodes/" + nodes[0].ID
			for _, method := range []string{"DELETE", "POST", "DELETE", "POST", "POST", "DELETE"} {
				if status, got := w.Call(nodes[1], method, path+"/drain", "", ""); status/100 != 2 {
					w.Fail("%s: %d %v", method, status, got)
				}
				if method == "POST" {
					time.Sleep(after)
				}
			}
			time.Sleep(8 * time.Second)
			w.AwaitBalance()
			if _, got := w.Call(nodes[2], "GET", path, "", ""); got["state"] != "ready" || nodes[0].Unready() != nil {
				w.Fail("after %v: %v", after, got)
			}
			for _, m := range w.Matches {
				if _, got := w.Call(nodes[0], "GET", "/v1/matches/"+m.ID, "", ""); got["witness"] == "" {
					w.Fail("after %v, the node is not used: %v", after, got)
				}
			}
			w.StopAll(nodes[1:]...)
			time.Sleep(3 * time.Second)
			for _, m := range w.Matches {
				w.CheckPlaying(m, true)
			}
			w.AddTickets("t", nodes[0])
		})
	}
}

func TestSimStopCannotBeUndone(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		busyCluster(w, 2)
		nodes := w.Alive()
		longestStall(w, nodes[1], 3*time.Second)
		w.Stopping.Go(func() {
			time.Sleep(time.Second)
			if status, got := w.Call(nodes[0], "DELETE", "/v1/nodes/"+nodes[0].ID+"/drain", "", ""); status != 503 {
				w.Fail("%d %v", status, got)
			}
		})
		w.StopAll(nodes[0])
	})
}
