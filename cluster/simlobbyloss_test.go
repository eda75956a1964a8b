package cluster

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
)

// How long two players wait for a match, and a caller for the match of a new key, after something happened to nodes with the lobby.
func TestLobbyOutlivesNodes(t *testing.T) {
	kill := func(count int) func(w *simWorld) {
		return func(w *simWorld) {
			for _, n := range w.byRole()[:count] {
				w.kill(n)
			}
		}
	}
	for _, c := range []struct {
		name  string
		nodes int
		fault func(w *simWorld)
		most  time.Duration // for both
	}{
		{"nothing", 3, func(*simWorld) {}, time.Second},
		{"leader killed", 3, kill(1), time.Second},
		{"leader of five killed", 5, kill(1), time.Second},
		{"two of three killed", 3, kill(2), time.Second},
		{"two of five killed", 5, kill(2), time.Second},
		{"three of five killed", 5, kill(3), time.Second},
		{"one of two killed", 2, kill(1), time.Second},
		{"leader stops gracefully", 3, func(w *simWorld) { w.stop(w.lobbyOwner(), 10*time.Second) }, time.Second},
		{"its host is lost", 3, func(w *simWorld) { w.lobbyOwner().host.Isolate() }, 2 * time.Second},
		{"stands still", 5, func(w *simWorld) { w.pause(w.lobbyOwner(), true) }, 2 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulate(t, *simSeed, func(w *simWorld) {
				w.grow(c.nodes)
				if took, err := w.ticketPair(w.nodes[0], "q", 0, time.Minute); err != nil || took > 5*time.Second {
					t.Fatalf("before: %v after %v", err, took)
				}
				time.Sleep(quorumFor)
				before := w.lobbyOwner()
				c.fault(w)
				other := w.alive()[slices.IndexFunc(w.alive(), func(n *simNode) bool { return n != before || c.name == "nothing" })]
				began := time.Now()
				ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
				defer cancel()
				code := 0
				for code != 201 && ctx.Err() == nil {
					code = other.call(ctx, "POST", "/v1/matches", "{}", "new").Code
				}
				keyed := time.Since(began)
				took, err := w.ticketPair(other, "q", 1, time.Minute)
				if err != nil || took > c.most || keyed > c.most {
					w.fail("ticket after %v (%v), keyed match after %v (%d)", took, err, keyed, code)
				}
				t.Logf("ticket after %v, keyed match after %v", took, keyed)
			})
		})
	}
}

// TestLobbyAfterLostHosts: hosts of the lobby's nodes vanish in silence. A match is made under a key once most nodes that may live agree.
func TestLobbyAfterLostHosts(t *testing.T) {
	const gone = peers.MajorityMemory
	for _, c := range []struct {
		name  string
		nodes int
		lost  []int // indexes into byRole
		most  time.Duration
	}{
		{"leader of two", 2, []int{0}, gone + 10*time.Second},
		{"follower of two", 2, []int{1}, gone + 10*time.Second},
		{"leader of three", 3, []int{0}, 4 * time.Second}, // one election in ten is split, which costs a second
		{"two of three", 3, []int{0, 2}, gone + 10*time.Second},
		{"two of five", 5, []int{0, 1}, 10 * time.Second},
		{"three voters of seven nodes", 7, []int{0, 1, 2}, 20 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.most > gone && testing.Short() {
				t.Skip("simulates 10 minutes")
			}
			simulate(t, *simSeed, func(w *simWorld) {
				w.grow(c.nodes)
				if _, err := w.ticketPair(w.nodes[0], "q", 0, time.Minute); err != nil {
					t.Fatal(err)
				}
				time.Sleep(quorumFor)
				roles := w.byRole()
				left := slices.Clone(w.nodes)
				for _, seat := range c.lost {
					n := roles[seat]
					n.host.Isolate()
					left = slices.DeleteFunc(left, func(x *simNode) bool { return x == n })
				}
				began := time.Now()
				ctx, cancel := context.WithTimeout(context.Background(), 2*c.most)
				defer cancel()
				code := 0
				for code != 201 && ctx.Err() == nil {
					code = left[0].call(ctx, "POST", "/v1/matches", "{}", "new").Code
					time.Sleep(20 * time.Millisecond)
				}
				if took := time.Since(began); took > c.most {
					w.fail("keyed match after %v (%d)", took, code)
				} else {
					t.Logf("keyed match after %v", took)
				}
			})
		})
	}
}
