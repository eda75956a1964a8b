package cluster

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/netcode/token"
)

func (w *simWorld) seat(n *simNode, player string) string {
	match, err := n.players.Seat(context.Background(), n.cfg.Games[0], player)
	if err != nil {
		w.fail("no seat for %s: %v", player, err)
	}
	return match
}

// takeSeat lets a player enter a match through a node, and waits until they are in it.
func (w *simWorld) takeSeat(n *simNode, match, player string) *simPlayer {
	signed, err := w.keys.SignPlayer(token.Player{Match: match, ID: player, Expiry: time.Now().Add(time.Hour)})
	if err != nil {
		w.t.Fatal(err)
	}
	w.enter(&simMatch{id: match}, player, n.url(), signed)
	time.Sleep(time.Second)
	return w.players[len(w.players)-1]
}

// Reservations count for their whole time, whatever happens between two waves of players.
func TestQuickplayNeverOverbooks(t *testing.T) {
	for name, c := range map[string]struct {
		nodes   int
		between func(w *simWorld)
	}{
		"idle":          {1, func(*simWorld) { time.Sleep(9 * time.Second) }},
		"nodes join":    {1, func(w *simWorld) { w.grow(2) }},
		"leader killed": {3, func(w *simWorld) { w.kill(w.lobbyOwner()) }},
		"leader stops":  {3, func(w *simWorld) { w.stop(w.lobbyOwner(), 30*time.Second) }},
		"owner killed": {3, func(w *simWorld) {
			for _, n := range w.alive() {
				if n.Node.host.Count() > 0 {
					w.kill(n)
					return
				}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			seeds(t, 1, func(w *simWorld) {
				w.grow(c.nodes)
				var mu sync.Mutex
				seats := map[string]int{}
				for wave := range 2 {
					var all sync.WaitGroup
					for i := range 12 {
						n := w.alive()[i%len(w.alive())]
						all.Go(func() {
							match := w.seat(n, fmt.Sprint("p", wave, "-", i))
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
						w.fail("reservations in matches of 16: %v", seats)
					}
				}
			})
		})
	}
}

func TestQuickplayTwiceAtOnceIsOneSeat(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		w.grow(3)
		matches := make([]string, 48)
		var all sync.WaitGroup
		for i := range matches {
			all.Go(func() { matches[i] = w.seat(w.nodes[i%3], fmt.Sprint("p", i/3)) })
		}
		all.Wait()
		for _, m := range matches {
			if m != matches[0] {
				t.Fatalf("16 players who ask three times each are in several matches of 16: %v", matches)
			}
		}
	})
}

func TestQuickplayAvoidsAMatchThatKickedThePlayer(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		w.grow(2)
		n := w.nodes[0]
		match := w.seat(n, "ann")
		w.takeSeat(n, match, "ann")
		w.takeSeat(n, w.seat(n, "bob"), "bob")
		if a := n.call(context.Background(), "POST", "/v1/matches/"+match+"/kick", `{"player":"bob"}`, ""); a.Code >= 300 {
			t.Fatalf("kick: %d %s", a.Code, a.Body)
		}
		time.Sleep(100 * time.Millisecond)
		if cat, bob := w.seat(n, "cat"), w.seat(n, "bob"); cat != match || bob == match {
			w.fail("match %s kicked bob: he is sent to %s, cat to %s", match, bob, cat)
		}
	})
}

// The last player leaves while another is on their way: the match waits for as long as the seat is reserved.
func TestReservedSeatKeepsItsMatchAlive(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		w.change = func(c *Config) { c.EmptyAfter = 0 }
		n := w.add()
		match := w.seat(n, "ann")
		ann := w.takeSeat(n, match, "ann")
		if w.seat(n, "bob") != match {
			t.Fatal("two matches")
		}
		ann.client.Leave()
		if time.Sleep(25 * time.Second); n.Node.host.Get(match) == nil {
			w.fail("the match has ended while a seat was reserved")
		}
		if time.Sleep(7 * time.Second); n.Node.host.Get(match) != nil {
			w.fail("the match outlives the reservation")
		}
	})
}
