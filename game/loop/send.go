package loop

import "time"

// send hands the tick's frame to the sink, or to the gate where there is one. last says that no further tick follows at once.
func (m *Match) send(last bool) {
	state := m.core.tick%uint32(m.cfg.Every) == 0
	shed := state && !last && !m.core.cur.ended
	if shed {
		m.cfg.Stats.Shed.Add(1)
	}
	if !state && !m.core.cur.ended {
		return
	}
	m.frame = Frame{Tick: m.core.tick, State: state, Shed: shed, Rows: m.rows, Roster: m.plan.roster, core: m.core,
		lenses: m.lenses, commanders: m.plan.commanders(uint32(m.cfg.Every))}
	if m.gate != nil && !shed {
		m.gate.frame, m.gate.since = &m.frame, time.Now()
		return
	}
	for m.gate != nil && len(m.gate.overtaken) > 0 {
		m.gate.shedOldest()
	}
	m.sink.Frame(&m.frame)
	m.plan.roster = m.plan.roster && (shed || !state)
}

// overtake prepares the gate for the next tick: what may leave does, and a frame that still waits is set aside, so that
// it shows no messages or players of later ticks.
func (m *Match) overtake() {
	m.flush()
	m.setAside()
}

// flush lets everything leave that was released, and returns up to which tick. It reads that tick once, so that a
// concurrent Release cannot let output overtake its Info.
func (m *Match) flush() (released uint32) {
	released = m.publishReleased()
	m.emit(released)
	m.releasePublications(released)
	m.sendReplies(released)
	g := m.gate
	if g == nil {
		return released
	}
	m.adaptDepth(released)
	f := g.frame
	if f != nil {
		f.Roster = m.plan.roster
	}
	if g.flush(released); f != nil && g.frame == nil {
		m.plan.roster = m.plan.roster && !f.State
	}
	return released
}
