package script

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// V8 itself says where it has put each function.
func TestLibrariesMakeOnlyYoungClosures(t *testing.T) {
	t.Parallel()
	entry, built := writeGame(t, `
import { Tree } from 'kit';
const key = 'keyed';
class Own {
  #hidden; [key] = () => 0;
  text = 'a.b = function() {}'; lines = `+"`\nc.d = () => 1`"+`;
  constructor() { this.#hidden = () => this; this.arrow = (a, b = 1) => this; this['x' + key] = function* () {}; }
  all() { return [this.#hidden, this.arrow, this.xkeyed]; }
}
globalThis.make = () => { const own = new Own(); return [[...own.all(), new Tree().query], own]; };
export default o.rules(o.nothing, { def: { name: 'g', version: 1 } });`,
		"node_modules/kit/index.js", "export function Tree(){var t=this;this.query=function(){return t}}"), t.TempDir()
	check(t, Build(t.Context(), entry, built))
	const program = `new Function('overtimeHost', fs.readFileSync(process.argv[1], 'utf8'))({ take() {} }).then(() => {
		gc();
		const [closures, { keyed, text, lines }] = make();
		console.log(JSON.stringify([closures.map((f) => %InYoungGeneration(f)), keyed.name, text, lines]));
	});`
	cmd := exec.Command("node", "--allow-natives-syntax", "--expose-gc", "-e", program, filepath.Join(built, "logic.js"))
	const want = `[[true,true,true,true],"keyed","a.b = function() {}","\nc.d = () => 1"]` + "\n"
	if out, err := cmd.CombinedOutput(); string(out) != want {
		t.Errorf("%v: got %s, want %s", err, out, want)
	}
}

func TestSourceMapFollowsAssignedClosures(t *testing.T) {
	t.Parallel()
	entry, built := writeGame(t, `import { make } from './make.ts';
globalThis.make = make;
export default o.rules(o.nothing, { def: { name: 'g', version: 1 } });`,
		"make.ts", `export const make = (holderWithALongName, b) => {
  holderWithALongName.f = () => holderWithALongName.g = () => b.first +
    b.second +
    b.third;
};`), t.TempDir()
	check(t, Build(t.Context(), entry, built))
	const program = `const read = (name) => fs.readFileSync(path.join(process.argv[1], name), 'utf8');
	const [lines, map] = [read('logic.js').split('\n'), new module.SourceMap(JSON.parse(read('logic.js.map')))];
	console.log(JSON.stringify(['b.first', 'b.second', 'b.third'].map((text) => {
		const line = lines.findIndex((l) => l.includes(text));
		const { originalLine, originalColumn } = map.findEntry(line, lines[line].indexOf(text));
		return [originalLine, originalColumn];
	})));`
	cmd := exec.Command("node", "-e", "{ const module = require('node:module'); "+program+" }", built)
	const want = "[[1,62],[2,4],[3,4]]\n"
	if out, err := cmd.CombinedOutput(); string(out) != want {
		t.Errorf("%v: got %s, want %s", err, out, want)
	}
}
