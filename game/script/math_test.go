package script

import (
	"fmt"
	"math"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// TypeScript reduces most angles in another way than Go, whose results TestTrigGolden fixes. The two differ beyond the
// last place, which would show in about one result of a thousand.
func TestSinesOfUsualAnglesHaveTheSameBits(t *testing.T) {
	t.Parallel()
	const count = 200_000
	sim := newSim(t, start(t, `
const float = new Float64Array(1), halves = new Uint32Array(float.buffer);
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1 }, commands: {
  hash: o.request(o.uint32, o.uint32, (_m, _t, _p, count) => {
    let hash = 0;
    for (let i = 1, seed = 1; i <= count; i++) {
      seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0;
      const x = i % 4 === 0 ? (i / 4) * (Math.PI / 4) : (seed | 0) / (3 << (i % 21 + 9));
      for (float[0] of [o.sinFloat(x), o.cosFloat(x), o.atan2Float(x, i % 2001 - 1000)]) {
        hash = Math.imul(Math.imul(hash ^ halves[0], 16777619) ^ halves[1], 16777619);
      }
    }
    return hash >>> 0;
  }),
} });`).Game(), 1)
	hash, seed := uint32(0), uint32(1)
	for i := 1; i <= count; i++ {
		seed = seed*1664525 + 1013904223
		x := float64(int32(seed)) / float64(int64(3)<<(i%21+9))
		if i%4 == 0 { // the rest is nearly 0, or the number of quarters is in doubt
			x = float64(float64(i/4) * (math.Pi / 4))
		}
		for _, v := range [...]float64{game.SinFloat(x), game.CosFloat(x), game.Atan2Float(x, float64(i%2001-1000))} {
			bits := math.Float64bits(v)
			hash = ((hash^uint32(bits))*16777619 ^ uint32(bits>>32)) * 16777619
		}
	}
	if got, want := call(sim, "hash", fmt.Sprint(count)), fmt.Sprintf(`"value":%d`, hash); got != want {
		t.Errorf("the hash of the results is %s, want %s", got, want)
	}
}

func TestRandomNumbersAreThoseOfGo(t *testing.T) {
	t.Parallel()
	const seed, count = 7, 100_000
	p := start(t, `
export default o.rules(o.struct('Match', { hash: o.int32.show('all') }), {
  def: { name: 'g', version: 1 },
  start(m, t) {
    for (let i = 0; i < `+fmt.Sprint(count)+`; i++) m.hash = Math.imul(m.hash ^ t.rand.intN(1000), 16777619);
  },
  commands: { hash: o.request(o.nothing, o.int32, (m) => m.hash) },
});`)
	sim, err := gametest.New(p.Game(), game.Setup{Seed: seed})
	check(t, err)
	sim.Join(game.Player{})
	sim.Step()
	hash, random := int32(0), game.NewRand(seed)
	for range count {
		hash = (hash ^ int32(random.IntN(1000))) * 16777619
	}
	if got, want := call(sim, "hash", "{}"), fmt.Sprintf(`"value":%d`, hash); got != want {
		t.Errorf("the hash of the numbers is %s, want %s", got, want)
	}
}
