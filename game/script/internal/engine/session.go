package engine

import (
	"errors"
	"sync"
	"time"
)

// maxCrashes is how often an engine may die in a session's own request, before that request is blamed.
const maxCrashes = 3

// A request's questions keep its engine waiting. Each counts as work of questionCost, and of the time that its answer
// has taken, up to maxAnswerCost: anything longer may be the doing of a busy machine. There, manyQuestions can also
// take stallAfter long before they count for that much.
const (
	questionCost  = 20 * time.Microsecond
	maxAnswerCost = 200 * time.Microsecond
	manyQuestions = 200
)

// unknownCall is the culprit of a crash; see Host.progress in js/runtime/runtime.ts.
const unknownCall = -2

// A Runaway is the error of a request that had to be stopped.
type Runaway struct {
	call int
	what string
	at   string
}

func (e *Runaway) Error() string { return "the game logic " + e.what }

// Culprit returns the call that was running, as the game's runtime counts them. It is -1 while a state was being
// copied, and -2 if it is unknown. what is like "has used too much memory".
func (e *Runaway) Culprit() (call int, what string) { return e.call, e.what }

// Position returns the author's lines that were running, innermost first, or "" if they are not known.
func (e *Runaway) Position() string { return e.at }

var errUnrepeatable = errors.New("the game logic has taken another course on another engine: it is not deterministic")

// A Session is a series of requests for which an engine keeps its objects. It belongs to one goroutine.
type Session struct {
	pool     *Pool
	tenant   *Tenant
	party    Party
	settings settingsKey
	replies  chan reply // of size 2, for a kindStuck and the reply

	log  []byte // all frames that it has made
	body []byte // of the last reply

	engine  *process // nil: none
	id      uint32   // there
	sent    int      // bytes of the log to which that engine has replied
	asked   bool     // with a question
	last    bool     // the engine forgets the session after its latest request
	moved   bool     // from another engine
	crashes int

	displaced int  // times, by the stalls of others
	stalled   bool // on this engine
	stalls    bool // on any
	ranAway   bool

	// Times are by Pool.now.
	worked    time.Duration // on this engine
	waited    time.Duration
	replied   time.Duration // when the last call has returned
	requested time.Duration // when the last request was made
	questions int           // of that request
}

// reply is what a session is told about its frame.
type reply struct {
	header
	lost      bool // the session has to go elsewhere
	crashed   bool // because the engine has died in its request
	displaced bool // because another session has stalled it
}

var sessions = sync.Pool{New: func() any { return &Session{replies: make(chan reply, 2)} }}

// Close ends the session, and returns for how long it has waited while no engine worked for it. The session and the
// bytes that it has returned must not be used afterwards.
func (s *Session) Close() (waited time.Duration) {
	s.leave()
	s.tenant.closed(s)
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
	s.requested, s.questions = s.pool.now(), 0
	return s.exchange(h, request, s.requested)
}

// Answer answers the question that the last call has returned. The results are those of Request.
func (s *Session) Answer(answer []byte) (reply []byte, question bool, err error) {
	now := s.pool.now()
	cost := questionCost + min(now-s.replied, maxAnswerCost)
	s.questions++
	return s.exchange(header{kind: kindAnswer, value: uint32(cost.Microseconds())}, answer, now)
}

// exchange adds a frame to the log, and has some engine reply to all of the log. Only the last reply is new.
func (s *Session) exchange(h header, body []byte, now time.Duration) (_ []byte, question bool, err error) {
	defer func() {
		s.replied = s.pool.now()
		s.waited += s.replied - now
	}()
	h.length = uint32(len(body))
	s.log = append(h.append(s.log), body...)
	for s.sent < len(s.log) {
		if s.engine == nil && !s.attach(now) {
			return nil, false, ErrClosed
		}
		if s.sent == 0 && s.party.Withdrawn() { // perhaps while it has waited for this engine
			s.last, s.ranAway = true, s.stalls
			return nil, false, &Runaway{call: unknownCall, what: "has been stopped for this event in another match"}
		}
		if s.worked >= stallAfter || s.questions >= manyQuestions && now-s.requested >= stallAfter {
			s.stall()
		}
		if err := s.advance(now); err != nil {
			return nil, false, err
		}
	}
	return s.body, s.asked, nil
}

// attach waits for an engine, and reports false if the pool is closed.
func (s *Session) attach(now time.Duration) bool {
	t := s.tenant
	if t.engine != nil {
		s.engine = t.engine
		s.engine.open.Add(1)
	} else if w := s.place(now); w.lane == shared {
		s.engine = s.pool.pickShared()
	} else {
		t.vacate()
		s.engine = s.pool.pickPrivate(w)
		t.engine = s.engine
	}
	if s.engine == nil {
		return false
	}
	s.id = s.engine.newID()
	return true
}

// place returns the session's lane and rank. Of those that are displaced once, most are innocent. If it happens again,
// more may be about to stall, so each has to pass by itself, and plain ticks go first. Then come the tenants whose
// events have most often been cheap.
func (s *Session) place(now time.Duration) waiter {
	t := s.tenant
	w := waiter{tenant: t, lane: trial, rank: now + t.excess}
	switch {
	case s.pool.cfg.Single:
		w.lane = shared
	case s.stalls || t.stalling > 0:
		w.lane = stalling
	case s.pool.isSuspect(s.party, now):
		w.rank += 2 * giveWay
	case s.displaced >= 2 && s.hasEvents():
		w.rank += giveWay / time.Duration(1+t.eventful)
	case s.pool.settings.doubts(s.settings, now): // it keeps its rank, since it may restore an innocent match
	case s.displaced < 2 && now >= t.heavyUntil:
		w.lane = shared
	}
	return w
}

// hasEvents reports whether the session has more than the one request of a plain tick.
func (s *Session) hasEvents() bool { return len(s.log) > 0 && parseHeader(s.log).value&flagLast == 0 }

// stall keeps other sessions from waiting for this one any longer.
func (s *Session) stall() {
	if s.stalled || s.pool.cfg.Single {
		return
	}
	t := s.tenant
	s.stalled, s.stalls = true, true
	s.pool.settings.note(s.settings, false, s.pool.now())
	if s.pool.stall(s.engine, t, s.id, s.party.PlayerIDs()) && t.engine != s.engine {
		t.release()
		t.engine = s.engine
	}
}

// advance sends the next frame of the log and waits for its reply. If the engine fails, it goes back to the first.
func (s *Session) advance(now time.Duration) error {
	h := parseHeader(s.log[s.sent:])
	body := s.log[s.sent+headerSize:][:h.length]
	if (h.kind == kindAnswer) != s.asked {
		return errUnrepeatable
	}
	h.session = s.id
	if h.kind == kindAnswer {
		s.worked += time.Duration(h.value) * time.Microsecond
	} else {
		s.last = h.value&flagLast != 0
		if s.moved {
			h.value |= flagAnnounce
		}
		if now < s.tenant.heavyUntil {
			h.value |= flagTimeInput
		}
	}
	s.engine.send(s, h, body)
	r := <-s.replies
	for ; !r.lost && r.kind == kindStuck; r = <-s.replies {
		s.stall()
		if s.party.Withdrawn() {
			s.engine.dismiss()
		}
	}
	switch {
	case r.lost:
		return s.move(r)
	case r.kind == kindLooping:
		return s.runaway(int(int32(r.value)), "does not return", string(s.body))
	case r.kind == kindBloated:
		return s.runaway(int(int32(r.value)), "has used too much memory", string(s.body))
	}
	worked := time.Duration(r.value) * time.Microsecond
	if s.engine != s.tenant.engine {
		s.pool.noteCost(worked)
	}
	s.worked += worked
	s.waited -= worked
	s.sent, s.asked = s.sent+headerSize+len(body), r.kind == kindQuestion
	return nil
}

// rewind leaves the engine, so that the next one gets all of the log.
func (s *Session) rewind() {
	s.pool.Stats.Moved.Add(1)
	s.last = false // an engine that is only stuck may still get to its request
	s.leave()
	s.sent, s.asked = 0, false
	s.worked = 0
	s.moved, s.stalled = true, false
}

func (s *Session) move(why reply) error {
	own := s.engine == s.tenant.engine
	s.rewind()
	if own {
		s.tenant.release()
	}
	if why.displaced {
		s.displaced++
	}
	if why.crashed {
		s.crashes++
	}
	if s.crashes == maxCrashes {
		return s.runaway(unknownCall, "makes Node.js hang or crash", "")
	}
	return nil
}

func (s *Session) runaway(call int, what, at string) error {
	s.pool.Stats.Runaways.Add(1)
	s.ranAway = true
	return &Runaway{call, what, at}
}
