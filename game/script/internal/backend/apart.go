package backend

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// Nothing tells which call has ended a process: it may have been a timer, a native module or the lack of memory. So the
// cause is found by separation. A function gets a process of its own, and if that ends too, each of its calls does.
const (
	maxApart = 4 // functions with a process of their own; the others stay in the main one
	maxAlone = 4 // calls likewise; the others wait for aloneWait, and then try again beside others

	aloneWait  = 2 * time.Second
	aloneAfter = 3 // ends of the main process during a call, if its function gets no process

	// remember is how long the end of a process counts against the functions that it ran.
	remember = 10 * time.Minute
	// retrySecond is the pause after a further process has failed to start, perhaps because server.ts listens on a port.
	retrySecond = time.Minute

	// A call fails with so much blame. An end that may have come from outside adds 1, and any other all of it.
	maxBlame = 5
)

// errNoSecond says that server.ts does not start beside the main process.
var errNoSecond = errors.New("no further process of server.ts starts")

// call is the state of Supervisor.Call between its attempts.
type call struct {
	function string
	argument json.RawMessage
	ends     int  // of processes during it
	suspect  bool // it should run alone
	blame    int
}

// launch is a further process, from before it has started.
type launch struct {
	stop    context.CancelFunc
	ready   chan struct{} // closed when process is set, or stays nil
	process *process
}

// launchLocked starts a further process.
func (s *Supervisor) launchLocked() (*launch, error) {
	if s.life.Err() != nil {
		return nil, errClosed
	}
	if time.Now().Before(s.noSecond) {
		return nil, errNoSecond
	}
	ctx, stop := context.WithCancel(s.life)
	l := &launch{stop: stop, ready: make(chan struct{})}
	s.running.Go(func() {
		defer close(l.ready)
		p, err := s.start(ctx)
		if err == nil {
			err = p.awaitBeat() // or a call would be blamed for a port that is in use
		}
		if err == nil {
			l.process = p
		} else if ctx.Err() == nil {
			s.cfg.Log.Error("server.ts does not start a second time, so its calls are not kept apart", "err", err)
			s.mu.Lock()
			defer s.mu.Unlock()
			s.noSecond = time.Now().Add(retrySecond)
		}
	})
	return l, nil
}

func (l *launch) await(ctx context.Context) (*process, error) {
	select {
	case <-l.ready:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if l.process == nil {
		return nil, errNoSecond
	}
	return l.process, nil
}

// over reports whether the process has failed to start, or has ended.
func (l *launch) over() bool {
	select {
	case <-l.ready:
		return l.process == nil || l.process.exited()
	default:
		return false
	}
}

// attempt runs a call once. After errExited, it is to run again.
func (s *Supervisor) attempt(ctx context.Context, c *call) (json.RawMessage, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s.mu.Lock()
	before := s.health.mainEnds
	s.mu.Unlock()
	l, release, err := s.place(ctx, c)
	defer release()
	var p *process
	if l != nil {
		p, err = l.await(ctx)
	}
	takesTurn := errors.Is(err, errNoSecond) && c.suspect
	if takesTurn {
		select {
		case s.turn <- struct{}{}:
			defer func() { <-s.turn }()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	inMain := p == nil
	if inMain && (err == nil || errors.Is(err, errNoSecond)) {
		p, err = s.awaitMain(ctx)
	}
	if err != nil {
		return nil, err
	}
	value, err := p.call(ctx, c)
	if !errors.Is(err, errExited) || errors.Is(err, errTooLate) {
		return value, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	c.ends++
	c.suspect = c.suspect || !inMain || c.ends >= aloneAfter
	// While the main process ends too, the cause may be in all of them, such as a database that has gone.
	proven := !inMain && p.end.calls == 1 && s.health.mainEnds == before && !s.main.exited()
	switch {
	case proven && !p.end.outside:
		c.blame = maxBlame
	case proven, takesTurn && p.end.running == 1:
		c.blame++
	}
	if c.blame >= maxBlame && c.ends > 1 {
		s.health.blamed++
		return nil, fmt.Errorf("this call ends the process of server.ts: %s", p.end.cause)
	}
	s.health.repeated++
	return nil, errExited
}

// place returns the further process in which a call is to run, or nil for the main one. The caller must call release.
func (s *Supervisor) place(ctx context.Context, c *call) (l *launch, release func(), err error) {
	alone := false
	if c.suspect {
		select {
		case s.alone <- struct{}{}:
			alone = true
		case <-time.After(aloneWait):
		case <-ctx.Done():
			return nil, func() {}, ctx.Err()
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if alone {
		if l, err = s.launchLocked(); err != nil {
			<-s.alone
			return nil, func() {}, err
		}
		return l, func() { l.stop(); <-s.alone }, nil
	}
	l, apart := s.apart[c.function]
	if apart && (l == nil || l.over()) {
		if l != nil {
			l.stop()
		}
		l, err = s.launchLocked()
		s.apart[c.function] = l
	}
	return l, func() {}, err
}

// strikeLocked notes that a process has ended during calls of some functions. One crash may be an accident, and costs
// the others little. A process that has stood still has cost them much.
func (s *Supervisor) strikeLocked(e ending) {
	for _, function := range e.functions {
		again := time.Since(s.struck[function]) < remember
		s.struck[function] = time.Now()
		if _, apart := s.apart[function]; !apart && (again || e.stalled) && len(s.apart) < maxApart {
			s.apart[function] = nil
		}
	}
}

// reuniteLocked ends the processes of functions that have been harmless for long enough, and have no call.
func (s *Supervisor) reuniteLocked() {
	for function, l := range s.apart {
		if time.Since(s.struck[function]) < remember || s.calls[function] > 0 {
			continue
		}
		delete(s.apart, function)
		if l != nil {
			l.stop()
		}
	}
}
