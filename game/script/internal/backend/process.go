package backend

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game/script/internal/child"
)

const (
	maxMessage = 4 << 20 // bytes of JSON from the process

	loadWithin = time.Minute
	exitWithin = 2 * time.Second // after the end of its input
)

// request is a line to the process. Without a function, it aborts the call with its id.
type request struct {
	ID       uint64          `json:"id"`
	Function string          `json:"function,omitempty"`
	Argument json.RawMessage `json:"argument,omitempty"`
}

// message is the outcome of the call with its id. Id 0 is the loading of server.ts, whose value is the declaration.
type message struct {
	ID      uint64
	Value   json.RawMessage
	Refused *string
	Thrown  string
	Stray   string // an exception that belongs to no call; the other fields are then empty
}

func (m message) outcome() (json.RawMessage, error) {
	switch {
	case m.Thrown != "":
		return nil, Exception(m.Thrown)
	case m.Refused != nil:
		return nil, Refusal(*m.Refused)
	}
	return m.Value, nil
}

// errExited is the outcome of a call whose process has ended first.
var errExited = errors.New("the process of server.ts has ended")

// process is one run of Node.js.
type process struct {
	cfg      *Config
	cmd      *exec.Cmd
	link     child.Channel
	requests chan request  // has no buffer: a caller waits for the writer
	done     chan struct{} // closed when it has exited, and all its output is read

	mu      sync.Mutex // guards the following
	waiting map[uint64]chan message
	lastID  uint64
}

// startProcess returns when server.ts has been loaded, with its declaration.
func startProcess(ctx context.Context, cfg *Config) (p *process, declaration json.RawMessage, err error) {
	loaded := make(chan message, 1)
	p = &process{
		cfg: cfg, cmd: cfg.Command(), requests: make(chan request), done: make(chan struct{}),
		waiting: map[uint64]chan message{0: loaded},
	}
	// With a file of the node as its standard output, Node.js would make that file non-blocking for both.
	p.cmd.Stdout, p.cmd.Stderr = struct{ io.Writer }{cfg.Output}, cfg.Output
	p.cmd.WaitDelay = time.Second // a child of the process may keep the pipes open
	if p.link, err = child.Start(p.cmd); err != nil {
		return nil, nil, err
	}
	go p.readMessages()
	go p.writeRequests()
	select {
	case m := <-loaded:
		declaration, err = m.outcome()
	case <-p.done:
		err = fmt.Errorf("server.ts has ended its process while it was loaded: %v", p.cmd.ProcessState)
	case <-time.After(loadWithin):
		err = fmt.Errorf("server.ts has not been loaded after %v: look for an await outside its functions", loadWithin)
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		p.stop()
		return nil, nil, err
	}
	return p, declaration, nil
}

func (p *process) kill() { _ = p.cmd.Process.Kill() } // it may have exited

// stop ends the process, and waits for that.
func (p *process) stop() {
	_ = p.link.To.Close() // it may be closed
	defer time.AfterFunc(exitWithin, p.kill).Stop()
	<-p.done
}

func (p *process) exited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

func (p *process) writeRequests() {
	encoder := json.NewEncoder(p.link.To)
	for {
		select {
		case r := <-p.requests:
			if encoder.Encode(r) != nil {
				p.kill()
			}
		case <-p.done:
			return
		}
	}
}

// readMessages is a goroutine, which ends after the process.
func (p *process) readMessages() {
	lines := bufio.NewScanner(p.link.From)
	lines.Buffer(nil, maxMessage)
	for lines.Scan() {
		p.receive(lines.Bytes())
	}
	defer time.AfterFunc(exitWithin, p.kill).Stop() // it is of no use without its channel
	_ = p.cmd.Wait()                                // ProcessState has the cause
	p.link.Close()
	close(p.done)
}

func (p *process) receive(text []byte) {
	var m message
	if json.Unmarshal(text, &m) != nil {
		p.cfg.Log.Error("the process of server.ts has sent a malformed message")
		p.kill()
		return
	}
	if m.Stray != "" {
		p.cfg.Log.Error("uncaught exception in server.ts", "err", m.Stray)
		return
	}
	if to := p.take(m.ID); to != nil {
		to <- m
	}
}

// expect returns the id of a new call, and where its outcome arrives.
func (p *process) expect() (uint64, <-chan message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastID++
	p.waiting[p.lastID] = make(chan message, 1)
	return p.lastID, p.waiting[p.lastID]
}

func (p *process) take(id uint64) chan<- message {
	p.mu.Lock()
	defer p.mu.Unlock()
	to := p.waiting[id]
	delete(p.waiting, id)
	return to
}

// call runs a function once. When ctx ends, it aborts the function's signal, and still waits for it.
func (p *process) call(ctx context.Context, function string, argument json.RawMessage) (json.RawMessage, error) {
	id, outcome := p.expect()
	defer p.take(id)
	select {
	case p.requests <- request{id, function, argument}:
	case <-p.done:
		return nil, errExited
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	var abort chan<- request
	for canceled := ctx.Done(); ; {
		select {
		case m := <-outcome:
			return m.outcome()
		case <-canceled:
			canceled, abort = nil, p.requests
		case abort <- request{ID: id}:
			abort = nil
		case <-p.done:
			if len(outcome) > 0 {
				return (<-outcome).outcome()
			}
			return nil, errExited
		}
	}
}
