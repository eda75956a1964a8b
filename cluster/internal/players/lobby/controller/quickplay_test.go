package controller

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

func (c *testCluster) seat(player string) string {
	c.Helper()
	match, err := c.other.Seat(c.Context(), SeatRequest{Game: "duel", Seats: openSeats, Player: player})
	if err != nil {
		c.Errorf("seat for %s: %v", player, err)
	}
	return match
}

func TestQuickplayFillsMatches(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		var all sync.WaitGroup
		for i := range 3 * openSeats {
			all.Go(func() { c.seat(fmt.Sprint("p", i)) })
		}
		all.Wait()
		list := c.running()
		for _, m := range list {
			if len(m.seats) != openSeats || len(list) != 3 {
				c.Errorf("one of %d matches has the players %v", len(list), m.seats)
			}
			for player := range m.seats {
				if again := c.seat(player); again != m.Match {
					c.Errorf("%s was sent to %s, and then to %s", player, m.Match, again)
				}
			}
		}
	})
}

// A match that refuses one player stays open for the others.
func TestQuickplayAvoidsAMatchThatRefuses(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		first := c.seat("ann")
		c.with(func() { c.byID[first].refuses = map[string]error{"bob": vocab.ErrClosed} })
		if bob, cy := c.seat("bob"), c.seat("cy"); bob == first || cy != first {
			c.Errorf("ann is in %s, bob in %s, cy in %s", first, bob, cy)
		}
	})
}

func TestQuickplayReportsWhyNoMatchStarts(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		c.with(func() { c.refusal = vocab.ErrFull })
		in := SeatRequest{Game: "duel", Seats: openSeats, Player: "ann"}
		if _, err := c.other.Seat(c.Context(), in); !errors.Is(err, vocab.ErrFull) {
			c.Errorf("got %v", err)
		}
		c.with(func() { c.refusal = nil })
		if ann, bob := c.seat("ann"), c.seat("bob"); ann != c.only().Match || bob != ann {
			c.Errorf("ann is in %s, bob in %s", ann, bob)
		}
	})
}

func TestNewLeaderHonoursReservationsUntilTheyExpire(t *testing.T) {
	inCluster(t, "", func(c *testCluster) {
		full, _ := c.seat("ann"), c.seat("bob")
		c.leader.kill()
		if cy, ann := c.seat("cy"), c.seat("ann"); cy == full || ann != full {
			c.Errorf("%s is full, but cy is in %s, and ann in %s", full, cy, ann)
		}
		time.Sleep(lobby.ReserveFor + time.Second)
		for i := range 2 * openSeats {
			c.seat(fmt.Sprint("p", i))
		}
		if list := c.running(); len(list) != 2 {
			c.Errorf("the seats of those who never came are not free: %+v", list)
		}
	})
}
