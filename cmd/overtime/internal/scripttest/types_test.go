package scripttest

import (
	"os"
	"path/filepath"
	"testing"
)

func TestClassesUnionsAndCollections(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 60
	f.copy("twins", "armory.ts", "burrow.ts", "forest.ts", "ocean.ts", "orchard.ts", "manual.test.ts")
	f.write("game.ts", `import a from './armory.ts'; import b from './burrow.ts'; import f from './forest.ts';
		import { ocean, table } from './ocean.ts'; import { market } from './orchard.ts';
		export default [a, b, f, ocean, table, market];`)
	f.expect(nil, "ok   game.ts\n", "ok   manual.test.ts\n", "pass 3")
}

func TestOneContainerOfEntities(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 60
	f.copy("twins", "cellar.ts", "cellar.test.ts")
	f.write("game.ts", `export { default } from './cellar.ts';`)
	f.expect(nil, "ok   game.ts\n", "ok   cellar.test.ts\n", "pass 4")
}

func TestPhysicsAndALevelFromAFile(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	planck, _ := filepath.Abs(tools + "/node_modules/planck")
	check(t, os.Symlink(planck, filepath.Join(f.dir, "node_modules", "planck")))
	f.o.Players, f.o.Contact = 2, true
	f.copy("twins", "rink.ts", "rink.json")
	f.write("game.ts", "export { default } from './rink.ts';")
	f.expect(nil, "ok   game.ts\n")
}

func TestLostWritesToCollections(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	f.o.Ticks = 40
	f.write("game.ts", `import * as o from 'overtime/game';
		class Tree extends o.struct('Tree', { wood: o.int32.show('all'), nests: o.list(o.int32),
			marks: o.map(o.int32, o.bool), ants: o.collection(o.int32, o.bool) }) { chop() { this.wood--; } }
		const Match = o.struct('Match', { trees: o.collection(o.int32, Tree).show('all'), last: o.optional(Tree) });
		const act = (f) => o.command(o.nothing, (m) => f(m.trees, m.trees.get(1), m));
		export default o.rules(Match, { def: { name: 'g', version: 1 },
			start(m) { m.trees.set(1, new Tree()); },
			input: o.input(o.struct('Input', { go: o.bool }), (m, _, _p, { go }) => { if (go) m.trees.get(1).chop(); }),
			commands: {
				lostMethod: act((all) => all.get(1).chop()),
				lostValues: act((all) => { for (const tree of all.values()) tree.wood++; }),
				lostEntries: act((all) => { for (const [, tree] of all) tree.nests.push(1); }),
				lostFrom: act((all) => { for (const [, tree] of all.from(0)) tree.marks.set(1, true); }),
				lostInner: act((_, tree) => tree.ants.set(1, true)),
				lostAfterSet: act((all) => { const tree = new Tree(); all.set(2, tree); tree.chop(); }),
				lostBesideUpdate: act((all, tree) => { tree.chop(); all.update(1, () => {}); }),
				lostLate: act((all) => { for (let i = 0; i < 99; i++) all.get(1); all.get(1).chop(); }),
				update: act((all) => { for (const [key] of all) all.update(key, (tree) => tree.chop()); }),
				set: act((all, tree) => { tree.chop(); all.set(1, tree); tree.chop(); all.set(2, tree); }),
				spread: act((all, tree) => { tree.chop(); all.set(1, new Tree({ ...tree })); }),
				move: act((_, tree, m) => { m.last = tree; tree.nests.push(1); }),
				remove: act((all, tree) => { tree.chop(); all.delete(1); all.set(1, new Tree()); }),
				refuse: act((_, tree) => { tree.chop(); return o.refuse('no'); }),
				trial: act((_, tree) => new Tree({ ...tree }).chop()),
			} });`)
	f.write("game.test.ts", `import assert from 'node:assert/strict';
		import { test } from 'node:test';
		import { simulate } from 'overtime/test';
		import game from './game.ts';
		const lost = /a write to a collection's Tree is lost.*inside update/;
		test('only lost writes throw', () => {
			for (const name of Object.keys(game.rules.commands)) {
				const sim = simulate(game);
				sim.send(sim.join(), name);
				if (name.startsWith('lost')) assert.throws(() => sim.step(), lost, name);
				else sim.step();
			}
			const sim = simulate(game), ada = sim.join();
			sim.step();
			assert.deepEqual([...sim.view(ada).trees.keys(), sim.view(ada).trees instanceof Map], [1, true]);
			assert.throws(() => sim.edit((m) => m.trees.get(1).chop()), lost);
			assert.throws(() => sim.call(ada, 'lostValues'), /game.ts:11/);
			const other = simulate(game);
			other.input(other.join(), { go: true });
			assert.throws(() => other.step(), /game.ts:8/);
		});`)
	f.expect(ErrFailed, "Tree is lost", "FAIL game.ts\n", "ok   game.test.ts\n", "pass 1")
}

func TestSubclassesAndReferences(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.copy("zone", "game.ts", "game.test.ts")
	f.expect(nil, "ok   game.ts\n", "ok   game.test.ts\n", "pass 3")
}

func TestJSONInSettingsIsTextOnlyFromTheServer(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 10
	f.write("game.ts", `import * as o from 'overtime/game';
		const Level = o.struct('Level', { layout: o.json.show('all') });
		export default o.rules(o.struct('Match', { layout: o.json.show('all') }), { def: { name: 'g', version: 1 },
			settings: o.settings(Level, {}, (m, { layout }) => { m.layout = layout; }) });`)
	f.write("game.test.ts", `import assert from 'node:assert/strict';
		import { test } from 'node:test';
		import { node, server } from 'overtime/server';
		import { cluster, routes } from 'overtime/test';
		import game from './game.ts';
		test('as on a node', async () => {
			const c = cluster(game), layout = { width: 3 };
			routes(server({}), c);
			const id = await node.create({ settings: { layout: JSON.stringify(layout) } });
			assert.deepEqual(c.matches[id].state.layout, layout);
			await assert.rejects(node.create({ settings: { layout } }), { code: 'invalid', message: /layout/i });
			assert.deepEqual(c.match(game, { settings: { layout } }).state.layout, layout);
		});`)
	f.expect(nil, "ok   game.test.ts\n", "pass 1")
}

func TestARouteAnswersWithTheSetsAndMapsOfASave(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 10
	f.write("game.ts", `import * as o from 'overtime/game';
		export const Save = o.struct('Save', { seen: o.set(o.string), bags: o.map(o.string, o.list(o.set(o.int32))) });
		const Hero = o.struct('Hero', { number: o.uint32.show('player'), save: Save });
		export default o.rules(o.struct('Match', { heroes: o.list(Hero).show('all') }), {
			def: { name: 'g', version: 1, saves: true }, handlers: [o.playerSave(Save)],
			join(m, _, { number }) { m.heroes.push(Hero({ number })); } });`)
	f.write("game.test.ts", `import assert from 'node:assert/strict';
		import { test } from 'node:test';
		import { node, server } from 'overtime/server';
		import { cluster, routes } from 'overtime/test';
		import game, { Save } from './game.ts';
		test('as clients get them', async () => {
			const c = cluster(game), save = { seen: new Set(['cave']), bags: new Map([['a', [new Set([1])]]]) };
			routes(server({}), c);
			c.setSaved(game, 'ada', save);
			assert.deepEqual(await node.readSave(Save, 'ada', 'g'), save);
			const changed = await node.updateSave(Save, 'ada', 'g', ({ seen }) => void seen.add('mill'));
			assert.deepEqual(await Response.json(changed).json(), { seen: ['cave', 'mill'], bags: { a: [[1]] } });
		});`)
	f.expect(nil, "ok   game.test.ts\n", "pass 1")
}
