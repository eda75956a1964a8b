package script

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestAnotherVersionsEnumValueStays(t *testing.T) {
	t.Parallel()
	const source = `export default o.rules(o.struct('Match', { n: o.int32.show('all'), phase: o.oneOf(VALUES) }), {
		def: { name: 'g', version: 1 },
		step(m) { m.n++; },
		commands: { set: o.request(o.string, o.string, (m, _t, _p, to) => (m.phase = to || m.phase)) },
	});`
	later := newSim(t, start(t, strings.Replace(source, "VALUES", "'a', 'b'", 1)).Game(), 1)
	call(later, "set", `"b"`)
	sim := newSim(t, start(t, strings.Replace(source, "VALUES", "'a'", 1)).Game(), 1)
	check(t, sim.Match.Load(later.Match.Save(nil)))
	sim.Run(3)
	if got := call(sim, "set", `""`); got != `"value":"b"` {
		t.Errorf("the phase is %s", got)
	}
	defer func() {
		if recover() == nil {
			t.Error("a handler has invented a value")
		}
	}()
	call(sim, "set", `"c"`)
}

func TestAConverterKeepsTheDefaultsOfNewFields(t *testing.T) {
	t.Parallel()
	sim := newSim(t, start(t, `
		const Save = o.struct('Save', { gold: o.int32, items: o.list(o.string), rank: o.oneOf('a', 'b'),
			ranks: o.array(o.oneOf('a', 'b'), 1) });
		const Hero = o.struct('Hero', { number: o.uint32.show('player'), save: Save });
		export default o.rules(o.struct('Match', { heroes: o.list(Hero).show('all') }), {
			def: { name: 'g', version: 1, saves: true },
			join(m, _, { number }) {
				m.heroes.push({ number, save: Save({ items: ['stick'], rank: 'b', ranks: ['b'] }) });
			},
			commands: { get: o.request(o.nothing, Save, (m) => m.heroes[0].save) },
			handlers: [o.playerSave(Save, () => {})],
		});`).Game(), 0)
	sim.Saves, sim.EarlierSaves = map[uint32][]byte{1: []byte(`{"gold":1}`)}, map[uint32]bool{1: true}
	sim.Join(game.Player{ID: "ann"})
	sim.Step()
	if got := call(sim, "get", "{}"); got != `"value":{"gold":1,"items":["stick"],"rank":"b","ranks":["b"]}` {
		t.Errorf("the save is %s", got)
	}
}

func TestLaterEnginesHaveTheCodeOfTheFirst(t *testing.T) {
	t.Parallel()
	const source = `export default o.rules(o.struct('Match', { n: o.int32.show('all') }), {
		def: { name: 'g', version: 1 }, commands: { get: o.request(o.nothing, o.string, () => 'old') } });`
	entry, out := writeGame(t, source), t.TempDir()
	check(t, Build(t.Context(), entry, out))
	var log logBuffer
	p, err := Start(out, Options{Log: log.logger(), Stderr: &log})
	check(t, err)
	defer p.Close()
	check(t, os.WriteFile(filepath.Join(out, "logic.js"), []byte("throw 'a deploy';"), 0o644))
	for _, id := range p.PIDs() {
		engine, err := os.FindProcess(id)
		check(t, err)
		check(t, engine.Kill())
	}
	if got := call(newSim(t, p.Game(), 1), "get", "{}"); got != `"value":"old"` {
		t.Errorf("the reply is %s", got)
	}
}
