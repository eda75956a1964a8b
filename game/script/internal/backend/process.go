package backend

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game/script/internal/child"
)

const (
	maxMessage = 16 << 20 // bytes of JSON from the process

	loadWithin = time.Minute
	exitWithin = 2 * time.Second // after the end of its input
)

// request is a line to the process. It calls a function, answers the question with its id, or else aborts the call with
// its id. The first has id 0, and the code and the secret as its argument.
type request struct {
	ID       uint64          `json:"id"`
	Function string          `json:"function,omitempty"`
	Argument json.RawMessage `json:"argument,omitempty"`
	Answer   any             `json:"answer,omitempty"`
}

// message is the outcome of the call with its id. Id 0 is the loading of server.ts, whose value is the declaration.
type message struct {
	ID      uint64
	Value   json.RawMessage
	Refused *string
	Thrown  string
	Port    uint16 // with id 0: where the routes listen
	Stray   string // an exception that belongs to no call; the other fields are then empty
	Fatal   bool   // the process exits because of Stray

	Question *question // likewise

	CPU      float64 // with Beat or id 0: the ms of CPU time that the process has used
	Beat     bool    // the event loop runs; likewise
	Debugged bool    // with Beat: a debugger may stop it for any time
	Overdue  int     // with Beat: the routes that still run long after their signal was aborted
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

// errTooLate is an errExited from before the call, which says nothing about it.
var errTooLate = fmt.Errorf("%w before the call", errExited)

// ending says how a process has ended.
type ending struct {
	cause     string
	expected  bool     // it was stopped, or had not loaded server.ts
	stalled   bool     // it was killed, because it or its calls stood still
	silent    bool     // it was killed, because it sent nothing
	outside   bool     // the cause may lie there: a signal, or the lack of CPU time
	functions []string // that may have caused it, that of the oldest call first
	calls     uint64   // that it has ever had
	running   int      // those of them that had not returned
}

// waiter is a call that has not returned.
type waiter struct {
	ctx       context.Context
	function  string
	outcome   chan message // of size 1
	began     int          // process.checks at that time
	aborted   bool
	abortedAt int  // likewise
	abandoned bool // see process.abandon
}

// process is one run of Node.js.
type process struct {
	// static
	cfg      *Config
	cmd      *exec.Cmd
	link     child.Channel
	routes   *transport
	requests chan request  // has no buffer: a caller waits for the writer
	loading  chan message  // of size 1: the outcome of id 0
	beats    chan struct{} // of size 1
	done     chan struct{} // closed when it has exited, and all its messages are read

	mu       sync.Mutex // guards the following
	waiting  map[uint64]*waiter
	lastID   uint64
	loaded   bool
	debugged bool
	overdue  int           // see message
	cpu      time.Duration // likewise
	checks   int           // at which it has been heard lately, unless it is debugged
	silent   int           // checks since its last message, likewise
	end      ending        // does not change once run has returned
	gone     bool          // it has
}

// startProcess returns a process for which the caller must call run, and then close done.
func startProcess(cfg *Config) (p *process, err error) {
	p = &process{
		cfg: cfg, cmd: cfg.Command(), requests: make(chan request), routes: newTransport(),
		loading: make(chan message, 1), beats: make(chan struct{}, 1), done: make(chan struct{}),
		waiting: map[uint64]*waiter{},
	}
	// With a file of the node as its standard output, Node.js would make that file non-blocking for both.
	p.cmd.Stdout, p.cmd.Stderr = struct{ io.Writer }{cfg.Output}, cfg.Output
	p.cmd.WaitDelay = time.Second // a child of the process may keep the pipes open
	p.link, err = child.Start(p.cmd)
	return p, err
}

// load returns when server.ts has been loaded, with its declaration.
func (p *process) load() (declaration json.RawMessage, err error) {
	go p.writeRequests()
	select {
	case m := <-p.loading:
		p.routes.port = m.Port
		return m.outcome()
	case <-p.done:
		return nil, fmt.Errorf("server.ts has ended its process while it was loaded: %s", p.end.cause)
	case <-time.After(loadWithin):
		return nil, fmt.Errorf("server.ts has not been loaded after %v: look for an await outside its functions",
			loadWithin)
	}
}

// awaitBeat returns when the event loop has run for a moment.
func (p *process) awaitBeat() error {
	select {
	case <-p.beats:
		return nil
	case <-p.done:
		return fmt.Errorf("%w: %s", errExited, p.end.cause)
	}
}

func (p *process) kill() { _ = p.cmd.Process.Kill() } // it may have exited

// stop ends the process, and waits for that.
func (p *process) stop() {
	p.mu.Lock()
	if !p.gone {
		p.end.expected = true
	}
	p.mu.Unlock()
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
	code := map[string]string{"code": string(p.cfg.Code), "map": string(p.cfg.Map), "secret": p.routes.secret}
	_ = encoder.Encode(map[string]any{"id": 0, "argument": code}) // if it has exited, load says why
	for {
		select {
		case r := <-p.requests:
			_ = encoder.Encode(r) // it is exiting, and a kill would hide why
		case <-p.done:
			return
		}
	}
}

// run reads messages until the process has exited, and then sets end. ask must not block.
func (p *process) run(ask func(*question)) {
	lines := bufio.NewScanner(p.link.From)
	lines.Buffer(nil, maxMessage)
	for lines.Scan() {
		p.receive(lines.Bytes(), ask)
	}
	defer time.AfterFunc(exitWithin, p.kill).Stop() // it is of no use without its channel
	_ = p.cmd.Wait()                                // ProcessState has the cause
	p.link.Close()
	p.routes.closeIdle()

	p.mu.Lock()
	defer p.mu.Unlock()
	e, state := &p.end, p.cmd.ProcessState
	e.outside, e.expected = e.cause == "" && !state.Exited(), e.expected || !p.loaded
	if used := max(0, state.UserTime()+state.SystemTime()-p.cpu); e.silent && used < loopTime {
		e.outside = true
		e.cause += fmt.Sprintf(", in which it has had only %v of CPU time", used.Round(time.Millisecond))
	}
	e.cause = cmp.Or(e.cause, state.String())
	e.calls, e.running = p.lastID, len(p.waiting)
	if e.functions == nil {
		for _, id := range slices.Sorted(maps.Keys(p.waiting)) {
			if function := p.waiting[id].function; !slices.Contains(e.functions, function) {
				e.functions = append(e.functions, function)
			}
		}
	}
	p.gone = true
}

// check kills a process that is frozen or loops, and one in which calls that never return have taken half of a
// function's turns. Nothing else would free what those hold. It reports whether the process has been heard lately.
func (p *process) check() (heard bool) {
	p.mu.Lock()
	overdue := map[string]int{Handler: p.overdue}
	if p.loaded && !p.debugged {
		p.silent++
		if p.silent <= heardWithin { // a process that does not run cannot end its calls
			p.checks++
		}
	}
	for _, w := range p.waiting {
		if p.overdueLocked(w) {
			overdue[w.function]++
		}
	}
	silent := p.silent
	p.mu.Unlock()
	if silent >= silentAfter {
		p.giveUp(fmt.Sprintf("it has been frozen, or has blocked its event loop, for %v", silentAfter*checkEvery), nil)
	}
	for function, count := range overdue {
		if 2*count >= p.cfg.Concurrency(function) {
			p.giveUp(fmt.Sprintf("calls that still run %v after their signal was aborted: %d",
				overdueAfter*checkEvery, count), []string{function})
		}
	}
	return silent <= heardWithin
}

func (p *process) overdueLocked(w *waiter) bool {
	return w.aborted && p.checks-w.abortedAt >= overdueAfter
}

// giveUp kills a process that has stalled. Without functions, it is silent, and all that have calls may be the cause.
func (p *process) giveUp(cause string, functions []string) {
	p.mu.Lock()
	if !p.gone && !p.end.stalled {
		p.end.stalled, p.end.silent = true, functions == nil
		p.end.cause, p.end.functions = cause, functions
	}
	p.mu.Unlock()
	p.kill()
}

// countLate adds the calls that should have returned long ago, by function.
func (p *process) countLate(late map[string]int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.overdue > 0 {
		late[Handler] += p.overdue
	}
	for _, w := range p.waiting {
		if w.function != Handler && (p.overdueLocked(w) || p.checks-w.began >= slowAfter) {
			late[w.function]++
		}
	}
}

func (p *process) receive(text []byte, ask func(*question)) {
	var m message
	if json.Unmarshal(text, &m) != nil {
		p.cfg.Log.Error("the process of server.ts has sent a malformed message")
		p.kill()
		return
	}
	if m.Question != nil { // no sign of life, since a loop may ask too
		ask(m.Question)
		return
	}
	if m.Stray != "" {
		p.cfg.Log.Error("uncaught exception in server.ts", "err", m.Stray)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.silent, p.cpu = 0, max(p.cpu, time.Duration(m.CPU*float64(time.Millisecond)))
	switch w := p.waiting[m.ID]; {
	case m.Fatal:
		p.end.cause = cmp.Or(p.end.cause, m.Stray)
	case m.Stray != "":
	case m.Beat:
		p.debugged, p.overdue = m.Debugged, m.Overdue
		p.forgetAbandonedLocked()
		select {
		case p.beats <- struct{}{}:
		default:
		}
	case !p.loaded:
		p.loaded, p.end.expected = true, p.end.expected || m.Thrown != ""
		p.loading <- m
	case w != nil:
		delete(p.waiting, m.ID)
		w.outcome <- m
	}
}

// expect returns the id of a new call, and where its outcome arrives: nil if the process has exited.
func (p *process) expect(ctx context.Context, function string) (uint64, <-chan message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.gone {
		return 0, nil
	}
	p.lastID++
	p.waiting[p.lastID] = &waiter{ctx: ctx, function: function, outcome: make(chan message, 1), began: p.checks}
	return p.lastID, p.waiting[p.lastID].outcome
}

func (p *process) forget(id uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.waiting, id)
}

func (p *process) noteAbort(id uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if w := p.waiting[id]; w != nil {
		w.aborted, w.abortedAt = true, p.checks
	}
}

// call runs a function once. When ctx ends, it aborts the function's signal, and still waits for it.
func (p *process) call(ctx context.Context, c *call) (json.RawMessage, error) {
	id, outcome := p.expect(ctx, c.function)
	if outcome == nil {
		<-p.done
		return nil, errTooLate
	}
	defer p.forget(id)
	select {
	case p.requests <- request{ID: id, Function: c.function, Argument: c.argument}:
	case <-p.done:
		return nil, errTooLate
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
			p.noteAbort(id)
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
