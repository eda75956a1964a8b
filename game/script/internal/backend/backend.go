// Package backend supervises the processes of Node.js that run a game's server.ts, and calls its functions. Requests
// and outcomes are lines of JSON on a channel of package child. The other half is js/node/backend.ts.
//
// All calls share the main process. If that ends or stands still, it is replaced, and its calls are repeated, as they
// would be after a failover. Calls that keep meeting such an end are separated from each other (apart.go), so that only
// the one that causes it fails. A process ends by itself when its node has. It can also call its node (questions.go).
// HTTP requests reach it as HTTP (http.go).
package backend

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os/exec"
	"sync"
	"time"
)

const (
	// MaxCalls limits the calls of one function that wait or run. Further ones fail, and are counted.
	MaxCalls = 8192

	// The pause before a restart doubles while processes fail without having been called, until one has run for the
	// longest pause. A call must not be able to make the others wait.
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

// Config configures a Supervisor. Its functions are called from several goroutines once Start has returned.
type Config struct {
	Command   func() *exec.Cmd // returns a result of child.Command, without output
	Code, Map []byte           // the author's bundle and its source map, so that all processes have the same
	Log       *slog.Logger
	Output    io.Writer // gets what the processes print, from several goroutines

	// Accept is given the declaration of each process. An error refuses that process.
	Accept func(declaration []byte) error
	// Concurrency returns how many calls of a function the node runs at once.
	Concurrency func(function string) int
	// Answer runs a method of the node for server.ts, also before Start has returned. Its result is sent as JSON. ctx
	// has the values of the call that asks, and ends only with the Supervisor.
	Answer func(ctx context.Context, method string, fields json.RawMessage) any
}

// A Supervisor keeps server.ts running. Any goroutine may use it.
type Supervisor struct {
	// static
	cfg     Config
	life    context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
	alone   chan struct{} // has an element for each call with a process to itself
	turn    chan struct{} // of size 1: held by the call that would have one, if none can start

	mu        sync.Mutex // guards the following
	main      *process
	replaced  chan struct{} // closed when main changes
	processes map[*process]bool
	calls     map[string]int       // by function; none is 0
	struck    map[string]time.Time // by function: when a process last ended during one of its calls
	apart     map[string]*launch   // by function; nil until it is called
	noSecond  time.Time            // until then, no further process is tried
	health    health
}

// Start returns when the first process has loaded server.ts. The error names a mistake in that file.
func Start(cfg Config) (*Supervisor, error) {
	s := &Supervisor{
		cfg: cfg, alone: make(chan struct{}, maxAlone), turn: make(chan struct{}, 1), replaced: make(chan struct{}),
		processes: map[*process]bool{}, calls: map[string]int{}, struck: map[string]time.Time{},
		apart: map[string]*launch{},
	}
	s.life, s.cancel = context.WithCancel(context.Background())
	p, err := s.startMain()
	if err != nil {
		s.Close()
		return nil, err
	}
	s.running.Go(func() { s.supervise(p) })
	s.running.Go(s.watch)
	return s, nil
}

// Close ends the processes, and waits for that. Calls then fail.
func (s *Supervisor) Close() {
	s.mu.Lock()
	s.cancel() // under the lock, so that no launch begins afterwards
	s.mu.Unlock()
	s.running.Wait()
}

// PIDs returns the ids of the processes.
func (s *Supervisor) PIDs() (ids []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for p := range s.processes {
		ids = append(ids, p.cmd.Process.Pid)
	}
	return ids
}

// start returns a process that has loaded server.ts. It runs until ctx ends, if not before.
func (s *Supervisor) start(ctx context.Context) (*process, error) {
	p, err := startProcess(&s.cfg)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	s.processes[p] = true
	s.health.started++
	s.mu.Unlock()
	s.running.Go(func() {
		defer context.AfterFunc(ctx, p.stop)()
		p.run(s.answerer(p))
		s.noteEnd(p)
		close(p.done)
	})
	declaration, err := p.load()
	if err == nil {
		err = s.cfg.Accept(declaration)
	}
	if err != nil {
		p.stop()
		return nil, err
	}
	return p, nil
}

func (s *Supervisor) startMain() (*process, error) {
	p, err := s.start(s.life)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.replaced)
	s.main, s.replaced = p, make(chan struct{})
	return p, nil
}

// supervise is a goroutine, which replaces the main process.
func (s *Supervisor) supervise(p *process) {
	var err error
	for failures := 0; ; {
		if p != nil {
			if failures > 0 {
				select {
				case <-p.done:
				case <-time.After(longestPause):
					failures = 0
					s.setFailure(nil)
				}
			}
			began := time.Now()
			<-p.done
			err = fmt.Errorf("it ends by itself (%s)", p.end.cause)
			if p.end.calls > 0 || time.Since(began) > longestPause {
				failures, err = 0, nil
			}
		}
		if err != nil {
			failures++
		}
		if p == nil || failures == 0 || failures >= unreadyAfterEnds {
			s.setFailure(err)
		}
		select {
		case <-time.After(min(firstPause<<min(failures, 8), longestPause)):
		case <-s.life.Done():
			return
		}
		loaded := p != nil
		if p, err = s.startMain(); err != nil && s.life.Err() == nil {
			s.cfg.Log.Error("the process of server.ts cannot be restarted; its calls wait", "err", err)
		} else if !loaded {
			s.setFailure(nil)
		}
	}
}

// Call runs a function at least once, unless ctx ends first, and returns its value. When ctx ends, the function's
// signal is aborted, and Call still waits for it. After an error other than a Refusal, the function may have run.
func (s *Supervisor) Call(ctx context.Context, function string, argument any) (_ json.RawMessage, err error) {
	if err := s.enter(function); err != nil {
		return nil, err
	}
	defer s.leave(function)
	c := &call{function: function}
	if c.argument, err = json.Marshal(argument); err != nil {
		return nil, err
	}
	for {
		if value, err := s.attempt(ctx, c); !errors.Is(err, errExited) {
			return value, err
		}
	}
}

func (s *Supervisor) enter(function string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.calls[function] >= MaxCalls {
		s.health.overflow++
		return fmt.Errorf("%d calls have not returned, so %d further ones have failed", MaxCalls, s.health.overflow)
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

// awaitMain returns a main process that runs.
func (s *Supervisor) awaitMain(ctx context.Context) (*process, error) {
	for ctx.Err() == nil {
		s.mu.Lock()
		p, replaced := s.main, s.replaced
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
