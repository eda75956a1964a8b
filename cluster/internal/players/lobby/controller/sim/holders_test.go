package sim

import (
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// holders records which nodes have had a ticket in their copy of the lobby, and which have had its assignment.
type holders struct {
	w *simtest.World

	mu      sync.Mutex
	tickets []string
	nodes   map[ticketFact]map[*simtest.Node]bool
	ended   map[*simtest.Node]bool // their last state is recorded
}

// ticketFact says that a ticket was accepted, or with a match that it was assigned.
type ticketFact struct{ ticket, match string }

// watchHolders looks at all nodes twice a second, until the test ends.
func watchHolders(w *simtest.World) *holders {
	h := &holders{w: w, nodes: map[ticketFact]map[*simtest.Node]bool{}, ended: map[*simtest.Node]bool{}}
	go func() {
		for w.T.Context().Err() == nil {
			h.sample()
			select {
			case <-w.T.Context().Done():
			case <-time.After(500 * time.Millisecond):
			}
		}
	}()
	return h
}

// watch adds a ticket. Call it before the ticket is requested.
func (h *holders) watch(id string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.tickets = append(h.tickets, id)
}

// known returns all nodes that were ever started, and which of them were killed.
func (h *holders) known() (killed map[*simtest.Node]bool) {
	h.w.Mu.Lock()
	defer h.w.Mu.Unlock()
	killed = map[*simtest.Node]bool{}
	for _, n := range h.w.Nodes {
		killed[n] = n.Dead
	}
	return killed
}

func (h *holders) sample() {
	h.mu.Lock()
	defer h.mu.Unlock()
	var stopped []*simtest.Node
	running := map[*simtest.Node]bool{} // at the previous sample
	for n, killed := range h.known() {
		if h.ended[n] {
			continue
		}
		running[n] = true
		if h.ended[n] = n.Peers.Life().Err() != nil || n.Lobby.Status().Left; h.ended[n] && !killed {
			stopped = append(stopped, n)
		}
		var s lobby.State
		if err := s.Restore(n.Lobby.Snapshot()); err != nil {
			h.w.Fail("the lobby of %s: %v", n.Name, err)
		}
		for _, id := range h.tickets {
			if x := s.Ticket(id); x != nil {
				h.note(ticketFact{id, ""}, n)
				h.note(ticketFact{id, x.Match}, n)
			}
		}
	}
	for _, n := range stopped {
		delete(running, n)
	}
	for _, n := range stopped {
		h.passOn(n, running)
	}
}

func (h *holders) note(f ticketFact, n *simtest.Node) {
	if h.nodes[f] == nil {
		h.nodes[f] = map[*simtest.Node]bool{}
	}
	h.nodes[f][n] = true
}

// passOn releases a node that has stopped gracefully from what another node has taken over. It remains the holder of
// everything else, so the loss of that is never excused.
func (h *holders) passOn(n *simtest.Node, running map[*simtest.Node]bool) {
	receiver := h.w.ByID(n.Lobby.Status().HandedTo)
	for _, nodes := range h.nodes {
		if nodes[n] && receiver != nil {
			nodes[receiver] = true
		}
		for other := range nodes {
			if running[other] {
				delete(nodes, n)
			}
		}
	}
}

// allKilled reports whether every node that has held a fact was killed, and else names those that were not.
func (h *holders) allKilled(f ticketFact) (yes bool, others []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	killed := h.known()
	for n := range h.nodes[f] {
		if !killed[n] {
			others = append(others, n.Name)
		}
	}
	return len(h.nodes[f]) > 0 && len(others) == 0, others
}
