package script

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// V8 itself says which objects have a layout that they could share with the game's vectors.
func TestFieldsShareNoLayoutWithOtherLiterals(t *testing.T) {
	t.Parallel()
	entry, built := writeGame(t, `
const spread = { x: o.float, y: o.float }, common = { id: o.uint32 }, variant = { w: o.float }, more = { z: o.float };
const odd = { __proto__: { inherited: 1 }, n: o.int32 }, vector = { x: 0.5, y: 0.5 };
class Entity extends o.struct('Entity', { ...spread }) {}
const Flier = Entity.extend('Flier', more), Item = o.union('Item', common, { heavy: variant, light: {} });
const Match = o.struct('Match', { flier: Flier, item: Item, odd: o.struct('Odd', odd) });
globalThis.made = { lists: [spread, common, variant, more], odd, vector, match: Match() };
export default o.rules(Match, { def: { name: 'g', version: 1 } });`), t.TempDir()
	check(t, Build(t.Context(), entry, built))
	const program = `new Function('overtimeHost', fs.readFileSync(process.argv[1], 'utf8'))({ take() {} }).then(() => {
		const { lists, odd, vector, match } = made;
		const apart = (o) => !%HasFastProperties(o) && Object.getPrototypeOf(o) === Object.prototype;
		console.log(JSON.stringify([lists.map(apart), apart(vector), odd.inherited, match]));
	});`
	cmd := exec.Command("node", "--allow-natives-syntax", "-e", program, filepath.Join(built, "logic.js"))
	const want = `[[true,true,true,true],false,1,` +
		`{"flier":{"x":0,"y":0,"z":0},"item":{"id":0,"kind":"heavy","w":0},"odd":{"n":0}}]` + "\n"
	if out, err := cmd.CombinedOutput(); string(out) != want {
		t.Errorf("%v: got %s, want %s", err, out, want)
	}
}
