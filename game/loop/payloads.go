package loop

import (
	"maps"
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

// This file implements game.Def.LargePayloads. The limit belongs to the version that runs a match, and is no part of
// its state: a version without it loads every string whole, and only sends less of it.

// largePayloads reports whether the limit is raised. A pinned match keeps its clients, which may not support that.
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
	if c.largePayloads() {
		r.AllowLargeTexts()
	}
}

// LargePayloads reports whether game.Def.LargePayloads applies to the match. Any goroutine.
func (m *Match) LargePayloads() bool { return m.core.largePayloads() }

// countTruncated counts the fields of m.rows whose strings are truncated, at most once a second.
func (m *Match) countTruncated() {
	if last := m.faults.truncated; last != 0 && m.core.tick-last < uint32(m.cfg.Hz) {
		return
	}
	for _, field := range m.rows.TruncatedFields() {
		m.faults.truncated = m.core.tick
		m.cfg.Stats.truncated.add(field)
		m.core.remark("string in "+field+" is truncated for players", "the maximum is %d bytes", m.core.commandLimit())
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
