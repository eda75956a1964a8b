//go:build unix

package script

import (
	"os"
	"path/filepath"
	"testing"
)

// V8 itself says which objects have the same hidden class. It finishes each compilation at once here.
func TestStatesGetNoDeprecatedHiddenClass(t *testing.T) {
	t.Parallel()
	entry, built := writeGame(t, `
const Thing = o.struct('Thing', { id: o.int32, x: o.int32, size: o.float });
const Match = o.struct('Match', { things: o.list(Thing), round: o.int32.show('all') });
const same = new Function('a', 'b', 'return %HaveSameMap(a, b)');
export default o.rules(Match, {
  def: { name: 'g', version: 1 },
  start(m) { for (let id = 0; id < 5000; id++) m.things.push(Thing({ id, x: 1, size: 1 })); },
  step() {},
  commands: {
    literal: o.request(o.nothing, o.bool, (m) => same(m.things[0], { id: 0, x: 0.5, size: 1 })),
    fraction: o.request(o.nothing, o.bool, (m) => (m.things[0].size = 0.5) > 0),
    // Reading a field migrates an object, if its class is deprecated.
    current: o.request(o.nothing, o.bool, ({ things: [, a, b] }) => a.x + a.size === 2 && same(a, b)),
  },
});`), t.TempDir()
	check(t, Build(t.Context(), entry, built))
	node, err := FindNode()
	check(t, err)
	flagged := filepath.Join(t.TempDir(), "node")
	script := "#!/bin/sh\nexec '" + node + "' --allow-natives-syntax --no-concurrent-recompilation --no-maglev \"$@\"\n"
	check(t, os.WriteFile(flagged, []byte(script), 0o700))
	var log logBuffer
	p, err := Start(built, Options{Log: log.logger(), Stderr: &log, Node: flagged, Single: true})
	check(t, err)
	defer p.Close()
	sim := newSim(t, p.Game(), 1)
	for range 30 { // until V8 has compiled the code that makes things
		sim.Step()
	}
	steps := [][2]string{{"literal", "false"}, {"current", "true"}, {"fraction", "true"}, {"current", "true"}}
	for _, step := range steps {
		if got := call(sim, step[0], "{}"); got != `"value":`+step[1] {
			t.Errorf("%s: got %s, want %s", step[0], got, step[1])
		}
	}
}
