package script

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// asking returns a game whose command ask replies with the text of an expression.
func asking(expression string) string {
	return `
export default o.rules(o.struct('Match', { n: o.int32.show('all') }), { def: { name: 'g', version: 1 },
  commands: { ask: o.request(o.nothing, o.string, () => String(` + expression + `)) } });`
}

func TestWhatModulesMayDoWhileTheyLoad(t *testing.T) {
	t.Parallel()
	p := start(t, `
import { late } from './cycle'; import { setting } from 'kit';
export const early = 'early';
const Buffer = 1, Function = 2, process = { env: 3 }, Map = 4, mine = 5;
class Knight { static make() { return new Knight(); } }
let { größe, depth = 2 } = { größe: 1 }, ready = false;
({ größe } = { größe: größe + depth++ });
const empty = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]), born = new Date().getTime() + performance.now();
WebAssembly.instantiate(empty).then(() => { ready = true; });
`+asking(`[Buffer + Function + process.env + Map + mine, typeof globalThis.mine, typeof globalThis.Map,
		Knight.make().constructor.name, größe, depth, ready, born, late(), setting, typeof Response]`),
		"cycle.ts", "import { early } from './game'; await null; export const late = () => early;",
		"node_modules/kit/index.js", "export const setting = process.env.SETTING ?? import.meta.env ?? 'none';")
	const want = `"value":"15,undefined,function,Knight,3,3,true,0,early,none,function"`
	if got := call(newSim(t, p.Game(), 1), "ask", "{}"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTemporalHasAFixedDateWhileModulesLoad(t *testing.T) {
	t.Parallel()
	p := start(t, `
const loaded = Object.getOwnPropertyNames(Temporal.Now).sort().map((name) => String(Temporal.Now[name]()));
`+asking(`[...loaded, Temporal.PlainDate.from('2027-01-31').add({ months: 1 })]`))
	const want = `"value":"1970-01-01T00:00:00Z,1970-01-01,1970-01-01T00:00:00,00:00:00,UTC,` +
		`1970-01-01T00:00:00+00:00[UTC],2027-02-28"`
	if got := call(newSim(t, p.Game(), 1), "ask", "{}"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAnyFileIsImportedAsBytes(t *testing.T) {
	t.Parallel()
	p := start(t, "import ship from './ship.glb' with { type: 'bytes' };"+asking("ship"), "ship.glb", "g\xff\x00")
	if got := call(newSim(t, p.Game(), 1), "ask", "{}"); got != `"value":"103,255,0"` {
		t.Errorf("got %s", got)
	}
}

func TestWhatCanNeverWorkNamesItsFile(t *testing.T) {
	for want, files := range map[string][]string{
		"levels/größe 100%.ts:2: process.env is not for game logic": {
			"levels/größe 100%.ts", "\nexport default () => (process.env.REWARD ?? 5);"},
		"mode.ts:1: import.meta is not for game logic": {"mode.ts", "export default () => import.meta.env.DEV;"},
		"latin.json is not in UTF-8":                   {"latin.json", "\"M\xfchle\""},
		"wide.json is not in UTF-8":                    {"wide.json", "\xff\xfe1\x00"},
		"awaits what never comes":                      {"waits.ts", "export default await new Promise(() => {});"},
		"Add with { type: 'bytes' } to the import":     {"ship.glb", "glTF\xff"},
		"fails.ts:1: RangeError: late": {
			"fails.ts", "export default Promise.resolve().then(() => { throw new RangeError('late'); });"},
	} {
		t.Run(files[0], func(t *testing.T) {
			t.Parallel()
			_, err := try(t, "import v from './"+files[0]+"';"+asking("v"), files...)
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		})
	}
}

// The game and a package of its workspace need different versions of a package that reads a file of its own.
func TestAWorkspaceBuildsAndTests(t *testing.T) {
	t.Parallel()
	const words = "module.exports = require('fs').readFileSync(__dirname + '/list.txt', 'utf8');"
	const all = `import { readFileSync } from 'node:fs'; import words from 'words'; import { theirs } from 'backend';
		import { loose } from './game.ts';
		const all = [words, theirs, loose, readFileSync(new URL('./data/bär.txt', import.meta.url))].join();`
	const home = "Zoë's games/my game/"
	top := filepath.Dir(writeGame(t, "",
		home+"game.ts", library+"export { loose } from 'loose';"+asking("1"),
		home+"server.ts", serverLibrary+all+`
		export default s.server({ services: [s.serve(o.service('test', o.string, o.string),
			(what) => what ? fs.readFileSync(new URL(what, import.meta.url), 'utf8') : all)] });`,
		home+"deep/a.test.ts", strings.ReplaceAll(all, "'./", "'../")+"console.log(all);",
		home+"data/bär.txt", "beside",
		"node_modules/loose/package.json", `{"exports": {"browser": "./b.js"}}`,
		"node_modules/loose/b.js", "Object.assign(exports, { loose: 'loose' });",
		"node_modules/words/index.js", words, "node_modules/words/list.txt", "new",
		"backend/index.ts", `import { readFileSync } from 'node:fs'; import words from 'words';
			export const theirs: string = words + readFileSync(new URL('mark.txt', import.meta.url));`,
		"backend/mark.txt", "!",
		"backend/node_modules/words/index.js", words, "backend/node_modules/words/list.txt", "old"))
	check(t, os.Symlink("../backend", filepath.Join(top, "node_modules/backend")))
	c := Compiler{Entry: filepath.Join(top, home, "game.ts"), Node: FindNode}
	defer c.Close()
	const want = "new,old!,loose,beside"

	module := filepath.Join(t.TempDir(), "a.mjs")
	check(t, c.WriteTest(t.Context(), filepath.Join(top, home, "deep/a.test.ts"), module))
	if out, err := exec.Command("node", module).CombinedOutput(); string(out) != want+"\n" {
		t.Errorf("the test: %v\n%s", err, out)
	}

	out := t.TempDir()
	result, err := c.Write(t.Context(), out)
	check(t, err)
	if !slices.Contains(result.Files, "../../backend/index.ts") || len(result.Warnings) != 1 ||
		!strings.HasPrefix(result.Warnings[0], "server.ts:5: import.meta") {
		t.Errorf("%+v", result)
	}
	c.Close()
	check(t, os.RemoveAll(top))
	var log logBuffer
	s, err := StartServer(out, Options{Log: log.logger(), Stderr: &log}, nil)
	check(t, err)
	defer s.Close()
	if got := outcomeOf(t.Context(), s, `""`); got != `"`+want+`"` {
		t.Errorf("the server: %s", got)
	}
}

func TestTheBuildCopiesNoSecretsWithAFolder(t *testing.T) {
	t.Parallel()
	mounted := filepath.Join(t.TempDir(), "key.pem")
	check(t, os.WriteFile(mounted, []byte("secret"), 0o600))
	c := Compiler{Node: FindNode, Entry: writeGame(t, asking("1"),
		"server.ts", serverLibrary+`console.log(new URL('./texts/', import.meta.url),
			new URL('`+filepath.ToSlash(mounted[len(filepath.VolumeName(mounted)):])+`', import.meta.url));
			export default s.server({});`,
		"texts/en/words.txt", "cat", "texts/.env", "secret", "texts/.git/config", "secret")}
	defer c.Close()
	out := t.TempDir()
	result, err := c.Write(t.Context(), out)
	check(t, err)
	var copied []string
	check(t, filepath.WalkDir(filepath.Join(out, "server", "files"), func(_ string, e os.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			copied = append(copied, e.Name())
		}
		return err
	}))
	if !slices.Equal(copied, []string{"words.txt"}) {
		t.Errorf("the build has copied %v", copied)
	}
	if !slices.ContainsFunc(result.Files, func(file string) bool { return filepath.Base(file) == "words.txt" }) {
		t.Errorf("overtime dev would not watch the files of the folder: %v", result.Files)
	}
}
