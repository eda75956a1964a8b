// Package gdextension compiles a translated prediction module into an extension for Godot, with Zig's C compiler.
package gdextension

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/csource"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
)

var (
	//go:embed c/extension.c
	extensionSource []byte
	//go:embed c/editor.h
	editorHeader []byte
	//go:embed c/godot.h
	godotHeader []byte
)

// Source is the source code of a game's extension. It does not change.
type Source struct {
	game  string
	files map[string][]byte
	hash  []byte
}

// NewSource returns the source for a game.
func NewSource(game string, p *ir.Program) (*Source, error) {
	files, err := csource.Files(p)
	if err != nil {
		return nil, err
	}
	files["extension.c"], files["editor.h"], files["godot.h"] = extensionSource, editorHeader, godotHeader
	h := sha256.New()
	fmt.Fprint(h, game, compileFlags, quickFlags, optimizedFlags, systems)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		h.Write(files[name])
	}
	return &Source{game, files, h.Sum(nil)}, nil
}

// Matches reports whether a library was built from this source for a platform, and was optimized if that is asked for.
func (s *Source) Matches(library []byte, p Platform, optimized bool) bool {
	return !slices.ContainsFunc(p.archs, func(arch string) bool {
		return !bytes.Contains(library, []byte(s.stamp(arch, optimized)))
	})
}

func (s *Source) stamp(arch string, optimized bool) string {
	if optimized {
		return fmt.Sprintf("%x %s optimized", s.hash, arch)
	}
	return fmt.Sprintf("%x %s", s.hash, arch)
}

func identifier(game string) string { return strings.ReplaceAll(game, "-", "_") }

// Manifest returns the .gdextension file for a folder with the libraries of some platforms. The addon warns of an
// export for a platform that is named in unfit.
func Manifest(game string, platforms []Platform, unfit []string) []byte {
	text := []byte(`; Written by overtime client. Do not edit.

[configuration]
entry_symbol = "overtime_rules"
compatibility_minimum = "4.4"

[libraries]
`)
	for _, p := range platforms {
		text = fmt.Appendf(text, "%s = %q\n", p, p.Library(game))
	}
	if len(unfit) > 0 {
		text = fmt.Appendf(text, "\n[overtime]\nunfit_for_export = %q\n", strings.Join(unfit, ","))
	}
	return text
}
