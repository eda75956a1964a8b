package script

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestTheAuthorsClassesAreReadOnly(t *testing.T) {
	t.Parallel()
	def := start(t, `
import { Pool, scratch } from 'kit'; import level from './level.json';
const alias = scratch;
class Chat { lines = []; add(text) { this.lines.push(text); } }
class Item { static count = 0; static all = []; id = ++Item.count; }
class Registry extends Map {}
class Level { walls = new Uint8Array(4); pool = new Pool(); doors = new Set(); size() { return 4; } }
class Cave extends Level { depth = 0; }
class Bullets extends Pool {}
class Bound { constructor() { this.run = this.run.bind(this); } run() {} }
function cached() { cached.value = 1; }
const chat = new Chat(), registry = new Registry(), levels = { cave: new Cave() }, bullets = new Bullets();
const local = (() => { class Local { static n = 0; n = 0; } return new Local(); })();
for (var step = 0; step < 2; step++) { var seen = [step]; }
try { var tried = 0; } catch {}
if (level.rows) { var { rows } = { rows: [] }; }
let lazy, ready = true, first = 0, key = '';
const of = (run) => o.command(o.nothing, () => { run(); });
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1 }, commands: {
  instance: of(() => chat.add('hello')),
  splice: of(() => chat.lines.splice(0, 0, 'hello')),
  static: of(() => new Item()),
  staticList: of(() => Item.all.push(1)),
  subclass: of(() => levels.cave.depth++),
  set: of(() => levels.cave.doors.add(1)),
  map: of(() => registry.set(1, 2)),
  function: of(cached),
  local: of(() => local.n++),
  json: of(() => level.rows[0].push(1)),
  localStatic: of(() => local.constructor.n++),
  loop: of(() => step++),
  body: of(() => seen.push(1)),
  block: of(() => { try { tried++; } finally {} }),
  pattern: of(() => rows.push(1)),
  lazy: of(() => { lazy ??= []; }),
  destructure: of(() => { ({ list: [first = 1] } = { list: [] }); }),
  key: of(() => { for (key in { a: 1 }); }),
  fine: of(() => {
    ready ||= false; for (let first = 0; first < 2; first++);
    levels.cave.walls[0] = levels.cave.size(); levels.cave.pool.take(); bullets.take(); alias.n++;
    new Chat().add('hello'); new Registry().set(1, 2); new Bound(); console.log('all is well'); }),
} });`, "level.json", `{"rows": [[0]]}`, "node_modules/kit/index.js",
		`/* @__NO_SIDE_EFFECTS__ */ function next(n) { return n + 1; }
export const scratch = { n: 0 };
export class Pool { static made = 0; used = []; take() { this.used[0] = Pool.made = next(Pool.made); } }`).Game()
	for _, command := range strings.Fields(
		"instance splice static staticList subclass set map function local localStatic json loop body block pattern " +
			"lazy destructure key") {
		x := newTable(t, def)
		x.send(command)
		x.step()
		if log := x.log.String(); !strings.Contains(log, "keep it in the state") || !strings.Contains(log, "game.ts:") {
			t.Errorf("%s: the log has no remedy or no place:\n%s", command, log)
		}
	}
	if log := newTable(t, def).state(); strings.Contains(log, "dropped") || !strings.Contains(log, "all is well") {
		t.Errorf("typed arrays, a package's objects and new instances must be writable:\n%s", log)
	}
}

func TestTheFirstModuleOfABundleIsReadOnly(t *testing.T) {
	t.Parallel()
	p, err := tryFile(t, filepath.Join(filepath.Dir(writeGame(t, `
export const game = (count) => o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1 },
  commands: { fine: o.command(o.nothing, () => { count.n++; }) } });`,
		"first.ts", "export const count = new (class { n = 0; })();",
		"main.ts", "import { count } from './first'; import { game } from './game'; export default game(count);")),
		"main.ts"))
	check(t, err)
	if log := newTable(t, p.Game()).state(); !strings.Contains(log, "keep it in the state") {
		t.Errorf("the log lacks the remedy:\n%s", log)
	}
}

func TestScoresAndBotsCannotChangeTheState(t *testing.T) {
	t.Parallel()
	sim := newSim(t, start(t, `
export default o.rules(o.struct('Match', { ranks: o.list(o.int32).show('all') }), {
  def: { name: 'g', version: 1, lineup: true },
  start(m) { m.ranks = [3, 1]; },
  scores(m) { console.log('sorted ' + m.ranks.sort()); return []; },
  bots(m) { m.ranks.pop(); return 0; },
  commands: { look: o.request(o.nothing, o.string, (m, t) => {
    m.ranks.push(2);
    t.lineup();
    return String(m.ranks); }) } });`).Game(), 1)
	for _, want := range []string{`"value":"3,1,2"`, `"value":"3,1,2,2"`} {
		if got := call(sim, "look", "{}"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if log := strings.Join(sim.Logged, "\n"); !strings.Contains(log, "sorted 1,2,2,3") {
		t.Errorf("scores does not get what the handler has changed so far: %s", log)
	}
}

// No parser that recurses can read a sum of so many terms.
func TestAModuleThatTheParserCannotReadCostsOnlyItsOwnChecks(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	c := Compiler{Node: FindNode, Entry: writeGame(t, `
import { times } from 'kit';
let count = 0;
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1 }, commands: {
  fine: o.command(o.nothing, () => { if (times(2) === 40000)
    count++; }) } });`,
		"node_modules/kit/index.js", "export const times = (n) => n"+strings.Repeat(" + n", 19_999)+";")}
	defer c.Close()
	built := t.TempDir()
	result, err := c.Write(t.Context(), built)
	check(t, err)
	if len(result.Warnings) != 1 || !strings.HasPrefix(result.Warnings[0], "node_modules/kit/index.js has syntax") {
		t.Errorf("warnings: %q", result.Warnings)
	}
	var out logBuffer
	p, err := Start(built, Options{Log: out.logger()})
	check(t, err)
	defer p.Close()
	log := newTable(t, p.Game()).state()
	for _, want := range []string{"read-only variable 'count'", "game.ts:6"} {
		if !strings.Contains(log, want) {
			t.Errorf("the log lacks %q:\n%s", want, log)
		}
	}
}

func TestAVendoredLibraryIsWritable(t *testing.T) {
	t.Parallel()
	const vectors = `let calls = 0;
export class Vector { static made = 0; x = 0; constructor() { Vector.made++; } }
export const scratch = new Vector(), pool = [];
export function twice(x) { calls++; scratch.x = x; pool[0] = new Vector(); return 2 * scratch.x; }`
	const source = `import { twice, Vector, scratch } from './FOLDER/vectors.js'; import old from './FOLDER/old.cjs';
const mine = new Vector(), alias = scratch, table = { n: 0 };
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1 }, commands: {
  use: o.request(o.nothing, o.int32, () => twice(4) + (mine.x = alias.x = old.scratch.x = 1)),
  own: o.command(o.nothing, () => { table.n++; }) } });`
	write := func(folder, library string) string {
		return writeGame(t, strings.ReplaceAll(source, "FOLDER", folder), folder+"/vectors.js", library,
			folder+"/old.cjs", "exports.scratch = { x: 0 };")
	}
	for folder, want := range map[string]string{
		"vendor": `"value":9`, "lib/third_party/math": `"value":9`, "vendors": "a folder named vendor",
	} {
		p, err := tryFile(t, write(folder, vectors))
		check(t, err)
		expect(t, newSim(t, p.Game(), 1), "use", "{}", want)
		expect(t, newSim(t, p.Game(), 1), "own", "{}", "keep it in the state")
	}
	_, err := tryFile(t, write("vendor", vectors+"\nconsole.log(process.env.HOME);"))
	if err == nil || !strings.Contains(err.Error(), "vendor/vectors.js:5: process.env is not for game logic") {
		t.Errorf("the other checks must still apply: %v", err)
	}
}
