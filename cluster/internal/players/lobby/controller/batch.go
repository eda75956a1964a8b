package controller

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// A node asks the leader about all who wait there in one call a second, with a row for each poll.

const (
	batchEvery = time.Second
	batchSoon  = 100 * time.Millisecond // if somebody cannot go on without the answer
	batchRows  = 250                    // of one call
	maxBatched = 2 * maxWaits           // further questions fail with vocab.ErrFull
)

// statusRequest is about a ticket, a player without one, or a seat.
type statusRequest struct {
	Ticket string        `json:"ticket,omitempty"`
	Why    bool          `json:"why,omitempty"` // asks for Ticket.Why
	Waiter *lobby.Waiter `json:"waiter,omitempty"`

	Seat *lobby.SeatReport `json:"seat,omitempty"`
}

// statusResponse is empty if there is no such ticket or place.
type statusResponse struct {
	Ticket *Ticket     `json:"ticket,omitempty"`
	Spot   *lobby.Spot `json:"spot,omitempty"`

	err error // of the call
}

type question struct {
	statusRequest
	answer chan statusResponse // has room for one
}

// batch has the questions of a node's next call. It locks itself.
type batch struct {
	changed signal // static

	mu        sync.Mutex // guards the following
	questions []question
	gap       time.Duration // after the last call, when they are due
}

// signal wakes one goroutine. It has room for one.
type signal chan struct{}

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default: // it is raised already
	}
}

// add has a question asked once a gap has passed since the last call, and returns where the answer arrives.
func (b *batch) add(in statusRequest, gap time.Duration) <-chan statusResponse {
	q := question{in, make(chan statusResponse, 1)}
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.questions) >= maxBatched {
		q.answer <- statusResponse{err: vocab.ErrFull}
		return q.answer
	}
	if len(b.questions) == 0 || gap < b.gap {
		b.gap = gap
		b.changed.raise()
	}
	b.questions = append(b.questions, q)
	return q.answer
}

// hurry makes the present questions due.
func (b *batch) hurry() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gap = 0
	b.changed.raise()
}

// take returns the questions if they are due, and else when they will be.
func (b *batch) take(last time.Time) (list []question, due <-chan time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if left := b.gap - time.Since(last); left > 0 && len(b.questions) > 0 {
		return nil, time.After(left)
	}
	list, b.questions = b.questions, nil
	return list, nil
}

// askBatches is the goroutine that makes those calls.
func (c *Controller) askBatches() {
	for last := (time.Time{}); ; {
		list, due := c.batch.take(last)
		var calls sync.WaitGroup
		for part := range slices.Chunk(list, batchRows) {
			last = time.Now()
			calls.Go(func() { c.askStatus(c.peers.Life(), part...) })
		}
		calls.Wait()
		select {
		case <-c.peers.Life().Done():
			return
		case <-c.batch.changed:
		case <-due:
		}
	}
}

// askStatus answers questions with one call.
func (c *Controller) askStatus(ctx context.Context, list ...question) {
	in := make([]statusRequest, len(list))
	for i, q := range list {
		in[i] = q.statusRequest
	}
	out, err := ask(ctx, c, statusMethod, in)
	for i, q := range list {
		if i < len(out) {
			q.answer <- out[i]
		} else {
			q.answer <- statusResponse{err: err}
		}
	}
}

// status answers a node's questions after one quorum read.
func (t *term) status(ctx context.Context, from string, in []statusRequest) ([]statusResponse, error) {
	if err := t.confirm(); err != nil {
		return nil, err
	}
	out, tickets := make([]statusResponse, len(in)), make([]*lobby.Ticket, len(in))
	var absent []*lobby.Ticket // the caller may be their first poll
	var seats []lobby.SeatReport
	for _, q := range in {
		if q.Seat != nil {
			for _, id := range t.c.ids(q.Seat.Player) { // the place may be from before a sign-in
				seats = append(seats, lobby.SeatReport{Player: id, Match: q.Seat.Match, State: q.Seat.State})
			}
		}
	}
	t.match(func(m *lobby.Matcher) {
		now := t.now()
		for i, q := range in {
			if q.Waiter != nil {
				out[i].Spot = m.Wait(now, from, *q.Waiter)
			} else if x := t.ticket(q.Ticket); x != nil && q.Why && m.Absent(x.ID) {
				absent = append(absent, x)
			}
		}
		for _, r := range seats {
			m.FollowSeat(r)
		}
	})
	t.rollCall(ctx, absent)
	for i, q := range in {
		if q.Ticket != "" {
			tickets[i] = t.watch(q.Ticket, from)
		}
	}
	for i, x := range tickets {
		if x == nil {
			continue
		}
		t.match(func(m *lobby.Matcher) { // one at a time, since a reason may take a search
			shown := t.show(m, x)
			if in[i].Why && shown.State == matchmaker.Waiting {
				shown.Why = m.Reason(t.now(), x)
			}
			out[i].Ticket = &shown
		})
	}
	return out, nil
}
