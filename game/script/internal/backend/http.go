package backend

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"time"
)

const (
	// Handler is the function that has the routes.
	Handler = "handler"
	// eventStreams are its calls that ask for server-sent events. They are counted apart, since they do not end: they
	// must neither take the turns of other requests, nor keep a further process from being stopped.
	eventStreams = "event streams"

	exitNoticed = 100 * time.Millisecond // the wait for the end of a process whose connection has failed
)

// RoundTrip passes a request to the routes, at most once. It waits while no process runs. The caller must close the
// body of the response. That of the request may still be read afterwards, until it fails.
func (s *Supervisor) RoundTrip(r *http.Request) (*http.Response, error) {
	kind := Handler
	if r.Header.Get("Accept") == "text/event-stream" {
		kind = eventStreams
	}
	if err := s.enter(kind); err != nil {
		return nil, err
	}
	response, err := s.deliver(r, func() { s.leave(kind) })
	if err != nil {
		s.leave(kind)
	}
	return response, err
}

// deliver calls closed when the body of its response is closed.
func (s *Supervisor) deliver(r *http.Request, closed func()) (*http.Response, error) {
	for {
		p, err := s.awaitRoutes(r.Context())
		if err != nil {
			return nil, err
		}
		response, err := p.roundTrip(r, closed)
		if err == nil {
			return response, nil
		}
		select { // it may be exiting, and the next request should find its successor
		case <-p.done:
		case <-time.After(exitNoticed):
		case <-r.Context().Done():
			return nil, r.Context().Err()
		}
		if !errors.Is(err, errNotSent) {
			return nil, err
		}
	}
}

// awaitRoutes returns the process in which the routes run.
func (s *Supervisor) awaitRoutes(ctx context.Context) (p *process, err error) {
	l, _, err := s.place(ctx, &call{function: Handler}) // only a suspect has something to release
	if l != nil {
		p, err = l.await(ctx)
	}
	if p == nil && (err == nil || errors.Is(err, errNoSecond)) {
		return s.awaitMain(ctx)
	}
	return p, err
}

func (p *process) roundTrip(r *http.Request, closed func()) (*http.Response, error) {
	id, alive := p.expect(r.Context(), Handler)
	if alive == nil {
		return nil, errNotSent
	}
	response, err := p.routes.send(r, id, func(whole bool) {
		if whole {
			p.forget(id)
		} else {
			p.abandon(id)
		}
		closed()
	})
	if errors.Is(err, errNotSent) {
		p.forget(id)
	} else if err != nil {
		p.abandon(id)
	}
	return response, err
}

// abandon forgets a request that has been cut off, once the process has shown that it still runs. If it has ended or
// stands still, the request may be the cause.
func (p *process) abandon(id uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if w := p.waiting[id]; w != nil {
		w.abandoned, w.abortedAt = true, p.checks
	}
}

// forgetAbandonedLocked is called for a beat. One that was already on its way shows nothing.
func (p *process) forgetAbandonedLocked() {
	maps.DeleteFunc(p.waiting, func(_ uint64, w *waiter) bool {
		return w.abandoned && (p.checks > w.abortedAt+1 || p.debugged)
	})
}
