package controller

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// Requests of a node that wait for tickets are woken by one question at a time to the leader: which tickets have ended
// or have news of a ready check, of those that the node has read while they waited.

const (
	maxWaits     = 20_000                // requests that wait at a node
	maxQuiet     = 1 << 17               // further tickets are read at the start of each poll too
	maxUnbatched = 16                    // tickets that are each read by themselves after a change of leader
	holdFor      = time.Second           // for which such a question waits for an answer
	waitPause    = 20 * time.Millisecond // after one that failed
)

// waits are the requests that wait on this node, by ticket. It locks itself.
type waits struct {
	mu    sync.Mutex // guards the following
	all   map[string][]chan struct{}
	quiet map[string]quietTicket
	swept time.Time // quiet
	lost  time.Time // when many were last woken at once
	count int
	asks  bool // a goroutine asks for them
}

// quietTicket is one that waits, and of which the leader will tell this node any news.
type quietTicket struct {
	lobby.Ticket
	read time.Time
}

// remember keeps a ticket that a request has read, unless that has been woken meanwhile.
func (w *waits) remember(t Ticket, woken chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.quiet, t.ID)
	if t.Ended == 0 && t.Check == nil && len(w.quiet) < maxQuiet && slices.Contains(w.all[t.ID], woken) {
		w.quiet[t.ID] = quietTicket{t.Ticket, time.Now()}
	}
}

// gap returns that of a read that is due now; see poll.read. After a change of leader, all polls need one.
func (w *waits) gap() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.lost) < batchEvery {
		return batchSoon
	}
	return 0
}

func (w *waits) recall(id string) (Ticket, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	t, ok := w.quiet[id]
	return Ticket{Ticket: t.Ticket}, ok
}

// enter lets a request wait; false if too many do.
func (w *waits) enter(c *Controller, ticket string, woken chan struct{}) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.count >= maxWaits {
		return false
	}
	if !w.asks && !c.peers.Go(c.askFinals) {
		return false
	}
	w.asks = true
	w.count++
	w.all[ticket] = append(w.all[ticket], woken)
	return true
}

func (w *waits) leave(ticket string, woken chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.count--
	list := w.all[ticket]
	for i, x := range list {
		if x == woken {
			list = append(list[:i:i], list[i+1:]...)
			break
		}
	}
	if w.all[ticket] = list; len(list) == 0 {
		delete(w.all, ticket)
	}
}

func (w *waits) len() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.count
}

// wakeLocked wakes those who wait for a ticket. The caller holds mu.
func (w *waits) wakeLocked(ticket string) {
	for _, x := range w.all[ticket] {
		close(x)
	}
	delete(w.quiet, ticket)
	delete(w.all, ticket)
}

// finals tells nodes of the end of the tickets that they have read in a term.
type finals struct {
	watchers map[string][]string // nodes, by waiting ticket
	byNode   map[string]*finalLog
	logs     uint64 // so far
}

// finalLog has the finished tickets of one node.
type finalLog struct {
	first uint64        // number of ids[0]
	ids   []string      // the last ones; a node that falls behind by maxFinals reads all its tickets again
	news  chan struct{} // closed when there are more
}

const maxFinals = 1 << 12

func (f *finals) of(node string) *finalLog {
	if f.byNode[node] == nil {
		f.logs++
		f.byNode[node] = &finalLog{first: f.logs << 40, news: make(chan struct{})} // no number is used twice
	}
	return f.byNode[node]
}

// watch notes that a node has read a ticket that waits.
func (f *finals) watch(node, id string) {
	if !slices.Contains(f.watchers[id], node) {
		f.watchers[id] = append(f.watchers[id], node)
	}
}

// add notes that a ticket has finished, or that its ready check has changed.
func (f *finals) add(id string) {
	for _, node := range f.watchers[id] {
		l := f.of(node)
		if len(l.ids) == maxFinals {
			l.first, l.ids = l.first+maxFinals/2, slices.Delete(l.ids, 0, maxFinals/2)
		}
		l.ids = append(l.ids, id)
		close(l.news)
		l.news = make(chan struct{})
	}
	delete(f.watchers, id)
}

// forgetFinals drops the logs of nodes that are gone.
func (t *term) forgetFinals() {
	alive := append(t.c.peers.Others(), t.c.peers.ID())
	t.c.mu.Lock()
	defer t.c.mu.Unlock()
	maps.DeleteFunc(t.finals.byNode, func(node string, _ *finalLog) bool { return !slices.Contains(alive, node) })
}

// finalsRequest asks which tickets have finished in a term since a number.
type finalsRequest struct {
	Term string `json:"session"`
	From uint64 `json:"from"`
}

// finalsResponse answers that. Which tickets have finished is not known for another term, or if too many have.
type finalsResponse struct {
	Term    string   `json:"session"`
	Next    uint64   `json:"next"`
	Known   bool     `json:"known"`
	Tickets []string `json:"tickets,omitempty"`
}

// askFinals is the goroutine that wakes those who wait. It ends when no ticket is polled any more.
func (c *Controller) askFinals() {
	w := &c.waits
	for in := (finalsRequest{}); c.peers.Life().Err() == nil; {
		got, err := ask(c.peers.Life(), c, finalsMethod, in)
		w.mu.Lock()
		if !got.Known { // they look again, and hear of an outage
			got.Tickets = slices.Collect(maps.Keys(w.all))
			if len(w.all)+len(w.quiet) > maxUnbatched {
				w.lost = time.Now()
			}
			clear(w.quiet)
		}
		if time.Since(w.swept) > lobby.AbandonAfter {
			maps.DeleteFunc(w.quiet, func(_ string, t quietTicket) bool { return t.read.Before(w.swept) })
			w.swept = time.Now()
		}
		for _, id := range got.Tickets {
			w.wakeLocked(id)
		}
		w.asks = w.count+len(w.quiet) > 0
		asks := w.asks
		w.mu.Unlock()
		if !asks {
			return
		}
		if in = (finalsRequest{got.Term, got.Next}); err != nil {
			time.Sleep(waitPause)
		}
	}
}

// finalsSince answers which tickets have finished, as soon as there are any.
func (t *term) finalsSince(ctx context.Context, from string, in finalsRequest) (got finalsResponse, err error) {
	hold := time.After(holdFor)
	for late := false; ; {
		t.c.mu.Lock()
		f := *t.finals.of(from)
		got = finalsResponse{Term: t.id, Next: f.first + uint64(len(f.ids))}
		if got.Known = in.Term == t.id && in.From >= f.first && in.From <= got.Next; got.Known {
			got.Tickets = slices.Clone(f.ids[in.From-f.first:])
		}
		t.c.mu.Unlock()
		if late || !got.Known || len(got.Tickets) > 0 {
			return got, nil
		}
		select {
		case <-f.news:
		case <-hold:
			late = true
		case <-t.ctx.Done():
			return got, errNotLeader
		case <-ctx.Done():
			return got, vocab.ErrUnreachable
		}
	}
}
