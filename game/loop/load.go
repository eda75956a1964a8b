package loop

import (
	"math"
	"time"

	"github.com/overtime-server/overtime/game/internal/running"
)

// load says how long ticks take, smoothed over about eight; one that takes for ever counts as two intervals. Owned by the match's goroutine.
type load struct {
	took   time.Duration
	budget time.Duration // the tick interval, smoothed like took, so that they compare from the first tick on
	waited time.Duration // see noteWaiting
	warned time.Time     // when the log was told last that it is too much

	most    [2]time.Duration // that a tick took in this window and in the one before
	counted uint32           // ticks of this window
}

// window is how long the slowest tick is remembered, at least.
const window = 10 * time.Second

// warnEvery is the time between two lines of the log about one match that is overloaded.
const warnEvery = time.Minute

func (m *Match) interval() time.Duration { return time.Second / time.Duration(m.cfg.Hz) }

// noteWaiting returns for how long the game has waited for another process in this tick, which costs no CPU time.
func (m *Match) noteWaiting() time.Duration {
	if world, ok := running.Of(m.core.world); ok {
		m.load.waited += time.Duration(world.Waited())
	}
	return m.load.waited
}

// takeWaiting is noteWaiting at the end of a tick.
func (m *Match) takeWaiting() time.Duration {
	waited := m.noteWaiting()
	m.load.waited = 0
	return waited
}

// add counts a tick.
func (l *load) add(m *Match, took, end time.Duration) {
	m.tally.duration.add(took)
	m.throttle.stepped(took, end)
	if took > m.interval() {
		m.cfg.Stats.Overruns.Add(1)
	}
	l.took += (min(took, 2*m.interval()) - l.took) / 8
	if l.counted++; l.counted > ticks(window, m.cfg.Hz) {
		l.most, l.counted = [2]time.Duration{0, l.most[0]}, 1
	}
	l.most[0] = max(l.most[0], took)
	m.tickTime.Store(int64(l.took))
	l.budget += (m.interval() - l.budget) / 8
	m.heavy.Store(2*l.took > l.budget)
	if m.core.phase == Running && !m.core.paused {
		m.busy.Add(int64(took))
		m.played.Add(1)
	}
}

// Work returns how many ticks of its rounds the match has run here, and how long they took. Pauses are left out.
// Any goroutine.
func (m *Match) Work() (ticks uint64, took time.Duration) {
	return m.played.Load(), time.Duration(m.busy.Load())
}

// TickTime returns how long a tick takes, smoothed over about eight. Any goroutine.
func (m *Match) TickTime() time.Duration { return time.Duration(m.tickTime.Load()) }

// Patience returns how many ticks a standby may be behind for good while players see every frame: some where the rules take most of a tick, as they
// do there too, and while the process is short of CPU; else 0. Any goroutine.
func (m *Match) Patience() uint32 {
	if m.heavy.Load() || m.cfg.Governor != nil && m.cfg.Governor.short.Load() {
		return uint32(maxOvertaken * m.cfg.Every)
	}
	return 0
}

func (l *load) slowest() time.Duration { return max(l.most[0], l.most[1]) }

// catchUp runs the ticks that are due. A match that was held up makes up for some, and shows only their last state. A
// match whose ticks take longer than their interval cannot, and drops the ticks that it is behind. While the process is
// short of CPU, it runs one at a time. Either way it is slower, with every state shown. It reports false if the match
// failed.
func (m *Match) catchUp() bool {
	woken := time.Since(m.began)
	if woken < m.sched.at(m.sched.next) {
		return true
	}
	now := m.awaitTurn(woken)
	g, slow, late := m.cfg.Governor, m.load.took > m.interval(), now >= m.sched.at(m.sched.next+1)
	short := g != nil && g.short.Load()
	awaits := short && m.awaitsStandby(now)
	n, dropped, kept := m.throttle.take(woken, &m.sched, short, slow) // what became due in the queue is for later
	if g != nil {
		m.throttle.count(g, m.began, now, late || slow, dropped > 0 || awaits, len(m.core.players))
	}
	if awaits {
		m.tally.dropped += uint64(int64(n) + dropped + kept)
		return true
	}
	if slow {
		m.warn()
		m.linger()
	}
	m.tally.dropped += uint64(dropped)
	for i := n - 1; i >= 0; i-- {
		// The governor must hear of long ticks, so the rest stays due after those too.
		if m.core.stopped || m.retired.Load() != nil || m.rests() || i < n-1 && m.throttle.ended-now >= behindAfter {
			m.sched.next -= int64(i+1) + kept
			return true
		}
		intended := m.sched.at(m.sched.next - 1 - int64(i))
		soon := i > 0 && !m.restsAfter(m.core.tick+1) && 2*m.load.took < m.interval()
		if !m.step(intended, !soon) {
			return false
		}
	}
	m.sched.next -= kept
	if phase := m.phase.Load(); phase != 0 {
		m.sched.slew(math.Float64frombits(phase))
	}
	return true
}

// warn says now and then that the match runs slower than it should.
func (m *Match) warn() {
	if !m.load.warned.IsZero() && time.Since(m.load.warned) < warnEvery {
		return
	}
	m.load.warned = time.Now()
	m.cfg.Log.Warn("match is running slow: a tick takes longer than the tick interval",
		"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", m.core.tick,
		"took", m.load.took.Round(time.Millisecond/10), "time", m.interval().Round(time.Millisecond/10))
}
