package script

import "testing"

// An engine finds short strings again by a hash of their bytes. These are more than it has places for, and the code
// units of every second one are the bytes of its neighbor.
func TestSimilarStringsStayApart(t *testing.T) {
	t.Parallel()
	sim := newSim(t, start(t, `
const nameOf = (i) => (i % 2 ? 'é' : 'Ã©').slice(0, i % 7) + (i >> 1);
export default o.rules(o.struct('Match', { n: o.int32.show('all'), names: o.list(o.string) }), {
  def: { name: 'g', version: 1 },
  start(m) { m.names = Array.from({ length: 30_000 }, (_, i) => nameOf(i)); },
  commands: { right: o.request(o.nothing, o.uint32, (m) => m.names.filter((name, i) => name === nameOf(i)).length) },
});`).Game(), 1)
	for range 2 {
		expect(t, sim, "right", "{}", `"value":30000`)
	}
}
