package engine

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/overtime-server/overtime/game/script/internal/child"
)

// An engine that owes a reply and sends nothing for so many checks is left by its sessions, and then killed. Checks
// are counted, and not time, because the whole node may have been stopped.
const (
	stuckAfter  = 4
	killedAfter = 40
)

// process is one engine. One goroutine writes to it and one reads from it, for all its sessions.
type process struct {
	// static
	pool *Pool
	cmd  *exec.Cmd
	link child.Channel
	out  *bufio.Reader
	wake chan struct{} // of size 1: frames wait
	done chan struct{} // closed when it has exited

	open atomic.Int32 // sessions

	mu      sync.Mutex          // guards the following
	frames  []byte              // to be written; at most one for each session, and a drop
	waiting map[uint32]*Session // for a reply, by id
	lastID  uint32
	stuck   bool
	running uint32 // the session whose request is known to be running, or 0
	dead    bool
	silent  int // checks since its last frame, while it owed one
}

// startProcess returns when the engine has loaded the game, with the game's declaration.
func startProcess(pool *Pool) (*process, []byte, error) {
	p := &process{pool: pool, cmd: pool.cfg.Command(), wake: make(chan struct{}, 1), done: make(chan struct{})}
	p.waiting = map[uint32]*Session{}
	var err error
	if p.link, err = child.Start(p.cmd); err != nil {
		return nil, nil, err
	}
	p.out = bufio.NewReaderSize(p.link.From, 64<<10)
	defer pool.killUnlessLoaded(p)()
	for _, file := range pool.cfg.Files {
		h := header{length: uint32(len(file))}
		_, _ = p.link.To.Write(append(h.append(nil), file...)) // if it has exited, reading fails
	}
	h, err := p.readHeader()
	var body []byte
	if err == nil {
		body, err = p.readBody(nil, h)
	}
	if err == nil && h.kind == kindReady {
		return p, body, nil
	}
	exit := p.end()
	switch h.kind {
	case kindUnfit:
		return nil, nil, cmp.Or(err, errors.New(string(body)))
	case kindLooping:
		return nil, nil, errors.New("the code at the top level of the game's modules does not end")
	case kindBloated:
		return nil, nil, errors.New("the code at the top level of the game's modules has used too much memory")
	}
	return nil, nil, fmt.Errorf("the engine has not loaded the game: %v", exit)
}

func (p *process) kill() { _ = p.cmd.Process.Kill() } // it may have exited

// end kills the engine, and returns how it has exited.
func (p *process) end() error {
	p.kill()
	defer p.link.Close()
	return p.cmd.Wait()
}

func (p *process) readHeader() (header, error) {
	b, err := p.out.Peek(headerSize)
	if err != nil {
		return header{}, err
	}
	h := parseHeader(b)
	_, _ = p.out.Discard(headerSize) // they are buffered
	if h.length > maxBody || h.kind < kindReady || h.kind > kindBloated {
		return h, errors.New("malformed frame")
	}
	return h, nil
}

func (p *process) readBody(memory []byte, h header) ([]byte, error) {
	body := slices.Grow(memory[:0], int(h.length))[:h.length]
	_, err := io.ReadFull(p.out, body)
	return body, err
}

// usable reports whether a further session may come.
func (p *process) usable() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.stuck && !p.dead
}

// attach begins a session, and returns its id.
func (p *process) attach() uint32 {
	p.open.Add(1)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastID = p.lastID%(1<<31-1) + 1
	return p.lastID
}

// detach ends a session. drop says that the engine still has it.
func (p *process) detach(id uint32, drop bool) {
	p.open.Add(-1)
	if drop {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.queueLocked(header{session: id, kind: kindDrop}, nil)
	}
}

// send queues a session's frame, and reports false if the session has to go elsewhere. Otherwise it gets one reply.
func (p *process) send(s *Session, h header, body []byte) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dead || p.stuck && p.running != h.session {
		return false
	}
	p.waiting[h.session] = s
	p.queueLocked(h, body)
	return true
}

func (p *process) queueLocked(h header, body []byte) {
	if p.dead {
		return
	}
	if len(p.frames) == 0 {
		select {
		case p.wake <- struct{}{}:
		default:
		}
	}
	p.frames = append(h.append(p.frames), body...)
}

// write is a goroutine. It lets the other matches that are due go first, so that they all share one system call.
func (p *process) write() {
	var frames []byte
	for {
		select {
		case <-p.wake:
		case <-p.done:
			return
		}
		runtime.Gosched()
		p.mu.Lock()
		frames, p.frames = p.frames, frames[:0]
		p.mu.Unlock()
		if _, err := p.link.To.Write(frames); err != nil {
			p.kill() // the reader deals with it
		}
	}
}

// read is a goroutine, which ends after the process.
func (p *process) read() {
	runaway := p.deliver()
	exit := p.end()
	p.mu.Lock()
	p.dead, p.frames = true, nil
	for id, s := range p.waiting {
		s.replies <- reply{lost: true, crashed: id == p.running} // it has room
	}
	clear(p.waiting)
	p.mu.Unlock()
	close(p.done)
	p.pool.exited(p, exit, runaway)
}

// deliver passes replies on until the engine fails, and reports whether it has said that it exits for a runaway.
func (p *process) deliver() (runaway bool) {
	for {
		h, err := p.readHeader()
		switch {
		case err != nil:
			return false
		case h.kind == kindRunning || h.kind == kindStuck:
			p.noteRunning(h.session, h.kind == kindStuck)
		case !p.pass(h) || h.kind >= kindLooping:
			return h.kind >= kindLooping
		}
	}
}

// pass reads the body of a reply for the session that waits for it, if one still does. It reports false if that fails.
func (p *process) pass(h header) bool {
	p.mu.Lock()
	s, freed := p.waiting[h.session], p.stuck && h.kind < kindLooping
	delete(p.waiting, h.session)
	p.silent = 0
	p.stuck, p.running = h.kind >= kindLooping, 0
	p.mu.Unlock()
	if freed {
		p.pool.changed()
	}
	if s == nil {
		_, err := p.out.Discard(int(h.length))
		return err == nil
	}
	var err error
	s.body, err = p.readBody(s.body, h)
	s.replies <- reply{header: h, lost: err != nil}
	return err == nil
}

func (p *process) noteRunning(session uint32, stuck bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running = session
	if stuck {
		p.markStuckLocked()
	}
}

// markStuckLocked sends away all sessions that wait, but the one that is running.
func (p *process) markStuckLocked() {
	p.stuck = true
	for id, s := range p.waiting {
		if id != p.running {
			s.replies <- reply{lost: true} // it has room
			delete(p.waiting, id)
		}
	}
}

// check notices an engine that is stopped, or blocked without using the CPU. Its own watchdog sees neither.
func (p *process) check() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.waiting) > 0 || p.stuck {
		p.silent++
	}
	switch {
	case p.silent >= killedAfter:
		p.kill()
	case p.silent >= stuckAfter:
		p.markStuckLocked()
	}
}
