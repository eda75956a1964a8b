package sim

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/simtest"
)

// lackLine takes the calls of the line from a node: v0.6.0 does not have them.
func lackLine(n *simtest.Node) {
	synctest.Wait()
	n.Peers.Serve(map[string]peers.Method{"lobby_status": nil, "lobby_line": nil, "lobby_turn": nil, "unreserve": nil})
}

func followers(w *simtest.World) []*simtest.Node {
	leader := lobbyOwner(w)
	return slices.DeleteFunc(slices.Clone(w.Alive()), func(n *simtest.Node) bool { return n == leader })
}

// Without a line, players get the answers of before, and repeat them. They get places once a new node leads.
func TestSimLineUnderAnEarlierLeader(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, nil)
		w.Grow(3)
		time.Sleep(5 * time.Second)
		old := lobbyOwner(w)
		lackLine(old)
		c.through = followers(w)
		matches := c.fill("{}")
		for _, by := range []way{byQuickplay, byRoom, byName("town")} {
			began, got := time.Now(), c.once("first", by, "?line=new&wait=3s")
			if got.Status != 503 || got.retryAfter == "" || got.Line != nil || time.Since(began) > time.Second {
				w.Fail("%s answers after %v: %+v", by.path, time.Since(began), got)
			}
		}
		host := c.send("host", byRoom, time.Hour)
		time.Sleep(3 * time.Second)
		c.end(matches[0])
		c.served(host)
		c.end(matches[1])
		ann := c.send("ann", byQueue("duel"), time.Hour)
		time.Sleep(5 * time.Second)
		if got := c.see(ann).last; got.Reason != "players" {
			w.Fail("a ticket says %+v", got)
		}
		c.served(c.send("bob", byQueue("duel"), time.Hour))
		c.served(ann)
		last := c.send("last", byRoom, time.Hour)
		w.Kill(old)
		if !w.Eventually(30*time.Second, func() bool { return c.see(last).last.Position == 1 }) {
			w.Fail("under a new leader: %+v", c.see(last).last)
		}
	})
}

// The line uses the room of a node that knows nothing of it, and that node's quickplay does not pass it.
func TestSimLineBesideAnEarlierFollower(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, nil)
		w.Grow(3)
		time.Sleep(5 * time.Second)
		old := followers(w)[0]
		lackLine(old)
		c.through = []*simtest.Node{lobbyOwner(w), followers(w)[1]}
		matches := c.fill("{}")
		var fans []*fan
		for _, id := range []string{"ann", "bob", "cy", "di"} {
			fans = append(fans, c.send(id, byRoom, time.Hour))
			time.Sleep(3 * time.Second)
		}
		for i, match := range matches {
			c.end(match)
			for range 10 {
				if got := c.ask(w.T.Context(), old, "late", "POST", "/v1/quickplay", nil); got.Status != 503 {
					w.Fail("quickplay on the earlier node: %+v", got)
				}
				time.Sleep(200 * time.Millisecond)
			}
			c.served(fans[i])
		}
	})
}
