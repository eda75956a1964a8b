package game

import "math/bits"

// Rand is a deterministic pseudo-random number generator: the same seed produces the same numbers on every machine. Hi
// and Lo are its whole state, so it can be saved with a match. It is not safe for concurrent use. By itself it is not
// cryptographically secure; see [Tick.Shuffle] for what a server adds.
//
// The algorithm is PCG-XSL-RR 128/64, from M. O'Neill, "PCG: A Family of Simple Fast Space-Efficient Statistically Good
// Algorithms for Random Number Generation", 2014.
type Rand struct{ Hi, Lo uint64 }

// NewRand returns a generator with the given seed.
func NewRand(seed uint64) *Rand {
	r := &Rand{Hi: seed ^ 0x9e3779b97f4a7c15, Lo: seed*0xbf58476d1ce4e5b9 + 1}
	r.Uint64()
	r.Uint64()
	return r
}

// Uint64 returns 64 random bits.
func (r *Rand) Uint64() uint64 {
	const mulHi, mulLo = 2549297995355413924, 4865540595714422341
	const incHi, incLo = 6364136223846793005, 1442695040888963407
	hi, lo := bits.Mul64(r.Lo, mulLo)
	hi += r.Hi*mulLo + r.Lo*mulHi
	lo, c := bits.Add64(lo, incLo, 0)
	hi, _ = bits.Add64(hi, incHi, c)
	r.Hi, r.Lo = hi, lo
	return bits.RotateLeft64(hi^lo, -int(hi>>58))
}

// IntN returns a random number in the range [0, n). It panics if n <= 0.
func (r *Rand) IntN(n int) int {
	if n <= 0 {
		panic("game: IntN requires a positive argument")
	}
	hi, _ := bits.Mul64(r.Uint64(), uint64(n))
	return int(hi)
}

// Range returns a random number in the range [lo, hi], including both ends. It panics if hi < lo.
func (r *Rand) Range(lo, hi int) int { return lo + r.IntN(hi-lo+1) }

// Chance returns true with probability num/den. It panics if den <= 0.
func (r *Rand) Chance(num, den int) bool { return r.IntN(den) < num }

// Reseeder is the part of a [Host] that gives Tick.Rand a new, unpredictable state.
// Call Reseed before each number on which players bet, because earlier numbers can reveal the generator's state.
type Reseeder interface{ Reseed() }

// Shuffle puts n elements in a random order, by calling swap with pairs of their indexes. Use it for a deck of cards,
// or any other order that must stay secret while players see parts of it.
//
// A server gives each match a random key of 256 bits. Every draw of Shuffle comes from that key by a cryptographic
// function, so no card tells anything about another. That overwrites the state of Tick.Rand, also one that the game has
// assigned. A match that was created with a seed has no key: all its numbers follow from the seed.
func (t *Tick) Shuffle(n int, swap func(i, j int)) {
	for i := range n {
		t.Host.Reseed()
		swap(i, t.Rand.IntN(i+1))
	}
	t.Host.Reseed() // the game's next numbers must not continue from the last draw
}
