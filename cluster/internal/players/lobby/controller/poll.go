package controller

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// errWoken ends a wait for a ticket that has news.
var errWoken = errors.New("the ticket has changed")

// Ticket returns a ticket, once it has ended or some time has passed; vocab.ErrTicket if there is none. It fails with
// vocab.ErrFull if too many requests wait here.
func (c *Controller) Ticket(ctx context.Context, id string, limit time.Duration) (Ticket, error) {
	if limit == 0 && lobby.ValidTicket(id) {
		return ask(ctx, c, getMethod, id)
	}
	return c.Poll(ctx, id, limit, "", "")
}

// Recall is Ticket for a caller who needs to know its queue and players before a Poll with a limit. A ticket that waits
// may be an earlier copy.
func (c *Controller) Recall(ctx context.Context, id string, limit time.Duration) (Ticket, error) {
	if t, ok := c.waits.recall(id); ok {
		return t, nil
	}
	p := poll{c: c, id: id, woken: make(chan struct{})}
	if limit >= batchEvery && lobby.ValidTicket(id) && c.waits.enter(c, id, p.woken) {
		defer c.waits.leave(id, p.woken)
		if err := p.read(ctx, false, batchSoon); err != errWoken {
			return p.ticket, err
		}
	}
	return c.Ticket(ctx, id, 0)
}

// Poll is Ticket with Ticket.Why, and also returns when a ready check begins, changes or ends. seen is the id of the
// check that the caller knows. Without one, a check that awaits the player, or any player of the ticket for "", is
// returned at once.
func (c *Controller) Poll(ctx context.Context, id string, limit time.Duration, seen, player string) (Ticket, error) {
	if !lobby.ValidTicket(id) {
		return Ticket{}, vocab.ErrTicket
	}
	p := poll{c: c, id: id, end: time.Now().Add(limit), watch: checkWatch{seen: seen, player: player}}
	for mayRecall := limit >= batchEvery && seen == ""; ; mayRecall = false {
		p.woken = make(chan struct{})
		entered := c.waits.enter(c, id, p.woken) // before the ticket is read: it may end right after
		if !entered && limit > 0 {
			return Ticket{}, vocab.ErrFull
		}
		err := p.await(ctx, mayRecall)
		if entered {
			c.waits.leave(id, p.woken)
		}
		if err != errWoken {
			return p.result(), err
		}
	}
}

// poll is one request for a ticket.
type poll struct {
	c     *Controller
	id    string
	end   time.Time
	watch checkWatch
	woken chan struct{}

	ticket Ticket // as last read
	at     time.Time
	news   bool
}

// await returns nil when the poll is over, or errWoken. While a ticket has no news, it is read once, in the last batch
// before the end.
func (p *poll) await(ctx context.Context, mayRecall bool) error {
	if _, known := p.c.waits.recall(p.id); !known || !mayRecall {
		last := time.Until(p.end) <= batchEvery
		var gap time.Duration
		if time.Until(p.end) > 0 { // else another wake must not prolong the poll
			gap = p.c.waits.gap()
		}
		if err := p.read(ctx, last || !mayRecall, gap); err != nil || p.news {
			return err
		}
		if last {
			return p.sleep(ctx, p.end)
		}
	}
	if err := p.sleep(ctx, p.end.Add(-batchEvery)); err != nil {
		return err
	}
	if err := p.read(ctx, true, batchEvery); err != nil || p.news {
		return err
	}
	return p.sleep(ctx, p.end)
}

func (p *poll) sleep(ctx context.Context, until time.Time) error {
	if time.Until(until) <= 0 {
		return nil
	}
	_, err := receive(ctx, p, time.After(time.Until(until)))
	return err
}

// receive waits for a value, unless the poll is woken or must end.
func receive[T any](ctx context.Context, p *poll, from <-chan T) (v T, err error) {
	select {
	case v = <-from:
	case <-p.woken:
		err = errWoken
	case <-ctx.Done():
		err = ctx.Err()
	case <-p.c.peers.Life().Done():
		err = vocab.ErrDraining
	}
	return v, err
}

// read asks the leader: in a batch with a gap, or for 0 in a call of its own.
func (p *poll) read(ctx context.Context, why bool, gap time.Duration) (err error) {
	var got statusResponse
	if in := (statusRequest{Ticket: p.id, Why: why}); gap > 0 {
		got, err = receive(ctx, p, p.c.batch.add(in, gap))
	} else {
		q := question{in, make(chan statusResponse, 1)}
		p.c.askStatus(ctx, q)
		got = <-q.answer
	}
	switch {
	case err != nil:
		return err
	case got.err != nil:
		return got.err
	case got.Ticket == nil:
		return vocab.ErrTicket
	}
	p.ticket, p.at = *got.Ticket, time.Now()
	p.news = p.ticket.Ended != 0 || p.watch.news(p.ticket.Check)
	p.c.waits.remember(p.ticket, p.woken)
	return nil
}

// result returns the ticket with its times as of now.
func (p *poll) result() Ticket {
	t, age := p.ticket, time.Since(p.at)
	if t.ID != "" && t.Ended == 0 {
		t.Waited += age
	}
	if t.Check != nil {
		t.Check.Left = max(0, t.Check.Left-age)
	}
	if t.Spot != nil && t.Why.Reason == lobby.CauseCapacity && t.Why.EstimateS != nil {
		t.Why.EstimateS = new(lobby.Remaining(t.Spot.Estimate, age).Seconds())
	}
	if t.Why.Reason == lobby.CauseLeaverWait && t.Why.EstimateS != nil {
		t.Why.EstimateS = new(max(0, *t.Why.EstimateS-age.Seconds()))
	}
	return t
}

// checkWatch decides for one poll whether a ticket's ready check is news.
type checkWatch struct {
	seen, player string
	before       *lobby.ReadyCheck
}

func (w *checkWatch) news(c *lobby.ReadyCheck) bool {
	before := w.before
	w.before = c
	switch {
	case c == nil:
		return w.seen != "" || before != nil
	case before != nil:
		return c.ID != before.ID || c.Accepted != before.Accepted
	case w.seen != "":
		return c.ID != w.seen
	}
	return slices.ContainsFunc(c.Pending, func(id string) bool { return w.player == "" || id == w.player })
}
