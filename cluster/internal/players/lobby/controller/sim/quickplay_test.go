package sim

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Reservations count for their whole time, whatever happens between two waves of players.
func TestSimQuickplayNeverOverbooks(t *testing.T) {
	for name, c := range map[string]struct {
		nodes   int
		between func(w *simtest.World)
	}{
		"idle":          {1, func(*simtest.World) { time.Sleep(9 * time.Second) }},
		"nodes join":    {1, func(w *simtest.World) { w.Grow(2) }},
		"leader killed": {3, func(w *simtest.World) { w.Kill(lobbyOwner(w)) }},
		"leader stops":  {3, func(w *simtest.World) { w.Stop(lobbyOwner(w), 30*time.Second) }},
		"owner killed": {3, func(w *simtest.World) {
			for _, n := range w.Alive() {
				if n.Host.Count() > 0 {
					w.Kill(n)
					return
				}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(w *simtest.World) {
				w.Grow(c.nodes)
				var mu sync.Mutex
				seats := map[string]int{}
				for wave := range 2 {
					var all sync.WaitGroup
					for i := range 12 {
						n := w.Alive()[i%len(w.Alive())]
						all.Go(func() {
							match := w.Seat(n, fmt.Sprint("p", wave, "-", i))
							mu.Lock()
							defer mu.Unlock()
							seats[match]++
						})
					}
					all.Wait()
					if time.Sleep(time.Second); wave == 0 {
						c.between(w)
					}
				}
				for _, n := range seats {
					if n > 16 || len(seats) != 2 {
						w.Fail("reservations in matches of 16: %v", seats)
					}
				}
			})
		})
	}
}

func TestSimQuickplayTwiceAtOnceIsOneSeat(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		matches := make([]string, 48)
		var all sync.WaitGroup
		for i := range matches {
			all.Go(func() { matches[i] = w.Seat(w.Nodes[i%3], fmt.Sprint("p", i/3)) })
		}
		all.Wait()
		for _, m := range matches {
			if m != matches[0] {
				t.Fatalf("16 players who ask three times each are in several matches of 16: %v", matches)
			}
		}
	})
}

func TestSimQuickplayAvoidsAMatchThatKickedThePlayer(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(2)
		n := w.Nodes[0]
		match := w.Seat(n, "ann")
		w.TakeSeat(n, match, "ann")
		w.TakeSeat(n, w.Seat(n, "bob"), "bob")
		if a := n.Call(context.Background(), "POST", "/v1/matches/"+match+"/kick", `{"player":"bob"}`,
			""); a.Code >= 300 {
			t.Fatalf("kick: %d %s", a.Code, a.Body)
		}
		time.Sleep(100 * time.Millisecond)
		if cat, bob := w.Seat(n, "cat"), w.Seat(n, "bob"); cat != match || bob == match {
			w.Fail("match %s kicked bob: he is sent to %s, cat to %s", match, bob, cat)
		}
	})
}

// The last player leaves while another is on their way: the match waits for as long as the seat is reserved.
func TestSimReservedSeatKeepsItsMatchAlive(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.EmptyAfter = 0 }
		n := w.First()
		match := w.Seat(n, "ann")
		ann := w.TakeSeat(n, match, "ann")
		if w.Seat(n, "bob") != match {
			t.Fatal("two matches")
		}
		ann.Client.Leave()
		if time.Sleep(25 * time.Second); n.Host.Get(match) == nil {
			w.Fail("the match has ended while a seat was reserved")
		}
		if time.Sleep(7 * time.Second); n.Host.Get(match) != nil {
			w.Fail("the match outlives the reservation")
		}
	})
}
