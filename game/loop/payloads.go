package loop

import (
	"fmt"
	"maps"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// This file implements the limits of commands and strings. They belong to the version that runs a match, and are no
// part of its state: every string is loaded whole, and players may only be sent less of it.

// largePayloads reports whether commands may be large. A pinned match keeps its clients, which may not support that.
func (c *Core) largePayloads() bool {
	return c.wantsLargePayloads() && (c.head.LargePayloads || !c.head.Pinned || !c.def.Pinned)
}

// wantsLargePayloads is largePayloads for a match that begins now.
func (c *Core) wantsLargePayloads() bool { return c.def.LargePayloads && c.has(behavior.LargePayloads) }

// commandLimit returns the bytes of the longest command that the game gets.
func (c *Core) commandLimit() int {
	if c.largePayloads() {
		return game.MaxLargePayload
	}
	return game.MaxCommand
}

// limitTexts gives rows the match's limit.
func (c *Core) limitTexts(r *game.Rows) {
	if c.has(behavior.LongValues) || c.largePayloads() {
		r.AllowLargeTexts()
	}
}

// LargePayloads reports whether game.Def.LargePayloads applies to the match. Any goroutine.
func (m *Match) LargePayloads() bool { return m.core.largePayloads() }

// errTooLong fails a tick that has lengthened a string beyond its limit. If no event has, the tick stands.
var errTooLong = fmt.Errorf("%w: a string is too long", errStateLimit)

// checkTexts is called with the rows of a tick that was applied.
func (m *Match) checkTexts(rows *game.Rows) error {
	excess := rows.TruncatedBytes()
	if excess <= m.size.excess || m.core.tick < m.faults.lengthensUntil || !m.core.has(behavior.LongValues) {
		m.size.excess = excess
		return nil
	}
	return fmt.Errorf("%w in %s: the maximum is %d bytes", errTooLong, strings.Join(rows.TruncatedFields(), ", "),
		game.MaxLargePayload)
}

// applyTooLong applies a record again in which a string has grown too long, although no event is to blame: Step has
// lengthened it, or it was stored like that. One that goes on growing is not worth a search in every tick.
func (m *Match) applyTooLong(s *search, planned []journal.Event) bool {
	m.faults.lengthensUntil = s.rec.Tick + 1
	if s.size.excess > 0 {
		m.faults.lengthensUntil += ticks(faultWindow, m.cfg.Hz)
	}
	if err := m.restore(); err != nil {
		return m.fail(s, err)
	}
	m.size = s.size
	s.rec.Events = planned
	return m.apply(s.rec)
}

// countTruncated counts the fields of m.rows whose strings are truncated, at most once a second.
func (m *Match) countTruncated() {
	if last := m.faults.truncated; last != 0 && m.core.tick-last < uint32(m.cfg.Hz) {
		return
	}
	limit := m.core.commandLimit()
	if m.core.has(behavior.LongValues) {
		limit = game.MaxLargePayload
	}
	for _, field := range m.rows.TruncatedFields() {
		m.faults.truncated = m.core.tick
		m.cfg.Stats.truncated.add(field)
		m.core.remark("string in "+field+" is truncated for players", "the maximum is %d bytes", limit)
	}
}

// fieldCounts counts by the name of a field, of which a game has a bounded number. Any goroutine.
type fieldCounts struct {
	mu     sync.Mutex
	counts map[string]uint64
}

func (f *fieldCounts) add(field string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.counts == nil {
		f.counts = map[string]uint64{}
	}
	f.counts[field]++
}

// Truncated returns, by the names of game.Rows.TruncatedFields, in how many seconds of a match players were sent only
// the beginning of a string. Any goroutine.
func (s *Stats) Truncated() map[string]uint64 {
	s.truncated.mu.Lock()
	defer s.truncated.mu.Unlock()
	return maps.Clone(s.truncated.counts)
}
