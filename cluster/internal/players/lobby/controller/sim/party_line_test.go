package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Parties' rooms have all seats, and others wait for a room. Nobody leaves before they have a match.
func TestSimPartiesAreNotLockedInTheirRooms(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 10, func(c *cluster.Config) { c.MaxPlayers = 6 })
		w.Grow(1)
		time.Sleep(5 * time.Second)
		var codes []string
		for i := range 3 {
			room := c.once(fmt.Sprint("g", 2*i), byRoom, "").Match
			w.TakeSeat(w.Nodes[0], room, fmt.Sprint("g", 2*i))
			w.TakeSeat(w.Nodes[0], room, fmt.Sprint("g", 2*i+1))
			codes = append(codes, rooms.Code(room))
		}
		outside := c.send("outside", byRoom, time.Hour)
		time.Sleep(10 * time.Second)
		var members []*fan
		for i := range 6 {
			by := way{"/v1/queue", object{"queue": "six", "party": codes[i/2]}}
			members = append(members, c.send(fmt.Sprint("g", i), by, time.Hour))
		}
		for _, f := range members {
			c.served(f)
		}
		if got := c.see(outside); got.match != "" || got.last.Position != 1 {
			w.Fail("a seventh player is told %+v", got.last)
		}
	})
}

// Whoever asks again gets the party's ticket: after a reload, a newcomer's arrival, and the loss of the room's node.
func TestSimAPartyMemberGetsTheLiveTicket(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 10, func(c *cluster.Config) { c.Games[0].Seats = 4 })
		w.Grow(3)
		time.Sleep(5 * time.Second)
		room := c.once("a", byRoom, "").Match
		w.TakeSeat(w.Nodes[0], room, "a")
		w.TakeSeat(w.Nodes[0], room, "b")
		by := way{"/v1/queue", object{"queue": "six", "party": rooms.Code(room)}}
		gather := func(tries int, players ...string) (ticket string) {
			got := map[string]string{}
			for ; len(got) < len(players); tries-- {
				if tries == 0 {
					w.T.Fatalf("of %v, only these have a ticket: %v", players, got)
				}
				for _, id := range players {
					if got[id] != "" {
						continue
					}
					if answer := c.once(id, by, ""); answer.Ticket != "" {
						got[id], ticket = answer.Ticket, answer.Ticket
					}
				}
				time.Sleep(time.Second)
			}
			return ticket
		}
		first := gather(3, "a", "b")
		if again := gather(1, "b"); again != first {
			w.Fail("a reload gets ticket %s, not %s", again, first)
		}
		w.TakeSeat(w.Nodes[0], room, "c")
		if again := gather(8, "b"); again != first {
			w.Fail("beside a newcomer, a reload gets ticket %s, not %s", again, first)
		}
		larger := gather(3, "a", "b", "c")
		if larger == first {
			w.Fail("the newcomer is not taken along")
		}
		c.once("a", way{by.path, object{"queue": "pair", "party": rooms.Code(room)}}, "")
		if got := c.once("b", by, ""); got.State != "gathering" {
			w.Fail("while a member asks for something else, another is told %+v", got)
		}
		w.Kill(w.Hosts(&simtest.Match{ID: room})[0])
		if again := gather(20, "a"); again != larger {
			w.Fail("after a failover, a reload gets ticket %s, not %s", again, larger)
		}
	})
}
