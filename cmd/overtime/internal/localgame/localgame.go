// Package localgame makes the files with which a page runs a game without a server. They make the game's logic public,
// so a game has to ask for them: with a func LocalGame in Go, or with project.LocalScriptEntry in TypeScript.
package localgame

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/modules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script"
)

// Dir is the folder of a web client in which the files belong.
const Dir = "overtime-local"

// HowToAsk is advice for a game that has no local game.
const HowToAsk = "a game in Go needs a func LocalGame() game.Def, and one in TypeScript a " + project.LocalScriptEntry

// worker is netcode/web/src/local/worker.ts, as make bundle writes it.
//
//go:embed worker.js
var worker []byte

// A Builder makes the files of one project. Any goroutine may use it.
type Builder struct {
	Project   *project.Project
	Predictor *scripted.Predictor // finds the module of all games in TypeScript
	Say       func(format string, args ...any)
}

// parts are what differs between the languages.
type parts struct {
	module  []byte
	support []byte // the wasm_exec.js of the Go that has compiled the module
	script  []byte // of a game in TypeScript
}

// Build returns the files by their paths in the web client, or none if the game has not asked for them. packages are
// those of a game in Go, or nil if the caller has not listed them.
func (b Builder) Build(ctx context.Context, packages []project.Package) (map[string][]byte, error) {
	var p *parts
	var err error
	if b.Project.Script {
		p, err = b.compileScript(ctx)
	} else {
		p, err = b.compileGo(ctx, packages)
	}
	if err != nil {
		return nil, fmt.Errorf("the local game: %w", err)
	} else if p == nil {
		return nil, nil
	}
	files, described := map[string][]byte{}, map[string]any{"bytes": len(p.module)}
	add := func(role, extension string, content []byte) { // by its hash, so that no cache or upload mixes two builds
		name := fmt.Sprintf("game-%.8x%s", sha256.Sum256(content), extension)
		files[Dir+"/"+name], described[role] = content, name
	}
	add("module", ".wasm", p.module)
	if p.script != nil {
		add("script", ".js", p.script)
	}
	list, _ := json.Marshal(described) // strings and numbers always encode
	files[Dir+"/worker.js"] = slices.Concat(fmt.Appendf(nil, "const overtimeFiles = %s;\n", list), p.support, worker)
	return files, nil
}

func (b Builder) compileScript(ctx context.Context) (*parts, error) {
	entry := filepath.Join(b.Project.Root, project.LocalScriptEntry)
	if _, err := os.Stat(entry); err != nil {
		return nil, nil
	}
	code, def, err := script.BuildLocal(ctx, entry)
	if err == nil {
		err = b.check(def)
	}
	if err != nil {
		return nil, err
	}
	p := &parts{script: code}
	p.module, p.support, err = b.Predictor.LocalModule(ctx, b.Project.Root)
	return p, err
}

func (b Builder) compileGo(ctx context.Context, packages []project.Package) (_ *parts, err error) {
	if packages == nil {
		if packages, err = b.Project.Packages(ctx); err != nil {
			return nil, err
		}
	}
	games := modules.LocalGames(packages)
	if len(games) == 0 {
		return nil, nil
	} else if len(games) > 1 {
		return nil, fmt.Errorf("both %s and %s have a func LocalGame, but a program can have only one",
			games[0].ImportPath, games[1].ImportPath)
	}
	compiler := modules.Builder{Go: b.Project.Go}
	def, err := compiler.Outline(ctx, &games[0])
	if err == nil {
		err = b.check(def)
	}
	if err != nil {
		return nil, err
	}
	tmp, err := os.MkdirTemp("", "overtime-local-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	b.Say("%s: compiling the local game", def.Name)
	out, p := filepath.Join(tmp, "game.wasm"), &parts{}
	if err := compiler.CompileLocal(ctx, &games[0], out); err != nil {
		return nil, err
	}
	if p.module, err = os.ReadFile(out); err != nil {
		return nil, err
	}
	p.support, err = b.Project.WasmSupport(ctx)
	return p, err
}

// check refuses a game that cannot run in a page, and names what else it has to do without.
func (b Builder) check(def game.Def) error {
	if def.Worlds {
		return fmt.Errorf("game %s has worlds, which need a server: choose a game without them", def.Name)
	}
	var grants []string
	for _, kind := range def.Grants {
		grants = append(grants, kind.Name)
	}
	note := func(names []string, text string) {
		if len(names) > 0 {
			b.Say("note: a local match of %s %s: %s", def.Name, text, strings.Join(names, ", "))
		}
	}
	note(grants, "neither gets nor sends grants")
	note(def.Arrivals, "has no transfers")
	note(def.Services, "refuses calls to these services, unless the page passes them to local")
	return nil
}
