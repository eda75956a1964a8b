package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// seekers are players who look for a match again and again, in parties of one for matches of some.
type seekers struct {
	w       *simtest.World
	size    int
	end     time.Time
	holders *holders

	mu      sync.Mutex
	said    map[string]promise // by accepted ticket
	players map[string]map[string]bool
	counts  map[string]int
	slowest time.Duration // from the first request to an assignment
	last    time.Time     // when somebody was assigned last
	pause   time.Duration // the longest between two assignments
}

// promise is what somebody was told of a ticket.
type promise struct {
	match string  // "" until it is assigned
	lobby lobbyID // that said so

	denied bool // the same lobby has later answered that there is no such ticket
}

// lobbyID names one Raft group. The zero value means that it is not known.
type lobbyID struct{ generation, founder uint64 }

func lobbyOf(n *simtest.Node) lobbyID {
	s := n.Lobby.Status()
	return lobbyID{s.Generation, s.Founder}
}

// request calls a random node, and returns its lobby, unless that changed meanwhile.
func (s *seekers) request(rng *rand.Rand, method, uri, body, key string) (*httptest.ResponseRecorder, lobbyID) {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	n := s.w.AnyNode(rng)
	before := lobbyOf(n)
	a := n.Call(ctx, method, uri, body, key)
	if lobbyOf(n) != before {
		return a, lobbyID{}
	}
	return a, before
}

func (s *seekers) note(what string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts[what]++
}

// read returns the state of a ticket, or the status of an answer without one. After a recovery the lobby may
// lack a ticket while the nodes that hold it are missing; account checks how that ends.
func (s *seekers) read(rng *rand.Rand, id string) string {
	a, from := s.request(rng, "GET", "/v1/tickets/"+id+"?wait=1s", "", "")
	x := cluster.TicketInfo{State: fmt.Sprint(a.Code)}
	if a.Code != 404 && (a.Code != 200 || json.Unmarshal(a.Body.Bytes(), &x) != nil) {
		return x.State
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch was := s.said[id]; {
	case a.Code == 404 || x.State == "expired":
		s.counts["lost"]++
		was.denied = from != lobbyID{} && from == was.lobby
		s.said[id] = was
	case x.Assignment != nil:
		s.said[id] = promise{match: x.Assignment.Match, lobby: from}
		if s.players[x.Assignment.Match] == nil {
			s.players[x.Assignment.Match] = map[string]bool{}
		}
		s.players[x.Assignment.Match][id] = true
		if n := len(s.players[x.Assignment.Match]); n > s.size {
			s.w.Fail("%d players in match %s for %d", n, x.Assignment.Match, s.size)
		}
	}
	return x.State
}

// play has one player look for matches until the time is over.
func (s *seekers) play(rng *rand.Rand, player int) {
	// each time as somebody else, since who was just assigned a match gets no other
	for k := 0; time.Now().Before(s.end); k++ {
		body := fmt.Sprintf(`{"queue":"q","game":"ledger","size":%d,"players":[{"id":"p%d-%d"}]}`, s.size, player, k)
		began, id, key := time.Now(), "", fmt.Sprint("k", player, "-", k)
		s.holders.watch(lobby.TicketID("q", key, ""))
		for id == "" && time.Now().Before(s.end) {
			a, from := s.request(rng, "POST", "/v1/tickets", body, key)
			var x simtest.CreatedTicket
			if a.Code == 201 && json.Unmarshal(a.Body.Bytes(), &x) == nil {
				id = x.ID
				s.mu.Lock()
				s.said[id] = promise{lobby: from}
				s.mu.Unlock()
				continue
			}
			s.note(fmt.Sprint("add ", a.Code))
			time.Sleep(100 * time.Millisecond)
		}
		for state := ""; id != "" && state != "assigned" && time.Now().Before(s.end); {
			if state = s.read(rng, id); state == "404" || state == "expired" {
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

// account checks that every accepted ticket is still there, with the match that its player was told. A ticket or an
// assignment may be missing only if every node that held it was killed. A ticket may have another match only if another
// lobby has assigned it too.
func (s *seekers) account() {
	w := s.w
	w.Stopping.Wait()
	if !w.Eventually(simtest.LobbyBack, func() bool { return w.OneLobby() == nil }) {
		w.Fail("no lobby to account for the tickets: %v", w.OneLobby())
		return
	}
	s.holders.sample()
	n := lobbyOwner(w)
	for _, id := range slices.Sorted(maps.Keys(s.said)) {
		was := s.said[id]
		missing := ticketFact{id, was.match}
		x, err := n.Lobby.Ticket(context.Background(), id, 0)
		switch {
		case errors.Is(err, vocab.ErrTicket) || was.denied:
			missing.match = ""
		case err != nil || x.State == matchmaker.Expired:
			w.Fail("ticket %s: %+v, %v", id, x, err)
			continue
		case was.match == "" || x.Match == was.match:
			continue
		case x.Match != "" && was.lobby != lobbyOf(n):
			s.counts["assigned twice"]++
			continue
		}
		s.counts["gone"]++
		if excused, others := s.holders.allKilled(missing); !excused {
			w.Fail("%+v is gone, though %v held it and were not killed: %v %q, %v",
				missing, others, x.State, x.Match, err)
		}
	}
}

// intact reports whether no ticket was ever missing or changed.
func (s *seekers) intact() bool {
	return s.counts["lost"]+s.counts["gone"]+s.counts["assigned twice"] == 0
}

// seek lets players look for matches while f runs, and then accounts for their tickets.
func seek(w *simtest.World, players, size int, d time.Duration, f func()) *seekers {
	s := &seekers{w: w, size: size, last: time.Now(), end: time.Now().Add(d), holders: watchHolders(w),
		said: map[string]promise{}, players: map[string]map[string]bool{}, counts: map[string]int{}}
	var all sync.WaitGroup
	for p := range players {
		rng := w.Fork()
		all.Go(func() { s.play(rng, p) })
	}
	all.Go(f) // last: it draws from the world's numbers too
	all.Wait()
	s.pause = max(s.pause, time.Since(s.last))
	s.account()
	return s
}

// ticketShare is how many seeds make one of each simulation of tickets: together they take as long as all others.
const ticketShare = 3

// someVoters returns some voters that no fault has hit yet, at random, but never all nodes.
func someVoters(w *simtest.World, hit map[*simtest.Node]bool) (nodes []*simtest.Node) {
	alive := w.Alive()
	for _, n := range alive {
		if !hit[n] && slices.Contains(n.Lobby.Status().Voters, n.ID) {
			nodes = append(nodes, n)
		}
	}
	w.Rand.Shuffle(len(nodes), reflect.Swapper(nodes))
	most := len(nodes)
	if len(hit) == 0 && w.Rand.IntN(8) > 0 { // the first fault usually leaves a voter for the second
		most--
	}
	return nodes[:min(1+w.Rand.IntN(len(nodes)+1), most, len(alive)-1)]
}

// twoFaults hits some voters, and hits some of the others while the lobby recovers from that. It then mends both.
func twoFaults(w *simtest.World) string {
	sleepUpTo := func(limits ...time.Duration) {
		time.Sleep(time.Duration(w.Rand.Int64N(int64(limits[w.Rand.IntN(len(limits))]))))
	}
	size, hit := len(w.Alive()), map[*simtest.Node]bool{}
	var story, parted []string
	add := func() *simtest.Node {
		n := w.Add()
		if parted != nil {
			w.Partition(parted...) // or the new host would be on its own
		}
		return n
	}
	for _, kinds := range [][]string{
		{"kill", "lose", "pause", "part", "part", "stop"}, {"stop", "stop", "replace", "replace", "kill", "pause"},
	} {
		for range w.Rand.IntN(3) {
			add()
		}
		sleepUpTo(100*time.Millisecond, 2*time.Second)
		kind, victims, grace := kinds[w.Rand.IntN(len(kinds))], someVoters(w, hit), 30*time.Second
		if kind == "replace" { // all that are left of the old nodes, and so quickly that no recovery comes in between
			victims = slices.DeleteFunc(w.Alive(), func(n *simtest.Node) bool { return hit[n] })
			next := add()
			if kind = "stop"; w.Eventually(10*time.Second, func() bool {
				return !slices.ContainsFunc(victims, func(n *simtest.Node) bool { return !n.Peers.Linked(next.ID) })
			}) {
				grace = 5 * time.Second
			}
		}
		for _, n := range victims {
			hit[n], story = true, append(story, kind+" "+n.Name)
			switch kind {
			case "part":
				parted = append(parted, n.ID)
				w.Partition(parted...)
			case "kill":
				w.Kill(n)
			case "lose":
				w.LoseHost(n)
			case "pause":
				w.Pause(n, true)
			case "stop":
				w.Stop(n, grace)
			}
		}
		sleepUpTo(100*time.Millisecond, 2*time.Second, 20*time.Second)
	}
	w.Net.Heal()
	for _, n := range w.Alive() {
		w.Pause(n, false)
	}
	for len(w.Alive()) < size {
		w.Add()
	}
	if !w.Eventually(20*time.Second, func() bool { return w.OneLobby() == nil }) { // most hosts are lost
		story = append(story, "remove dead nodes")
		if _, err := w.Alive()[0].Lobby.RemoveDead(context.Background()); err != nil {
			w.Fail("remove dead nodes: %v", err)
		}
	}
	return strings.Join(story, ", ")
}

// TestSimTicketsTwoFaults: every ticket is accounted for after a second fault during the recovery from a first.
func TestSimTicketsTwoFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Share(t, 2, ticketShare, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.EmptyAfter = 5 * time.Second } // nobody plays them
		w.Grow(3 + w.Rand.IntN(3))
		byRole(w)
		var story string
		s := seek(w, 3, 2, 30*time.Second, func() { story = twoFaults(w) })
		t.Log(s.counts, story)
	})
}

// TestSimTickets: whatever breaks, every ticket is accounted for, and no match gets more players than it is for.
func TestSimTickets(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Share(t, 2, ticketShare, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.EmptyAfter = 5 * time.Second } // nobody plays them
		if w.Seed%2 == 0 {
			w.Plans = []simtest.Fault{massacre}
		}
		w.Grow(5)
		s := seek(w, 6, 2, 50*time.Second, func() { w.Chaos(40 * time.Second) })
		if s.counts["assigned"] == 0 {
			w.Fail("nobody has got a match: %v", s.counts)
		}
		t.Log(s.counts, "slowest", s.slowest, "pause", s.pause, "last", s.last.Sub(w.Began))
	})
}

// TestSimTicketsKept: one fault at a time, of any kind, loses and changes no ticket.
func TestSimTicketsKept(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Share(t, 1, ticketShare, func(w *simtest.World) {
		w.Grow(5)
		var names []string
		s := seek(w, 6, 2, 35*time.Second, func() {
			for end := time.Now().Add(20 * time.Second); time.Now().Before(end); {
				f := simtest.Faults[w.Rand.IntN(len(simtest.Faults))]
				if mend := f.Do(w); mend != nil {
					names = append(names, f.Name)
					time.Sleep(time.Duration(w.Rand.Int64N(int64(4 * time.Second))))
					mend()
					if !w.Eventually(simtest.LobbyBack, func() bool {
						return w.OneLobby() == nil &&
							w.Agree() == nil
					}) {
						w.Fail("after %s: %v, %v", f.Name, w.OneLobby(), w.Agree())
					}
					time.Sleep(time.Second)
				}
			}
		})
		if !s.intact() || s.counts["assigned"] < 100 {
			w.Fail("%v", s.counts)
		}
		t.Log(s.counts, "slowest", s.slowest, names)
	})
}

// The node that decides is killed twice within 8 s while another joins: no ticket is lost or changed, and nobody waits
// for long.
func TestSimTicketsThroughTwoKills(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Share(t, 1, ticketShare, func(w *simtest.World) {
		w.Grow(3)
		s := seek(w, 12, 4, 25*time.Second, func() {
			time.Sleep(5 * time.Second)
			w.Kill(lobbyOwner(w))
			time.Sleep(2 * time.Second)
			w.Add()
			time.Sleep(5 * time.Second)
			if n := lobbyOwner(w); n != nil {
				w.Kill(n)
			} else {
				w.Fail("no lobby 7 s after the first death")
			}
		})
		if !s.intact() || s.slowest > 3*time.Second || s.counts["assigned"] < 100 {
			w.Fail("%v, the slowest after %v", s.counts, s.slowest)
		}
		t.Log(s.counts, "slowest", s.slowest)
	})
}
