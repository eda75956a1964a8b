package sim

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// A pair's tickets are abandoned. Their tokens lead the next ones to the head of the line, but only once.
func TestSimATokenGivesATicketItsPlaceOnce(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, nil)
		w.Grow(1)
		time.Sleep(5 * time.Second)
		running := c.fill("{}")[0]
		queue := func(tokens map[string]string) map[string]reply {
			got := map[string]reply{}
			for range 8 {
				for _, id := range []string{"a", "b"} {
					if got[id].Ticket == "" {
						got[id] = c.once(id, byQueue("pair"), "")
					}
					path := "/v1/queue/" + got[id].Ticket + "?line=" + tokens[id]
					got[id] = c.ask(w.T.Context(), w.Nodes[0], id, "GET", path, nil)
				}
				time.Sleep(time.Second)
			}
			return got
		}
		first := queue(nil)
		tokens := map[string]string{"a": first["a"].LineToken, "b": first["b"].LineToken}
		later := c.send("later", byRoom, time.Hour)
		time.Sleep(3 * time.Minute)
		second := queue(tokens)
		if got := second["a"]; got.Ticket == first["a"].Ticket || got.Position != 1 || got.LineToken != tokens["a"] {
			w.Fail("with the token %q, a new ticket is %+v", tokens["a"], got)
		}
		c.end(running)
		if running = queue(tokens)["a"].Match; running == "" || c.see(later).match != "" {
			w.T.Fatalf("the pair has match %q, and the later player %q", running, c.see(later).match)
		}
		last := c.send("last", byRoom, time.Hour)
		c.end(running)
		running = c.served(later)
		queue(tokens)
		c.end(running)
		c.served(last)
	})
}

// Players of one address have come to wait for a room, and now only their address's limit is in the way.
func TestSimAnAddressAtItsLimitKeepsItsOrder(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		school := newCrowd(w, 2, func(c *cluster.Config) { c.AddressMatches = 1 })
		school.current = true
		town := &crowd{World: w, home: w.Net.Host("town"), current: true}
		w.Grow(1)
		time.Sleep(5 * time.Second)
		other := town.once("other", byRoom, "").Match
		running := school.once("first", byRoom, "").Match
		w.TakeSeat(w.Nodes[0], other, "other")
		w.TakeSeat(w.Nodes[0], running, "first")
		var pupils []*fan
		for i := range 3 {
			pupils = append(pupils, school.send(fmt.Sprint("pupil", i), byRoom, time.Hour))
			time.Sleep(3 * time.Second)
		}
		school.end(other)
		time.Sleep(2 * time.Second)
		town.served(town.send("stranger", byRoom, time.Hour))
		for i, f := range pupils {
			school.end(running)
			running = school.served(f)
			time.Sleep(4 * time.Second)
			if i+1 < len(pupils) && school.see(pupils[i+1]).match != "" {
				w.Fail("%s has a room beyond the limit", pupils[i+1].ID)
			}
		}
		if got := school.once("late", byQuickplay, "?pending=1"); got.Status != http.StatusBadRequest {
			w.Fail("pending=1 is answered with %+v", got)
		}
	})
}
