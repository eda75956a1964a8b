package sim

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/lobbylog"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// Ten times as many players come as the nodes can serve, and most of them give up without a word.
func TestSimLineIsFair(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	alone := way{"/v1/rooms", object{"seats": 1}} // a room for two would keep a seat for a friend who never comes
	for name, ways := range map[string][]way{
		"tickets": {byQueue("duel")}, "quickplay": {byQuickplay}, "mixed": {byQueue("duel"), byQuickplay, alone},
	} {
		for _, kill := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " kill ", kill), func(t *testing.T) {
				simtest.Share(t, 1, 10, func(w *simtest.World) { rush(w, ways, kill) })
			})
		}
	}
}

func rush(w *simtest.World, ways []way, kill bool) {
	const players = 1000
	c := newCrowd(w, 100, func(c *cluster.Config) { c.MaxPlayers = 4 })
	w.Grow(3)
	time.Sleep(5 * time.Second)
	c.current = w.Seed%2 == 1
	c.life = 12 * time.Second // so one player a second can be served
	for i := range players {
		if i < 12 { // the first matches do not all end together
			time.Sleep(900 * time.Millisecond)
		}
		if kill && i == players*6/10 {
			w.Kill(lobbyOwner(w))
			w.Add()
		}
		c.send(fmt.Sprint("g", i), ways[w.Rand.IntN(len(ways))], time.Duration(20+w.Rand.IntN(40))*time.Second)
		time.Sleep(100 * time.Millisecond)
	}
	served, passing := c.order()
	good, estimates := c.goodEstimates(time.Now().Add(-time.Minute)) // before, hardly anybody has given up yet
	w.T.Logf("%d served, of whom %d passed somebody; %d of %d estimates were good", served, passing, good, estimates)
	least := 90 // of 112 at best
	if kill {
		least = 80 // the change of leader leaves room unused for some seconds
	}
	if served < least || 100*passing > served {
		w.Fail("want %d served, and at most 1%% passing", least)
	}
	if !kill && 5*good <= 4*estimates { // a new leader has given too few to judge
		w.Fail("want more than 80%% of the estimates good")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !kill && c.rises > 0 {
		w.Fail("positions rose %d times", c.rises)
	}
	if n := strings.Count(w.Log.String(), "wait in line"); n == 0 || n > 2 {
		w.Fail("the line was logged %d times", n)
	}
}

// A long line stands still, and then large nodes are added. The limit of the calls is a twentieth of what it costs here
// to pass each poll on to the leader.
func TestSimLongLineCostsLittleAndKeepsItsOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, by := range map[string]way{"tickets": byQueue("duel"), "quickplay": byQuickplay} {
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, 1, func(w *simtest.World) {
				const players = 300
				matches := 1
				c := newCrowd(w, 1, func(c *cluster.Config) { c.MaxMatches = matches })
				c.current = true
				w.Grow(3)
				time.Sleep(5 * time.Second)
				c.fill("{}")
				_, idle := c.leaderTraffic(5 * time.Second)
				for i := range players {
					c.send(fmt.Sprint("g", i), by, time.Hour)
					time.Sleep(80 * time.Millisecond)
				}
				time.Sleep(5 * time.Second)
				calls, bytes := c.leaderTraffic(20 * time.Second)
				t.Logf("%.3f calls and %.0f bytes a second for each player", calls/players, (bytes-idle)/players)
				if calls/players > 0.045 {
					w.Fail("want at most 0.045")
				}
				if list := c.problems(); strings.Count(fmt.Sprint(list), "wait in line: 300") != 1 {
					w.Fail("problems: %q", list)
				}
				for _, n := range w.Alive() {
					if got := n.Lobby.Waiting(); got != players {
						w.Fail("%s knows of %d waiting players", n.Name, got)
					}
				}
				if got := c.see(c.fans[players-1]).last; got.Position != players || got.Rest == 0 {
					w.Fail("the last is told %+v", got)
				}
				matches = players
				w.Add()
				w.Add() // for the standbys
				time.Sleep(25 * time.Second)
				served, passing := c.order()
				c.mu.Lock()
				defer c.mu.Unlock()
				if served < players || passing > 0 || c.silence > 25*time.Second {
					w.Fail("%d served, %d have passed somebody; a position was not renewed for %v", served, passing,
						c.silence)
				}
			})
		})
	}
}

func TestSimLineKeepsPlaces(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, nil)
		w.Grow(3)
		time.Sleep(5 * time.Second)
		seat, _ := c.once("seated", byQuickplay, ""), c.once("opponent", byQuickplay, "")
		w.TakeSeat(w.Alive()[0], seat.Match, "seated")
		w.TakeSeat(w.Alive()[0], seat.Match, "opponent")
		match := c.fill("{}")[0]
		var fans []*fan
		for i, by := range []way{byRoom, byRoom, byName("town"), byQueue("duel"), byQueue("duel"), byQuickplay} {
			fans = append(fans, c.send(fmt.Sprint("g", i), by, time.Hour))
			time.Sleep(3 * time.Second)
		}
		friend := c.send("friend", byName("town"), time.Hour)
		fans[0].Cancel()
		fans[1].Cancel()
		time.Sleep(10 * time.Second)
		fans[1] = c.send("g1", byRoom, time.Hour) // a reload
		time.Sleep(30 * time.Second)              // beyond the timeout of the tickets
		for i, f := range fans[1:] {              // the others have advanced during the reload, and do not fall back
			if got := c.see(f).last; got.Position != max(1, i) || got.Estimate != 0 {
				w.Fail("%s is told %+v", f.ID, got)
			}
		}
		if got := c.once("seated", byQuickplay, "?line=new"); got.Match != seat.Match {
			w.Fail("a player who returns is told %+v", got)
		}
		proof := "?line=" + c.see(fans[1]).last.Token
		if got := c.once("stranger", byRoom, proof); got.Position != 7 {
			w.Fail("with the place of another: %+v", got)
		}
		for _, f := range []*fan{fans[1], fans[2], fans[3], fans[5]} {
			c.end(match)
			for range 10 {
				for _, by := range []way{byQuickplay, byRoom, byName("village")} {
					got := c.once("released", by, "")
					if f != fans[5] && (got.Status != 503 || got.retryAfter == "" || got.Line != nil) {
						w.Fail("a client that cannot wait gets %+v from %s", got, by.path)
					}
				}
				time.Sleep(300 * time.Millisecond)
			}
			match = c.served(f)
			if f == fans[1] && c.once("g1", byRoom, proof).Position < 5 {
				w.Fail("a place was used twice")
			}
			if f == fans[2] && c.served(friend) != match {
				w.Fail("friends are in two towns")
			}
		}
	})
}

func TestSimLinePassesWhatCannotStart(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		var broken atomic.Bool
		c := newCrowd(w, 1, func(c *cluster.Config) {
			sound := c.Games[0]
			sound.Name, c.MaxPlayers = "sound", 4
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				if broken.Load() {
					return nil, errors.New("no spawn point")
				}
				return sound.New(s)
			}
			c.Games = append(c.Games, sound)
		})
		w.Grow(1)
		broken.Store(true)
		began, got := time.Now(), c.once("first", byQuickplay, "?line=new")
		if !strings.HasSuffix(got.Type, "start-failed") || strings.Contains(got.Detail, "spawn") ||
			time.Since(began) > 3*time.Second {
			w.Fail("after %v: %+v", time.Since(began), got)
		}
		match := c.fill(`{"game":"sound"}`)[0]
		ann, _ := c.send("ann", byQueue("duel"), time.Hour), c.send("bob", byQueue("duel"), time.Hour)
		for i := range 6 { // more than the node takes
			c.send(fmt.Sprint("large", i), byQueue("six"), time.Hour)
		}
		time.Sleep(5 * time.Second)
		last := c.send("last", way{"/v1/rooms", object{"game": "sound"}}, time.Hour)
		time.Sleep(5 * time.Second)
		c.end(match)
		c.end(c.served(last))
		if !w.Eventually(10*time.Second, func() bool { return c.see(ann).last.Reason == "start_failed" }) {
			w.Fail("a ticket says %+v", c.see(ann).last)
		}
	})
}

func TestSimLineAsksOnlyWithRoom(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, nil)
		w.Grow(1)
		match, by := c.fill("{}")[0], way{"/v1/queue", object{"queue": "check", "can_accept": true}}
		ann, bob := c.once("ann", by, "").Ticket, c.once("bob", by, "").Ticket
		poll := func() reply {
			c.ask(w.T.Context(), w.Alive()[0], "bob", "GET", "/v1/queue/"+bob, nil)
			return c.ask(w.T.Context(), w.Alive()[0], "ann", "GET", "/v1/queue/"+ann+"?wait=3s", nil)
		}
		for range 3 {
			if got := poll(); got.Reason != "capacity" {
				w.Fail("without room: %+v", got)
			}
		}
		next := c.send("next", byRoom, time.Hour)
		c.end(match)
		got := poll()
		time.Sleep(4 * time.Second)
		if got.State != "accepting" || c.see(next).match != "" {
			w.Fail("with room: %+v, and the next in line is in %q", got, c.see(next).match)
		}
		time.Sleep(3 * time.Second)
		if c.see(next).match == "" {
			w.Fail("the room of a lapsed check is not released")
		}
	})
}

func TestSimLineWakesWorlds(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, func(c *cluster.Config) {
			world := c.Games[0]
			world.Name, world.Worlds = "world", true
			c.Games, c.Gossip, c.Link, c.Data, c.Durable = append(c.Games, world), "", "", t.TempDir(), true
		})
		w.Grow(1)
		match := c.fill("{}")[0]
		f := c.send("ann", way{"/v1/enter", object{"game": "world", "match_name": "farm"}}, time.Hour)
		time.Sleep(30 * time.Second)
		if got := c.see(f).last; got.Position != 1 {
			w.Fail("in line for a world: %+v", got)
		}
		c.end(match)
		c.served(f)
	})
}

func TestSimLineOfOneRegion(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 2, nil)
		w.GrowContinents(1, nil)
		in := func(region string) way { return way{"/v1/rooms", object{"latency_ms": object{region: 0}}} }
		match := c.fill(`{"region":"asia"}`)[0]
		f := c.send("ann", in("Asia"), time.Hour)
		time.Sleep(5 * time.Second)
		if got := c.see(f).last; got.Region != "asia" || !strings.Contains(got.Detail, "asia") {
			w.Fail("in line for asia: %+v", got)
		}
		for _, region := range []string{"eu", "asai"} {
			if got := c.once("bob", in(region), ""); got.Match == "" {
				w.Fail("a room in %s: %+v", region, got)
			}
		}
		text := fmt.Sprint(c.problems())
		if strings.Count(text, "asia are full") != 1 || !strings.Contains(text, "asai") {
			w.Fail("problems: %s", text)
		}
		c.end(match)
		c.served(f)
	})
}

func TestSimLineDrainsAnEndlessMatch(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, func(c *cluster.Config) { c.Games[0].Seats = 8 })
		w.Grow(1)
		match := c.once("first", byQuickplay, "").Match
		w.TakeSeat(w.Alive()[0], match, "first")
		host := c.send("host", byRoom, time.Hour)
		for _, want := range []string{match, ""} {
			time.Sleep(20 * time.Second)
			if got := c.once("for-"+want, byQuickplay, ""); got.Match != want {
				w.Fail("quickplay behind a room: %+v, want the match %q", got, want)
			}
		}
		c.end(match)
		c.served(host)
	})
}

func TestSimLineForARunningMatch(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 10, func(c *cluster.Config) { c.Games[0].Seats, c.MaxPlayers = 8, 2 })
		w.Grow(1)
		town, room := c.once("first", byName("town"), "").Match, c.once("host", byRoom, "").Match
		w.TakeSeat(w.Alive()[0], town, "first")
		ann := c.send("ann", byName("town"), time.Hour)
		time.Sleep(3 * time.Second)
		bob := c.send("bob", byName("town"), time.Hour)
		time.Sleep(3 * time.Second)
		if got := c.once("first", byName("town"), "?line=new"); got.Match != town || c.see(bob).last.Position != 2 {
			w.Fail("one who returns gets %+v, and the second in line %+v", got, c.see(bob).last)
		}
		if n := w.Alive()[0].Lobby.Waiting(); n != 0 {
			w.Fail("%d players count as demand that no further node could meet", n)
		}
		c.end(room)
		if got := c.once("released", byName("town"), ""); got.Match != "" || c.served(ann) != town {
			w.Fail("the line was passed: %+v", got)
		}
	})
}

func TestSimLineGoesOnBesideASlowRegion(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		const players = 10
		var slow atomic.Bool
		c := newCrowd(w, players, func(c *cluster.Config) {
			start, region := c.Games[0].New, c.Region
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				if region == "asia" && slow.Load() {
					time.Sleep(time.Second)
				}
				return start(s)
			}
		})
		w.GrowContinents(1, nil)
		in := func(region string) way { return way{"/v1/rooms", object{"latency_ms": object{region: 0}}} }
		asia, eu := c.fill(`{"region":"asia"}`), c.fill(`{"region":"eu"}`)
		var last *fan
		for i := range players {
			last = c.send(fmt.Sprint("g", i), in("asia"), time.Hour)
			time.Sleep(3 * time.Second)
		}
		ann := c.send("ann", in("eu"), time.Hour)
		time.Sleep(3 * time.Second)
		slow.Store(true)
		for _, match := range asia {
			c.end(match)
		}
		c.served(c.fans[0])
		c.end(eu[0])
		freed := time.Now()
		c.served(ann)
		took := c.see(ann).ended.Sub(freed)
		w.T.Logf("eu was served after %v", took)
		if took > 4500*time.Millisecond { // it takes up to about 3 s without a slow region
			w.Fail("eu has waited for asia")
		}
		if got := c.once("released", in("asia"), ""); got.Match != "" {
			w.Fail("the slow line was passed: %+v", got)
		}
		time.Sleep(20 * time.Second)
		c.served(last)
	})
}

func TestSimLineSavesSeatsForALargeMatch(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 100, func(c *cluster.Config) { c.MaxPlayers = 6 })
		c.life = 8 * time.Second
		w.Grow(1)
		var large *fan
		for i := range 40 {
			c.send(fmt.Sprint("g", i), []way{byQueue("duel"), byQuickplay}[i/2%2], time.Hour)
			for k := 0; i == 10 && k < 6; k++ {
				large = c.send(fmt.Sprint("large", k), byQueue("six"), time.Hour)
			}
			time.Sleep(700 * time.Millisecond)
		}
		c.served(large)
	})
}

func TestSimLineGivesABackendItsTurn(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, x := range map[string]struct{ key, body string }{
		"plain": {"", "{}"}, "key": {"k", "{}"}, "name": {"", `{"name":"town"}`},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 1, func(w *simtest.World) {
				c := newCrowd(w, 1, nil)
				w.Grow(3)
				time.Sleep(5 * time.Second)
				matches := c.fill("{}")
				create := func(tries int) bool {
					for range tries {
						got := w.AnyNode(w.Rand).Call(w.T.Context(), "POST", "/v1/matches", x.body, x.key)
						if got.Code/100 == 2 {
							return true
						}
						if got.Code != 503 || got.Header().Get("Retry-After") != "1" {
							w.Fail("the backend gets %d %s", got.Code, got.Body)
						}
						time.Sleep(time.Second)
					}
					return false
				}
				before := c.send("before", byRoom, time.Hour)
				time.Sleep(5 * time.Second)
				create(2)
				after := c.send("after", byRoom, time.Hour)
				create(2)
				c.end(matches[0])
				if create(3) || c.see(before).match == "" {
					w.Fail("the backend has passed the line")
				}
				c.end(matches[1])
				if !create(3) || c.see(after).match != "" {
					w.Fail("the backend was passed")
				}
				if name != "plain" && !create(1) {
					w.Fail("the backend waits for a match that exists")
				}
				c.end(matches[2])
				c.served(after)
			})
		})
	}
}

func TestSimLineIsOneProblem(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, nil)
		w.Grow(3)
		time.Sleep(5 * time.Second)
		c.fill("{}")
		for _, n := range w.Alive() {
			c.ask(w.T.Context(), n, "released", "POST", "/v1/quickplay", nil)
			c.ask(w.T.Context(), n, "bot", "POST", "/v1/quickplay", object{"bot": true})
		}
		if list := c.problems(); len(list) != 1 || !strings.Contains(list[0], "minutes: 3 (") {
			w.Fail("after three players were refused: %q", list)
		}
		c.send("ann", byQuickplay, time.Hour)
		time.Sleep(5 * time.Second)
		if list := c.problems(); len(list) != 1 || !strings.Contains(list[0], "wait in line: 1") {
			w.Fail("with a line: %q", list)
		}
	})
}

// A proxy drops the response that names a new room, so its creator asks again.
func TestSimLineGivesBackThePlaceOfARoomThatNobodyHasEntered(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		c := newCrowd(w, 1, func(c *cluster.Config) { c.EmptyAfter = 5 * time.Second })
		w.Grow(1)
		for _, id := range []string{"host", "first", "second", "third"} {
			time.Sleep(3 * time.Second)
			c.send(id, byRoom, time.Hour)
		}
		await := func(f *fan) {
			c.Eventually(5*time.Minute, func() bool { return c.see(f).match != "" })
			c.served(f)
		}
		await(c.fans[1])
		await(c.send("first", byRoom, time.Hour))
		if c.see(c.fans[3]).match != "" {
			w.Fail("the first in line was served after the third")
		}
	})
}

func TestSimLineIsMarkedAsSoonAsSomebodyWaits(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		data := w.T.TempDir()
		c := newCrowd(w, 1, func(c *cluster.Config) { c.Data = data })
		w.Grow(1)
		time.Sleep(5 * time.Second)
		c.fill("{}")
		if got := c.once("first", byRoom, "?line=new"); got.Position != 1 {
			w.Fail("the first is told %+v", got)
		}
		time.Sleep(time.Millisecond)
		if _, set := lobbylog.NewLineMark(data, nil).Age(); !set {
			w.Fail("a restart would forget the line")
		}
	})
}
