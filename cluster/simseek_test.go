package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"
)

// seekers are players who look for a match again and again, in parties of one for matches of some.
type seekers struct {
	w    *simWorld
	size int
	end  time.Time

	mu      sync.Mutex
	said    map[string]string // by ticket: its match, as somebody was told
	players map[string]map[string]bool
	counts  map[string]int
	slowest time.Duration // from the first request to an assignment
	last    time.Time     // when somebody was assigned last
	pause   time.Duration // the longest between two assignments
}

func (s *seekers) note(what string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts[what]++
}

// broken notes a broken promise, which only a recovery excuses.
func (s *seekers) broken(format string, args ...any) {
	if !s.w.recovered() {
		s.w.fail(format, args...)
	}
}

// read returns the state of a ticket, or the status of an answer without one, and checks that nothing that was said has changed.
func (s *seekers) read(rng *rand.Rand, id string) string {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	a := s.w.anyNode(rng).call(ctx, "GET", "/v1/tickets/"+id+"?wait=1s", "", "")
	var x TicketInfo
	if a.Code != 200 || json.Unmarshal(a.Body.Bytes(), &x) != nil {
		return fmt.Sprint(a.Code)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	was := s.said[id]
	switch {
	case x.Assignment == nil && was != "":
		s.counts["changed"]++
		s.broken("ticket %s went back to %s", id, x.State)
	case x.Assignment != nil && was != "" && was != x.Assignment.Match:
		s.counts["changed"]++
		s.broken("ticket %s in match %s, then in %s", id, was, x.Assignment.Match)
	case x.Assignment != nil && was == "":
		s.said[id] = x.Assignment.Match
		if s.players[x.Assignment.Match] == nil {
			s.players[x.Assignment.Match] = map[string]bool{}
		}
		s.players[x.Assignment.Match][id] = true
		if n := len(s.players[x.Assignment.Match]); n > s.size {
			s.w.fail("%d players in match %s for %d", n, x.Assignment.Match, s.size)
		}
	}
	return x.State
}

// play has one player look for matches until the time is over.
func (s *seekers) play(rng *rand.Rand, player int) {
	for k := 0; time.Now().Before(s.end); k++ { // each time as somebody else, since who was just assigned a match gets no other
		body := fmt.Sprintf(`{"queue":"q","game":"ledger","size":%d,"players":[{"id":"p%d-%d"}]}`, s.size, player, k)
		began, id, accepted := time.Now(), "", time.Time{}
		for id == "" && time.Now().Before(s.end) {
			ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
			a := s.w.anyNode(rng).call(ctx, "POST", "/v1/tickets", body, fmt.Sprint("k", player, "-", k))
			cancel()
			var x createdTicket
			if a.Code == 201 && json.Unmarshal(a.Body.Bytes(), &x) == nil {
				id, accepted = x.ID, time.Now()
				continue
			}
			s.note(fmt.Sprint("add ", a.Code))
			time.Sleep(100 * time.Millisecond)
		}
		for state := ""; id != "" && state != "assigned" && time.Now().Before(s.end); {
			if state = s.read(rng, id); state == "404" || state == "expired" {
				s.note("lost")
				s.broken("ticket %s, accepted at %v, is %s", id, accepted.Sub(s.w.start), state)
				break
			}
			if state != "assigned" {
				time.Sleep(50 * time.Millisecond)
				continue
			}
			s.note("assigned")
			s.mu.Lock()
			s.slowest = max(s.slowest, time.Since(began))
			s.pause, s.last = max(s.pause, time.Since(s.last)), time.Now()
			s.mu.Unlock()
		}
	}
}

// seek lets players look for matches while f runs.
func (w *simWorld) seek(players, size int, d time.Duration, f func()) *seekers {
	s := &seekers{w: w, size: size, last: time.Now(), end: time.Now().Add(d), said: map[string]string{}, players: map[string]map[string]bool{}, counts: map[string]int{}}
	var all sync.WaitGroup
	for p := range players {
		rng := w.fork()
		all.Go(func() { s.play(rng, p) })
	}
	all.Go(f) // last: it draws from the world's numbers too
	all.Wait()
	s.pause = max(s.pause, time.Since(s.last))
	return s
}

// ticketShare is how many seeds make one of each simulation of tickets: together they take as long as all others.
const ticketShare = 3

// TestSimTickets: what was said of a ticket stays so, whatever breaks, and no match gets more players than it is for.
func TestSimTickets(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	share(t, 2, ticketShare, func(w *simWorld) {
		w.change = func(c *Config) { c.EmptyAfter = 5 * time.Second } // nobody plays them
		if w.seed%2 == 0 {
			w.plans = []simFault{massacre}
		}
		w.grow(5)
		s := w.seek(6, 2, 50*time.Second, func() { w.chaos(40 * time.Second) })
		if s.counts["assigned"] == 0 {
			w.fail("nobody has got a match: %v", s.counts)
		}
		t.Log(s.counts, "slowest", s.slowest, "pause", s.pause, "last", s.last.Sub(w.start))
	})
}

// TestSimTicketsKept: one fault at a time, of any kind, loses and changes no ticket.
func TestSimTicketsKept(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	share(t, 1, ticketShare, func(w *simWorld) {
		w.grow(5)
		var names []string
		s := w.seek(6, 2, 35*time.Second, func() {
			for end := time.Now().Add(20 * time.Second); time.Now().Before(end); {
				f := simFaults[w.rng.IntN(len(simFaults))]
				if mend := f.do(w); mend != nil {
					names = append(names, f.name)
					time.Sleep(time.Duration(w.rng.Int64N(int64(4 * time.Second))))
					mend()
					if !w.eventually(lobbyBack, func() bool { return w.oneLobby() == nil && w.agree() == nil }) {
						w.fail("after %s: %v, %v", f.name, w.oneLobby(), w.agree())
					}
					time.Sleep(time.Second)
				}
			}
		})
		if s.counts["lost"]+s.counts["changed"] > 0 || s.counts["assigned"] < 100 {
			w.fail("%v", s.counts)
		}
		t.Log(s.counts, "slowest", s.slowest, names)
	})
}

// The node that decides is killed twice within 8 s while another joins: no ticket is lost or changed, and nobody waits for long.
func TestSimTicketsThroughTwoKills(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	share(t, 1, ticketShare, func(w *simWorld) {
		w.grow(3)
		s := w.seek(12, 4, 25*time.Second, func() {
			time.Sleep(5 * time.Second)
			w.kill(w.lobbyOwner())
			time.Sleep(2 * time.Second)
			w.add()
			time.Sleep(5 * time.Second)
			if n := w.lobbyOwner(); n != nil {
				w.kill(n)
			} else {
				w.fail("no lobby 7 s after the first death")
			}
		})
		if s.counts["lost"]+s.counts["changed"] > 0 || s.slowest > 3*time.Second || s.counts["assigned"] < 100 {
			w.fail("%v, the slowest after %v", s.counts, s.slowest)
		}
		t.Log(s.counts, "slowest", s.slowest)
	})
}
