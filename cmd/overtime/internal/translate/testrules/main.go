// Testrules writes the modules and translations that .ci/engines-rules compares.
//
//	testrules probe FILE                      writes a small module with every instruction and trap
//	testrules modules PROGRAM DIR             writes the prediction modules of a program
//	testrules translate FILE DIR [PLATFORMS]  writes a module's managed library, extension and C source
package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"log"
	"os"
	"path/filepath"
	"strings"

	"github.com/andybalholm/brotli"

	"github.com/overtime-server/overtime/cmd/overtime/internal/enginerules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/gdextension"
	"github.com/overtime-server/overtime/cmd/overtime/internal/modules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/csource"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasmtest"
)

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, args []string) error {
	switch {
	case len(args) == 2 && args[0] == "probe":
		module, err := wasmtest.Probe()
		if err != nil {
			return err
		}
		return os.WriteFile(args[1], module, 0o644)
	case len(args) == 3 && args[0] == "modules":
		return writeModules(ctx, args[1], args[2])
	case len(args) >= 3 && args[0] == "translate":
		return translate(ctx, args[1], args[2], strings.Join(args[3:], ","))
	}
	return errors.New("usage: testrules probe FILE | modules PROGRAM DIR | translate FILE DIR [PLATFORMS]")
}

// writeModules is overtime page with fast compression.
func writeModules(ctx context.Context, program, dir string) error {
	p, err := project.Open(ctx, program, nil)
	if err != nil {
		return err
	}
	packages, err := p.Packages(ctx)
	if err != nil {
		return err
	}
	b := modules.Builder{Go: p.Go}
	for _, pkg := range modules.Games(packages) {
		name, err := b.Name(ctx, &pkg)
		if err == nil {
			err = b.Compile(ctx, &pkg, filepath.Join(dir, name))
		}
		if err == nil {
			err = compress(filepath.Join(dir, name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func compress(file string) error {
	module, err := os.ReadFile(file)
	var gz, br bytes.Buffer
	for _, w := range []io.WriteCloser{gzip.NewWriter(&gz), brotli.NewWriterLevel(&br, brotli.BestSpeed)} {
		_, _ = w.Write(module) // a Buffer does not fail
		_ = w.Close()
	}
	return errors.Join(err, os.WriteFile(file+".gz", gz.Bytes(), 0o644), os.WriteFile(file+".br", br.Bytes(), 0o644))
}

func translate(ctx context.Context, file, dir, list string) error {
	module, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	rules := enginerules.Rules{Game: strings.TrimSuffix(filepath.Base(file), ".wasm")}
	if rules.Program, err = ir.Build(module); err != nil {
		return err
	}
	if _, err := rules.WriteLibrary(filepath.Join(dir, "Types.cs")); err != nil {
		return err
	}
	if err := writeSource(rules.Program, filepath.Join(dir, "c", rules.Game)); err != nil {
		return err
	}
	build := enginerules.Build{Quick: list == ""}
	if list != "" {
		if build.Platforms, err = gdextension.ParsePlatforms(list); err != nil {
			return err
		}
	}
	return rules.WriteExtension(ctx, dir, build, func(string, ...any) {})
}

func writeSource(p *ir.Program, dir string) error {
	files, err := csource.Files(p)
	err = errors.Join(err, os.MkdirAll(dir, 0o755))
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), content, 0o644))
	}
	return err
}
