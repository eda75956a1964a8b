package hosting

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// A type assertion on a host fails silently, so only package game has any, and only for interfaces that Host embeds.
func TestHostHasAllThatIsAsserted(t *testing.T) {
	tree, assertion, found := os.DirFS("../.."), regexp.MustCompile(`\.Host\.\(([^)]*)\)`), 0
	declared, err := os.ReadFile("hosting.go")
	if err != nil {
		t.Fatal(err)
	}
	err = fs.WalkDir(tree, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(tree, name)
		for _, m := range assertion.FindAllStringSubmatch(string(source), -1) {
			found++
			if path.Dir(name) != "." || !strings.Contains(string(declared), "\tgame."+m[1]+"\n") {
				t.Errorf("game/%s asserts that its host is a %s: add that to hosting.Host", name, m[1])
			}
		}
		return err
	})
	if err != nil || found == 0 {
		t.Errorf("%d assertions found: %v", found, err)
	}
}
