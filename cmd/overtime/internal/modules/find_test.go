package modules

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// The prediction module leaves out the files that only a server can compile, and keeps all others.
func TestServerFiles(t *testing.T) {
	pkg := &project.Package{Dir: t.TempDir()}
	var want []string
	for _, file := range []struct {
		name, source string
		server       bool
	}{
		{"game.go", "func Game() game.Def { return game.Def{} }", false},
		{"cards.go", `import _ "mygame/cards"`, false},
		{"main.go", "func main() {}", true},
		{"routes.go", `import _ "` + project.ClusterPackage + `/server"`, true},
		{"sqlite.go", `import _ "modernc.org/sqlite"`, true},
		{"postgres.go", `import _ "github.com/jackc/pgx/v5/stdlib"`, true},
	} {
		path := filepath.Join(pkg.Dir, file.name)
		if err := os.WriteFile(path, []byte("package main\n"+file.source), 0o600); err != nil {
			t.Fatal(err)
		}
		pkg.GoFiles = append(pkg.GoFiles, file.name)
		if file.server {
			want = append(want, path)
		}
	}
	got, err := scan(pkg, gameFunc)
	if err != nil || filepath.Base(got.gameFile) != "game.go" || !slices.Equal(got.serverFiles, want) {
		t.Errorf("got %+v, error %v; want the server files %v", got, err, want)
	}
}
