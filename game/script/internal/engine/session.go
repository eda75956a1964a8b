package engine

import (
	"errors"
	"sync"
	"time"
)

// maxCrashes is how often an engine may die in a session's own request, before that request is blamed.
const maxCrashes = 3

// A Runaway is the error of a request that had to be stopped.
type Runaway struct {
	call int
	what string
}

func (e *Runaway) Error() string { return "the game logic " + e.what }

// Culprit returns the call that was running, as the game's runtime counts them, or a negative number. what is like
// "has used too much memory".
func (e *Runaway) Culprit() (call int, what string) { return e.call, e.what }

var errUnrepeatable = errors.New("the game logic has taken another course on another engine: it is not deterministic")

// A Session is a series of requests for which an engine keeps its objects. It belongs to one goroutine.
type Session struct {
	pool    *Pool
	replies chan reply // of size 1

	log  []byte // all frames that it has made
	body []byte // of the last reply

	engine  *process // nil: none
	id      uint32   // there
	sent    int      // bytes of the log to which that engine has replied
	asked   bool     // with a question
	last    bool     // the engine forgets the session after its latest request
	moved   bool     // from another engine
	crashes int
	waited  time.Duration
}

// reply is what a session is told about its frame.
type reply struct {
	header
	lost    bool // the session has to go elsewhere
	crashed bool // because the engine has died in its request
}

var sessions = sync.Pool{New: func() any { return &Session{replies: make(chan reply, 1)} }}

// Open begins a session, which must be closed.
func (pool *Pool) Open() *Session {
	s := sessions.Get().(*Session)
	s.pool = pool
	return s
}

// Close ends the session, and returns for how long it has waited while no engine worked for it. The session and the
// bytes that it has returned must not be used afterwards.
func (s *Session) Close() (waited time.Duration) {
	s.leave()
	waited = max(0, s.waited)
	*s = Session{replies: s.replies, log: s.log[:0], body: s.body}
	sessions.Put(s)
	return waited
}

func (s *Session) leave() {
	if s.engine != nil {
		s.engine.detach(s.id, !s.last || s.asked)
		s.engine = nil
	}
}

// Request sends a request, which may take so much CPU time. last says that no other follows. The reply is either the
// response, or a question that needs an Answer. It is valid until the next call.
//
// The error is a *Runaway, ErrClosed, or says that the game is not deterministic. The session is of no use after it.
func (s *Session) Request(request []byte, limit time.Duration, last bool) (reply []byte, question bool, err error) {
	h := header{kind: kindRequest, value: uint32(limit.Milliseconds())}
	if last {
		h.value |= flagLast
	}
	return s.exchange(h, request)
}

// Answer answers the question that the last call has returned. The results are those of Request.
func (s *Session) Answer(answer []byte) (reply []byte, question bool, err error) {
	return s.exchange(header{kind: kindAnswer}, answer)
}

// exchange adds a frame to the log, and has some engine reply to all of the log. Only the last reply is new.
func (s *Session) exchange(h header, body []byte) (_ []byte, question bool, err error) {
	began := time.Now()
	defer func() { s.waited += time.Since(began) }()
	h.length = uint32(len(body))
	s.log = append(h.append(s.log), body...)
	for s.sent < len(s.log) {
		if s.engine == nil && !s.attach() {
			return nil, false, ErrClosed
		}
		if err := s.advance(); err != nil {
			return nil, false, err
		}
	}
	return s.body, s.asked, nil
}

func (s *Session) attach() bool {
	if s.engine = s.pool.pick(); s.engine == nil {
		return false
	}
	s.id = s.engine.attach()
	return true
}

// advance sends the next frame of the log and waits for its reply. If the engine fails, it goes back to the first.
func (s *Session) advance() error {
	h := parseHeader(s.log[s.sent:])
	body := s.log[s.sent+headerSize:][:h.length]
	if (h.kind == kindAnswer) != s.asked {
		return errUnrepeatable
	}
	h.session = s.id
	if h.kind == kindRequest {
		s.last = h.value&flagLast != 0
		if s.moved {
			h.value |= flagAnnounce
		}
	}
	r := reply{lost: true}
	if s.engine.send(s, h, body) {
		r = <-s.replies
	}
	switch {
	case r.lost:
		return s.move(r.crashed)
	case r.kind == kindLooping:
		return s.runaway(int(int32(r.value)), "does not return")
	case r.kind == kindBloated:
		return s.runaway(int(int32(r.value)), "has used too much memory")
	}
	worked := time.Duration(r.value) * time.Microsecond
	s.pool.noteCost(worked)
	s.waited -= worked
	s.sent, s.asked = s.sent+headerSize+len(body), r.kind == kindQuestion
	return nil
}

func (s *Session) move(crashed bool) error {
	s.pool.Stats.Moved.Add(1)
	s.last = false // an engine that is only stuck may still get to its request
	s.leave()
	s.sent, s.asked = 0, false
	s.moved = true
	if crashed {
		s.crashes++
	}
	if s.crashes == maxCrashes {
		return s.runaway(-1, "makes Node.js hang or crash")
	}
	return nil
}

func (s *Session) runaway(call int, what string) error {
	s.pool.Stats.Runaways.Add(1)
	return &Runaway{call, what}
}
