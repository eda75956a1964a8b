package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// The node of a duel crashes while a player with a ticket loads. The seat stays theirs.
func TestSimTheSeatOfATicketOutlastsACrash(t *testing.T) {
	const atOnce, later = "at once", "a second later"
	const replacement = "of a replacement, at once"
	for fault, durable := range map[string]bool{"failover": false, "durable": true} {
		for _, when := range []string{atOnce, later, replacement} {
			t.Run(fault+", "+when, func(t *testing.T) {
				simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
					c := growForCrash(w, durable)
					c.send("ann", byQueue("duel"), time.Hour)
					f := c.send("bob", byQueue("duel"), time.Hour)
					match := c.servedNow(f)
					switch when {
					case later:
						time.Sleep(time.Second)
					case replacement:
						w.TakeSeat(c.owner(match), match, "ann")
						time.Sleep(16 * time.Second)
						f = c.send("carl", byQueue("duel"), time.Hour)
						if c.servedNow(f) != match {
							w.T.Fatal("nobody is replaced")
						}
					}
					ticket := c.see(f).last.Ticket
					if durable {
						w.Disks.Boot(w.Disks.Crash(c.owner(match))[0])
					} else {
						w.Kill(c.owner(match))
					}
					time.Sleep(8 * time.Second)
					m := c.owner(match).Host.Get(match)
					pending, _ := m.Reservations(m.Info())
					theirs := func(r host.Reservation) bool { return r.Player == f.ID && r.Ticket != "" }
					if !m.Promised(f.ID) || !slices.ContainsFunc(pending, theirs) {
						w.Fail("%s has lost the seat: %+v, and the lineup %+v", f.ID, pending, m.Info().Lineup)
					}
					if got := c.once(f.ID, byQueue("duel"), ""); got.Ticket != ticket {
						w.Fail("after a reload, %s is told %+v, want the ticket %s", f.ID, got, ticket)
					}
					if got := c.once("stranger", byID(match), ""); got.Status/100 != 4 {
						w.Fail("a stranger is told %+v", got)
					}
					if got := c.once(f.ID, byID(match), ""); got.Match != match {
						w.Fail("%s is told %+v", f.ID, got)
					}
					w.TakeSeat(c.owner(match), match, f.ID)
				})
			})
		}
	}
}

// A leader has reserved a seat for a ticket and died. The next one has assigned that ticket to another match.
func TestSimAStraySeatDoesNotReviveAUsedTicket(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		c := growForCrash(w, false)
		c.send("carl", byQueue("duel"), time.Hour)
		other := c.served(c.send("dora", byQueue("duel"), time.Hour))
		c.send("ann", byQueue("duel"), time.Hour)
		bob := c.send("bob", byQueue("duel"), time.Hour)
		match := c.served(bob)
		ticket := c.see(bob).last.Ticket
		c.owner(other).Host.Get(other).Reserve(
			host.Reservation{Player: "bob", Ticket: ticket, Until: time.Now().Add(15 * time.Second)})
		time.Sleep(time.Second)
		if got := c.once("bob", byQueue("duel"), ""); got.Ticket != ticket {
			w.Fail("after a reload, bob is told %+v, want the ticket %s", got, ticket)
		}
		w.TakeSeat(c.owner(match), match, "bob").Client.Leave()
		time.Sleep(time.Second)
		if got := c.once("bob", byQueue("duel"), ""); got.Ticket == "" || got.Ticket == ticket {
			w.Fail("after leaving, bob is told %+v, want a new ticket", got)
		}
	})
}

// growForCrash starts a durable node, or three others.
func growForCrash(w *simtest.World, durable bool) *crowd {
	c, nodes := newCrowd(w, 10, nil), 3
	adjust := w.Change
	if durable {
		disks := w.UseDisks(true)
		disks.Single, disks.Adjust = true, adjust
		nodes = 1
	}
	w.Grow(nodes)
	time.Sleep(5 * time.Second)
	return c
}

// servedNow is served, but returns within a millisecond of the player's answer.
func (c *crowd) servedNow(f *fan) string {
	for end := time.Now().Add(6 * time.Second); c.see(f).match == "" && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
	return c.served(f)
}

func (c *crowd) owner(match string) *simtest.Node {
	hosts := c.Hosts(&simtest.Match{ID: match})
	if len(hosts) != 1 {
		c.T.Fatalf("the match runs on %d nodes", len(hosts))
	}
	return hosts[0]
}
