package scripttest

import (
	"os"
	"path/filepath"
	"testing"
)

func TestClassesUnionsAndCollections(t *testing.T) {
	f := newFolder(t)
	f.o.Ticks = 60
	f.copy("twins", "armory.ts", "burrow.ts", "forest.ts", "ocean.ts", "orchard.ts", "manual.test.ts")
	f.write("game.ts", `import a from './armory.ts'; import b from './burrow.ts'; import f from './forest.ts';
		import { ocean, table } from './ocean.ts'; import { market } from './orchard.ts';
		export default [a, b, f, ocean, table, market];`)
	f.expect(nil, "ok   game.ts\n", "ok   manual.test.ts\n", "pass 3")
}

func TestPhysicsAndALevelFromAFile(t *testing.T) {
	f := newFolder(t)
	planck, _ := filepath.Abs(tools + "/node_modules/planck")
	check(t, os.Symlink(planck, filepath.Join(f.dir, "node_modules", "planck")))
	f.o.Players, f.o.Contact = 2, true
	f.copy("twins", "rink.ts", "rink.json")
	f.write("game.ts", "export { default } from './rink.ts';")
	f.expect(nil, "ok   game.ts\n")
}
