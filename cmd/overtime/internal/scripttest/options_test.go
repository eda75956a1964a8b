package scripttest

import "testing"

func TestTheExamplesOfOptionsAndZones(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks = 60
	f.copy("twins", "club.ts", "overflow.ts", "club.test.ts")
	f.write("game.ts", `import { club } from './club.ts'; import { gate, meadow } from './overflow.ts';
		export default [club, gate, meadow];`)
	f.expect(nil, "ok   game.ts\n", "ok   club.test.ts\n", "pass 4")
}
