package scripttest

import "testing"

func TestTheRecipes(t *testing.T) {
	skipIfShort(t)
	f := newFolder(t)
	f.copy("recipes", "game.ts", "characters.ts", "chat.ts", "hunt.ts", "game.test.ts", "server.ts", "server.test.ts")
	f.expect(nil, "ok   game.ts\n", "ok   game.test.ts\n", "pass 6", "ok   server.test.ts\n", "pass 3")
}
