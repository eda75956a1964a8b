package netcode

import (
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/fanout"
)

// A match becomes quiet for a member when the rows that they see rarely change. They are then not sent the state frames
// that would tell them nothing, except for a heartbeat. The frame after a gap is an ordinary delta, as slow clients get
// them, so every client can read it. Clients that know of quiet matches are told, and stop repeating their input.
//
// Whether a member gets a frame must depend only on what they may see, or its arrival would give away a secret. So
// Skip and Frame decide by the same rule, and Skip only saves the work of a frame that nobody gets.

const (
	shortHeartbeat = 300 * time.Millisecond // for clients that do not know of quiet matches: they ping after 350 ms
	quietAfter     = 500 * time.Millisecond // without a change
	maxLag         = 200 * time.Millisecond // by which a slowed match may fall behind the ticks that its clients count
	repeatFor      = time.Second            // for which input is still repeated after the match has become active
)

// A player who rests notices a lost node up to a heartbeat later than one who plays. Above slowHz, that must stay below
// half a second, of which the clients' random delays take up to 100 ms. Only the tick rate decides, which is no secret.
const (
	slowHz        = 10
	fastHeartbeat = 400 * time.Millisecond
)

// trend says with hysteresis whether something holds for most state frames: it turns on after limit frames for which it
// holds, and off when it fails for more than every third one. Pure.
type trend struct {
	on           bool
	score, limit int
}

// add counts a frame, and reports whether on has changed.
func (t *trend) add(holds bool) bool {
	if holds {
		t.score = min(t.score+1, t.limit)
	} else {
		t.score = max(t.score-2, 0)
	}
	was := t.on
	t.on = t.score == t.limit || t.on && t.score > 0
	return t.on != was
}

// quietMode is what the members of a match share about quietness: it depends only on channel All, which they all see.
// Owned by the match's goroutine; numbers are ticks.
type quietMode struct {
	calm trend     // of All being unchanged; without it, the match is quiet for nobody
	now  time.Time // of the state frame at hand

	heartbeat, short uint32 // longest gap between two frames
	changed          uint32 // last change of All. Heartbeats count from there, so that all members get the same ones
	looked           uint32 // last frame that Skip gave to the fan-out
	calmAt           uint32 // last frame at which calm was on
	held             bool   // the fan-out has held a frame; see mayResume
}

// quietMember is what a match knows about its quietness for one member. Numbers are ticks.
type quietMember struct {
	unchanged trend // of the rows that they see: the match is quiet for them
	skipped   trend // frames are really left out, so the client sends next to nothing

	sentAt      time.Time // of the last frame that was not left out
	sent        uint32    // that frame
	repeatUntil uint32    // 0: no end is due
	told        bool      // that the match is quiet
	asked       bool      // the next frame answers a command
	news        bool      // the frame at hand is more than a heartbeat
}

func (q *quietMode) start(f *fanout.Fanout) {
	frames := func(d time.Duration) uint32 { return uint32(d*time.Duration(f.Hz)/time.Second) / f.Every }
	heartbeat := loop.MaxQuiet
	if f.Hz > slowHz {
		heartbeat = fastHeartbeat
	}
	q.heartbeat = max(1, min(frames(heartbeat), f.MaxGap())) * f.Every
	q.short = min(max(1, frames(shortHeartbeat))*f.Every, q.heartbeat)
	q.calm.limit = max(4, int(frames(quietAfter)))
}

// newMember returns the state of a connection that begins: the match is active for it.
func (q *quietMode) newMember() quietMember {
	return quietMember{unchanged: trend{limit: q.calm.limit}, skipped: trend{limit: 2 * q.calm.limit}}
}

// mayResume reports whether a client may name a tick as its base. The fan-out has no snapshot of a frame in which
// nothing changed for anybody. So in a calm time, only the frames that everybody gets will do, or a delta in answer
// would tell that something hidden has happened.
func (q *quietMode) mayResume(tick uint32) bool {
	return !q.held || tick > q.calmAt || tick >= q.changed && (tick-q.changed)%q.heartbeat == 0
}

// Calm implements loop.CalmSink.
func (m *Match) Calm() bool {
	<-m.ready
	return m.quiet.calm.on
}

// Skip implements loop.QuietSink.
func (m *Match) Skip(f *loop.Frame) bool {
	<-m.ready
	if !m.mayPause() || m.aim(f) {
		return false
	}
	if f.Same && m.fan.Hold(f.Tick, f.Rows) {
		m.quiet.held = true
	} else {
		m.fan.Next(f.Tick, f.Rows)
	}
	m.quiet.looked, m.quiet.now = f.Tick, time.Now()
	m.countFrame(f)
	for _, x := range m.members {
		if !m.canPause(x, f) {
			return false
		}
	}
	for _, x := range m.members {
		m.pause(x, f.Tick)
	}
	return true
}

// mayPause reports whether what all members see allows any of them to do without a state frame.
func (m *Match) mayPause() bool { return m.quiet.calm.on && !m.roster.pending() }

// canPause reports whether a member can do without a state frame, and without all that goes with one.
func (m *Match) canPause(x *session, f *loop.Frame) bool {
	q, own := &m.quiet, &x.member.quiet
	own.news = !own.unchanged.on || m.hasNews(x, f)
	if own.news {
		return false
	}
	gap := q.short
	if x.knowsQuiet {
		gap = q.heartbeat
	}
	lastBeat := f.Tick - (f.Tick-q.changed)%gap
	lag := q.now.Sub(own.sentAt) - time.Duration(f.Tick-own.sent)*time.Second/time.Duration(m.fan.Hz)
	return own.sent >= lastBeat && lag < maxLag
}

// hasNews reports whether a state frame, or what goes with it, would tell a member of a quiet match anything.
func (m *Match) hasNews(x *session, f *loop.Frame) bool {
	p := &x.member
	if p.quiet.told != x.knowsQuiet || p.quiet.asked || !m.fan.Current(&p.fan) || x.wantKey.Load() ||
		p.standby != m.standby.Load() || p.rules != m.srv.rules.Load() || p.viewpoint != p.fan.Shows() ||
		p.teams != m.knownTo(x) {
		return true
	}
	some := false
	f.Messages(p.seat.Player.Number, p.sent, func(uint32, uint8, []byte) { some = true })
	return some
}

// pause leaves a state frame out for a member.
func (m *Match) pause(x *session, tick uint32) {
	m.fan.Pause(&x.member.fan, x.lag(tick, m.fan.Hz, m.fan.Every))
	if x.member.quiet.skipped.add(true) {
		m.chooseReader(x)
	}
}

// wake notes that a state frame is not left out for a member.
func (m *Match) wake(x *session, tick uint32) {
	q := &x.member.quiet
	q.sent, q.sentAt = tick, m.quiet.now
	q.asked = false
	if q.skipped.add(false) {
		m.chooseReader(x)
	}
}

// countFrame follows the trends, once for each state frame that the fan-out has begun.
func (m *Match) countFrame(f *loop.Frame) {
	changed := m.fan.AllChanged()
	if changed {
		m.quiet.changed = f.Tick
	}
	m.quiet.calm.add(!changed)
	if m.quiet.calm.on {
		m.quiet.calmAt = f.Tick
	}
	for _, x := range m.members {
		q := &x.member.quiet
		switch {
		case !q.unchanged.add(!m.fan.Changed(&x.member.fan)):
		case q.unchanged.on:
			x.repeats.Store(true)
			q.repeatUntil = 0
		default:
			q.repeatUntil = f.Tick + uint32(repeatFor/time.Second)*m.fan.Hz
		}
		q.asked = q.asked || q.unchanged.on && f.Answers(x.member.seat.Player.Number)
		if q.repeatUntil != 0 && f.Tick >= q.repeatUntil { // a client that is still there has sent samples again
			x.repeats.Store(false)
			q.repeatUntil = 0
			if x.knowsQuiet {
				_ = m.Repeat(x, 0) // if the inbox is full, the end of the connection ends it
			}
		}
	}
}

// chooseReader has a connection read at every tick where that is cheaper than waking its goroutine for each message.
func (m *Match) chooseReader(x *session) {
	resting := x.member.quiet.skipped.on
	x.resting.Store(resting)
	if was := x.offered.Swap(m.fan.Hz >= tickReadHz && !resting); was && resting {
		x.sock.Handoff.Recall()
	}
}

// restingPingDue reports whether a ping is to go with the current frame of a quiet match.
func (x *session) restingPingDue() bool {
	since := time.Duration(x.Now() - x.lastPing.Load())
	return since >= restingPingEvery || since >= changePingEvery && x.member.quiet.news
}

// sendQuiet tells a member that the match has become quiet for them, or active.
func (m *Match) sendQuiet(x *session) {
	q := &x.member.quiet
	if !x.knowsQuiet || q.told == q.unchanged.on {
		return
	}
	ms := uint32(0)
	if q.told = q.unchanged.on; q.told {
		ms = (m.quiet.heartbeat*1000 + m.fan.Hz - 1) / m.fan.Hz
	}
	x.write(m.writer.Quiet(uint16(ms)))
}

// repeat passes on a client's request to repeat its newest sample. Called by the read goroutine.
func (x *session) repeat(m *Match, seq uint32) {
	x.inputs.mu.Lock()
	x.inputs.tick = 0 // pongs have no more lateness to report
	x.inputs.mu.Unlock()
	_ = m.Repeat(x, seq) // lost like a sample if the inbox is full
}
