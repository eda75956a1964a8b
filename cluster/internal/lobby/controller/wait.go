package controller

import (
	"context"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
	"github.com/overtime-server/overtime/cluster/internal/peers"
)

// Requests of a node that wait for tickets are woken by one question at a time to the lobby's node: which tickets have ended since.

const (
	maxWaits  = 20_000                // requests that wait at a node
	holdFor   = time.Second           // for which such a question waits for an answer
	waitPause = 20 * time.Millisecond // after one that failed
)

// waits are the requests that wait on this node, by ticket. It locks itself.
type waits struct {
	mu    sync.Mutex // guards the following
	all   map[string][]chan struct{}
	count int
	asks  bool // a goroutine asks for them
}

// Ticket returns a ticket, once it has ended or some time has passed; admin.ErrTicket if there is none. Other errors are those of Do, and
// admin.ErrFull if too many wait here.
func (c *Controller) Ticket(ctx context.Context, id string, limit time.Duration) (lobby.Ticket, error) {
	if !lobby.ValidTicket(id) {
		return lobby.Ticket{}, admin.ErrTicket
	}
	for end := time.Now().Add(limit); ; {
		woken := make(chan struct{})
		if limit > 0 && !c.waits.enter(c, id, woken) { // before the ticket is read: it may end right after
			return lobby.Ticket{}, admin.ErrFull
		}
		t, final, err := c.ticket(ctx, id)
		left := time.Until(end)
		if err == nil && !final && left > 0 {
			timer := time.NewTimer(left)
			select {
			case <-woken:
			case <-timer.C:
			case <-ctx.Done():
				left = 0
			case <-c.peers.Life().Done():
				left = 0
			}
			timer.Stop()
		}
		if limit > 0 {
			c.waits.leave(id, woken)
		}
		if err != nil || final || left <= 0 {
			return t, err
		}
	}
}

// ticketTime bounds a request about a ticket or a key, the time in which a new lobby begins included.
const ticketTime = 10 * time.Second

func (c *Controller) ticket(ctx context.Context, id string) (t lobby.Ticket, final bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, ticketTime)
	defer cancel()
	got, err := c.Do(ctx, Ask{Ticket: id})
	if err == nil && got.Ticket == nil {
		err = admin.ErrTicket
	}
	if err != nil {
		return t, false, err
	}
	return *got.Ticket, !got.Ticket.Ended.IsZero(), nil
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

// wakeLocked wakes those who wait for a ticket. The caller holds mu.
func (w *waits) wakeLocked(ticket string) {
	for _, x := range w.all[ticket] {
		close(x)
	}
	delete(w.all, ticket)
}

// askFor asks which tickets of a session have ended since a number.
type askFor struct {
	Session string `json:"session"`
	From    uint64 `json:"from"`
}

// gotFinals answers that. It is not known which tickets have ended where too many have, or in another session.
type gotFinals struct {
	Session string   `json:"session"`
	Next    uint64   `json:"next"`
	Known   bool     `json:"known"`
	Tickets []string `json:"tickets,omitempty"`
}

// askFinals is the goroutine that wakes those who wait. It ends when nobody does.
func (c *Controller) askFinals() {
	w := &c.waits
	var in askFor
	for try := 0; c.peers.Life().Err() == nil; {
		got, err := gotFinals{}, admin.ErrNotFound
		if node := c.locate(try); node != "" {
			ctx, cancel := c.peers.Within(2 * holdFor)
			got, err = peers.Call[gotFinals](ctx, c.peers, node, "lobby_finals", in)
			cancel()
		}
		w.mu.Lock()
		switch {
		case err == nil && got.Known:
			for _, id := range got.Tickets {
				w.wakeLocked(id)
			}
		case err == nil: // they look again
			for id := range w.all {
				w.wakeLocked(id)
			}
		}
		if w.count == 0 {
			w.asks = false
			w.mu.Unlock()
			return
		}
		w.mu.Unlock()
		if err == nil {
			in = askFor{got.Session, got.Next}
			continue
		}
		try++
		select {
		case <-time.After(waitPause):
		case <-c.peers.Life().Done():
		}
	}
}

// finals answers which tickets have ended, once there are any.
func (c *Controller) finals(ctx context.Context, _ string, in askFor) (got gotFinals, err error) {
	hold := time.NewTimer(holdFor)
	defer hold.Stop()
	for late := false; ; {
		c.mu.Lock()
		s := c.session
		if s == nil {
			c.mu.Unlock()
			return got, admin.ErrMoved
		}
		next, news := s.first+uint64(len(s.finals)), s.news
		got = gotFinals{Session: s.id, Next: next, Known: in.Session == s.id && in.From >= s.first && in.From <= next}
		if got.Known {
			got.Tickets = append(got.Tickets, s.finals[in.From-s.first:]...)
		}
		c.mu.Unlock()
		if late || !got.Known || len(got.Tickets) > 0 {
			return got, nil
		}
		select {
		case <-news:
		case <-hold.C:
			late = true
		case <-ctx.Done():
			return got, admin.ErrUnreachable
		}
	}
}
