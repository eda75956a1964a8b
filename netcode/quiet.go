package netcode

import (
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/fanout"
)

// A match becomes quiet when its rows rarely change. It then leaves out the state frames that would tell nobody
// anything, except for a heartbeat. The frame after a gap is an ordinary delta, as slow clients get them, so every
// client can read it. Clients that know of quiet matches are told, and stop repeating their input.

const (
	shortHeartbeat = 300 * time.Millisecond // for clients that do not know of quiet matches: they ping after 350 ms
	quietAfter     = 500 * time.Millisecond // without a change
	maxLag         = 200 * time.Millisecond // by which a slowed match may fall behind the ticks that its clients count
	repeatFor      = time.Second            // for which input is still repeated after the match has become active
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

// quietMode is what a match knows about its quietness. Owned by the match's goroutine; numbers are ticks.
type quietMode struct {
	repeats atomic.Bool // clients may ask for their input to be repeated; read by their goroutines

	unchanged trend // of the game's rows: the match is quiet
	skipped   trend // frames are really left out, so clients send next to nothing

	sentAt time.Time // of the last frame that was not left out

	heartbeat, short uint32 // longest gap between two frames
	looked           uint32 // last frame that Skip gave to the fan-out
	sent             uint32 // last frame that was not left out
	repeatUntil      uint32 // 0: no end is due
	owed             bool   // that frame was shed, so the next one must be sent
}

func (q *quietMode) start(f *fanout.Fanout) {
	frames := func(d time.Duration) uint32 { return uint32(d*time.Duration(f.Hz)/time.Second) / f.Every }
	q.heartbeat = max(1, min(frames(loop.MaxQuiet), f.MaxGap())) * f.Every
	q.short = min(frames(shortHeartbeat)*f.Every, q.heartbeat)
	q.unchanged.limit = max(4, int(frames(quietAfter)))
	q.skipped.limit = 2 * q.unchanged.limit
}

// reset begins with an active match.
func (q *quietMode) reset() {
	q.unchanged, q.skipped = trend{limit: q.unchanged.limit}, trend{limit: q.skipped.limit}
}

// Skip implements loop.QuietSink.
func (m *Match) Skip(f *loop.Frame) bool {
	<-m.ready
	q, r := &m.quiet, &m.roster
	if !q.unchanged.on || q.owed || r.changes.due || r.lists.due || len(r.lost) > 0 || m.aim(f) {
		return false
	}
	if time.Since(q.sentAt)-time.Duration(f.Tick-q.sent)*time.Second/time.Duration(m.fan.Hz) >= maxLag {
		return false
	}
	if !f.Same || !m.fan.Hold(f.Tick, f.Rows) {
		m.fan.Next(f.Tick, f.Rows)
	}
	q.looked = f.Tick
	for _, x := range m.members {
		if !m.canSkip(x, f) {
			return false
		}
	}
	for _, x := range m.members {
		m.fan.Pause(&x.member.fan, x.lag(f.Tick, m.fan.Hz, m.fan.Every))
	}
	m.countFrame(f.Tick, true)
	return true
}

// canSkip reports whether a member can do without a state frame, and without all that goes with one.
func (m *Match) canSkip(x *session, f *loop.Frame) bool {
	p, gap := &x.member, m.quiet.short
	if x.knowsQuiet {
		gap = m.quiet.heartbeat
	}
	if f.Tick-m.quiet.sent >= gap || p.quiet != x.knowsQuiet || !m.fan.Current(&p.fan) || x.wantKey.Load() ||
		p.standby != m.standby.Load() || p.rules != m.srv.rules.Load() || p.viewpoint != p.fan.Shows() {
		return false
	}
	none := true
	f.Messages(p.seat.Player.Number, p.sent, func(uint32, uint8, []byte) { none = false })
	return none
}

// countFrame follows the trends after the fan-out has begun a state frame.
func (m *Match) countFrame(tick uint32, skipped bool) {
	q := &m.quiet
	if !skipped {
		q.sent, q.sentAt, q.owed = tick, time.Now(), false
	}
	switch {
	case !q.unchanged.add(!m.fan.Changed()):
	case q.unchanged.on:
		q.repeats.Store(true)
		q.repeatUntil = 0
	default:
		q.repeatUntil = tick + uint32(repeatFor/time.Second)*m.fan.Hz
	}
	if q.repeatUntil != 0 && tick >= q.repeatUntil { // clients that are still there have sent samples again
		q.repeats.Store(false)
		q.repeatUntil = 0
		for _, x := range m.members {
			if x.knowsQuiet {
				_ = m.Repeat(x, 0) // if the inbox is full, the end of the connection ends it
			}
		}
	}
	if q.skipped.add(skipped) {
		for _, x := range m.members {
			m.chooseReader(x)
		}
	}
}

// chooseReader has a connection read at every tick where that is cheaper than waking its goroutine for each message.
func (m *Match) chooseReader(x *session) {
	resting := m.quiet.skipped.on
	x.resting.Store(resting)
	if was := x.offered.Swap(m.fan.Hz >= tickReadHz && !resting); was && resting {
		x.sock.Handoff.Recall()
	}
}

// restingPingDue reports whether a ping is to go with the current frame of a quiet match.
func (m *Match) restingPingDue(x *session, tick uint32) bool {
	since := time.Duration(x.Now() - x.lastPing.Load())
	heartbeat := m.quiet.looked == tick && !m.fan.Changed() // Skip gets no tick with events
	return since >= restingPingEvery || since >= changePingEvery && !heartbeat
}

// sendQuiet tells a member that the match has become quiet, or active.
func (m *Match) sendQuiet(x *session) {
	q := &m.quiet
	if !x.knowsQuiet || x.member.quiet == q.unchanged.on {
		return
	}
	ms := uint32(0)
	if x.member.quiet = q.unchanged.on; x.member.quiet {
		ms = (q.heartbeat*1000 + m.fan.Hz - 1) / m.fan.Hz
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
