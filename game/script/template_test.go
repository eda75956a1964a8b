package script

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// The template is a program, which no test can import. So it is compiled with another func main.
func TestTheTemplateAndItsTwinDoTheSame(t *testing.T) {
	t.Parallel()
	needTools(t)
	const template = "../../cmd/overtime/internal/starter/mygame"
	built, overlay := t.TempDir(), filepath.Join(t.TempDir(), "overlay.json")
	check(t, Build(t.Context(), "testdata/twins/mygame.ts", built))
	text, err := json.Marshal(map[string]map[string]string{
		"Replace": {template + "/main.go": "testdata/twins/mygame.go"},
	})
	check(t, err)
	check(t, os.WriteFile(overlay, text, 0o600))
	cmd := exec.CommandContext(t.Context(), "go", "run", "-overlay", overlay, template, built)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
