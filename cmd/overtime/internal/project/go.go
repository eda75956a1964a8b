package project

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// Go runs the go command. Any goroutine may use it.
type Go struct {
	Dir string   // working directory; "" is the current one
	Env []string // NAME=value; nil is the environment of this process

	// Background runs commands at the lowest priority. A cancelled one also ends the processes that it has started.
	Background bool
	// Progress, if not nil, is told every progressEvery what a Build is doing. Each Build calls it on a new goroutine.
	Progress func(format string, args ...any)
}

// With returns g with additional environment variables, which override those that it has.
func (g Go) With(env ...string) Go {
	if g.Env == nil {
		g.Env = os.Environ()
	}
	g.Env = slices.Concat(g.Env, env)
	return g
}

// ForHost returns g set to build programs that run on this machine, whatever GOOS and GOARCH say.
func (g Go) ForHost() Go { return g.With("GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH) }

// Run returns the standard output of the go command, also after an error. The error is its standard error.
func (g Go) Run(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	var stdout bytes.Buffer
	var stderr commandLog
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = g.Dir, g.Env, &stdout, &stderr
	if args[0] == "build" && g.Progress != nil {
		cmd.Args, stderr.verbose = slices.Insert(cmd.Args, 2, "-v"), true
		defer ReportProgress(func() { g.Progress("%s", stderr.status()) })()
	}
	run := (*exec.Cmd).Run
	if g.Background {
		run = RunInBackground
	}
	err := run(cmd)
	switch {
	case ctx.Err() != nil:
		err = ctx.Err()
	case errors.Is(err, exec.ErrNotFound):
		err = errors.New("the go command is not in PATH: install Go from https://go.dev/dl")
	case err != nil:
		err = errors.New(cmp.Or(strings.TrimSpace(stderr.messages()), fmt.Sprintf("go %s: %v", args[0], err)))
	}
	return strings.TrimSpace(stdout.String()), err
}

// Build runs go build as if the files in overlay, given by absolute path, had those contents. The source tree is not
// changed.
func (g Go) Build(ctx context.Context, overlay map[string][]byte, args ...string) error {
	_, err := g.RunWithOverlay(ctx, "build", overlay, args...)
	return err
}

// RunWithOverlay is Run for a subcommand that sees the files in overlay as Build does.
func (g Go) RunWithOverlay(ctx context.Context, verb string, overlay map[string][]byte,
	args ...string,
) (string, error) {
	if len(overlay) > 0 {
		tmp, err := os.MkdirTemp("", "overtime-overlay-")
		if err != nil {
			return "", err
		}
		defer os.RemoveAll(tmp)
		list, err := writeOverlay(tmp, overlay)
		if err != nil {
			return "", err
		}
		args = append([]string{"-overlay", list}, args...)
	}
	return g.Run(ctx, append([]string{verb}, args...)...)
}

// writeOverlay writes the files to dir and returns the argument for -overlay.
func writeOverlay(dir string, overlay map[string][]byte) (string, error) {
	replace := map[string]string{}
	for path, content := range overlay {
		replace[path] = filepath.Join(dir, fmt.Sprint(len(replace), "-", filepath.Base(path)))
		if err := os.WriteFile(replace[path], content, 0o600); err != nil {
			return "", err
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return file, os.WriteFile(file, list, 0o600)
}

// Package is what go list reports about a package.
type Package struct {
	Name, ImportPath, Dir            string
	Standard                         bool
	GoFiles, CgoFiles, EmbedPatterns []string
	TestGoFiles, XTestGoFiles        []string
	Imports, Deps                    []string
	Module                           *Module
	Error                            *struct{ Err string }
}

// Module is what go list reports about a package's module.
type Module struct {
	Path, Version, Dir string
	Main               bool // the module is being worked on, alone or in a workspace
	Replace            *Module
}

// Editable reports whether the package's source may change, unlike that of a downloaded module.
func (p *Package) Editable() bool {
	m := p.Module
	return m != nil && (m.Main || m.Replace != nil && m.Replace.Version == "" || m.Dir == "") // no Dir: vendored
}

// List runs go list. Packages with errors are included.
func (g Go) List(ctx context.Context, args ...string) ([]Package, error) {
	const fields = "-json=Name,ImportPath,Dir,Standard,GoFiles,CgoFiles,EmbedPatterns,Imports,Deps,Module,Error," +
		"TestGoFiles,XTestGoFiles"
	out, err := g.Run(ctx, append([]string{"list", "-e", fields}, args...)...)
	if err != nil {
		return nil, err
	}
	var list []Package
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		var p Package
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		list = append(list, p)
	}
	return list, nil
}

// WasmSupport returns wasm_exec.js, the script that runs what this Go compiles for GOOS=js.
func (g Go) WasmSupport(ctx context.Context) ([]byte, error) {
	root, err := g.Run(ctx, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(root, "lib", "wasm", "wasm_exec.js"))
}

// Executable returns the file name of a program for an operating system. Windows only starts files with an extension.
func Executable(name, goos string) string {
	if goos == "windows" {
		return name + ".exe"
	}
	return name
}
