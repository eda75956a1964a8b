package loop

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/journal"
)

// game.Rand must keep its two fields and its numbers, because games store it. So a match with a journal.Header.Key does
// not replace it, but gives it a new state from SHA-256 in counter mode: in each round, and whenever the game asks, as
// for each draw of a shuffle.

// migrationDraws is the number of a migration's first draw, beyond those of the tick before it.
const migrationDraws = 1 << 31

// keyed returns 128 bits that follow from the match's key. Tick 0 is for the start of a round.
func (c *Core) keyed(round, tick, draw uint32) game.Rand {
	var block [len(c.head.Key) + 12]byte
	le := binary.LittleEndian
	le.AppendUint32(le.AppendUint32(le.AppendUint32(append(block[:0], c.head.Key[:]...), round), tick), draw)
	sum := sha256.Sum256(block[:])
	return game.Rand{Hi: le.Uint64(sum[:]), Lo: le.Uint64(sum[8:])}
}

func (c *Core) hasKey() bool { return c.head.Key != journal.Key{} }

// renewKey is for a state that begins another life, in which players must not know its random numbers from the first.
// The generator is part of that state, and before behavior.RestoredRandom goes on from it.
func (c *Core) renewKey(key journal.Key) {
	if c.has(behavior.RestoredRandom) && key != (journal.Key{}) { // also in a match that has a seed in place of a key
		sum := sha256.Sum256(key[:])
		c.rand = game.Rand{Hi: binary.LittleEndian.Uint64(sum[:]), Lo: binary.LittleEndian.Uint64(sum[8:])}
	}
	if !c.has(behavior.KeyedRandom) {
		c.head.Key = journal.Key{}
	} else if c.hasKey() && c.head.World { // the seed of another match's round follows from its key
		c.head.Key = key
	}
}

// renewStoredKey is renewKey for a lasting match that continues from a stored state. Players may have seen what
// followed, as before a revival, and a node cannot tell whether it comes from a backup. A match with a seed goes on.
func (c *Core) renewStoredKey(key journal.Key) {
	if c.has(behavior.RestoredRandom) && c.hasKey() && key != (journal.Key{}) && (c.head.World || c.CanSleep()) {
		c.renewKey(key)
		c.savedFor = 0
	}
}

// roundSeed returns game.Setup.Seed. That of a world must outlast its key, since New may make a level from it.
func (c *Core) roundSeed(round uint32) uint64 {
	if c.hasKey() && round > 1 && !c.head.World {
		return c.keyed(round, 0, 0).Hi
	}
	if round <= 1 {
		return c.head.Seed
	}
	return game.NewRand(c.head.Seed + uint64(round)*0x9e3779b97f4a7c15).Uint64()
}

// seedRound gives the generator its state at the start of a round. The game knows seed, and may show it.
func (c *Core) seedRound(seed uint64) {
	c.rand = *game.NewRand(seed)
	if c.hasKey() && c.has(behavior.KeptRandom) {
		c.rand = c.keyed(c.round, 0, 1)
	}
}

// seedStep precedes a step or a migration.
func (c *Core) seedStep() {
	if !c.has(behavior.KeptRandom) {
		host{c}.Reseed()
	}
}

// Reseed implements game.Reseeder.
func (h host) Reseed() {
	if c := h.c; c.hasKey() {
		c.rand = c.keyed(c.round, c.tick, c.cur.reseeds)
		c.cur.reseeds++
	}
}
