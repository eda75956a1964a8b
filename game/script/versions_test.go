package script

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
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

// In yard, the elements of two maps have an address only with some HANDLERS.
const yard = `
const Save = o.struct('Save', { gold: o.int32 });
const Hero = o.struct('Hero', { save: Save, MORE }), Mine = o.struct('Mine', { depth: o.int32.show('all') });
export default o.rules(o.struct('Match', { heroes: o.map(o.uint32, Hero).show('all,player'),
  mines: o.map(o.string, Mine).show('all'), pairs: o.map(o.uint8, o.array(Mine, 2)) }), {
  def: { name: 'yard', VERSION },
  join(m, _, { number }) {
    m.heroes.set(number, Hero({ save: { gold: 3 } }));
    m.mines.set('a', { depth: 4 });
    m.pairs.set(1, [{ depth: 5 }, { depth: 6 }]);
  },
  commands: { look: o.request(o.nothing, o.string, ({ heroes, mines, pairs }) => {
    const hero = heroes.get(1);
    return [hero.save.gold, mines.get('a').depth++, pairs.get(1)[1].depth, 'rank' in hero ? hero.rank++ : '-'].join();
  }) },
  handlers: [HANDLERS],
});`

func TestAMapLoadsWithAndWithoutHandlersForItsElements(t *testing.T) {
	t.Parallel()
	version := func(words ...string) game.Def { return start(t, strings.NewReplacer(words...).Replace(yard)).Game() }
	old := version("VERSION", "version: 1", "MORE", "name: o.string.show('all')", "HANDLERS", "")
	next := version("VERSION", "version: 2, loads: [1], saves: true",
		"MORE", "name: o.string.show('all'), rank: o.int32", "HANDLERS", "o.sees(Mine, () => false), o.playerSave(Save)")
	sim := newSim(t, old, 1)
	stored := sim.Match.Save(nil)
	migrate(t, sim, next)
	expect(t, sim, "look", "{}", `"3,4,6,0"`)
	m, _ := structs.Inspect(sim.Match)
	if lost, err := m.RollbackLosses(stored); err != nil || len(lost) > 0 {
		t.Errorf("a rollback is said to lose %q: %v", lost, err)
	}
	stored = sim.Match.Save(nil)
	migrate(t, sim, old)
	expect(t, sim, "look", "{}", `"3,5,6,-"`)
	m, _ = structs.Inspect(sim.Match)
	if changes := m.Changes(stored, nil); len(changes) != 1 || changes[0].Name != "Hero.Rank" {
		t.Errorf("the changes are %v", changes)
	}
	migrate(t, sim, next)
	expect(t, sim, "look", "{}", `"3,6,6,1"`)
}
