package scripttest

import "testing"

func TestTopics(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.o.Ticks, f.o.Players = 60, 3
	f.copy("twins", "zones.ts", "zones.test.ts")
	f.write("game.ts", "export { zones as default } from './zones.ts';")
	f.expect(nil, "ok   game.ts\n", "ok   zones.test.ts\n", "pass 3")
}
