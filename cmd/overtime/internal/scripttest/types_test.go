package scripttest

import "testing"

func TestClassesUnionsAndCollections(t *testing.T) {
	f := newFolder(t)
	f.o.Ticks = 60
	f.copy("twins", "armory.ts", "armory.test.ts", "forest.ts")
	f.write("game.ts", "import a from './armory.ts'; import f from './forest.ts'; export default [a, f];")
	f.expect(nil, "ok   game.ts\n", "ok   armory.test.ts\n", "pass 2")
}
