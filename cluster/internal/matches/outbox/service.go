package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game"
)

const (
	defaultConcurrency = 64
	// maxQueued bounds the calls of a service that wait for their turn. Further ones are refused, unless they may have
	// run on another node.
	maxQueued = 4096
	// logEvery is how often a service's failures are logged.
	logEvery = time.Minute
)

// Service is a function that matches can call.
type Service struct {
	Name        string
	Concurrency int // calls that run at once; default 64
	Func        func(ctx context.Context, c Call, request []byte) ([]byte, error)
}

// Call describes one call to its service.
type Call struct{ Key, Match, Game string }

type laterKey struct{}

// MayBeLater reports whether a later version of the game may have made the call that has a context.
func MayBeLater(ctx context.Context) bool { return ctx.Value(laterKey{}) != nil }

// ErrLater is returned by a function that has not run, because only a later version can read the whole request.
var ErrLater = errors.New("the call waits for the version of the game that has made it")

// service limits and counts the calls of a Service. It may be used from any goroutine.
type service struct {
	Service
	log   *slog.Logger
	slots chan struct{}

	queued                                        atomic.Int64
	replied, failed, panicked, refused, cancelled atomic.Uint64
	busy                                          atomic.Int64    // ns that calls which have returned took
	logged                                        [3]atomic.Int64 // Unix time of the last line, by trouble
}

type trouble int

const (
	troubleError trouble = iota
	troublePanic
	troubleFull
)

func newService(s Service, log *slog.Logger) *service {
	return &service{Service: s, log: log, slots: make(chan struct{}, cmp.Or(s.Concurrency, defaultConcurrency))}
}

// run waits for a free slot and calls the function. inherited says that it may have run before, so that a refusal would
// be untrue.
func (s *service) run(ctx context.Context, c Call, request []byte, inherited bool) ([]byte, error) {
	if s.queued.Add(1) > maxQueued && !inherited {
		s.queued.Add(-1)
		s.refused.Add(1)
		s.report(troubleFull, "service is overloaded: calls are refused", "queued", maxQueued)
		return nil, fmt.Errorf("%w: service %s is overloaded", game.ErrCallRefused, s.Name)
	}
	select {
	case s.slots <- struct{}{}:
		s.queued.Add(-1)
		defer func() { <-s.slots }()
	case <-ctx.Done():
		s.queued.Add(-1)
		s.cancelled.Add(1)
		return nil, ctx.Err()
	}
	began := time.Now()
	defer func() { s.busy.Add(int64(time.Since(began))) }()
	done := make(chan outcome, 1)
	go s.protect(ctx, c, request, done) // a function that calls runtime.Goexit ends only that goroutine
	o := <-done
	return o.reply, o.err
}

type outcome struct {
	reply []byte
	err   error
}

// protect calls the function, and turns a panic into an error.
func (s *service) protect(ctx context.Context, c Call, request []byte, done chan<- outcome) {
	returned := false
	defer func() {
		if p := recover(); !returned {
			s.panicked.Add(1)
			attrs := []any{"match", c.Match, "key", c.Key, "err", p}
			if _, scripted := p.(interface{ Scripted() }); !scripted { // whose text has the lines of server.ts
				attrs = append(attrs, "stack", string(debug.Stack()))
			}
			s.report(troublePanic, "service panicked", attrs...)
			done <- outcome{err: fmt.Errorf("%w: service %s panicked", game.ErrCallUnknown, s.Name)}
		}
	}()
	reply, err := s.Func(ctx, c, append([]byte(nil), request...)) // the match keeps the original
	if err != nil {
		text := err.Error() // which may panic too
		if errors.Is(err, game.ErrCallRefused) && !errors.Is(err, game.ErrCallUnknown) {
			err = errors.New(text) // such as that of an Invoke: this function has run
		}
	}
	returned = true
	switch {
	case err == nil:
		s.replied.Add(1)
	case ctx.Err() != nil, errors.Is(err, ErrLater):
		s.cancelled.Add(1)
	default:
		s.failed.Add(1)
		s.report(troubleError, "service returned an error", "match", c.Match, "err", err)
	}
	done <- outcome{reply, err}
}

// report logs a trouble, at most once a minute.
func (s *service) report(t trouble, message string, attrs ...any) {
	now, last := time.Now().Unix(), s.logged[t].Load()
	if now-last < int64(logEvery.Seconds()) || !s.logged[t].CompareAndSwap(last, now) {
		return
	}
	level := slog.LevelError
	if t == troubleError { // it may be an ordinary answer, such as "not enough money"
		level = slog.LevelInfo
	}
	s.log.Log(context.Background(), level, message, append([]any{"service", s.Name}, attrs...)...)
}

func (s *service) counters() vocab.ServiceCounters {
	return vocab.ServiceCounters{
		Running: len(s.slots), Queued: int(s.queued.Load()), Busy: time.Duration(s.busy.Load()),
		Calls: map[string]uint64{
			"ok": s.replied.Load(), "error": s.failed.Load(), "panic": s.panicked.Load(),
			"refused": s.refused.Load(), "cancelled": s.cancelled.Load(),
		},
	}
}
