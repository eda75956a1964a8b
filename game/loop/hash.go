package loop

import "github.com/cespare/xxhash/v2"

// StateHash is the 64-bit state hash of saved bytes: what [Core.Hash] returns for those of [Core.Save]. It lets a holder of
// bytes alone prove them.
func StateHash(state []byte) uint64 {
	if r := (reader{b: state}); hasSaveTable(state) && readSaveTable(&r, func(digest, []byte) {}) {
		state = r.b
	}
	return xxhash.Sum64(state)
}

// rowsHash collects and hashes the rows between two ticks. ok is false if the game logic panics; the next tick deals
// with that.
func (m *Match) rowsHash() (hash uint64, ok bool) {
	defer func() { ok = recover() == nil }()
	m.core.Rows(m.rows)
	return m.rows.Digest(), true
}
