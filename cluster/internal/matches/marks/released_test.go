package marks

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Commit 6d4f6377 wrote the file. It counts only in its own folder, so it gets the anchor of this one.
func TestReleasedMark(t *testing.T) {
	data := t.TempDir()
	anchor := open(data, "o").Identity()
	file, err := os.ReadFile("testdata/6d4f6377/.marks/o.json")
	if err != nil {
		t.Fatal(err)
	}
	file = []byte(strings.Replace(string(file), "10240097-1799532307217100024", anchor, 1))
	if err := os.WriteFile(filepath.Join(data, folder, "o.json"), file, 0o600); err != nil {
		t.Fatal(err)
	}
	wantAfter(t, open(data, "p"), "s", "m", 5, alone, true)
}
