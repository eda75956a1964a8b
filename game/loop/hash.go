package loop

import (
	"github.com/cespare/xxhash/v2"

	"github.com/overtime-server/overtime/game"
)

// StateHash is the 64-bit state hash of saved bytes: what [Core.Hash] returns for those of [Core.Save]. It lets a holder of
// bytes alone prove them.
func StateHash(state []byte) uint64 { return xxhash.Sum64(state) }

// hashRows returns a hash of sorted rows, to tell whether they have changed.
func hashRows(r *game.Rows) uint64 {
	const prime = 1099511628211 // of FNV-1a, here applied to whole numbers
	var h uint64
	for _, row := range r.All() {
		h = ((h^uint64(row.Channel)<<8^uint64(row.Kind))*prime ^ uint64(row.ID)) * prime
		for _, v := range r.Values(row) {
			h = (h ^ uint64(uint32(v))) * prime
		}
	}
	return h
}

// rowsHash collects and hashes the rows between two ticks. ok is false if the game code panics; the next tick deals
// with that.
func (m *Match) rowsHash() (hash uint64, ok bool) {
	defer func() { ok = recover() == nil }()
	m.core.Rows(m.rows)
	return hashRows(m.rows), true
}
