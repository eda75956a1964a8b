package behavior

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

func TestBehaviorIsInItsFormatAndLaterOnes(t *testing.T) {
	if Backlogs.In(journal.Format4) || !Backlogs.In(journal.Format5) || !Backlogs.In(journal.Latest()) || Claims.In(0) {
		t.Error("a behavior is in the wrong formats")
	}
}

// numbered are the folders and files below game that may name a format: this table, the choice of a format, and
// encoders and decoders.
var numbered = []string{
	"internal/behavior", "loop/format.go", "journal", "loop/save.go", "internal/cause/record.go", "structs/extras.go",
}

func TestOnlyEncodersNameFormats(t *testing.T) {
	format := regexp.MustCompile(`^Format(\d+|Newest|Max)$`)
	files := token.NewFileSet()
	err := filepath.WalkDir("../..", func(path string, _ fs.DirEntry, err error) error {
		name := strings.TrimPrefix(filepath.ToSlash(path), "../../")
		exempt := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") ||
			strings.Contains(name, "testdata/") || slices.ContainsFunc(numbered, exempt) {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			if x, ok := n.(*ast.SelectorExpr); ok && format.MatchString(x.Sel.Name) {
				t.Errorf("%s names %s: ask for a behavior instead", files.Position(x.Pos()), x.Sel.Name)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
