// Package backend supervises the process of Node.js that runs a game's server.ts, and calls its functions. Requests and
// outcomes are lines of JSON on the standard input and output. The other half is js/node/backend.ts.
//
// The process ends by itself when its node has. If it ends first, it is started again, and its calls are repeated, as
// they would be after a failover.
package backend

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os/exec"
	"slices"
	"sync"
	"time"
)

const (
	// maxCalls limits the calls of one function that wait or run. Further ones fail, and are counted.
	maxCalls = 8192

	// A call that has seen so many processes end may be the cause. Such calls take turns, so that one does not use up
	// the attempts of the others.
	suspectAfter = 2
	maxAttempts  = 5

	// The pause before a restart doubles, until a process has run for the longest one.
	firstPause   = 50 * time.Millisecond
	longestPause = 5 * time.Second
)

// A Refusal is the error of a function that has returned refuse(text).
type Refusal string

func (r Refusal) Error() string { return string(r) }

// An Exception is the error of a function that has thrown one. It begins with the author's lines.
type Exception string

func (e Exception) Error() string { return string(e) }

// Scripted tells the node that the stack of Go says nothing about the cause.
func (Exception) Scripted() {}

var errClosed = errors.New("the process of server.ts has been stopped")

// Config configures a Supervisor.
type Config struct {
	Command func() *exec.Cmd // returns a command that has not started, without input or output
	Log     *slog.Logger
	Output  io.Writer // gets what the process prints, from several goroutines

	// Accept is given the declaration of each process, by one goroutine at a time. An error refuses that process.
	Accept func(declaration []byte) error
}

// A Supervisor keeps one process running. Any goroutine may use it.
type Supervisor struct {
	cfg     Config
	life    context.Context
	cancel  context.CancelFunc
	done    chan struct{} // closed when no process runs, or will
	suspect chan struct{} // of size 1; see suspectAfter

	mu       sync.Mutex // guards the following
	current  *process
	replaced chan struct{}  // closed when current changes
	calls    map[string]int // by function; none is 0
	overflow uint64         // calls beyond maxCalls
}

// Start returns when the first process has loaded server.ts. The error names a mistake in that file.
func Start(cfg Config) (*Supervisor, error) {
	s := &Supervisor{
		cfg: cfg, done: make(chan struct{}), suspect: make(chan struct{}, 1), replaced: make(chan struct{}),
		calls: map[string]int{},
	}
	s.life, s.cancel = context.WithCancel(context.Background())
	p, err := s.start()
	if err != nil {
		s.cancel()
		return nil, err
	}
	go s.supervise(p)
	return s, nil
}

// Close ends the process, and waits for that. Calls then fail.
func (s *Supervisor) Close() {
	s.cancel()
	<-s.done
}

// PIDs returns the id of the process, if one runs.
func (s *Supervisor) PIDs() []int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current.exited() {
		return nil
	}
	return []int{s.current.cmd.Process.Pid}
}

func (s *Supervisor) start() (*process, error) {
	p, declaration, err := startProcess(s.life, &s.cfg)
	if err != nil {
		return nil, err
	}
	if err := s.cfg.Accept(declaration); err != nil {
		p.stop()
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.replaced)
	s.current, s.replaced = p, make(chan struct{})
	return p, nil
}

func (s *Supervisor) supervise(p *process) {
	defer close(s.done)
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		if p != nil {
			began := time.Now()
			select {
			case <-p.done:
			case <-s.life.Done():
				p.stop()
				return
			}
			s.cfg.Log.Error("the process of server.ts has ended, and is restarted",
				"cause", p.cmd.ProcessState.String(), "running", s.running())
			if time.Since(began) > longestPause {
				pause = firstPause
			}
		}
		select {
		case <-time.After(pause):
		case <-s.life.Done():
			return
		}
		var err error
		if p, err = s.start(); err != nil && s.life.Err() == nil {
			s.cfg.Log.Error("the process of server.ts cannot be restarted; its calls wait", "err", err)
		}
	}
}

// running returns the functions that have calls.
func (s *Supervisor) running() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.calls))
}

// Call runs a function at least once, unless ctx ends first, and returns its value. When ctx ends, the function's
// signal is aborted, and Call still waits for it. After an error other than a Refusal, the function may have run.
func (s *Supervisor) Call(ctx context.Context, function string, argument any) (json.RawMessage, error) {
	text, err := json.Marshal(argument)
	if err != nil {
		return nil, err
	}
	if err := s.enter(function); err != nil {
		return nil, err
	}
	defer s.leave(function)
	for attempt := range maxAttempts {
		if attempt == suspectAfter {
			select {
			case s.suspect <- struct{}{}:
				defer func() { <-s.suspect }()
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
		p, err := s.await(ctx)
		if err != nil {
			return nil, err
		}
		if value, err := p.call(ctx, function, text); !errors.Is(err, errExited) {
			return value, err
		}
	}
	return nil, fmt.Errorf("%w %d times during this call", errExited, maxAttempts)
}

func (s *Supervisor) enter(function string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.calls[function] >= maxCalls {
		s.overflow++
		return fmt.Errorf("%d calls have not returned, so %d further ones have failed", maxCalls, s.overflow)
	}
	s.calls[function]++
	return nil
}

func (s *Supervisor) leave(function string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls[function]--
	if s.calls[function] == 0 {
		delete(s.calls, function)
	}
}

// await returns a process that runs.
func (s *Supervisor) await(ctx context.Context) (*process, error) {
	for ctx.Err() == nil {
		s.mu.Lock()
		p, replaced := s.current, s.replaced
		s.mu.Unlock()
		if !p.exited() {
			return p, nil
		}
		select {
		case <-replaced:
		case <-s.life.Done():
			return nil, errClosed
		case <-ctx.Done():
		}
	}
	return nil, ctx.Err()
}
