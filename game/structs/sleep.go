package structs

import "slices"

// CanSleep tells game.AsSleeper whether the game has Rules.NextDeadline, or nothing but timers that run by themselves.
func (m *match) CanSleep() bool {
	r := &m.rules
	return r.NextDeadline != nil ||
		m.EventDriven() && slices.ContainsFunc(r.Handlers, func(h callback) bool { return h.trigger == onTimer })
}

// EventDriven tells loop.Sleeps whether the game has neither input nor Step.
func (m *match) EventDriven() bool { return m.rules.Step == nil && m.rules.Input.apply == nil }

// NextDeadline implements game.Sleeper.
func (m *match) NextDeadline() (tick uint32) {
	if len(m.deferred.Refused) > 0 {
		return 1 // which has passed
	}
	if m.rules.NextDeadline != nil {
		tick = m.rules.NextDeadline(m.state)
	}
	if until := m.release.Until; until != 0 && (tick == 0 || until < tick) { // so that time passes for those timers
		tick = until
	}
	if timers := m.deferred.Timers; len(timers) > 0 && timers[0].Due != noTick && (tick == 0 || timers[0].Due < tick) {
		return timers[0].Due
	}
	return tick
}

// Emit sends an event to the game's backend; see [game.Tick.Emit]. The data is encoded like a result, and may be nil.
func (t *Tick) Emit(name string, data any) { t.Tick.Emit(name, t.encodeFor(audience{}, data)) }
