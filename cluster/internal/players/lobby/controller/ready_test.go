package controller

import (
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

const strictQueue = `{"queues":{"q":{"game":"duel","size":2,"teams":2,"ready_check":"1m","leaver_wait":["10m"]}}}`

// addReady is add for a player who can accept.
func (c *testCluster) addReady(player string) string {
	c.Helper()
	in := ticketOf(player, peers.NewID(""))
	in.Members[0].CanAccept = true
	_, err := c.other.Add(c.Context(), in)
	c.must(err)
	return in.Ticket
}

func (c *testCluster) wantCause(ticket, want string) {
	c.Helper()
	if why, err := c.other.Explain(c.Context(), ticket); err != nil || why.Reason != want {
		c.Fatalf("%+v, %v; want the reason %q", why, err, want)
	}
}

func TestPollWaitsForNewsOfAReadyCheck(t *testing.T) {
	inCluster(t, strictQueue, func(c *testCluster) {
		ann, bob := c.addReady("ann"), c.addReady("bob")
		poll := func(seen string, want time.Duration) *lobby.ReadyCheck {
			c.Helper()
			began := time.Now()
			x, err := c.other.Poll(c.Context(), ann, 20*time.Second, seen, "ann")
			if took := time.Since(began); err != nil || took < want || took > want+time.Second {
				c.Fatalf("%+v, %v after %v, want %v", x, err, took, want)
			}
			return x.Check
		}
		id := poll("", 0).ID
		poll("", 0)
		poll("earlier", 0)
		poll(id, 20*time.Second)
		time.AfterFunc(2*time.Second, func() { _ = c.follower.Answer(c.Context(), Answer{Ticket: ann, Accept: true}) })
		poll(id, 2*time.Second)
		poll("", 20*time.Second)
		c.must(c.other.Remove(c.Context(), bob))
		if check := poll(id, 0); check != nil || len(c.running()) > 0 {
			c.Errorf("check %+v, matches %v", check, c.running())
		}
		if k := c.leader.Counters(); k.Offences > 0 {
			c.Errorf("an operator's cancellation is an offence: %+v", k)
		}
	})
}

func TestMethodThatTheLeaderLacksFailsAtOnce(t *testing.T) {
	future := peers.Declare[peers.Nothing, peers.Nothing]("lobby_future")
	inCluster(t, duelQueue, func(c *testCluster) {
		began := time.Now()
		_, err := ask(c.Context(), c.other.Controller, future, peers.Nothing{})
		if took := time.Since(began); !peers.Unsupported(err) || took > time.Second {
			c.Errorf("%v after %v", err, took)
		}
	})
}

func TestReloadAddsAReadyCheck(t *testing.T) {
	inCluster(t, strings.Replace(duelQueue, `"size":2`, `"size":4`, 1), func(c *testCluster) {
		ann, bob := c.add("ann"), c.addReady("bob")
		c.follower.SetRules([]byte(strictQueue))
		c.await(ann, matchmaker.Expired)
		c.wantCause(ann, lobby.CauseCannotAccept)
		c.await(bob, matchmaker.Waiting)
	})
}

// A match whose assignment was never committed expects players who have not heard of it.
func TestNoShowNeedsAnAssignment(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	inCluster(t, strictQueue, func(c *testCluster) {
		for _, p := range []lobby.Presence{lobby.NoShow, lobby.Left, lobby.Left} {
			report := []lobby.Report{{Queue: "q", Match: "m", Players: map[string]lobby.Presence{"ann": p}}}
			_, err := ask(c.Context(), c.other.Controller, turnoutMethod, report)
			c.must(err)
			if n := c.leader.Counters().Offences; (n == 1) != (p == lobby.Left) {
				c.Fatalf("%d offences after the presence %d", n, p)
			}
		}
		ann := c.addReady("ann")
		time.Sleep(9 * time.Minute) // longer than the timeout
		c.wantCause(ann, lobby.CauseLeaverWait)
		time.Sleep(5 * time.Minute)
		c.wantCause(ann, "players")
		time.Sleep(2 * time.Minute)
		c.wantCause(ann, lobby.CauseTimeout)
	})
}

func TestRefusedTicketBlocksNoSeat(t *testing.T) {
	inCluster(t, strings.Replace(duelQueue, `"size":2`, `"size":4`, 1), func(c *testCluster) {
		for _, player := range []string{"a", "b", "c"} {
			c.add(player)
		}
		match := c.await(c.add("d"), matchmaker.Assigned).Match
		c.with(func() { c.byID[match].refuses = map[string]error{"kicked": vocab.ErrClosed} })
		kicked, ann, bob := c.add("kicked"), c.add("ann"), c.add("bob")
		open := matchmaker.Backfill{Match: match, Game: "duel", Layout: []int{2, 2}, Open: []int{0, 2}}
		fills := []lobby.Fill{{Queue: "q", Matches: []matchmaker.Backfill{open}}}
		_, err := ask(c.Context(), c.other.Controller, fillsMethod, fills)
		c.must(err)
		c.await(ann, matchmaker.Assigned)
		c.await(bob, matchmaker.Assigned)
		c.await(kicked, matchmaker.Waiting)
	})
}

func TestEndedMatchWithdrawsItsSeats(t *testing.T) {
	inCluster(t, duelQueue, func(c *testCluster) {
		ann := c.add("ann")
		open := matchmaker.Backfill{Match: "m", Game: "duel", Layout: []int{2, 2}, Open: []int{0, 1}, Barred: []string{"ann"}}
		fills := []lobby.Fill{{Queue: "q", Matches: []matchmaker.Backfill{open}}}
		_, err := ask(c.Context(), c.other.Controller, fillsMethod, fills)
		c.must(err)
		r := fillReporter{asking: map[string]string{"m": "q"}}
		for _, want := range []int{1, 0} {
			if why, err := c.other.Explain(c.Context(), ann); err != nil || len(why.FullMatches) != want {
				c.Fatalf("%+v, %v; want %d running matches", why, err, want)
			}
			r.report(c.follower.Controller, nil)
		}
	})
}

func TestPardonOutlastsARepeatedReport(t *testing.T) {
	inCluster(t, strictQueue, func(c *testCluster) {
		left := func() {
			report := []lobby.Report{{Queue: "q", Match: "m", Players: map[string]lobby.Presence{"ann": lobby.Left}}}
			_, err := ask(c.Context(), c.other.Controller, turnoutMethod, report)
			c.must(err)
		}
		left()
		ann := c.addReady("ann")
		time.Sleep(time.Second)
		c.wantCause(ann, lobby.CauseLeaverWait)
		c.must(c.other.Pardon(c.Context(), "m", nil))
		left() // by the match's next owner
		time.Sleep(time.Second)
		c.wantCause(ann, "players")
	})
}
