package scripttest

import (
	"errors"
	"log/slog"
	"os"
	"strings"
	"testing"
)

func TestADungeonCrawlerOfManyClasses(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 200
	f.copy("crawler", "creature.ts", "effects.ts", "entity.ts", "game.ts", "game.test.ts", "grid.ts", "heroes.ts",
		"items.ts", "monsters.ts", "things.ts")
	f.expect(nil, "ok   game.ts\n", "ok   game.test.ts\n", "pass 2")
}

func TestOnlyTagsWithoutAPurposeAreFindings(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 5
	f.write("game.ts", `import * as o from 'overtime/game';
		class Order extends o.struct('Order', { left: o.int32 }) {}
		class Wait extends Order.extend('Wait', { until: o.int32 }) {}
		class Walk extends Order.extend('Walk', { to: o.int32.show('all') }) {}
		class Entity extends o.struct('Entity', { x: o.int32.show('all'), owner: o.uint32.show('owner') }) {}
		class Hero extends Entity.extend('Hero', {}) {}
		class Rat extends Entity.extend('Rat', { hp: o.int32.show('all') }) {}
		class Ghost extends Rat.extend('Ghost', { age: o.int32 }) {}
		class Bat extends Entity.extend('Bat', { hp: o.int32.show('all') }) {}
		export default o.rules(o.struct('Match', {
			shown: o.list(o.anyOf(Hero.player(), Rat)).show('all'),
			orders: o.list(o.anyOf(Wait)), next: o.optional(o.anyOf(Wait)), byName: o.map(o.string, o.anyOf(Wait)),
			plans: o.list(o.union('Plan', {}, { wait: Wait })),
			dead: o.list(Rat), ghosts: o.list(Ghost), waiting: o.collection(o.int32, o.anyOf(Hero.player(), Ghost)),
			walks: o.list(o.anyOf(Wait, Walk)),
			_bats: o.list(Bat),
			twins: o.list(o.struct('Twin', { x: o.int32.show('all') })),
		}), { def: { name: 'g', version: 1 } });`)
	out := f.expect(ErrFailed, "game.ts:15: Match.walks has no .show(), although to in it",
		"game.ts:16: Match._bats has no .show(), although hp in it", "game.ts:17: Match.twins")
	if n := strings.Count(out, "(untagged)"); n != 3 {
		t.Errorf("got %d findings", n)
	}
}

func TestCommentsSilenceFindings(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 5
	f.game(strings.ReplaceAll(number+`,
		a: BALL,//overtime:ignore
		found1: BALL,
		//overtime:ignore id, untagged it is a secret
		b: BALL,
		found2: BALL, //overtime:ignore id since it is untagged
		// overtime:ignore
		/**
		 * A comment.
		 */
		c: BALL,
		//overtime:ignore

		found3: BALL,
		`, "BALL", "o.struct('Ball', { x: o.int32.show('all') })"), "version: 1", "")
	if out := f.expect(ErrFailed, "Match.found1", "Match.found2", "Match.found3"); strings.Count(out, "(untagged)") != 3 {
		t.Error("a silenced finding is reported")
	}
}

func TestOnlyTheAuthorsTests(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.game(number, "version: 1", "step() { throw new Error('boom'); }")
	var out strings.Builder
	r := Run{Dir: f.dir, Log: slog.Default(), Stdout: &out, Env: os.Environ()}
	if err := r.TestFiles(t.Context()); err == nil || !strings.Contains(err.Error(), "has no *.test.ts file") {
		t.Errorf("without tests: %v", err)
	}
	f.write("a.test.ts", "import { test } from 'node:test'; test('a', () => {});")
	if err := r.TestFiles(t.Context()); err != nil || !strings.Contains(out.String(), "ok   a.test.ts") {
		t.Errorf("%v\n%s", err, &out)
	}
	f.write("b.test.ts", "throw new Error('b');")
	if err := r.TestFiles(t.Context()); !errors.Is(err, ErrFailed) {
		t.Errorf("with a failing test: %v", err)
	}
}

func TestAGameThatHasOnlyMessages(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 30
	f.write("game.ts", `import * as o from 'overtime/game';
		export const Said = o.struct('chat:said', { _id: o.uint32, text: o.string });
		export default o.rules(o.nothing, { def: { name: 'g', version: 1 }, messages: [Said], commands: {
			'chat:say': o.command(o.string, (_, t, _id, text) => t.send(o.all, Said, { _id, text })) } });`)
	f.write("game.test.ts", `import assert from 'node:assert/strict';
		import { test } from 'node:test';
		import { simulate } from 'overtime/test';
		import game, { Said } from './game.ts';
		test('it relays', () => {
			const sim = simulate(game), ann = sim.join();
			sim.failover();
			sim.call(ann, 'chat:say', 'hello');
			assert.deepEqual([sim.view(ann), sim.messages(ann, Said)], [{}, [{ _id: ann, text: 'hello' }]]);
		});`)
	f.expect(nil, "ok   game.ts\n", "pass 1")
}
