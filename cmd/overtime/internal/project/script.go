package project

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// ScriptEntry is the module of a game in TypeScript whose default export is its rules.
const ScriptEntry = "game.ts"

// LocalScriptEntry is the module of a game in TypeScript whose default export is its local game, if it has one.
const LocalScriptEntry = "local-game.ts"

// Find is Open for the commands that also take a game in TypeScript.
func Find(ctx context.Context, dir string, env []string) (*Project, error) {
	if root := ScriptRoot(dir); root != "" {
		if env == nil {
			env = os.Environ()
		}
		return &Project{Go: Go{Dir: root, Env: env}, Root: root, Main: root, Script: true}, nil
	}
	p, err := Open(ctx, dir, env)
	if _, noManifest := os.Stat(filepath.Join(dir, "package.json")); errors.Is(err, errNoGame) && noManifest == nil {
		if abs, _ := filepath.Abs(dir); Root(abs) == "" {
			return nil, fmt.Errorf("%w: in %s, %s is missing or has no rules. It belongs beside package.json, and exports "+
				"rules(...) as its default; for a game in src, it is export { default } from './src/game.ts'",
				errNoGame, abs, ScriptEntry)
		}
	}
	return p, err
}

// ScriptRoot returns the absolute folder of the game in TypeScript that dir belongs to, or "". That folder has
// package.json and game.ts, and there is no go.mod in it or on the way to dir.
func ScriptRoot(dir string) string {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return ""
	}
	for module := Root(dir); dir != module; dir = filepath.Dir(dir) {
		if isScript(dir, module != "") {
			return dir
		}
		if dir == filepath.Dir(dir) {
			break
		}
	}
	return ""
}

// isScript tells a game from a web client, which may have a game.ts too: the output of overtime types, the empty file
// that the shell has created for it, or any module of a game in Go.
func isScript(dir string, inModule bool) bool {
	if _, err := os.Stat(filepath.Join(dir, "package.json")); err != nil {
		return false
	}
	entry, _ := os.ReadFile(filepath.Join(dir, ScriptEntry))
	if bytes.Contains(entry, []byte("overtime/game'")) || bytes.Contains(entry, []byte(`overtime/game"`)) {
		return true
	}
	return !inModule && len(entry) > 0 && !bytes.Contains(entry, []byte("DO NOT EDIT"))
}
