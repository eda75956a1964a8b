package script

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// predicted returns a game whose rules have more fields.
func predicted(fields string) string {
	return `
const Ball = o.struct('Ball', { id: o.uint32.show('id'), x: o.float.show('linear') });
export default o.rules(o.struct('Match', { balls: o.list(Ball).show('predict') }), {
  def: { name: 'g', version: 1 }, ` + fields + ` });`
}

func buildPrediction(t *testing.T, entry string) ([]byte, error) {
	return BuildPrediction(t.Context(), entry, "g")
}

const secret = `export const word = 'swordfish'; export default 'swordfish';`

func TestPlayersGetNoPrivateFile(t *testing.T) {
	t.Parallel()
	source := `
import { word as a } from './server';
import b from './words.server.js';
import * as c from './deep/list.server.ts';
import { word as d } from '@hidden';
import { word as e } from './again';
import f from './answers.server.json' with { type: 'json' };
import { word as g } from './deep/server.ts';
import { lent } from './borrows.server';
import { open } from './observer';
import { packaged } from 'kit/server.js';
` + predicted(`step(_, t) { t.log(open + packaged); if (!t.predicting) t.log([a, b, c.word, d, e, f, g, lent] + ''); }`)
	files := []string{
		"server.ts", secret, "words.server.ts", secret, "deep/list.server.ts", secret, "deep/server.ts", secret,
		"aliased.server.ts", secret, "tsconfig.json", `{"compilerOptions":{"paths":{"@hidden":["./aliased.server.ts"]}}}`,
		"again.ts", `export * from './words.server';`, "answers.server.json", `["swordfish"]`,
		"borrows.server.ts", `export { word as lent } from './lender';`, "lender.ts", secret,
		"observer.ts", `export const open = 'for everybody';`,
		"node_modules/kit/server.js", `export const packaged = 'from a package';`,
	}
	entry := writeGame(t, source, files...)
	code, err := buildPrediction(t, entry)
	check(t, err)
	for _, text := range []string{"swordfish", "sourceMappingURL", t.Name(), "overtime-"} { // the last are folders
		if bytes.Contains(code, []byte(text)) {
			t.Errorf("the script has %q", text)
		}
	}
	for _, text := range []string{"for everybody", "from a package"} {
		if !bytes.Contains(code, []byte(text)) {
			t.Errorf("the script lacks %q", text)
		}
	}
	// A node may be asked for the script that another has announced, so separate builds must agree.
	again, err := buildPrediction(t, writeGame(t, source, files...))
	check(t, err)
	if !bytes.Equal(again, code) {
		t.Error("a build in another folder differs")
	}
}

func TestPrivateFilesByAnyPath(t *testing.T) {
	t.Parallel()
	var imports, uses string
	for i, path := range []string{
		"./server", "./server/deep/list", "./words.server", "./LOUD.Server.ts", "./raw.server.txt?raw", "./.keys.json",
		"./link.server", "@hidden", "./innocent", "./folder.server/index.ts", "../shared/far.server",
	} {
		imports += fmt.Sprintf("import v%d from '%s';", i, path)
		uses += fmt.Sprintf("v%d, ", i)
	}
	entry := writeGame(t, imports+predicted(`step(_, t) { if (!t.predicting) t.log([`+uses+`] + ''); }`),
		"server/index.ts", secret, "server/deep/list.ts", secret, "words.server/index.ts", secret,
		"LOUD.Server.ts", secret, "raw.server.txt", secret, ".keys.json", `"swordfish"`,
		"a.ts", secret, "b.ts", secret, "c.server.ts", secret, "d/index.ts", secret, "../shared/e.ts", secret,
		"tsconfig.json", `{"compilerOptions":{"paths":{"@hidden":["./aliased.server.ts"]}}}`)
	for link, target := range map[string]string{
		"link.server.ts": "a.ts", "aliased.server.ts": "b.ts", "innocent.ts": "c.server.ts", "folder.server": "d",
		"../shared/far.server.ts": "e.ts",
	} {
		check(t, os.Symlink(target, filepath.Join(filepath.Dir(entry), link)))
	}
	code, err := buildPrediction(t, entry)
	check(t, err)
	if n := bytes.Count(code, []byte("swordfish")); n > 0 {
		t.Errorf("the script has %d secrets", n)
	}
}

func TestAStrictGameIsPredicted(t *testing.T) {
	t.Parallel()
	entry := writeGame(t, predicted(`step() {}`), "tsconfig.json", `{"compilerOptions":{"strict":true}}`)
	_, err := buildPrediction(t, entry)
	check(t, err)
}

func TestPredictionCannotNeedAPrivateFile(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	const private = `import * as o from 'overtime/game';
export const words = ['a'], Hidden = o.struct('Hidden', {}), step = () => {}, steer = o.input(Hidden, step);
export default step;`
	for name, source := range map[string]string{
		"words":   `import { words } from './x.server'; const n = words.length;` + predicted(`step() { n; }`),
		"Hidden":  `import { Hidden } from './x.server';` + predicted(`messages: [o.struct('M', { h: Hidden })]`),
		"step":    `import { step } from './x.server';` + predicted(`step`),
		"steer":   `import { steer } from './x.server';` + predicted(`input: steer`),
		"default": `import step from './x.server';` + predicted(`step`),
	} {
		_, err := buildPrediction(t, writeGame(t, source, "x.server.ts", private))
		if err == nil || !strings.HasPrefix(err.Error(), name+" is imported from ./x.server.ts, which players do not") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The game draws the same numbers while it loads as on a server, where they may end up in a table.
func TestTheScriptHasItsOwnGlobals(t *testing.T) {
	t.Parallel()
	code, err := buildPrediction(t, writeGame(t, `
const refused = (f: () => unknown) => { try { f(); } catch (e) { return /not for game logic/.test(String(e)); } };
const seen = [Math.random() * 0x7fffffff, globalThis.Math.random() * 0x7fffffff, Math.floor(2.5), Date.now(),
  globalThis.Date.now(), new Date(5).getTime(), typeof window, typeof globalThis.Map, new Date().getTime(),
  refused(() => setTimeout(() => {})), refused(() => globalThis.fetch('')), typeof navigator,
  typeof globalThis.ofThePage, new Date(5).constructor === Date, structuredClone(new Date(5)) instanceof Date,
  Promise.resolve().constructor === Promise, Intl.DateTimeFormat().format()];
Object.report?.(seen.map((v) => (typeof v === 'number' ? Math.round(v) : v)).join());
`+predicted(`step() {}`)))
	check(t, err)
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "game.mjs"), code, 0o600))
	cmd := exec.Command("node", "--disallow-code-generation-from-strings", "--input-type=module", "-e", `
Object.assign(globalThis, { window: {}, ofThePage: 1 });
Object.report = console.log;
const page = () => [Math, Math.random, Date, Date.now, Date.prototype.constructor, setTimeout, fetch], before = page();
(await import('./game.mjs')).default();
console.log(page().every((v, i) => v === before[i]));`)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	const want = "48271,182605794,2,0,0,5,undefined,function,0,true,true,undefined,undefined,true,true,true,1/1/1970"
	if err != nil || string(out) != want+"\ntrue\n" {
		t.Errorf("%v\n%s", err, out)
	}
}
