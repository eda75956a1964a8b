package scripttest

import "testing"

func TestTheExamplesOfSaves(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.copy("twins", "mine.ts", "pit.ts", "saves.test.ts")
	f.write("game.ts", "import a from './mine.ts'; import b from './pit.ts'; export default [a, b];")
	f.expect(nil, "ok   game.ts\n", "ok   saves.test.ts\n", "pass 3")
}

func TestTheExampleOfAPurchase(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.copy("shop", "game.ts", "server.ts", "server.test.ts")
	f.expect(nil, "ok   game.ts\n", "ok   server.test.ts\n", "pass 3")
}

func TestTheExamplesOfServices(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.copy("oracle", "game.ts", "server.ts", "server.test.ts")
	f.expect(nil, "ok   game.ts\n", "ok   server.test.ts\n", "pass 3")
}
