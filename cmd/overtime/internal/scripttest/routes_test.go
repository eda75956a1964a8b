package scripttest

import (
	"os"
	"path/filepath"
	"testing"
)

func TestRoutesRunAgainstACluster(t *testing.T) {
	f := newFolder(t)
	hono, _ := filepath.Abs(tools + "/node_modules/hono")
	if _, err := os.Stat(hono); err != nil {
		t.Skip("needs Hono: make test")
	}
	check(t, os.Symlink(hono, filepath.Join(f.dir, "node_modules", "hono")))
	f.copy("inn", "game.ts", "server.ts", "server.test.ts")
	f.expect(nil, "ok   game.ts\n", "ok   server.test.ts\n", "pass 6")
}
