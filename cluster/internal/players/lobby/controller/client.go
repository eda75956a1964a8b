package controller

import (
	"context"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	requestTime = 10 * time.Second // for a request, with all its attempts
	retryFirst  = 5 * time.Millisecond
	retryMost   = 100 * time.Millisecond

	// Once an outage has lasted longer than any election, requests fail sooner.
	longOutage = 5 * time.Second
	failFast   = time.Second
)

// notNow is the answer of a node that does not serve as the leader, with the cause. The caller retries.
type notNow string

func (e notNow) Error() string { return string(e) }
func (e notNow) Unwrap() error { return vocab.ErrMoved }

const errNotLeader = notNow("the leader has changed")

// explained is an error of package admin with a text of its own.
type explained struct {
	error
	kind error
}

func (e explained) Unwrap() error { return e.kind }

// ask calls a method of the leader, and retries for up to requestTime while the lobby does not serve. Errors are those
// of package admin. After vocab.ErrUnreachable the request may have taken effect.
func ask[In, Out any](ctx context.Context, c *Controller, method peers.Method[In, Out], in In) (out Out, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTime)
	defer cancel()
	began, cause := time.Now(), "the leader is not responding"
	for pause := retryFirst; ; pause = min(2*pause, retryMost) {
		_, changed := c.group.Status()
		if leader, tenure := c.group.Leader(); leader != "" {
			attempt, abort := context.WithCancel(ctx)
			stop := context.AfterFunc(tenure, abort) // a deposed leader may never answer
			out, err = peers.Call(attempt, c.peers, leader, method, in)
			stop()
			abort()
			if peers.Unsupported(err) || !errors.Is(err, vocab.ErrMoved) && !errors.Is(err, vocab.ErrUnreachable) {
				return out, err
			}
			if ctx.Err() == nil {
				cause = err.Error()
			}
		}
		if since := c.outage.Load(); since != nil && time.Since(*since) > longOutage && time.Since(began) > failFast {
			cancel()
		}
		select {
		case <-ctx.Done():
			if s := c.Status(); !s.Serving {
				cause = s.Cause
			}
			return out, peers.Unavailable("matchmaking is unavailable: %s", cause)
		case <-c.peers.Life().Done():
			return out, vocab.ErrDraining
		case <-changed:
		case <-time.After(pause):
		}
	}
}

// lead makes a handler that serves only while this node is the leader and the lobby is complete.
func lead[In, Out any](c *Controller, method peers.Method[In, Out],
	f func(*term, context.Context, In) (Out, error)) peers.Handler {
	return leadFor(c, method, func(t *term, ctx context.Context, _ string, in In) (Out, error) { return f(t, ctx, in) })
}

// leadFor is lead for a function that takes the calling node too.
func leadFor[In, Out any](c *Controller, method peers.Method[In, Out],
	f func(*term, context.Context, string, In) (Out, error)) peers.Handler {
	return peers.Handle(method, func(ctx context.Context, from string, in In) (out Out, err error) {
		t := c.leading()
		if t == nil {
			return out, errNotLeader
		}
		if err := t.paused(); err != nil {
			return out, err
		}
		return f(t, ctx, from, in)
	})
}

// leading returns the current term, or nil.
func (c *Controller) leading() *term {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.term
}
