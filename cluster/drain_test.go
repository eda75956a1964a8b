package cluster

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
)

const testGrace = 30 * time.Second

// stopAll stops nodes within a few milliseconds of each other, and returns how long the slowest took.
func (w *simWorld) stopAll(nodes ...*simNode) time.Duration {
	began := time.Now()
	var stops sync.WaitGroup
	for _, n := range nodes {
		w.mu.Lock()
		n.stopped = true
		w.mu.Unlock()
		delay := time.Duration(w.rng.IntN(3)*w.rng.IntN(20)) * time.Millisecond
		stops.Go(func() {
			time.Sleep(delay)
			ctx, cancel := context.WithTimeout(context.Background(), testGrace)
			defer cancel()
			if err := n.Stop(ctx); err != nil {
				w.fail("stop of %s: %v", n.name, err)
			}
		})
	}
	stops.Wait()
	return time.Since(began)
}

// stall freezes a node for a while, without waiting.
func (w *simWorld) stall(n *simNode, d time.Duration) {
	w.pause(n, true)
	w.quiet.Go(func() {
		time.Sleep(d)
		w.pause(n, false)
	})
}

// busyCluster starts nodes with running matches, and returns the ids of some matches that have ended with a result.
func (w *simWorld) busyCluster(nodes int) (ended []string) {
	w.grow(nodes)
	for range 3 {
		m := w.create(w.anyNode(w.rng), 0)
		w.matches = w.matches[:len(w.matches)-1]
		if _, err := w.hosts(m)[0].Node.host.End(context.Background(), m.id, []byte("1")); err != nil {
			w.t.Fatal(err)
		}
		ended = append(ended, m.id)
	}
	for range 6 {
		w.create(w.anyNode(w.rng), 1)
	}
	time.Sleep(2 * time.Second)
	return ended
}

func (w *simWorld) logged(text string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Contains(w.log.String(), text)
}

// Nodes that stop together lose no match and no result, also if a node that stays stalls just then.
func TestStopLosesNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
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
				seeds(t, 1, func(w *simWorld) {
					ended := w.busyCluster(c.old)
					w.grow(c.added)
					time.Sleep(time.Duration(w.rng.IntN(1500)) * time.Millisecond)
					nodes := w.alive()
					if stall > 0 { // before, during or just after the migrations
						after := time.Duration(w.rng.IntN(2)*w.rng.IntN(600)) * time.Millisecond
						w.quiet.Go(func() { time.Sleep(after); w.stall(nodes[len(nodes)-1], stall) })
					}
					if took := w.stopAll(nodes[:c.stop]...); took > stall+6*time.Second {
						w.fail("the stop took %v", took)
					}
					time.Sleep(stall + 17*time.Second) // a match without a quorum would have ended by now
					for _, m := range w.matches {
						if n := len(w.hosts(m)); n != 1 {
							w.fail("match %s runs on %d nodes%s", m.id, n, w.dump(m))
						}
						w.checkPlaying(m, true)
					}
					// A reply can be ahead of the last frame for a moment.
					w.eventually(time.Second, func() bool { return w.passes(w.checkHistories) })
					w.checkHistories()
					list, _, _ := w.alive()[0].results.Results(context.Background(), admin.ResultQuery{Limit: 100})
					for _, id := range ended {
						if !slices.ContainsFunc(list, func(m admin.Match) bool { return m.ID == id }) {
							w.fail("the result of %s is lost", id)
						}
					}
				})
			})
		}
	}
}

func TestStopOfAllNodesIsPrompt(t *testing.T) {
	for _, nodes := range []int{1, 2, 3, 5} {
		seeds(t, 1, func(w *simWorld) {
			w.busyCluster(nodes)
			if took := w.stopAll(w.alive()...); took > 4*time.Second {
				w.fail("%d nodes took %v to stop", nodes, took)
			}
		})
	}
}

func TestStopAfterTheOthersCrashedIsPrompt(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.busyCluster(3)
		w.kill(w.nodes[0])
		w.kill(w.nodes[1])
		time.Sleep(time.Second)
		if took := w.stopAll(w.nodes[2]); took > 4*time.Second {
			w.fail("the stop took %v", took)
		}
	})
}

// The only other node never answers: the stop uses its grace period, ends in time, and logs an error.
func TestStopGivesUpWithAnError(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.busyCluster(2)
		w.pause(w.nodes[1], true)
		if took := w.stopAll(w.nodes[0]); took < testGrace-6*time.Second || took > testGrace+2*time.Second {
			w.fail("the stop took %v", took)
		}
		if !w.logged(`level=ERROR msg="match not migrated before shutdown`) || w.logged("full") {
			w.fail("the log does not say that matches were given up, or calls a silent node full")
		}
	})
}

// Draining the only node lets its matches finish, so their players can still enter.
func TestDrainedNodeAdmitsItsPlayers(t *testing.T) {
	n := startCluster(t, 1, nil)[0]
	id := insist(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"tag"}`).field(t, "match_id")
	wantStatus(t, do(t, "POST", n.AdminURL()+"/v1/nodes/"+n.id+"/drain", ""), 202)
	eventually(t, "the node is draining", n.scheduler.Draining)
	enter(t, n, id, "ann")
	wantStatus(t, do(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"tag"}`), 503)
}

// A node whose drain is undone, during it or afterwards, is a full member again: it can be the only one that stays.
func TestSimUndrain(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	for _, after := range []time.Duration{0, 20 * time.Millisecond, 90 * time.Second} {
		seeds(t, 1, func(w *simWorld) {
			w.busyCluster(3)
			nodes := w.alive()
			path := "/v1/nodes/" + nodes[0].id
			for _, method := range []string{"DELETE", "POST", "DELETE", "POST", "POST", "DELETE"} {
				if status, got := w.call(nodes[1], method, path+"/drain", "", ""); status/100 != 2 {
					w.fail("%s: %d %v", method, status, got)
				}
				if method == "POST" {
					time.Sleep(after)
				}
			}
			time.Sleep(8 * time.Second)
			if _, got := w.call(nodes[2], "GET", path, "", ""); got["state"] != "ready" || nodes[0].unready() != nil {
				w.fail("after %v: %v", after, got)
			}
			for _, m := range w.matches {
				if _, got := w.call(nodes[0], "GET", "/v1/matches/"+m.id, "", ""); got["witness"] == "" {
					w.fail("after %v, the node is not used: %v", after, got)
				}
			}
			w.stopAll(nodes[1:]...)
			time.Sleep(3 * time.Second)
			for _, m := range w.matches {
				w.checkPlaying(m, true)
			}
			w.addTickets("t", nodes[0])
		})
	}
}

func TestStopCannotBeUndone(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.busyCluster(2)
		nodes := w.alive()
		w.stall(nodes[1], 3*time.Second)
		w.quiet.Go(func() {
			time.Sleep(time.Second)
			if status, got := w.call(nodes[0], "DELETE", "/v1/nodes/"+nodes[0].id+"/drain", "", ""); status != 503 {
				w.fail("%d %v", status, got)
			}
		})
		w.stopAll(nodes[0])
	})
}
