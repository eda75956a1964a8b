package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/andybalholm/brotli"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/modules"
)

// makeRules builds the rules of games for browsers: package game/page with each game, as WebAssembly, compressed for the two ways in which browsers take it.
func makeRules(c *server.Call) error {
	f := c.Flags
	out := f.String("out", "", "`DIR` for the rules; default: rules beside this program, where overtime serve looks for them")
	packages, err := c.Parse(1, -1)
	if err != nil {
		return err
	}
	if *out == "" {
		*out = besideProgram()
	}
	if _, err := exec.LookPath("go"); err != nil {
		return errors.New("no go command in PATH: it compiles the rules (https://go.dev/dl)")
	}
	if err := os.MkdirAll(*out, 0o755); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "overtime-page-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	for _, pkg := range packages {
		name, err := ruleFiles(c, &modules.Builder{Tmp: dir, Environ: c.Env}, pkg, *out)
		if err != nil {
			return server.Failure(fmt.Errorf("%s: %w", pkg, err))
		}
		fmt.Fprintln(c.Stdout, name)
	}
	return nil
}

// besideProgram is where the rules are looked for by default.
func besideProgram() string {
	if path, err := os.Executable(); err == nil {
		return filepath.Join(filepath.Dir(path), "rules")
	}
	return "rules"
}

// ruleFiles makes the files of one game, and returns their name without its ending.
func ruleFiles(c *server.Call, b *modules.Builder, pkg, out string) (string, error) {
	name, err := b.Name(c.Context, pkg)
	if err != nil {
		return "", err
	}
	fmt.Fprintf(c.Stderr, "%s: compiling\n", name)
	wasm := filepath.Join(b.Tmp, "page.wasm")
	if err := b.Rules(c.Context, pkg, wasm); err != nil {
		return "", err
	}
	module, err := os.ReadFile(wasm)
	if err != nil {
		return "", err
	}
	for _, how := range []struct {
		end string
		to  func(io.Writer) io.WriteCloser
	}{
		{".gz", func(w io.Writer) io.WriteCloser { z, _ := gzip.NewWriterLevel(w, gzip.BestCompression); return z }}, // the level is valid
		{".br", func(w io.Writer) io.WriteCloser { return brotli.NewWriterLevel(w, brotli.BestCompression) }},
	} {
		var packed bytes.Buffer
		z := how.to(&packed)
		_, _ = z.Write(module) // memory takes all
		_ = z.Close()
		if err := replace(filepath.Join(out, name+how.end), packed.Bytes()); err != nil {
			return "", err
		}
		fmt.Fprintf(c.Stderr, "%s: %d kB\n", name+how.end, packed.Len()/1000)
	}
	return name, nil
}

// replace writes a file at one stroke: a server may be reading it.
func replace(path string, b []byte) error {
	if err := os.WriteFile(path+".new", b, 0o644); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
