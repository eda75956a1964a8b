package script

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// V8 itself says which functions are hash tables. The build renames one of each pair with the same name.
func TestFunctionsKeepTheirNamesAndLayouts(t *testing.T) {
	t.Parallel()
	const module = `export function Vec() {}
Vec.zero = () => 0;
export class Body { static count = 0; static make() { return new Body(); } }
export const arrow = () => 0;`
	entry, built := writeGame(t, `
import * as own from './own.ts';
import * as kit from 'kit';
globalThis.made = [own, kit].flatMap(({ Vec, Body, arrow }) => [Vec, Body, arrow]);
export default o.rules(o.nothing, { def: { name: 'g', version: 1 } });`,
		"own.ts", module, "node_modules/kit/index.js", module), t.TempDir()
	check(t, Build(t.Context(), entry, built))
	const program = `new Function('overtimeHost', fs.readFileSync(process.argv[1], 'utf8'))({ take() {} }).then(() => {
		console.log(made.map((f) => (%HasFastProperties(f) ? f.name : 'slow')).join(' '));
	});`
	cmd := exec.Command("node", "--allow-natives-syntax", "-e", program, filepath.Join(built, "logic.js"))
	const want = "Vec Body arrow Vec Body arrow\n"
	if out, err := cmd.CombinedOutput(); string(out) != want {
		t.Errorf("%v: got %s, want %s", err, out, want)
	}
}
