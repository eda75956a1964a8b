package client

import (
	"bytes"
	"context"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// redundancy is a connection's part in hiding packet loss: while it sees stalls it has redundant connections, which
// bring copies of its messages and take copies of its samples. Only a Session uses it. Guarded by Client.turn.
type redundancy struct {
	order  reorder
	policy lossPolicy
	open   []*link            // redundant connections that have brought something
	cancel context.CancelFunc // ends all of them, also those being made; nil: there are none
	turn   int
}

// receiveMain takes a message of the main connection. Called with turn held.
func (l *link) receiveMain(b []byte) {
	r := &l.redundancy
	if r.order.direct() {
		l.c.receive(l, b)
		l.receiveCopies()
	}
	r.policy.compared(l.c.now(), r.order.ahead())
	r.policy.message(l.c.now(), len(b))
}

// receiveCopies takes the messages that only redundant connections have brought so far. Called with turn held.
func (l *link) receiveCopies() {
	for b, ok := l.redundancy.order.next(); ok && !l.cut; b, ok = l.redundancy.order.next() {
		l.c.receive(l, b)
	}
}

// receiveRedundant takes a message of a redundant connection. Called with turn held.
func (l *link) receiveRedundant(b []byte) {
	main, r := l.main, &l.main.redundancy
	m, err := schema.VerifyServer(b)
	if err != nil || main.beat.stopped || l.ctx.Err() != nil || m.CopiesLength() == 0 {
		return // a move or a bye is followed by the close
	}
	if !l.admitted {
		l.admitted, r.open = true, append(r.open, l)
	}
	for number, message := range schema.ReadCopies(&m) {
		r.order.copied(number, message)
	}
	main.receiveCopies()
	r.policy.compared(l.c.now(), r.order.ahead())
}

// tendRedundancy opens or closes the redundant connections, and sends the samples on the one whose turn it is. It is
// called at every beat, with turn held.
func (l *link) tendRedundancy() {
	c, r := l.c, &l.redundancy
	switch want := c.welcome.Redundancy && !c.cfg.NoRedundancy && r.policy.wanted(c.now()); {
	case want && r.cancel == nil:
		ctx, cancel := context.WithCancel(l.dog.ctx)
		r.cancel = cancel
		hello := schema.Hello{Version: schema.Version, Redundant: c.resume}
		for range schema.MaxRedundant {
			go (&link{c: c, main: l, ctx: ctx, addr: l.addr, hello: hello}).serveRedundant()
		}
	case !want:
		r.close()
	case len(r.open) > 0 && (l.quiet.heartbeat == 0 || c.pending.len() > 0):
		r.turn++
		r.open[r.turn%len(r.open)].sendSamples()
	}
}

func (r *redundancy) close() {
	if r.cancel != nil {
		r.cancel()
		r.open, r.cancel = nil, nil
	}
}

// sendSamples sends the unanswered samples that this redundant connection has not had, and the newest tick.
func (l *link) sendSamples() {
	c := l.c
	var buf [schema.MaxSamples]schema.Sample
	batch := buf[:0]
	for _, s := range c.pending.items[c.pending.head:] {
		if s.sample.Seq > l.lastSample && len(batch) < len(buf) {
			batch, l.lastSample = append(batch, s.sample), s.sample.Seq
		}
	}
	l.write(c.writer.Samples(batch, c.state.Received(), 0))
}

// serveRedundant makes a redundant connection and reads it until l.ctx ends. If it ends before, all of them do.
func (l *link) serveRedundant() {
	if _, err := l.dial(l.ctx); err == nil {
		stop := context.AfterFunc(l.ctx, func() { l.raw.Close() })
		l.ws.ReadLoop()
		stop()
	}
	l.c.turn.Lock()
	defer l.c.turn.Unlock()
	if r := &l.main.redundancy; l.ctx.Err() == nil {
		r.policy.failed(l.c.now())
		r.close()
	}
}

// maxEarly is how many messages a copy may be ahead of the next one that is due. The main connection brings the rest.
const maxEarly = 256

// reorder hands each message on once and in order, from whichever connection has it first. Messages are numbered from
// 0 as the main connection carries them. Pure.
type reorder struct {
	arrived uint32 // on the main connection
	taken   uint32
	early   map[uint32][]byte
}

// direct counts a message of the main connection and reports whether it is new.
func (o *reorder) direct() bool {
	fresh := o.arrived == o.taken
	if o.arrived++; fresh {
		delete(o.early, o.taken)
		o.taken++
	}
	return fresh
}

// copied takes a copy, and copies its bytes if it is needed.
func (o *reorder) copied(number uint32, message []byte) {
	if _, has := o.early[number]; has || number-o.taken >= maxEarly {
		return
	}
	if o.early == nil {
		o.early = map[uint32][]byte{}
	}
	o.early[number] = bytes.Clone(message)
}

// next takes the next message if a copy of it is there.
func (o *reorder) next() (message []byte, ok bool) {
	if message, ok = o.early[o.taken]; ok {
		delete(o.early, o.taken)
		o.taken++
	}
	return message, ok
}

// ahead reports whether messages were taken that the main connection has not brought yet.
func (o *reorder) ahead() bool { return o.taken != o.arrived }

// When redundant connections are wanted.
const (
	stallTime    = 60 * time.Millisecond // by which a retransmission delays a message at least
	stallsWithin = 30 * time.Second      // two stalls within so long open them
	calmAfter    = 60 * time.Second      // without a stall, after which they close
	firstRest    = 20 * time.Second      // after they failed; four times as long after each further failure
	longestRest  = 30 * time.Minute
	excusedFor   = 200 * time.Millisecond // after something else that holds frames up
	largeMessage = 400                    // bytes that take a narrow link long enough to look like a stall, if four times the usual
	largeFor     = 2 * time.Second        // for which frames queue behind them
)

// lossPolicy decides when redundant connections are wanted. A stall is a state frame that comes late together with the
// next ones: a server that is late leaves frames out instead. Pure; times are durations since the client began.
type lossPolicy struct {
	usual      int           // bytes of a message, smoothed
	tick       uint32        // of the last state frame
	arrived    time.Duration // when it came
	gap        bool          // it ended a pause
	aheadSince time.Duration // since when copies are ahead of the main connection; 0: they are not
	excused    time.Duration // until when stalls do not count
	lastStall  time.Duration
	until      time.Duration // they are wanted before this
	rest       time.Duration // after the last failure
	restUntil  time.Duration
	failedAt   time.Duration
	lapsed     time.Duration // until, as it was at that failure; 0 once the main connection has outlived it
}

// message notes the size of a message of the main connection.
func (p *lossPolicy) message(now time.Duration, size int) {
	if size >= max(largeMessage, 4*p.usual) {
		p.excuse(now + largeFor)
	}
	p.usual += (size - p.usual) / 16
}

// frame notes a state frame. There is one every so many ticks, which take interval.
func (p *lossPolicy) frame(now time.Duration, tick, every uint32, interval time.Duration) {
	if now-p.failedAt > excusedFor {
		p.lapsed = 0
	}
	next, since := tick == p.tick+every, now-p.arrived
	if p.gap && next && since < interval/4 {
		p.stall(now)
	}
	p.tick, p.arrived, p.gap = tick, now, next && since >= interval+stallTime
}

// compared notes whether copies are ahead of the main connection. That shows the stalls that they hide.
func (p *lossPolicy) compared(now time.Duration, ahead bool) {
	switch {
	case ahead && p.aheadSince == 0:
		p.aheadSince = now
	case !ahead && p.aheadSince != 0:
		if now-p.aheadSince >= stallTime {
			p.stall(now)
		}
		p.aheadSince = 0
	}
}

// excuse notes that something other than packet loss holds frames up until a time.
func (p *lossPolicy) excuse(until time.Duration) { p.excused = max(p.excused, until+excusedFor) }

func (p *lossPolicy) stall(now time.Duration) {
	if now < p.excused {
		return
	}
	if now < p.until || p.lastStall != 0 && now-p.lastStall <= stallsWithin {
		p.until = now + calmAfter
	}
	p.lastStall = now
}

// failed notes that a redundant connection was refused or has ended.
func (p *lossPolicy) failed(now time.Duration) {
	if now-p.restUntil > 4*calmAfter { // they had worked for long
		p.rest = 0
	}
	p.rest = min(max(firstRest, 4*p.rest), longestRest)
	p.failedAt, p.lapsed = now, p.until
	p.restUntil, p.until, p.lastStall = now+p.rest, 0, 0
	p.excuse(now + 2*largeFor) // the queue that they have left drains
}

func (p *lossPolicy) wanted(now time.Duration) bool { return now < p.until && now >= p.restUntil }

// inheritance returns until when the next main connection wants them. A node that dies closes them all, in any order.
func (p *lossPolicy) inheritance(now time.Duration) time.Duration {
	if p.wanted(now) {
		return p.until
	}
	return p.lapsed
}
