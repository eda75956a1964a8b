package scripttest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/gametest"
)

const tools = "../../../../game/script"

// TestMain stands in for overtime test --drive DIR.
func TestMain(m *testing.M) {
	if len(os.Args) != 4 || os.Args[2] != "--drive" {
		os.Exit(m.Run())
	}
	r := Run{Dir: os.Args[3], Log: slog.Default(), Stdout: os.Stdout, Stderr: os.Stderr}
	if err := r.Drive(context.Background(), os.Stdin); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func skipIfShort(t *testing.T) {
	if testing.Short() {
		t.Skip("checks whole games")
	}
}

// A folder is that of an author.
type folder struct {
	t   *testing.T
	dir string
	o   gametest.Options
}

func newFolder(t *testing.T) *folder {
	t.Parallel()
	esbuild, _ := filepath.Abs(tools + "/node_modules/esbuild")
	if _, err := os.Stat(esbuild); err != nil {
		t.Skip("needs Node.js and esbuild: make test")
	}
	f := &folder{t, t.TempDir(), gametest.Options{Runs: 1, Ticks: 100, Strict: true}}
	check(t, os.Mkdir(filepath.Join(f.dir, "node_modules"), 0o755))
	check(t, os.Symlink(esbuild, filepath.Join(f.dir, "node_modules", "esbuild")))
	return f
}

func (f *folder) write(name, text string) {
	check(f.t, os.WriteFile(filepath.Join(f.dir, name), []byte(text), 0o644))
}

func (f *folder) copy(from string, names ...string) {
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(tools, "testdata", from, name))
		check(f.t, err)
		f.write(name, string(text))
	}
}

// game writes a game.ts with the fields of its state in line 3, and its rules from line 5.
func (f *folder) game(fields, def, rules string) {
	f.write("game.ts", "import * as o from 'overtime/game';\nconst Match = o.struct('Match', {\n"+fields+
		" });\nconst next = (() => { let n = 0; return () => n++; })();\n"+
		"export default o.rules(Match, { def: { name: 'g', "+def+" }, "+rules+" });")
}

var ofGo = regexp.MustCompile(`\.go\b|goroutine|go test|Options\.|Def\.|Rules\.|Tick\.|panic|(show|save):"|\x00`)

// expect tests the game, and fails unless the output has each text and nothing of Go.
func (f *folder) expect(result error, texts ...string) string {
	f.t.Helper()
	var out strings.Builder
	self, err := os.Executable()
	check(f.t, err)
	r := Run{Dir: f.dir, Log: slog.Default(), Stdout: &out, Env: os.Environ(), Executable: self}
	err = r.Test(f.t.Context(), Options{Options: f.o})
	f.t.Log(out.String())
	if !errors.Is(err, result) {
		f.t.Fatalf("got %v, want %v", err, result)
	}
	for _, text := range texts {
		if !strings.Contains(out.String(), text) {
			f.t.Errorf("the output lacks %q", text)
		}
	}
	if word := ofGo.FindString(out.String()); word != "" {
		f.t.Errorf("the output has %q", word)
	}
	return out.String()
}

const number = "n: o.int32.show('all')"

func TestTheManualsExample(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	f.copy("guess", "game.ts", "game.test.ts")
	f.write("page.test.ts", "import { test } from 'vitest';")
	f.expect(nil, "ok   game.ts\n", "ok   game.test.ts\n", "pass 1", "skip page.test.ts")
	_, err := os.Stat(filepath.Join(f.dir, "testdata", "v1.json"))
	check(t, err)
	if left, _ := filepath.Glob(filepath.Join(f.dir, ".overtime*")); left != nil {
		t.Errorf("left behind: %v", left)
	}
}

func TestLibrary(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	f.copy("twins", "vault.ts", "vault.test.ts")
	f.write("game.ts", "export { default } from './vault.ts';")
	f.expect(nil, "ok   vault.test.ts\n", "pass 5")
}

func TestPurchaseAtTheEnd(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	f.write("game.ts", `import * as o from 'overtime/game';
		const shop = o.service('shop', o.uint32, o.nothing);
		const Bag = o.struct('Bag', { swords: o.int32.show('all') });
		const Player = o.struct('Player', { number: o.uint32.show('player'), bag: Bag.show('all') });
		export default o.rules(o.struct('Match', { players: o.list(Player).show('all'), steps: o.int32 }), {
			def: { name: 'g', version: 1, saves: true },
			join(m, t, p) { m.players.push(Player({ number: p.number })); },
			leave(m, t, n) { m.players = m.players.filter((p) => p.number !== n); },
			step(m) { m.steps++; },
			scores: (m) => m.players.map((p) => ({ player: p.number, points: p.bag.swords })),
			commands: { buy: o.awaiting(o.nothing, shop, (m, t, n) => n), win: o.command(o.nothing, (m, t) => t.finish()) },
			handlers: [o.playerSave(Bag), o.answer(shop, (m, t, n, outcome) => {
				const buyer = m.players.find((p) => p.number === n);
				if (outcome.ok && buyer) buyer.bag.swords++;
			})],
		});`)
	f.write("game.test.ts", `import assert from 'node:assert/strict';
		import { test } from 'node:test';
		import { simulate } from 'overtime/test';
		import game from './game.ts';
		test('the sword arrives', () => {
			const sim = simulate(game), ann = sim.join();
			sim.fake('shop', () => ({}));
			const reply = sim.send(ann, 'buy', {});
			sim.send(ann, 'win', {});
			sim.run(100);
			assert.deepEqual([sim.tick, sim.state.steps, reply.done, sim.saved(ann)], [2, 1, true, { swords: 1 }]);
			assert.equal(sim.scores[0].points, 0);
		});`)
	f.expect(nil, "ok   game.test.ts\n", "pass 1")
}

func TestFailingTestFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	f.game(number+", far: o.float", "version: 1", `step(m, t) { m.far = -Infinity; console.log('at', t.n);
		if (t.n === 500) throw new Error('boom'); }`)
	f.write("a.test.ts", `import { test } from 'node:test'; import { simulate } from 'overtime/test';
		import game from './game.ts';
		test('x', () => { const sim = simulate(game); sim.step(); console.log(sim.state.far, sim.logged);
			sim.step(500); });`)
	f.write("b.test.ts", "let = 1 +;")
	f.expect(ErrFailed, "ok   game.ts", "-Infinity [ 'at 1' ]", "boom at game.ts:6", "a.test.ts:4", "FAIL a.test.ts",
		"b.test.ts:1", "FAIL b.test.ts")
}

func TestMistakes(t *testing.T) {
	for name, c := range map[string]struct {
		fields, rules string
		want          []string
	}{
		"closure": {"hitCount: o.int32.show('all')", "step(m) { m.hitCount = next(); }",
			[]string{"state.hitCount", "a closure"}},
		"exception": {number, "step(m, t) {\nif (t.n === 7) throw new Error('Def-ect'); }",
			[]string{"tick 7 fails", "Def-ect at game.ts:6"}},
		"enum argument": {number, "commands: { go: o.command(o.struct('Go', { to: o.oneOf('up', 'down') }), " +
			"(m, t, p, { to }) => { if (to === 'down') throw new Error('fell'); }) }", []string{"fell at game.ts:5"}},
		"deadline": {number, "step(m) { m.n++; }, nextDeadline: () => 0",
			[]string{"nextDeadline returned 0, but step changed", "in state.n,"}},
		"prediction": {"heroes: o.list(o.struct('Hero', { number: o.uint32.show('player'), " +
			"x: o.float.show('linear'), topSpeed: o.int32 })).show('predict')",
			`join(m, t, { number }) { m.heroes.push({ number, x: 0, topSpeed: 3 }); },
			input: o.input(o.struct('Input', { x: o.float }), (m, t, number, { x }) => {
				for (const h of m.heroes) if (h.number === number) h.x += x * h.topSpeed; })`,
			[]string{"depends on the field heroes[0].topSpeed", "give it .show('own')", "--tolerance"}},
		"no id": {"balls: o.list(o.struct('Ball', { x: o.float.show('linear') })).show('all')", "",
			[]string{"game.ts:3: the elements of Match.balls", "add id: uint32.show('id') to Ball"}},
		"not shown": {number + ", myBall: o.struct('Ball', { x: o.int32.show('all') })", "",
			[]string{"game.ts:3: Match.myBall has no .show(), although x", "add .show('all') to myBall"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFolder(t)
			f.game(c.fields, "version: 1", c.rules)
			f.expect(ErrFailed, append(c.want, "FAIL game.ts")...)
			if _, err := os.Stat(filepath.Join(f.dir, "testdata")); err == nil {
				t.Error("a version that has failed is recorded")
			}
		})
	}
}

func TestStateOutsideTheMatch(t *testing.T) {
	const memoize = `const memoize = (f) => { const all = new Map();
		return (key, ...more) => all.get(key) ?? all.set(key, f(...more)).get(key); };`
	const passes = "something passes from one match to another"
	for name, c := range map[string]struct{ top, def, rules, want string }{
		"memoized by round": {top: memoize + "const deal = memoize((rand) => rand.intN(1000));",
			rules: "start(m, setup) { m.n = deal(setup.round, setup.rand); }", want: "the states differ in state.n"},
		"only in a reply": {top: memoize + "const deal = memoize((t) => t.shuffle([1, 2, 3, 4, 5, 6, 7, 8]));",
			rules: "commands: { deal: o.request(o.nothing, o.list(o.int32), (m, t) => deal(0, t)) }",
			want:  "a message differs"},
		"private field": {top: "const box = new (class { #n = 0; set(n) { this.#n = n; } get() { return this.#n; } })();",
			rules: "start(m, { rand }) { box.set(rand.intN(1000)); }, step(m, t) { if (t.n < 30) m.n = box.get(); }",
			want:  passes},
		"typed array": {top: "const last = new Int32Array(1);",
			rules: "step(m, t) { if (t.n > 1 && t.n < 30) m.n = last[0]; last[0] = t.n; }", want: passes},
		"lost in a failover": {top: "const begun = new Int32Array(1);",
			rules: "step(m, t) { if (t.n === 1) begun[0] = 1; m.n = begun[0]; }", want: passes},
		"package": {top: "import { once } from 'kit'; const first = once(Math.random);", def: ", exact: false",
			rules: "step(m) { m.n = Math.floor(1000 * first()); }", want: passes},
		"scratch and pure cache": {top: memoize + "const square = memoize((n) => n * n), all = new Int32Array(1);",
			rules: "step(m, t) { all[0] = t.rand.intN(9); m.n += square(all[0], all[0]); }"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFolder(t)
			f.o.Strict = false
			f.write("node_modules/kit.js", "export const once = (f) => { let v; return () => (v ??= f()); };")
			f.write("game.ts", "import * as o from 'overtime/game';"+c.top+"export default o.rules(o.struct('Match', {"+
				number+"}), { def: { name: 'g', version: 1"+c.def+" }, "+c.rules+" });")
			if c.want == "" {
				f.expect(nil, "ok   game.ts")
			} else {
				f.expect(ErrFailed, c.want, "a memoized function", "move it into the state")
			}
		})
	}
}

func TestHandlerThatReliesOnARefusalFails(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	const buy = "commands: { buy: o.command(o.nothing, (m) => { m.n -= 3; return o.refuse('no'); }) }"
	f.game(number, "version: 1", buy)
	f.expect(nil, "never succeeded")
	f.game(number, "version: 1", buy+" // overtime:ignore refusal\n")
	f.o.Strict = false
	f.expect(ErrFailed, "game.ts:5", "reply instead of refusing")
}

// The check loads damaged states and converts made-up saves, with values that no type of the game has.
func TestCorrectGameWithEnums(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	f.write("game.ts", `import * as o from 'overtime/game';
		const Rank = o.oneOf('recruit', 'veteran');
		const Save = o.struct('Save', { rank: Rank, xp: o.int64 });
		const Hero = o.struct('Hero', { number: o.uint32.show('player'), save: Save });
		const ask = o.service('ask', o.uint32, o.struct('Told', { rank: Rank }));
		const Match = o.struct('Match', { heroes: o.list(Hero).show('all'), ranks: o.list(Rank), f: o.float });
		export default o.rules(Match, {
			def: { name: 'g', version: 1, saves: true },
			loaded(m) { m.f = Math.max(m.f, 0); },
			join(m, t, p) { m.heroes.push(Hero({ number: p.number })); },
			leave(m, t, n) { m.heroes = m.heroes.filter((h) => h.number !== n); },
			commands: { ask: o.awaiting(o.nothing, ask, (m, t) => t.n) },
			handlers: [o.playerSave(Save, (s) => { s.xp = Math.max(s.xp, 0); }),
				o.answer(ask, (m, t, q, a) => { if (a.ok) m.ranks.push(a.reply.rank); })],
		});`)
	if out := f.expect(nil); out != "ok   game.ts\n" {
		t.Error("the check has something to say")
	}
}

func TestVersions(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	f := newFolder(t)
	const phase = ", phase: o.oneOf('lobby', 'play', 'over')"
	f.game(number+phase+", manaLeft: o.int32", "version: 1", "")
	f.expect(nil)
	f.game(number+phase+", manaLeft: o.int32, more: o.bool", "version: 1", "")
	f.expect(ErrFailed, "game.ts:3: the game stores other data, but def.version is still 1: Match.more is new")
	f.game(number+phase+", power: o.int32", "version: 2", "")
	f.expect(ErrFailed, `add 1 to def.loads, or "state of version 1" to --dropped`)
	f.game(number+", phase: o.oneOf('lobby', 'play'), power: o.int32", "version: 2, loads: [1]", "")
	f.expect(ErrFailed, "Match.manaLeft is renamed or removed", "add .savedAs('manaLeft') to the renamed field",
		`add "Match.manaLeft" to --dropped`, `Match.phase`, `add "value over" to --dropped`)
	f.o.Dropped = []string{"Match.manaLeft", "value over"}
	f.expect(nil)
	f.o.Dropped = nil
	f.game(number+phase+", power: o.int32.savedAs('manaLeft')", "version: 2, loads: [1]", "")
	check(t, os.Remove(filepath.Join(f.dir, "testdata", "v2.json")))
	f.expect(nil)
}
