package bundle

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/private"
	"github.com/overtime-server/overtime/game/script/internal/js"
)

// ForBrowsers returns a game of the module entry as a script for the prediction module, without the private files.
// node is the path of Node.js. An error has the compiler's messages, or says what the game needs of those files.
func ForBrowsers(ctx context.Context, node, entry, game string) ([]byte, error) {
	entry, err := filepath.Abs(entry)
	if err != nil {
		return nil, err
	}
	dir := filepath.Dir(entry)
	esbuild, err := findEsbuild(dir)
	if err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp("", "overtime-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	library := filepath.Join(scratch, "node_modules", "overtime")
	if err := os.CopyFS(library, js.Source); err != nil {
		return nil, err
	}
	b := browserBuild{ctx, esbuild, dir}
	code, err := b.publicCode(filepath.Base(entry), library, filepath.Join(scratch, "meta.json"))
	if err != nil {
		return nil, err
	}
	// A strict tsconfig.json adds this. The code becomes the body of a function that is strict, but may not say so.
	code = bytes.TrimPrefix(code, []byte(`"use strict";`))
	file, program := filepath.Join(scratch, "game.js"), filepath.Join(scratch, "precompile.cjs")
	if err := os.WriteFile(file, code, 0o600); err != nil {
		return nil, err
	}
	_, err = b.compile(nil, filepath.Join(library, "node", "precompile.ts"), "--outfile="+program, "--platform=node")
	if err != nil {
		return nil, err
	}
	if _, err := b.run(nil, node, program, file, game); err != nil { // its output is whatever the game prints
		return nil, err
	}
	if code, err = os.ReadFile(file); err != nil {
		return nil, err
	}
	return b.compile(code, "--format=esm", "--target=es2022", "--minify-syntax",
		"--alias:overtime/browser="+filepath.Join(library, "browser", "engine.ts"))
}

// browserBuild runs programs in a game's folder.
type browserBuild struct {
	ctx          context.Context
	esbuild, dir string
}

func (b browserBuild) run(input []byte, program string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(b.ctx, program, args...)
	var messages bytes.Buffer
	cmd.Dir, cmd.Stdin = b.dir, bytes.NewReader(input)
	cmd.Stderr = &messages
	out, err := cmd.Output()
	if err != nil && messages.Len() > 0 {
		return nil, fmt.Errorf("%s", bytes.TrimSpace(messages.Bytes()))
	}
	return out, err
}

// compile keeps the names of functions, and removes the comments, some of which have paths of this machine.
func (b browserBuild) compile(input []byte, args ...string) ([]byte, error) {
	return b.run(input, b.esbuild, append(args, "--bundle", "--minify-whitespace", "--log-level=error",
		"--color=false")...)
}

// publicCode compiles the game until none of its inputs is private. So it does not matter how an import names a file.
func (b browserBuild) publicCode(entry, library, meta string) ([]byte, error) {
	args := []string{
		"./" + entry, "--format=cjs", "--platform=browser", "--target=es2022", "--supported:async-await=false",
		`--define:process.env.NODE_ENV="production"`,
		"--alias:overtime/game=" + filepath.Join(library, "game", "index.ts"),
	}
	names, err := private.Names(b.dir)
	if err != nil {
		return nil, err
	}
	for first := true; ; first = false {
		if _, err := b.compile(nil, append(args, "--outfile="+meta+".js", "--metafile="+meta)...); err != nil {
			return nil, err
		}
		hidden, err := privateInputs(meta, names)
		switch {
		case err != nil:
			return nil, err
		case len(hidden) == 0 && first:
			return os.ReadFile(meta + ".js")
		case len(hidden) == 0: // a file would name the private ones by their paths from its own folder
			return b.compile(nil, args...)
		case !first:
			return nil, fmt.Errorf("%s cannot be kept from players; import it by a relative path", hidden[0])
		}
		for _, file := range hidden {
			args = append(args, "--external:"+file)
		}
	}
}

// importDetails matches the query and the attributes of an import, with which an input's name ends.
var importDetails = regexp.MustCompile(`([?#][^/]*| with \{.*)$`)

// privateInputs returns the paths and imports by which a metafile of esbuild has come to private files.
func privateInputs(meta string, names func(file string) []string) (hidden []string, err error) {
	var used struct {
		Inputs map[string]struct {
			Imports []struct{ Path, Original string }
		}
	}
	if err := readJSON(meta, &used); err != nil {
		return nil, err
	}
	bare := func(input string) string { return importDetails.ReplaceAllString(input, "") }
	for file, input := range used.Inputs {
		for _, name := range names(bare(file)) {
			hidden = append(hidden, "./"+name)
		}
		for _, to := range input.Imports { // of a link outside the game's folder, only the import has the name
			written := bare(to.Original)
			if strings.HasPrefix(written, ".") {
				written = path.Join(path.Dir(file), written)
			} else if strings.Contains(to.Path, "node_modules/") {
				continue
			}
			if private.InSource(written) && names(bare(to.Path)) == nil {
				hidden = append(hidden, to.Original)
			}
		}
	}
	slices.Sort(hidden)
	return hidden, nil
}
