package netcode

import (
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/internal/fanout"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// A lost TCP packet holds up all that follows it for more than a round trip. A client that sees such stalls opens
// redundant connections beside its main one. After each state frame one of them, in turn, carries copies of the main
// connection's messages since its last turn; the client takes each message from whichever connection has it first. In
// the other direction they carry samples and acknowledgements, which may arrive twice anyway. The main connection
// still carries everything, so a redundant one may fail at any time.

// redundantRest is how long a player gets no redundant connections after their link had no room for them.
const redundantRest = 15 * time.Second

// copyQueue holds what a redundant connection sends at its next turn.
type copyQueue struct {
	to     *session
	window *cohort.Window // nil without a shared compression window; owned by the match's goroutine

	// guarded by the main connection's mu
	first uint32 // number of the first message in list
	list  []byte // made by schema.AppendCopy, at most schema.MaxCopies bytes; on overflow it starts again
	token bool   // list may hold one
}

// add appends a copy of message number n; nil stands for one that cannot be copied.
func (q *copyQueue) add(n uint32, message []byte) {
	if message == nil || len(q.list)+2+len(message) > schema.MaxCopies {
		q.list = q.list[:0]
	}
	if len(q.list) == 0 {
		q.first = n
	}
	if message != nil && 2+len(message) <= schema.MaxCopies {
		q.list = schema.AppendCopy(q.list, message)
	}
}

// numberLocked counts the messages in frames that are sent, and queues copies of them. plain is the same frames
// without compression, or nil. Called with mu held.
func (c *Conn) numberLocked(frames, plain []byte) {
	for len(frames) > 0 {
		b0 := frames[0]
		var payload, inflated []byte
		payload, frames = fanout.CutFrame(frames)
		inflated, plain = fanout.CutFrame(plain)
		if b0&15 != opBinary {
			continue
		}
		if b0&rsv1 != 0 {
			payload = inflated
		}
		for _, q := range c.copies {
			q.add(c.numbered, payload)
		}
		c.numbered++
	}
}

// sendToken sends a message that holds a token. Neither it nor its copies are compressed: in a window with text that
// another player has chosen, the size of the traffic would tell an eavesdropper whether the text is part of the token.
func (c *Conn) sendToken(frame []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sendTokenLocked(frame)
}

func (c *Conn) sendTokenLocked(frame []byte) error {
	for _, q := range c.copies {
		q.token = true
	}
	return c.send(frame, nil)
}

// mains finds the main connections of a match for redundant ones. Any goroutine.
type mains struct {
	mu   sync.Mutex // guards the following; taken before a connection's mu
	byID map[string]mainConn
}

type mainConn struct {
	x          *session
	generation uint32 // of its resume tokens
	restUntil  time.Time
}

func (s *mains) add(x *session, seat *loop.Seat) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byID == nil {
		s.byID = map[string]mainConn{}
	}
	s.byID[seat.ID] = mainConn{x: x, generation: seat.Generation}
}

// link makes x a redundant connection of the main one that was given a resume token. It returns the reason if not.
func (s *mains) link(x *session, id string, generation uint32) (refusal string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	main, ok := s.byID[id]
	switch {
	case !ok || main.generation != generation:
		return "no main connection"
	case time.Now().Before(main.restUntil):
		return "no room for redundancy"
	}
	q := &copyQueue{to: x}
	if x.Class() == cohort.Cohort {
		q.window = x.srv.deflate.NewWindow()
	}
	main.x.mu.Lock()
	defer main.x.mu.Unlock()
	if len(main.x.copies) == schema.MaxRedundant {
		return "enough redundant connections"
	}
	main.x.copies, x.main = append(main.x.copies, q), main.x
	main.x.redundant.Store(true)
	return ""
}

// unlink ends the redundant connections of a member: for a while if rest is set, else for good.
func (s *mains) unlink(x *session, rest bool) {
	id := x.member.seat.ID
	s.mu.Lock()
	if main := s.byID[id]; main.x == x && rest {
		main.restUntil = time.Now().Add(redundantRest)
		s.byID[id] = main
	} else if main.x == x {
		delete(s.byID, id)
	}
	s.mu.Unlock()
	x.mu.Lock()
	all := x.copies
	x.copies = nil
	x.redundant.Store(false)
	x.mu.Unlock()
	for _, q := range all {
		if rest {
			q.to.end(schema.CloseTooSlow, "")
		} else {
			q.to.end(schema.CloseNormal, "")
		}
	}
}

// joinRedundant handles the hello of a redundant connection. Called by the read goroutine.
func (x *session) joinRedundant(resumeToken string) {
	t, err := x.srv.cfg.Keys.VerifyResume(resumeToken, time.Now())
	if err != nil {
		x.refuse(schema.CloseResumeToken, "resume "+tokenProblem(err))
		return
	}
	x.enter(&entry{match: t.Match, epoch: t.Epoch, redundant: &t})
}

// attachRedundant links a connection to its main one, or refuses it. Called by the read goroutine.
func (x *session) attachRedundant(m *Match, e *entry) {
	t, open := e.redundant, &x.srv.stats.Redundant
	refusal := "redundant connections"
	switch {
	case open.Add(1) > int64(x.srv.cfg.MaxRedundant):
	case !m.redundantEntries.take(t.ID, int64(time.Since(x.srv.began)), 1):
	case t.Epoch != m.Config().Epoch:
		refusal = "no main connection"
	default:
		refusal = m.mains.link(x, t.ID, t.Generation)
	}
	if refusal != "" {
		open.Add(-1)
		x.refuse(schema.CloseUnavailable, refusal)
	}
}

// receiveRedundant handles a message of a redundant connection: its samples and the tick that it acknowledges count as
// those of the main connection. Called by the read goroutine.
func (x *session) receiveRedundant(msg *wire.ClientMessage) {
	main := x.main
	m := main.match.Load()
	if !main.live.Load() || main.over() {
		return
	}
	shift := int64(x.begin.Sub(main.begin))
	if main.input(m, msg, x.now+shift, x.arrived+shift) {
		main.acknowledge(m, msg.AckTick(), x.arrived+shift)
	}
}

// sendCopies gives one of a member's redundant connections its turn. If the member is behind in spite of them, the
// link has no room for the copies, and they end.
func (m *Match) sendCopies(x *session) {
	if x.member.fan.Crowded() {
		m.mains.unlink(x, true)
		return
	}
	x.mu.Lock()
	x.copies = slices.DeleteFunc(x.copies, func(q *copyQueue) bool { return q.to.over() })
	if len(x.copies) == 0 {
		x.redundant.Store(false)
		x.mu.Unlock()
		return
	}
	x.member.turn++
	q := x.copies[x.member.turn%len(x.copies)]
	msg, empty := m.writer.Copies(q.first, q.list), len(q.list) == 0
	compress := q.window != nil && !q.token
	q.list, q.token = q.list[:0], false
	x.mu.Unlock()
	if empty || q.to.Busy() {
		return
	}
	deflated := false
	if compress {
		if m.deflated, deflated = q.window.Append(m.deflated[:0], msg); deflated {
			msg = m.deflated
		}
	}
	m.copyFrame = AppendFrame(m.copyFrame[:0], deflated, msg)
	if q.to.SendReliable(m.copyFrame) == nil {
		m.traffic.out.Add(1)
	}
}
