package script

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// compareProgram compares a game in Go with its twin. The game is a program, which no test can import. So it is
// compiled with testdata/twins/compare.go, and with other files in place of, or beside, its own.
func compareProgram(t *testing.T, program, twin string, files map[string]string) {
	needTools(t)
	built, overlay := t.TempDir(), filepath.Join(t.TempDir(), "overlay.json")
	check(t, Build(t.Context(), twin, built))
	replaced := map[string]string{program + "/compare.go": "testdata/twins/compare.go"}
	for name, file := range files {
		replaced[program+"/"+name] = file
	}
	text, err := json.Marshal(map[string]any{"Replace": replaced})
	check(t, err)
	check(t, os.WriteFile(overlay, text, 0o600))
	cmd := exec.CommandContext(t.Context(), "go", "run", "-overlay", overlay, program, built)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

func TestTheTemplateAndItsTwinDoTheSame(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	t.Parallel()
	const program = "../../cmd/overtime/internal/starter/mygame"
	twin := t.TempDir() // the template's own folder has no compiler
	check(t, os.CopyFS(twin, os.DirFS(program+"-ts")))
	tools, err := filepath.Abs("node_modules")
	check(t, err)
	needTools(t)
	check(t, os.Symlink(tools, filepath.Join(twin, "node_modules")))
	compareProgram(t, program, filepath.Join(twin, "game.ts"), map[string]string{"main.go": "testdata/twins/mygame.go"})
}

// The README's game is declared in its func main, which here compares the game and does not serve it.
func TestTheReadmeAndItsTwinDoTheSame(t *testing.T) {
	t.Parallel()
	const program = "../../cmd/overtime/internal/guess"
	source, err := os.ReadFile(program + "/main.go")
	check(t, err)
	source = regexp.MustCompile(`".*/cluster(/server)?"`).ReplaceAll(source, nil)
	source = regexp.MustCompile(`server\.Main\(.*`).ReplaceAll(source, []byte("compare(rules.Game())"))
	changed := filepath.Join(t.TempDir(), "main.go")
	check(t, os.WriteFile(changed, source, 0o600))
	compareProgram(t, program, "testdata/guess/game.ts",
		map[string]string{"main.go": changed, "play.go": "testdata/twins/guess.go"})
}
