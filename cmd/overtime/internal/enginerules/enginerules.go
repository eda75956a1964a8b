// Package enginerules puts a game's logic into engine projects, for prediction: as a managed library for C#, and as an
// extension for Godot.
package enginerules

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/modules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
)

// ErrNotPredicted says that a program has no prediction module for a game.
var ErrNotPredicted = errors.New("the game has no client-side prediction")

// Rules is the translated logic of a game.
type Rules struct {
	Game    string
	Program *ir.Program
	Server  []project.Package // nothing is written where these would embed it
}

// Translator translates the games of one version of a program, each once. It belongs to one goroutine.
type Translator struct {
	builder  modules.Builder
	packages []project.Package
	games    map[string]*project.Package // those that predict
	unnamed  error                       // why some may be missing
	done     map[string]*Rules
}

// NewTranslator finds the games of a program that predict.
func NewTranslator(ctx context.Context, p *project.Project) (*Translator, error) {
	packages, err := p.Packages(ctx)
	if err != nil {
		return nil, err
	}
	t := &Translator{
		builder: modules.Builder{Go: p.Go}, packages: packages,
		games: map[string]*project.Package{}, done: map[string]*Rules{},
	}
	for _, pkg := range modules.Games(packages) {
		file, err := t.builder.Name(ctx, &pkg)
		if version := strings.LastIndexByte(file, '-'); err == nil && version >= 0 {
			t.games[file[:version]] = &pkg
		} else if !errors.Is(err, modules.ErrNoSee) {
			t.unnamed = errors.Join(t.unnamed, err)
		}
	}
	return t, nil
}

// Check returns nil if a game predicts, ErrNotPredicted, or why that is not known.
func (t *Translator) Check(game string) error {
	switch {
	case t.games[game] != nil:
		return nil
	case t.unnamed != nil:
		return t.unnamed
	}
	return ErrNotPredicted
}

// Rules compiles and translates a game's prediction module. Its errors include those of Check.
func (t *Translator) Rules(ctx context.Context, game string) (*Rules, error) {
	if err := t.Check(game); err != nil || t.done[game] != nil {
		return t.done[game], err
	}
	tmp, err := os.MkdirTemp("", "overtime-rules-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	file := filepath.Join(tmp, "module.wasm")
	if err := t.builder.Compile(ctx, t.games[game], file); err != nil {
		return nil, err
	}
	module, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	program, err := ir.Build(module)
	if err != nil {
		return nil, fmt.Errorf("translating the prediction module of %s: %w", game, err)
	}
	t.done[game] = &Rules{Game: game, Program: program, Server: t.packages}
	return t.done[game], nil
}
