package scripted

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestHiddenFilesAreNotCopied(t *testing.T) {
	public := map[string]bool{
		"index.html": true, "_app/a.b.js": true, ".well-known/assetlinks.json": true,
		".env": false, "js/.env.local": false, ".git/config": false, ".well-known/.env": false,
	}
	files := fstest.MapFS{}
	for name := range public {
		files[name] = &fstest.MapFile{}
	}
	source, built := t.TempDir(), filepath.Join(t.TempDir(), PageDir)
	succeed(t, os.CopyFS(source, files))
	succeed(t, copyPage(source, built))
	for name, want := range public {
		_, copied := os.Stat(filepath.Join(built, name))
		if (copied == nil) != want {
			t.Errorf("%s: copied with error %v", name, copied)
		}
	}
}
