package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
	"github.com/overtime-server/overtime/cluster/internal/simtest"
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
