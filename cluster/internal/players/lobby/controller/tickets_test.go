package controller

import (
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

const duelQueue = `{"queues":{"q":{"game":"duel","size":2,"teams":2,"timeout":"1m","tick_hz":10}}}`

// ticketOf is the request of one player, under an idempotency key.
func ticketOf(player, key string) Add {
	return Add{
		Queue: "q", Ticket: lobby.TicketID("q", key, ""), Members: []lobby.Member{{ID: player}},
		Request: matchmaker.Request{Players: []matchmaker.Player{{ID: player}}},
	}
}

// add queues a player, whose name is also the key, and returns the ticket's id.
func (c *testCluster) add(player string) string {
	c.Helper()
	in := ticketOf(player, player)
	_, err := c.other.Add(c.Context(), in)
	c.must(err)
	return in.Ticket
}

// await waits up to 5 s for the end of a ticket, and fails unless it has a state then.
func (c *testCluster) await(id string, want matchmaker.State) Ticket {
	c.Helper()
	x, err := c.other.Ticket(c.Context(), id, 5*time.Second)
	if err != nil || x.State != want {
		c.Fatalf("ticket %+v, %v; want %v", x, err, want)
	}
	return x
}

func TestTicketsBecomeAMatch(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		ann := c.add("ann")
		c.await(ann, matchmaker.Waiting)
		bob, began := c.add("bob"), time.Now()
		a, b, m := c.await(ann, matchmaker.Assigned), c.await(bob, matchmaker.Assigned), c.only()
		if took := time.Since(began); took > time.Second {
			c.Errorf("the waiting request was woken after %v", took)
		}
		if a.Match != m.Match || b.Match != m.Match || a.Members[0].Team+b.Members[0].Team != 1+2 {
			c.Errorf("tickets %+v and %+v for match %s", a, b, m.Match)
		}
		if s := m.Spec; s.Game != "duel" || s.Seats != 2 || s.TickHz != 10 || s.Labels[QueueLabel] != "q" ||
			s.Labels[LayoutLabel] != "1,1" || !maps.Equal(m.seats, map[string]string{"ann": ann, "bob": bob}) {
			c.Errorf("match %+v", m)
		}
		if err := c.other.Remove(c.Context(), ann); !errors.Is(err, vocab.ErrAssigned) {
			c.Errorf("cancelling an assigned ticket: %v", err)
		}
		if again := c.await(c.add("ann"), matchmaker.Assigned); again.Match != m.Match {
			c.Errorf("the key while its match runs: %+v", again)
		}
		c.with(func() { c.byID[m.Match].state = directory.Ended })
		c.await(c.add("ann"), matchmaker.Waiting) // the key is free again
	})
}

func TestTicketRefusals(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		ann := c.add("ann")
		large := ticketOf("cy", "cy")
		large.Request.Size = 4
		for want, in := range map[error]Add{
			vocab.ErrPlayerBusy: ticketOf("ann", "second"), vocab.ErrKeyReused: ticketOf("bob", "ann"),
			vocab.ErrInvalid: large,
		} {
			busy, err := c.other.Add(c.Context(), in)
			if !errors.Is(err, want) || errors.Is(want, vocab.ErrPlayerBusy) && busy.Ticket != ann {
				c.Errorf("got %v and %+v, want %v", err, busy, want)
			}
		}
		c.must(c.other.Remove(c.Context(), ann))
		c.await(c.add("bob"), matchmaker.Waiting)
		if _, err := c.other.Ticket(c.Context(), ann, 0); !errors.Is(err, vocab.ErrTicket) || c.running() != nil {
			c.Errorf("the cancelled ticket: %v, and the matches %+v", err, c.running())
		}
	})
}

func TestTicketsWaitUntilTheirMatchCanStart(t *testing.T) {
	for name, block := range map[string]func(f *fakeMatches){
		"a player is in another match": func(f *fakeMatches) { f.playing = []string{"bob"} },
		"no node has room":             func(f *fakeMatches) { f.refusal = vocab.ErrFull },
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, duelQueue, func(c *testCluster) {
				c.with(func() { block(c.fakeMatches) })
				ann, _ := c.add("ann"), c.add("bob")
				x, err := c.other.Ticket(c.Context(), ann, 5*time.Second)
				if err != nil || x.Ended != 0 || c.running() != nil {
					c.Fatalf("ticket %+v, %v, and the matches %+v", x, err, c.running())
				}
				c.with(func() { c.playing, c.refusal = nil, nil })
				time.Sleep(10 * time.Second)
				if x := c.await(ann, matchmaker.Assigned); x.Match != c.only().Match {
					c.Errorf("ticket %+v", x)
				}
			})
		})
	}
}

// slowExpect makes the reservation of seats take a second, between the start of a match and the assignment.
func (c *testCluster) slowExpect() { c.with(func() { c.expectTime = time.Second }) }

func TestCancellingDuringCreationDropsTheMatch(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		c.slowExpect()
		ann, bob := c.add("ann"), c.add("bob")
		time.Sleep(500 * time.Millisecond)
		c.only()
		c.must(c.other.Remove(c.Context(), ann))
		if c.await(bob, matchmaker.Waiting); c.running() != nil {
			c.Errorf("the matches %+v", c.running())
		}
	})
}

func TestTicketsWaitOnIfTheOwnerOfTheirNewMatchIsSilent(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		c.with(func() { c.expectTime = 3 * time.Second })
		ann, _ := c.add("ann"), c.add("bob")
		time.Sleep(time.Second)
		first := c.only()
		c.with(func() { c.expectTime = 0 })
		time.Sleep(5 * time.Second)
		if x := c.await(ann, matchmaker.Assigned); x.Match == first.Match || x.Match != c.only().Match {
			c.Errorf("ticket %+v, after match %s", x, first.Match)
		}
	})
}

func TestNewLeaderDropsTheMatchOfAnUnfinishedAssignment(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		c.slowExpect()
		ann, bob := c.add("ann"), c.add("bob")
		time.Sleep(500 * time.Millisecond)
		first := c.only()
		c.leader.kill()
		a, b := c.await(ann, matchmaker.Assigned), c.await(bob, matchmaker.Assigned)
		time.Sleep(3 * time.Second)
		if m := c.only(); a.Match != m.Match || b.Match != m.Match || m.Match == first.Match {
			c.Errorf("tickets %+v and %+v for match %s, after %s", a, b, m.Match, first.Match)
		}
	})
}

func TestTicketKeepsItsTimeoutUnderANewLeader(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		ann := c.add("ann")
		time.Sleep(30 * time.Second)
		c.leader.Leave(c.Context())
		c.leader.kill()
		x, err := c.other.Ticket(c.Context(), ann, time.Hour)
		if err != nil || x.State != matchmaker.Expired || x.Waited.Round(2*time.Second) != time.Minute {
			c.Errorf("ticket %+v, %v", x, err)
		}
	})
}

func TestRetryDoesNotUndoACancellation(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		ann := c.add("ann")
		c.must(c.other.Remove(c.Context(), ann))
		if _, err := c.other.Ticket(c.Context(), c.add("ann"), 0); !errors.Is(err, vocab.ErrTicket) {
			c.Errorf("after a late retry: %v", err)
		}
		time.Sleep(retryWindow)
		c.await(c.add("ann"), matchmaker.Waiting)
	})
}

func TestOnlyPresentPlayersAreMatched(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		add := func(player string, present bool) string {
			in := ticketOf(player, player)
			in.Polled = true
			c.with(func() { c.polling[player] = present })
			_, err := c.other.Add(c.Context(), in)
			c.must(err)
			return in.Ticket
		}
		ghost, ann := add("ghost", false), add("ann", true)
		c.await(ann, matchmaker.Waiting)
		c.with(func() { c.polling["ann"] = false }) // between two checks
		bob := add("bob", true)
		c.await(bob, matchmaker.Waiting)
		c.with(func() { c.polling["ann"] = true })
		if a, b := c.await(ann, matchmaker.Assigned), c.await(bob, matchmaker.Assigned); a.Match != b.Match {
			c.Errorf("matches %s and %s", a.Match, b.Match)
		}
		c.await(ghost, matchmaker.Waiting)
		time.Sleep(lobby.AbandonAfter - 10*time.Second)
		if _, err := c.other.Ticket(c.Context(), ghost, 0); !errors.Is(err, vocab.ErrTicket) {
			c.Errorf("the abandoned ticket: %v", err)
		}
	})
}

func TestBannedPlayersAreNotMatched(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		cheat, ann := c.add("banned"), c.add("ann")
		if x := c.await(cheat, matchmaker.Expired); x.Reason != lobby.BannedReason {
			c.Errorf("reason %q", x.Reason)
		}
		c.await(ann, matchmaker.Waiting)
		c.await(c.add("bob"), matchmaker.Assigned)
	})
}

func TestOnePlayerWaitsUnderOneID(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		guest, in := c.add("guest"), ticketOf("account", "account")
		in.Aliases = []string{"guest"}
		if busy, _ := c.other.Add(c.Context(), in); busy == nil || busy.Ticket != guest {
			c.Errorf("busy: %+v", busy)
		}
	})
}
