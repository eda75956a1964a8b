package sim

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// How long two players wait for a match, and a caller for the match of a new key, after something happened to nodes
// with the lobby.
func TestSimLobbyOutlivesNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	kill := func(count int) func(w *simtest.World) {
		return func(w *simtest.World) {
			for _, n := range byRole(w)[:count] {
				w.Kill(n)
			}
		}
	}
	for _, c := range []struct {
		name  string
		nodes int
		fault func(w *simtest.World)
		most  time.Duration // for both
	}{
		{"nothing", 3, func(*simtest.World) {}, time.Second},
		{"leader killed", 3, kill(1), time.Second},
		{"leader of five killed", 5, kill(1), time.Second},
		{"two of three killed", 3, kill(2), time.Second},
		{"two of five killed", 5, kill(2), time.Second},
		{"three of five killed", 5, kill(3), time.Second},
		{"one of two killed", 2, kill(1), time.Second},
		{"leader stops gracefully", 3, func(w *simtest.World) { w.Stop(lobbyOwner(w), 10*time.Second) }, time.Second},
		// A split election takes a second round, and then the whole wait can pass 2 s.
		{"its host is lost", 3, func(w *simtest.World) { lobbyOwner(w).Machine.Isolate() }, 3 * time.Second},
		{"stands still", 5, func(w *simtest.World) { w.Pause(lobbyOwner(w), true) }, 2 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				w.Grow(c.nodes)
				if took, err := ticketPair(w, w.Nodes[0], "q", 0, time.Minute); err != nil || took > 5*time.Second {
					t.Fatalf("before: %v after %v", err, took)
				}
				time.Sleep(quorumFor)
				before := lobbyOwner(w)
				c.fault(w)
				other := w.Alive()[slices.IndexFunc(w.Alive(), func(n *simtest.Node) bool {
					return n != before ||
						c.name == "nothing"
				})]
				began := time.Now()
				ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
				defer cancel()
				code := 0
				for code != 201 && ctx.Err() == nil {
					code = other.Call(ctx, "POST", "/v1/matches", "{}", "new").Code
				}
				keyed := time.Since(began)
				took, err := ticketPair(w, other, "q", 1, time.Minute)
				if err != nil || took > c.most || keyed > c.most {
					w.Fail("ticket after %v (%v), keyed match after %v (%d)", took, err, keyed, code)
				}
				t.Logf("ticket after %v, keyed match after %v", took, keyed)
			})
		})
	}
}

// TestSimLobbyAfterLostHosts: hosts of the lobby's nodes vanish in silence. A match is made under a key once most nodes
// that may live agree.
func TestSimLobbyAfterLostHosts(t *testing.T) {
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
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				w.Grow(c.nodes)
				if _, err := ticketPair(w, w.Nodes[0], "q", 0, time.Minute); err != nil {
					t.Fatal(err)
				}
				time.Sleep(quorumFor)
				roles := byRole(w)
				left := slices.Clone(w.Nodes)
				for _, seat := range c.lost {
					n := roles[seat]
					n.Machine.Isolate()
					left = slices.DeleteFunc(left, func(x *simtest.Node) bool { return x == n })
				}
				began := time.Now()
				ctx, cancel := context.WithTimeout(context.Background(), 2*c.most)
				defer cancel()
				code := 0
				for code != 201 && ctx.Err() == nil {
					code = left[0].Call(ctx, "POST", "/v1/matches", "{}", "new").Code
					time.Sleep(20 * time.Millisecond)
				}
				if took := time.Since(began); took > c.most {
					w.Fail("keyed match after %v (%d)", took, code)
				} else {
					t.Logf("keyed match after %v", took)
				}
			})
		})
	}
}
