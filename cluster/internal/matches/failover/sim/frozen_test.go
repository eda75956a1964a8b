package sim

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// frozenCase is a cluster with one protected match.
type frozenCase struct {
	*simtest.World
	storage string // "none", "data" or "durable"
	match   *simtest.Match
	roles   map[string]*simtest.Node
}

func newFrozenCase(w *simtest.World, nodes int, storage string) frozenCase {
	if storage != "none" {
		w.UseDisks(storage == "durable")
	}
	w.Grow(nodes)
	m := w.Create(w.AnyNode(w.Rand), 2)
	time.Sleep(3 * time.Second)
	if err := w.Protected(m); err != nil {
		w.T.Fatal(err)
	}
	r := w.Hosts(m)[0].Failover.Record(m.ID)
	roles := map[string]*simtest.Node{"owner": w.ByID(r.Owner), "standby": w.ByID(r.Standby),
		"witness": w.ByID(r.Witness)}
	return frozenCase{w, storage, m, roles}
}

// wantBack checks that the match runs again, and that its players are in their seats.
func (c frozenCase) wantBack(story string) {
	check := func() {
		if hosts := len(c.Hosts(c.match)); hosts != 1 {
			c.Fail("%s: the match runs on %d nodes%s", story, hosts, c.Beliefs(c.match))
			return
		}
		c.CheckPlaying(c.match, true)
		c.CheckRecords(c.match)
	}
	time.Sleep(5 * time.Second)
	c.Eventually(40*time.Second, func() bool {
		time.Sleep(time.Second)
		return c.Passes(check)
	})
	if !c.Passes(check) {
		c.T.Log(story)
	}
	check()
	c.CheckHistories()
}

func oneOf[T any](w *simtest.World, list ...T) T { return list[w.Rand.IntN(len(list))] }

// A member of a match is stopped with a short grace period while the other two are frozen. Whenever they thaw, before,
// near or after the end of that period, the match continues.
func TestSimStopBesideFrozenNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, role := range []string{"standby", "owner", "witness"} {
		t.Run(role, func(t *testing.T) {
			simtest.Seeds(t, 2, func(w *simtest.World) {
				c := newFrozenCase(w, oneOf(w, 3, 3, 4, 5), oneOf(w, "none", "data", "durable"))
				grace, stopping := oneOf[time.Duration](w, 1, 2, 5, 10)*time.Second, c.roles[role]
				frozen := slices.DeleteFunc(w.SomeNodes(5), func(n *simtest.Node) bool { return n == stopping })
				skew := time.Duration(w.Rand.Int64N(int64(200 * time.Millisecond))) // too short for a vote
				for _, n := range frozen {
					w.Freeze(n, true)
					time.Sleep(skew / time.Duration(len(frozen)-1))
				}
				time.Sleep(w.UpTo(time.Second))
				story := fmt.Sprintf("%d nodes, storage %s, grace %v, skew %v", len(frozen)+1, c.storage, grace, skew)
				w.Stop(stopping, grace)
				var thaws sync.WaitGroup
				at := time.Duration(w.Rand.Int64N(int64(grace * 5 / 4)))
				if w.Seed%4 != 0 { // around the end of the time for migrations
					at = grace*11/20 + at/6
				}
				for _, n := range frozen {
					after := at + w.UpTo(oneOf[time.Duration](w, 1, 8, 30)*time.Second)
					if w.Seed%2 == 1 { // the witness votes before the others are back
						after += time.Second
						if n == c.roles["witness"] {
							after = at
						}
					}
					story += fmt.Sprintf(", %s thaws after %v", n.Name, after)
					thaws.Go(func() {
						time.Sleep(after)
						w.Freeze(n, false)
					})
				}
				thaws.Wait()
				<-stopping.Exited
				if c.storage != "none" {
					w.Disks.Boot(stopping.Config.Data)
				}
				c.wantBack(story)
			})
		})
	}
}

// A node that stops still takes over from one whose host has just died, however short its grace period is.
func TestSimShortStopBesideALostHost(t *testing.T) {
	for _, roles := range [][2]string{{"owner", "standby"}, {"standby", "owner"}} {
		simtest.Run(t, 1, func(w *simtest.World) {
			c := newFrozenCase(w, 4, "none")
			w.LoseHost(c.roles[roles[0]])
			time.Sleep(100 * time.Millisecond)
			w.Stop(c.roles[roles[1]], 2*time.Second)
			<-c.roles[roles[1]].Exited
			time.Sleep(5 * time.Second)
			if hosts := len(w.Hosts(c.match)); hosts != 1 {
				w.Fail("the %s was lost: the match runs on %d nodes", roles[0], hosts)
			}
		})
	}
}

// The name of a match whose owner and standby are frozen does not get a second match.
func TestSimNameIsKeptDuringAFreeze(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Games[0].Named = func(string) ([]byte, error) { return nil, nil } }
		w.Grow(5)
		enter := func(n *simtest.Node) (status int, id any) {
			status, got := w.Call(n, "POST", "/v1/matches", "", `{"name":"hall"}`)
			return status, got["match_id"]
		}
		_, id := enter(w.Alive()[0])
		time.Sleep(3 * time.Second)
		r := w.Hosts(&simtest.Match{ID: id.(string)})[0].Failover.Record(id.(string))
		owner, standby, witness := w.ByID(r.Owner), w.ByID(r.Standby), w.ByID(r.Witness)
		w.Pause(owner, true)
		w.Pause(standby, true)
		time.Sleep(25 * time.Second)
		if status, other := enter(witness); status != http.StatusServiceUnavailable && other != id {
			w.Fail("during the freeze: status %d, match %v instead of %v", status, other, id)
		}
		late := w.Add()
		time.Sleep(3 * time.Second)
		if status, other := enter(late); status != http.StatusServiceUnavailable && other != id {
			w.Fail("on a new node: status %d, match %v instead of %v", status, other, id)
		}
		w.Pause(owner, false)
		w.Pause(standby, false)
		time.Sleep(15 * time.Second)
		if status, again := enter(witness); again != id {
			w.Fail("after the freeze: status %d, match %v instead of %v", status, again, id)
		}
	})
}

// Two members of a match are frozen for longer than every timeout of failover. No node says that the match is over, and
// afterwards the players are back in their seats.
func TestSimPlayersOutwaitAFreeze(t *testing.T) {
	for _, roles := range []string{"owner standby", "owner witness", "standby witness", "owner standby witness"} {
		t.Run(roles, func(t *testing.T) {
			simtest.Seeds(t, 1, func(w *simtest.World) {
				nodes := []int{7, 5, 5, 4, 3}[w.Seed%5]
				c := newFrozenCase(w, nodes, []string{"durable", "none", "data"}[w.Seed%3])
				length := oneOf[time.Duration](w, 20, 30, 30, 100) * time.Second
				story := fmt.Sprintf("%d nodes, storage %s, frozen for %v", nodes, c.storage, length)
				for role := range strings.FieldsSeq(roles) {
					w.Freeze(c.roles[role], true)
				}
				for end := time.Now().Add(length); time.Now().Before(end); time.Sleep(time.Second) {
					c.wantNoDenial(story)
				}
				for _, n := range w.Alive() {
					if n.Paused {
						w.Freeze(n, false)
						time.Sleep(w.UpTo(3 * time.Second))
					}
				}
				for range 20 {
					c.wantNoDenial(story)
					time.Sleep(100 * time.Millisecond)
				}
				c.wantBack(story)
			})
		})
	}
}

// The owner has given the match up, and keeps its state until the others are back.
func TestSimGivenUpMatchIsNotDenied(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		c := newFrozenCase(w, 5, "data")
		w.Freeze(c.roles["standby"], true)
		w.Freeze(c.roles["witness"], true)
		time.Sleep(20 * time.Second)
		if !w.Log.Has("match given up") {
			w.Fail("the match still runs")
		}
		for range 5 {
			c.wantNoDenial("given up")
		}
		if c.roles["owner"].Host.Whereabouts(w.T.Context(), host.PlayerQuery{Player: "other", Seats: true}).Partial {
			w.Fail("another player's list is partial")
		}
	})
}

// The owner comes back while a node asks the others for a player's seats.
func TestSimReturningOwnerIsNotOverlooked(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		c := newFrozenCase(w, 5, "none")
		members := []*simtest.Node{c.roles["owner"], c.roles["standby"], c.roles["witness"]}
		for _, n := range members {
			w.Freeze(n, true)
		}
		time.Sleep(20 * time.Second)
		asker := w.SomeNodes(1)[0]
		for _, n := range members {
			w.Freeze(n, false)
		}
		for end := time.Now().Add(time.Second); time.Now().Before(end); {
			where := asker.Host.Whereabouts(w.T.Context(), host.PlayerQuery{Player: c.match.Players[0].ID, Seats: true})
			if len(where.Seats) == 0 && !where.Partial {
				w.Fail("the player has no seat")
			}
		}
	})
}

// wantNoDenial asks a node that runs for the match.
func (c frozenCase) wantNoDenial(story string) {
	for _, n := range c.SomeNodes(1) {
		if _, err := n.Router.Running(c.T.Context(), c.match.ID); errors.Is(err, vocab.ErrNotFound) {
			c.Fail("%s: %s says that the match is over", story, n.Name)
		}
		where := n.Host.Whereabouts(c.T.Context(), host.PlayerQuery{Player: c.match.Players[0].ID, Seats: true})
		if len(where.Seats) == 0 && !where.Partial {
			c.Fail("%s: %s says that a player has no seat", story, n.Name)
		}
	}
}

// The owner and the standby are gone for good. The players are told soon if the processes are known to have exited, and
// otherwise before their clients give up.
func TestSimPlayersLearnOfALoss(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, c := range map[string]struct {
		fault  func(*simtest.World, *simtest.Node)
		within time.Duration
	}{
		"exits":      {(*simtest.World).Kill, 30 * time.Second},
		"lost hosts": {(*simtest.World).LoseHost, 3*time.Minute + 30*time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(w *simtest.World) {
				x := newFrozenCase(w, 5, oneOf(w, "none", "data"))
				c.fault(w, x.roles["owner"])
				c.fault(w, x.roles["standby"])
				time.Sleep(c.within)
				w.CheckLost(x.match)
				if w.Waiting > 0 {
					w.Fail("%d players still wait", w.Waiting)
				}
				for range 2 { // also when membership has forgotten the nodes
					for _, n := range w.Alive() {
						status, _ := w.Call(n, "GET", "/v1/matches/"+x.match.ID, "", "")
						if status != http.StatusNotFound {
							w.Fail("%s answers %d", n.Name, status)
						}
					}
					time.Sleep(90 * time.Second)
				}
			})
		})
	}
}
