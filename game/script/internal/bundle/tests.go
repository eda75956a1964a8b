package bundle

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/script/internal/js"
)

// WriteTest compiles a test of the game in the folder dir to the module out, which Node.js 20 can run. That must be
// within dir, where it finds the game's packages. The library is copied beside it. The paths are absolute.
func WriteTest(ctx context.Context, dir, test, out string) error {
	esbuild, err := findEsbuild(dir)
	if err != nil {
		return err
	}
	library := filepath.Join(filepath.Dir(out), "overtime")
	if err := os.CopyFS(library, js.Source); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, esbuild, test, "--outfile="+out, "--bundle", "--packages=external", "--format=esm",
		"--platform=node", "--target=node20", "--sourcemap=inline", "--log-level=error", "--color=false")
	modules, _ := fs.Glob(js.Source, "*/index.ts") // the pattern is valid
	for _, index := range modules {
		cmd.Args = append(cmd.Args, "--alias:overtime/"+path.Dir(index)+"="+filepath.Join(library, index))
	}
	cmd.Dir = dir
	if messages, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("esbuild: %w\n%s", err, bytes.TrimSpace(messages))
	}
	return nil
}

// Sources returns the author's modules in the logic that Write has compiled to out, relative to the game's folder.
func Sources(out string) ([]string, error) {
	text, err := os.ReadFile(filepath.Join(out, Logic+".map"))
	if err != nil {
		return nil, err
	}
	var sourceMap struct{ Sources []string }
	err = json.Unmarshal(text, &sourceMap)
	inPackage := func(name string) bool { return strings.HasPrefix(name, "node_modules/") }
	return slices.DeleteFunc(sourceMap.Sources, inPackage), err
}
