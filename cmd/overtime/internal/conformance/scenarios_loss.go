package conformance

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// lossScenarios check that a client hides packet loss with redundant connections.
var lossScenarios = []Scenario{
	{Name: "redundant", About: "opens redundant connections after stalls, and backs off", run: redundant, timed: true},
	{Name: "lossy-link", About: "plays on while its main connection stalls", run: lossyLink, timed: true},
}

const (
	featureRedundancy = "redundancy"

	stallTime = 200 * time.Millisecond // as long as a retransmission takes
	// hiddenTime is a stall that copies have to bridge. It is shorter than any client's timeout.
	hiddenTime = 500 * time.Millisecond
)

// stallingLink is a main connection whose messages can be held up, and copied to redundant connections.
type stallingLink struct {
	main      *peer
	messages  [][]byte // by number
	delivered int      // how many the main connection has carried
	stalled   bool
	extras    []*peer
	copied    []int // for each of them, the number of its next copy
}

func newStallingLink(p *peer) *stallingLink {
	l := &stallingLink{main: p}
	p.s.t.locked(func() { p.divert = l.send })
	return l
}

// send is called with the mutex held.
func (l *stallingLink) send(message []byte) {
	l.messages = append(l.messages, message)
	l.flush()
	if len(l.extras) == 0 {
		return
	}
	turn := len(l.messages) % len(l.extras)
	var list []byte
	for _, m := range l.messages[l.copied[turn]:] {
		list = schema.AppendCopy(list, m)
	}
	extra := l.extras[turn]
	extra.write(extra.writer.Copies(uint32(l.copied[turn]), list))
	l.copied[turn] = len(l.messages)
}

func (l *stallingLink) flush() {
	for ; !l.stalled && l.delivered < len(l.messages); l.delivered++ {
		l.main.transmit(l.messages[l.delivered])
	}
}

// stall holds up the main connection while f runs.
func (l *stallingLink) stall(f func()) {
	t := l.main.s.t
	t.locked(func() { l.stalled = true })
	f()
	t.locked(func() { l.stalled = false; l.flush() })
}

// stallUntil causes stalls until cond is true, and reports whether that happened in time. cond runs with the mutex held.
func (t *trial) stallUntil(stall func(during func()), limit time.Duration, cond func() bool) bool {
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); {
		stall(func() { t.pause(stallTime) })
		if t.within(2*stallTime, cond) {
			return true
		}
	}
	return false
}

// expectHidden fails unless the client reports most of the state frames of a long stall.
func (d *driver) expectHidden() {
	var before uint32
	d.t.locked(func() { before = d.last("frame").Tick })
	const ticks = uint32(hiddenTime/scriptTick) / 2
	if !d.t.within(hiddenTime, func() bool { return d.last("frame").Tick >= before+ticks }) {
		d.t.fail("the state stands still while the main connection stalls, although copies arrive")
	}
}

func redundant(t *trial) {
	s := t.script()
	d, p := s.start(featureRedundancy)
	l := newStallingLink(p)
	p.welcome(func(w *schema.Welcome) { w.Redundancy = true })
	p.stream()
	d.awaitFrames(5, "the client reports no state frames after a welcome and a keyframe")
	p.send(func(w *schema.ServerWriter) []byte { return w.Resume("fresh-token") })
	connecting := func() bool { return len(s.home.waiting) > 0 }
	if t.within(2500*time.Millisecond, connecting) { // the large welcome excuses stalls for 2 s
		t.fail("the client opened another connection on a clean link")
	}
	if !t.stallUntil(l.stall, t.cfg.Timeout, connecting) {
		t.fail("the client opens no redundant connections although its connection stalls again and again")
	}
	var extras []*peer
	for range schema.MaxRedundant {
		x := s.home.accept("the client opened fewer than three redundant connections")
		if h := x.hello; h.Redundant != "fresh-token" || credential(h) != "" {
			t.fail("a redundant hello has redundant %q and the token %q, want only the newest resume token",
				h.Redundant, credential(h))
		}
		extras = append(extras, x)
	}
	t.locked(func() { l.extras, l.copied = extras, slices.Repeat([]int{len(l.messages)}, len(extras)) })
	t.await("the client does not send samples on every redundant connection", func() bool {
		return !slices.ContainsFunc(extras, func(x *peer) bool { return len(x.samples) == 0 })
	})
	l.stall(func() {
		p.say("copied")
		d.expectHidden()
	})
	p.sync(d)
	t.locked(func() {
		if n := len(d.messages("copied")); n != 1 || p.wantKeyframe {
			t.fail("messages that come twice are not applied once: a reliable one was delivered %d times", n)
		}
		l.extras = nil
	})

	extras[0].close(schema.CloseTooSlow, "")
	t.await("the client keeps the other redundant connections after one was closed", func() bool {
		return extras[1].closed && extras[2].closed
	})
	if t.stallUntil(l.stall, 5*time.Second, connecting) {
		t.fail("the client connects again within seconds after a redundant connection was closed")
	}
	if !p.sync(d) {
		t.fail("the client gave up its main connection with the redundant ones")
	}
}

func lossyLink(t *trial) {
	r := t.single(nodeConfig{}, 0)
	link := t.relay(r.owner)
	d := r.join(task{URL: link.url, Feature: featureRedundancy})
	r.startChatter(d)
	if !t.stallUntil(link.stallFirst, t.cfg.Timeout, func() bool { return link.accepted > schema.MaxRedundant }) {
		t.fail("the client opens no redundant connections although its connection stalls again and again")
	}
	d.awaitFrames(15, "state frames stopped when redundant connections were opened")
	link.stallFirst(d.expectHidden)
	d.awaitFrames(15, "state frames stopped after a stall")
	t.locked(func() {
		if n := len(d.events["welcome"]); n != 1 {
			t.fail("the client was welcomed %d times, want once", n)
		}
		d.checkDrill()
	})
}
