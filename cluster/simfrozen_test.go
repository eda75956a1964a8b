package cluster

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/host"
)

// freeze is pause, but also stops the node's guards. After a pause they have counted the time, as behind a partition.
// After a freeze they notice only then that their peers are gone, as after SIGCONT.
func (w *simWorld) freeze(n *simNode, stop bool) {
	if stop {
		thawed := make(chan struct{})
		n.frozen.Store(&thawed)
	} else if thawed := n.frozen.Swap(nil); thawed != nil {
		close(*thawed)
	}
	w.pause(n, stop)
}

// frozenCase is a cluster with one protected match.
type frozenCase struct {
	*simWorld
	storage string // "none", "data" or "durable"
	match   *simMatch
	roles   map[string]*simNode
}

func newFrozenCase(w *simWorld, nodes int, storage string) frozenCase {
	if storage != "none" {
		w.useDisks(storage == "durable")
	}
	w.grow(nodes)
	m := w.create(w.anyNode(w.rng), 2)
	time.Sleep(3 * time.Second)
	if err := w.protected(m); err != nil {
		w.t.Fatal(err)
	}
	r := w.hosts(m)[0].failover.Record(m.id)
	roles := map[string]*simNode{"owner": w.byID(r.Owner), "standby": w.byID(r.Standby), "witness": w.byID(r.Witness)}
	return frozenCase{w, storage, m, roles}
}

// wantBack checks that the match runs again, and that its players are in their seats.
func (c frozenCase) wantBack(story string) {
	check := func() {
		if hosts := len(c.hosts(c.match)); hosts != 1 {
			c.fail("%s: the match runs on %d nodes%s", story, hosts, c.beliefs(c.match))
			return
		}
		c.checkPlaying(c.match, true)
		c.checkRecords(c.match)
	}
	time.Sleep(5 * time.Second)
	c.eventually(40*time.Second, func() bool {
		time.Sleep(time.Second)
		return c.passes(check)
	})
	if !c.passes(check) {
		c.t.Log(story)
	}
	check()
	c.checkHistories()
}

func oneOf[T any](w *simWorld, list ...T) T { return list[w.rng.IntN(len(list))] }

// A member of a match is stopped with a short grace period while the other two are frozen. Whenever they thaw, before,
// near or after the end of that period, the match continues.
func TestSimStopBesideFrozenNodes(t *testing.T) {
	for _, role := range []string{"standby", "owner", "witness"} {
		t.Run(role, func(t *testing.T) {
			seeds(t, 2, func(w *simWorld) {
				c := newFrozenCase(w, oneOf(w, 3, 3, 4, 5), oneOf(w, "none", "data", "durable"))
				grace, stopping := oneOf[time.Duration](w, 1, 2, 5, 10)*time.Second, c.roles[role]
				frozen := slices.DeleteFunc(w.someNodes(5), func(n *simNode) bool { return n == stopping })
				skew := time.Duration(w.rng.Int64N(int64(200 * time.Millisecond))) // too short for a vote
				for _, n := range frozen {
					w.freeze(n, true)
					time.Sleep(skew / time.Duration(len(frozen)-1))
				}
				time.Sleep(w.upTo(time.Second))
				story := fmt.Sprintf("%d nodes, storage %s, grace %v, skew %v", len(frozen)+1, c.storage, grace, skew)
				w.stop(stopping, grace)
				var thaws sync.WaitGroup
				at := time.Duration(w.rng.Int64N(int64(grace * 5 / 4)))
				if w.seed%4 != 0 { // around the end of the time for migrations
					at = grace*11/20 + at/6
				}
				for _, n := range frozen {
					after := at + w.upTo(oneOf[time.Duration](w, 1, 8, 30)*time.Second)
					if w.seed%2 == 1 { // the witness votes before the others are back
						after += time.Second
						if n == c.roles["witness"] {
							after = at
						}
					}
					story += fmt.Sprintf(", %s thaws after %v", n.name, after)
					thaws.Go(func() {
						time.Sleep(after)
						w.freeze(n, false)
					})
				}
				thaws.Wait()
				<-stopping.exited
				if c.storage != "none" {
					w.disks.boot(stopping.cfg.Data)
				}
				c.wantBack(story)
			})
		})
	}
}

// A node that stops still takes over from one whose host has just died, however short its grace period is.
func TestShortStopBesideALostHost(t *testing.T) {
	for _, roles := range [][2]string{{"owner", "standby"}, {"standby", "owner"}} {
		simulate(t, 1, func(w *simWorld) {
			c := newFrozenCase(w, 4, "none")
			w.loseHost(c.roles[roles[0]])
			time.Sleep(100 * time.Millisecond)
			w.stop(c.roles[roles[1]], 2*time.Second)
			<-c.roles[roles[1]].exited
			time.Sleep(5 * time.Second)
			if hosts := len(w.hosts(c.match)); hosts != 1 {
				w.fail("the %s was lost: the match runs on %d nodes", roles[0], hosts)
			}
		})
	}
}

// The name of a match whose owner and standby are frozen does not get a second match.
func TestNameIsKeptDuringAFreeze(t *testing.T) {
	simulate(t, 1, func(w *simWorld) {
		w.change = func(c *Config) { c.Games[0].Named = func(string) ([]byte, error) { return nil, nil } }
		w.grow(5)
		enter := func(n *simNode) (status int, id any) {
			status, got := w.call(n, "POST", "/v1/matches", "", `{"name":"hall"}`)
			return status, got["match_id"]
		}
		_, id := enter(w.alive()[0])
		time.Sleep(3 * time.Second)
		r := w.hosts(&simMatch{id: id.(string)})[0].failover.Record(id.(string))
		owner, standby, witness := w.byID(r.Owner), w.byID(r.Standby), w.byID(r.Witness)
		w.pause(owner, true)
		w.pause(standby, true)
		time.Sleep(25 * time.Second)
		if status, other := enter(witness); status != http.StatusServiceUnavailable && other != id {
			w.fail("during the freeze: status %d, match %v instead of %v", status, other, id)
		}
		late := w.add()
		time.Sleep(3 * time.Second)
		if status, other := enter(late); status != http.StatusServiceUnavailable && other != id {
			w.fail("on a new node: status %d, match %v instead of %v", status, other, id)
		}
		w.pause(owner, false)
		w.pause(standby, false)
		time.Sleep(15 * time.Second)
		if status, again := enter(witness); again != id {
			w.fail("after the freeze: status %d, match %v instead of %v", status, again, id)
		}
	})
}

// Two members of a match are frozen for longer than every timeout of failover. No node says that the match is over, and
// afterwards the players are back in their seats.
func TestSimPlayersOutwaitAFreeze(t *testing.T) {
	for _, roles := range []string{"owner standby", "owner witness", "standby witness", "owner standby witness"} {
		t.Run(roles, func(t *testing.T) {
			seeds(t, 1, func(w *simWorld) {
				nodes := []int{7, 5, 5, 4, 3}[w.seed%5]
				c := newFrozenCase(w, nodes, []string{"durable", "none", "data"}[w.seed%3])
				length := oneOf[time.Duration](w, 20, 30, 30, 100) * time.Second
				story := fmt.Sprintf("%d nodes, storage %s, frozen for %v", nodes, c.storage, length)
				for role := range strings.FieldsSeq(roles) {
					w.freeze(c.roles[role], true)
				}
				for end := time.Now().Add(length); time.Now().Before(end); time.Sleep(time.Second) {
					c.wantNoDenial(story)
				}
				for _, n := range w.alive() {
					if n.paused {
						w.freeze(n, false)
						time.Sleep(w.upTo(3 * time.Second))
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

// wantNoDenial asks a node that runs for the match.
func (c frozenCase) wantNoDenial(story string) {
	for _, n := range c.someNodes(1) {
		if _, err := n.router.Running(c.t.Context(), c.match.id); errors.Is(err, admin.ErrNotFound) {
			c.fail("%s: %s says that the match is over", story, n.name)
		}
		where := n.Node.host.Whereabouts(c.t.Context(), host.PlayerQuery{Player: c.match.players[0].id, Seats: true})
		if len(where.Seats) == 0 && !where.Partial {
			c.fail("%s: %s says that a player has no seat", story, n.name)
		}
	}
}

// The owner and the standby are gone for good. The players are told soon if the processes are known to have exited, and
// otherwise before their clients give up.
func TestSimPlayersLearnOfALoss(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	for name, c := range map[string]struct {
		fault  func(*simWorld, *simNode)
		within time.Duration
	}{
		"exits":      {(*simWorld).kill, 30 * time.Second},
		"lost hosts": {(*simWorld).loseHost, 3*time.Minute + 30*time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			seeds(t, 1, func(w *simWorld) {
				x := newFrozenCase(w, 5, oneOf(w, "none", "data"))
				c.fault(w, x.roles["owner"])
				c.fault(w, x.roles["standby"])
				time.Sleep(c.within)
				w.checkLost(x.match)
				if w.waiting > 0 {
					w.fail("%d players still wait", w.waiting)
				}
				for range 2 { // also when membership has forgotten the nodes
					for _, n := range w.alive() {
						status, _ := w.call(n, "GET", "/v1/matches/"+x.match.id, "", "")
						if status != http.StatusNotFound {
							w.fail("%s answers %d", n.name, status)
						}
					}
					time.Sleep(90 * time.Second)
				}
			})
		})
	}
}
