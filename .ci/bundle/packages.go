package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/evanw/esbuild/pkg/api"
)

// compilerPackages are what the compiler of games in TypeScript imports, besides esbuild.
var compilerPackages = []string{"acorn", "magic-string", "@jridgewell/sourcemap-codec"}

// addCompilerPackages makes a module of each, which begins with its version and its licence. script is the folder of
// package script, which has installed them.
func addCompilerPackages(made map[string][]byte, script string) error {
	script, err := filepath.Abs(script)
	if err != nil {
		return err
	}
	for _, name := range compilerPackages {
		head, err := notice(filepath.Join(script, "node_modules", name))
		if err != nil {
			return err
		}
		others := slices.DeleteFunc(slices.Clone(compilerPackages), func(other string) bool { return other == name })
		code, err := build(name, api.BuildOptions{AbsWorkingDir: script, External: others})
		if err != nil {
			return err
		}
		made[filepath.Join(script, "internal/js/build/third_party", path.Base(name)+".js")] = append(head, code...)
	}
	return nil
}

// notice returns the comment for the package in a folder.
func notice(dir string) ([]byte, error) {
	var manifest struct{ Name, Version string }
	text, err := os.ReadFile(filepath.Join(dir, "package.json"))
	if err == nil {
		err = json.Unmarshal(text, &manifest)
	}
	if err != nil {
		return nil, err
	}
	licence, err := os.ReadFile(filepath.Join(dir, "LICENSE"))
	const format = "/*\nGenerated from %s %s by \"make bundle\". Do not edit.\n\n%s*/\n"
	return fmt.Appendf(nil, format, manifest.Name, manifest.Version, licence), err
}
