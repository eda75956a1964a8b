package controller

import (
	"context"
	"fmt"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/lobby"
)

// List asks for a page of the queues, or of the tickets that wait in one.
type List struct {
	Queue string `json:"queue,omitempty"` // "": the queues
	After string `json:"after,omitempty"` // name of a queue
	Place uint64 `json:"place,omitempty"` // of a ticket, see lobby.World.Live
	Limit int    `json:"limit"`           // default 100
}

// Listed is that page.
type Listed struct {
	Queues  []lobby.Summary `json:"queues,omitempty"`
	Tickets []lobby.Ticket  `json:"tickets,omitempty"`
	More    bool            `json:"more,omitempty"`
	Place   uint64          `json:"place,omitempty"` // where more tickets begin
}

// List returns a page; an empty one where no lobby has begun, which this does not change. Errors are those of Do.
func (c *Controller) List(ctx context.Context, l List) (Listed, error) {
	if c.locate(0) == "" && c.locate(2) == "" {
		return Listed{}, nil
	}
	if l.Limit == 0 {
		l.Limit = 100
	}
	ctx, cancel := context.WithTimeout(ctx, ticketTime)
	defer cancel()
	got, err := c.Do(ctx, Ask{List: &l})
	if err == nil && got.Listed == nil {
		err = fmt.Errorf("%w: the lobby is on a node of an older version, which has no lists", admin.ErrUnreachable)
	}
	if err != nil {
		return Listed{}, err
	}
	return *got.Listed, nil
}

// read makes the page.
func (l *List) read(w *lobby.World) *Listed {
	out := &Listed{}
	if l.Queue == "" {
		out.Queues, out.More = w.Summaries(l.After, l.Limit)
		return out
	}
	out.Tickets, out.Place = w.Live(l.Queue, l.Place, l.Limit)
	out.More = out.Place != 0
	return out
}
