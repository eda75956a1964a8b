package scripttest

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSeveralGames(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks, f.o.Players = 40, 3
	f.copy("twins", "realm.ts", "realm.test.ts", "caves.ts", "islands.ts", "market.ts", "tag.ts")
	f.write("game.ts", "export { default } from './realm.ts';")
	f.expect(nil, "ok   game.ts\n", "ok   realm.test.ts\n", "pass 7")
	record, err := os.ReadFile(filepath.Join(f.dir, "testdata", "town", "v1.json"))
	if !strings.Contains(string(record), `"Name":"harbor"`) {
		t.Errorf("the town's record is %s: %v", record, err)
	}

	expectError := func(o Options, want string) {
		r := Run{Dir: f.dir, Log: slog.Default(), Stdout: io.Discard}
		if err := r.Test(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	o := Options{Game: "town"}
	o.Name = "atlantis"
	expectError(o, `accepts "atlantis"`)
	f.write("testdata/v1.json", string(record))
	expectError(Options{}, "there are several now")
}

func TestMistakesWithTransfersAndGrants(t *testing.T) {
	const kinds = "const Gem = o.grant('gem', o.int32, { refund: true }), Trip = o.transfer('trip', o.oneOf('a', 'b'));"
	for want, rules := range map[string]string{
		"call sendFrom":   "grants: [Gem], step(m, t) { if (t.n === 5) Gem.send(t, 'ada', 1); }",
		"or it to grants": "step(m, t) { Gem.send(t, 'ada', 1); }",
		"b has arrived":   "handlers: [o.arrival(Trip, (m, t, v) => { if (v === 'b') throw new Error('b has arrived'); })]",

		"game.ts:1: no game of this program accepts the grant gem": "grants: [Gem]",
		"no game of this program accepts the transfer trip":        "transfers: [Trip], named() {}",
	} {
		t.Run(want, func(t *testing.T) {
			f := newFolder(t)
			f.o.Ticks = 300
			f.write("game.ts", "import * as o from 'overtime/game';"+kinds+"export default o.rules(o.struct('Match', {"+
				number+"}), { def: { name: 'g', version: 1 }, "+rules+" });")
			f.expect(ErrFailed, want)
		})
	}
}

func TestClassesAndUnionsInACluster(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	f.o.Ticks = 40
	f.write("game.ts", `import * as o from 'overtime/game';
		export const Item = o.union('Item', {},
			{ sword: { damage: o.int32.show('all') }, potion: { heals: o.int32.show('all') } });
		export class Bag extends o.struct('Bag', { items: o.list(Item).show('all') }) {
			get size() { return this.items.length; } }
		export const Parcel = o.grant('parcel', Item), Echo = o.method('echo', Item, Item);
		const Trip = o.transfer('trip', Item);
		const Match = o.struct('Match', { bags: o.map(o.uint32, Bag).show('own,player'),
			floor: o.collection(o.uint32, Item) });
		export default o.rules(Match, { def: { name: 'g', version: 1, worlds: true, saves: true }, named() {},
			join(m, _, p) { m.bags.set(p.number, new Bag()); },
			leave(m, _, n) { m.bags.delete(n); },
			commands: { go: o.command(o.nothing, (m, t, n) =>
				Trip.send(t, { name: 'b' }, m.floor.get(1) ?? Item({ kind: 'sword' }), n)) },
			handlers: [o.playerSave(Bag), o.handle(Echo, (_, _t, item) => item),
				o.arrival(Trip, (m, _, item) => { m.floor.set(2, item); }),
				o.receive(Parcel, (m, _, n, item) => { if (m.bags.get(n)!.size < 9) m.bags.get(n)!.items.push(item); })],
		});`)
	f.write("game.test.ts", `import assert from 'node:assert/strict';
		import { test } from 'node:test';
		import { cluster } from 'overtime/test';
		import game, { Echo, Parcel } from './game.ts';
		test('items keep their fields', () => {
			const [sword, potion] = [{ kind: 'sword', damage: 7 }, { kind: 'potion', heals: 3 }];
			const c = cluster(game);
			const { sim, player } = c.enter(game, { id: 'ada', save: { items: [sword] } }, { name: 'a' });
			c.give(Parcel, 'ada', potion);
			assert.deepEqual(c.grants[0].value, potion);
			c.step(2);
			sim.give(player, Parcel, sword);
			assert.deepEqual(sim.invoke(Echo, potion), potion);
			sim.edit((m) => m.floor.set(1, potion));
			sim.call(player, 'go');
			c.step(3);
			assert.deepEqual(c.where('ada').sim.state.floor.get(2), potion);
			assert.deepEqual([c.saved(game, 'ada').size, c.saved(game, 'ada').items], [3, [sword, potion, sword]]);
		});`)
	f.expect(nil, "ok   game.test.ts\n", "pass 1")
}

func TestDestinationsOfTransfers(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	f.o.Ticks = 10
	f.write("game.ts", `import * as o from 'overtime/game';
		const Walk = o.transfer('walk', o.nothing), Trip = o.transfer('trip', o.int32), cellar = 'celar';
		const home = { game: 'twon', name: 'a' };
		function unreached(t, to, game) {
			Walk.send(t, { game: 'cvae' }, {}, 1);
			Walk.send(t, { settings: { game: 'town' }, game: 'cave' }, {}, 1);
			Trip.send(t, { game: cellar }, 1, 1);
			Trip.send(t, home, 1, 1);
			Trip.send(t, { game: 'town', name: 'a' }, 1, 1);
			// Trip.send(t, { game: 'old' }, 1, 1);
			Trip.send(t, { game: 'next' }, 1, 1); // overtime:ignore transfer
			Trip.send(t, { game: 'cave' }, 1, 1); Trip.send(t, { game: 'ca' + 've' }, 1, 1); Trip.send(t, to, 1, 1);
			Walk.send(t, { name: 'b' }, {}, 1); Walk.send(t, { game }, {}, 1); Walk.send(t, { ...to }, {}, 1);
			{ const away = { game: 'town' }; Walk.send(t, away, {}, 1); }
			{ const away = { settings: { sign: '}' }, game: Games.Typo }; Walk.send(t, away, {}, 1); }
			{ const away = { game: 'unset' }; away.game = game; Walk.send(t, away, {}, 1); }
			((home) => Walk.send(t, home, {}, 1))(to); t.log("Trip.send(t, { game: 'quoted' }, 1, 1)");
		}
		enum Games { Typo = 'tonw' }
		const Match = o.struct('Match', { `+number+` });
		export default [o.rules(Match, { def: { name: 'town', version: 1 }, named() {}, transfers: [Walk, Trip],
				step(m, t) { if (m.n < 0) unreached(t, {}, ''); } }),
			o.rules(Match, { def: { name: 'cave', version: 1 }, handlers: [o.arrival(Trip, () => {})] })];`)
	out := f.expect(ErrFailed, `game.ts:5: the transfer walk goes to the game "cvae", which this program does not have`,
		"game.ts:6: the transfer walk goes to the game cave, which does not accept it", "its games: town, cave",
		`game.ts:7: the transfer trip goes to the game "celar"`, `game.ts:8: the transfer trip goes to the game "twon"`,
		"game.ts:9: the transfer trip goes to the game town, which does not accept it",
		`game.ts:15: the transfer walk goes to the game "tonw"`)
	if n := strings.Count(out, "(transfer)"); n != 6 {
		t.Errorf("%d findings, not 6", n)
	}
}
