package bundle

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// The files for a game's server.ts. They are in a folder of their own, with the packages that it imports.
const (
	ServerFolder = "server"
	Server       = "server.mjs"  // the author's modules, beside their source map
	Backend      = "backend.cjs" // the program that runs them
)

// A compiler runs esbuild in the game's folder.
type compiler = func(input string, args ...string) error

// writeServer compiles the server.ts beside the game's module, if there is one.
//
// Its packages are copied, and not bundled: native modules, data files and computed imports work only where their
// package has put them. Those that the game's logic imports are bundled as they are there, since Node.js itself may be
// unable to load them.
func writeServer(run compiler, entry, library, out string) error {
	dir, out := filepath.Dir(entry), filepath.Join(out, ServerFolder)
	if _, err := os.Stat(filepath.Join(out, Backend)); err == nil { // of an earlier build
		if err := os.RemoveAll(out); err != nil {
			return err
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "server.ts")); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	common := []string{
		"--format=esm", "--platform=node", "--target=node20",
		"--alias:overtime/game=" + filepath.Join(library, "game", "index.ts"),
		"--alias:overtime/server=" + filepath.Join(library, "server", "index.ts"),
	}
	scratch := filepath.Dir(filepath.Dir(library))
	own, ownErr := importedPackages(run, "server.ts", scratch, common)
	games, gamesErr := importedPackages(run, filepath.Base(entry), scratch, common)
	if err := errors.Join(ownErr, gamesErr); err != nil {
		return err
	}
	// A bundled CommonJS module calls require for the modules of Node.js.
	args := append(common, "./server.ts", "--outfile="+filepath.Join(out, Server), "--sourcemap=external",
		"--sources-content=false", "--banner:js=import { createRequire as overtimeRequire } from 'node:module'; "+
			"const require = overtimeRequire(import.meta.url);")
	var copied []string
	for _, name := range own {
		// Outside node_modules it is the author's own, from a workspace, and may be TypeScript.
		if at := findPackage(dir, name); strings.Contains(at, "node_modules") && !slices.Contains(games, name) {
			copied, args = append(copied, name), append(args, "--external:"+name)
		}
	}
	if err := run("", filepath.Join(library, "node", "backend.ts"), "--outfile="+filepath.Join(out, Backend),
		"--format=cjs", "--platform=node", "--target=node20"); err != nil {
		return err
	}
	if err := run("", args...); err != nil {
		return err
	}
	if err := checkRefusals(filepath.Join(out, Server)); err != nil {
		return err
	}
	return errors.Join(relocate(filepath.Join(out, Server+".map"), dir), copyPackages(dir, out, copied))
}

// importedPackages returns the names of the packages that a module imports, itself or through the author's others.
func importedPackages(run compiler, module, scratch string, common []string) ([]string, error) {
	file := filepath.Join(scratch, "imports.json")
	err := run("", append(slices.Clone(common), "./"+module, "--packages=external", "--metafile="+file,
		"--outfile="+filepath.Join(scratch, "imports.js"))...)
	if err != nil {
		return nil, err
	}
	var meta struct {
		Outputs map[string]struct{ Imports []struct{ Path string } }
	}
	if err := readJSON(file, &meta); err != nil {
		return nil, err
	}
	names := map[string]bool{}
	for _, output := range meta.Outputs {
		for _, imported := range output.Imports {
			name, rest, _ := strings.Cut(imported.Path, "/")
			if strings.HasPrefix(name, "@") {
				rest, _, _ = strings.Cut(rest, "/")
				name += "/" + rest
			}
			names[name] = true
		}
	}
	return slices.Sorted(maps.Keys(names)), nil
}

func readJSON(file string, v any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}
