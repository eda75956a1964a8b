package scripttest

import "testing"

func TestOrderedMaps(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 30
	f.write("game.ts", `import * as o from 'overtime/game';
		const { orderedMap, string, int32, uint32 } = o;
		class Hero extends o.struct('Hero', { number: uint32.show('player'), x: o.float.show('linear') }) {}
		const Note = o.struct('Note', { id: uint32.show('id') }), prices = orderedMap(string, int32);
		const Match = o.struct('Match', { heroes: orderedMap(uint32, Hero).show('predict'), prices: prices.show('all'),
			counts: prices, notes: orderedMap(string, Note), first: o.ref(() => Hero, 'heroes') });
		export default o.rules(Match, { def: { name: 'g', version: 1 },
			settings: o.settings(o.struct('Shop', { prices }), {}, (m, shop) => { m.prices = shop.prices; }),
			join(m, _, { number }) {
				const hero = new Hero({ number });
				m.heroes.set(100 - number, hero);
				m.first ??= hero;
			},
			leave: (m, _, number) => void m.heroes.delete(100 - number),
			input: o.input(o.struct('Input', { x: o.float }), (m, t, number, { x }) => {
				m.heroes.get(100 - number).x += x * t.dt;
			}),
			commands: { reverse: o.request(prices, prices, (_m, _t, _p, all) => new Map([...all].reverse())) } });`)
	f.write("game.test.ts", `import assert from 'node:assert/strict';
		import { test } from 'node:test';
		import { simulate } from 'overtime/test';
		import game from './game.ts';
		test('the order stays', () => {
			const prices = [['b', 1], ['a', 2], ['7', 3]];
			const sim = simulate(game, { settings: { prices: new Map(prices) } }), ada = sim.join();
			sim.join();
			sim.step();
			sim.edit((m) => void m.prices.set('0', 4));
			sim.step();
			for (const state of [sim.state, sim.view(ada)]) {
				assert.deepEqual([[...state.heroes.keys()], [...state.prices]], [[99, 98], [...prices, ['0', 4]]]);
			}
			assert.equal(sim.state.first.number, 1);
			assert.deepEqual([...sim.call(ada, 'reverse', new Map(prices))], prices.toReversed());
		});`)
	f.expect(nil, "ok   game.ts\n", "ok   game.test.ts\n", "pass 1")
}
