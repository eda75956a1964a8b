package loop

import (
	"github.com/cespare/xxhash/v2"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/rope"
)

// flagHashByParts is a bit of the flag byte from saveVersionSections on. It says that the state hash is a
// rope.Hash instead of XXH64.
const flagHashByParts = 32

func (c *Core) hashesByParts() bool { return c.def.Collections && c.has(behavior.Collections) }

// Hash returns the 64-bit state hash of the saved bytes, without large saves and diagnostics. It is XXH64, or two CRCs
// for a game with game.Def.Collections.
func (c *Core) Hash() uint64 {
	state := c.State()
	return c.hash(state, c.hashedAt)
}

// GameHash returns a hash of the game's own part of the state, which does not change merely because ticks pass.
func (c *Core) GameHash() uint64 {
	state := c.State()
	return c.hash(state, c.worldAt)
}

func (c *Core) hash(s *State, from int) uint64 {
	if c.hashesByParts() {
		return uint64(s.rope.Hash(from))
	}
	return xxhash.Sum64(s.Bytes()[from:])
}

// StateHash is the 64-bit state hash of saved bytes: what [Core.Hash] returns for those of [Core.Save]. It lets a holder of
// bytes alone prove them.
func StateHash(state []byte) uint64 {
	state = codec.CutTable(state)
	if r := codec.NewReader(state); readDiagnostics(&r) != nil && !r.Failed() {
		state = r.Rest()
	}
	if len(state) > 2 && state[0] >= saveVersionSections && state[2]&flagHashByParts != 0 {
		return uint64(rope.Hash(0).Update(state))
	}
	return xxhash.Sum64(state)
}

// rowsHash collects and hashes the rows between two ticks. ok is false if the game logic panics; the next tick deals
// with that.
func (m *Match) rowsHash() (hash uint64, ok bool) {
	defer func() { ok = recover() == nil }()
	defer m.core.watch.Enter().Leave()
	m.core.Rows(m.rows)
	if m.tap != nil {
		m.tap.collect(m.core)
	}
	m.addViews(m.rows)
	return m.rows.Digest(), true
}
