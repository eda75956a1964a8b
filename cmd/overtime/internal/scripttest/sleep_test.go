package scripttest

import "testing"

func TestTheTurnBasedExample(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.copy("twins", "nim.ts", "nim.test.ts")
	f.write("game.ts", `export { default } from './nim.ts';`)
	f.expect(nil, "ok   game.ts\n", "ok   nim.test.ts\n", "pass 1")
}
