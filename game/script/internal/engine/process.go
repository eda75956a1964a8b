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

	"github.com/overtime-server/overtime/game/rawio"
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

	loaded int64 // resident bytes when it had loaded the game

	open   atomic.Int32 // sessions
	memory atomic.Int64 // resident bytes

	mu      sync.Mutex          // guards the following
	frames  []byte              // to be written; at most one for each session, and a drop
	waiting map[uint32]*Session // for a reply, by id; nil for one that has been sent away
	left    int                 // of those that are nil
	lastID  uint32
	owner   *Tenant // nil in the shared lane
	lane    lane
	running uint32 // the session whose request is known to be running, or 0
	retired bool   // it ends when it has no session
	dead    bool   // it has exited, or is about to
	ended   bool   // by the pool
	silent  int    // checks since its last frame, while it owed one
	idle    int    // checks since it last had something to do
}

// status is what the pool knows of an engine.
type status struct {
	usable   bool // a further session may come
	responds bool
	retired  bool
	owner    *Tenant
	lane     lane
	idle     int
}

// A Blank is an engine that waits for its game. It exits with this process.
type Blank struct {
	cmd  *exec.Cmd
	link child.Channel
}

// StartBlank starts a result of child.Command.
func StartBlank(cmd *exec.Cmd) (*Blank, error) {
	link, err := child.Start(cmd)
	if err != nil {
		return nil, err
	}
	return &Blank{cmd, link}, nil
}

// startProcess returns when a blank engine, or else a new one, has loaded the game, with the game's declaration.
func startProcess(pool *Pool, b *Blank) (_ *process, _ []byte, err error) {
	if b == nil {
		if b, err = StartBlank(pool.cfg.Command()); err != nil {
			return nil, nil, err
		}
	}
	p := &process{pool: pool, cmd: b.cmd, link: b.link, wake: make(chan struct{}, 1), done: make(chan struct{})}
	p.waiting = map[uint32]*Session{}
	p.out = bufio.NewReaderSize(rawio.Wrap(p.link.From), 64<<10)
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
		p.loaded = int64(h.value) << 10
		p.memory.Store(p.loaded)
		return p, body, nil
	}
	exit, at := p.end(), ""
	if len(body) > 0 {
		at = string(body) + ": "
	}
	switch h.kind {
	case kindUnfit:
		return nil, nil, cmp.Or(err, errors.New(string(body)))
	case kindLooping:
		return nil, nil, errors.New(at + "the code at the top level of the game's modules does not end")
	case kindBloated:
		return nil, nil, errors.New(at + "the code at the top level of the game's modules has used too much memory")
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
	if h.length > maxBody || h.kind < kindReady || h.kind > kindMemory {
		return h, errors.New("malformed frame")
	}
	return h, nil
}

func (p *process) readBody(memory []byte, h header) ([]byte, error) {
	body := slices.Grow(memory[:0], int(h.length))[:h.length]
	_, err := io.ReadFull(p.out, body)
	return body, err
}

func (p *process) status() status {
	p.mu.Lock()
	defer p.mu.Unlock()
	responds := !p.dead && p.silent < stuckAfter
	usable := responds && !p.retired && p.owner == nil && p.left == 0
	return status{usable, responds, p.retired || p.dead, p.owner, p.lane, p.idle}
}

// assign gives the engine to a tenant, or with nil takes it back.
func (p *process) assign(t *Tenant, l lane) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.owner, p.lane = t, l
	p.idle = 0
}

// retire has the engine end after its present sessions.
func (p *process) retire() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.retired && !p.dead {
		p.retired = true
		p.pool.Stats.Retired.Add(1)
	}
}

// dismiss ends the engine at once, without blame for any session.
func (p *process) dismiss() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.dismissLocked()
}

func (p *process) dismissLocked() {
	p.dead, p.ended = true, true
	p.kill()
}

// newID returns the id for a session, which open must count.
func (p *process) newID() uint32 {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastID = p.lastID%(1<<31-1) + 1
	return p.lastID
}

// detach ends a session. drop says that the engine still has it.
func (p *process) detach(id uint32, drop bool) {
	if drop {
		p.mu.Lock()
		p.queueLocked(header{session: id, kind: kindDrop}, nil)
		p.mu.Unlock()
	}
	if p.open.Add(-1) == 0 && p.pool.Stats.Waiting.Load() > 0 {
		p.pool.changed()
	}
}

// send queues a session's frame. The session then gets one reply, which may say at once that it has to go elsewhere.
func (p *process) send(s *Session, h header, body []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	taken := p.owner != nil && p.owner != s.tenant
	if p.dead || taken || p.silent >= stuckAfter && p.running != h.session {
		s.replies <- reply{lost: true, displaced: taken} // it has room
		return
	}
	p.waiting[h.session], p.idle = s, 0
	p.queueLocked(h, body)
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
	to := rawio.Wrap(p.link.To)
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
		if _, err := to.Write(frames); err != nil {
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
	ended := p.ended
	for id, s := range p.waiting {
		if s != nil {
			s.replies <- reply{lost: true, crashed: id == p.running && !ended} // it has room
		}
	}
	clear(p.waiting)
	p.mu.Unlock()
	close(p.done)
	p.pool.exited(p, exit, runaway || ended)
}

// deliver passes replies on until the engine fails, and reports whether it has said that it exits for a runaway.
func (p *process) deliver() (runaway bool) {
	for {
		h, err := p.readHeader()
		switch {
		case err != nil:
			return false
		case h.kind == kindMemory:
			p.noteMemory(int64(h.value) << 10)
		case h.kind == kindRunning || h.kind == kindStuck:
			p.noteRunning(h)
		case !p.pass(h) || h.kind.isRunaway():
			return h.kind.isRunaway()
		}
	}
}

// pass reads the body of a reply for the session that waits for it, if one still does. It reports false if that fails.
func (p *process) pass(h header) bool {
	p.mu.Lock()
	s, owed := p.waiting[h.session]
	freed := p.silent >= stuckAfter
	if s != nil {
		delete(p.waiting, h.session)
	} else if owed && h.kind != kindQuestion { // a response follows that, since the session is dropped
		delete(p.waiting, h.session)
		p.left--
		freed = p.left == 0
	}
	p.silent, p.running = 0, 0
	if h.kind == kindQuestion {
		p.running = h.session
	}
	p.dead = p.dead || h.kind.isRunaway()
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

func (p *process) noteMemory(bytes int64) {
	p.memory.Store(bytes)
	if bytes-p.loaded > maxGrowth && !p.pool.cfg.Single {
		p.retire()
	}
}

// noteRunning tells a session that it is stuck. If that session has been sent away, the engine works for nobody.
func (p *process) noteRunning(h header) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running, p.silent = h.session, 0
	switch s, owed := p.waiting[h.session]; {
	case h.kind != kindStuck || !owed:
	case s == nil:
		p.dismissLocked()
	case len(s.replies) == 0: // so that the reply still has room
		s.replies <- reply{header: h}
	}
}

// displace sends away all sessions that wait, but one that has stalled the engine.
func (p *process) displace(by uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sendAwayLocked(by, true)
}

func (p *process) sendAwayLocked(except uint32, displaced bool) {
	for id, s := range p.waiting {
		if s != nil && id != except {
			s.replies <- reply{lost: true, displaced: displaced} // it has room
			p.waiting[id] = nil
			p.left++
		}
	}
}

// check ends an engine that is retired. It also notices one that is stopped, or blocked without using the CPU, neither
// of which its own watchdog sees.
func (p *process) check() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.waiting) > 0 {
		p.silent++
	} else {
		p.idle++
	}
	switch {
	case p.retired && p.open.Load() == 0:
		p.dismissLocked()
	case p.silent >= killedAfter:
		p.kill()
	case p.silent >= stuckAfter:
		p.sendAwayLocked(p.running, false)
	}
}
