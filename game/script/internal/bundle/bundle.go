// Package bundle compiles a game in TypeScript with esbuild, which the game has from npm. It is the other half of
// js/build, which runs in a process of Node.js.
package bundle

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game/script/internal/child"
	"github.com/overtime-server/overtime/game/script/internal/js"
)

// The files of a bundle. Those for a game's server.ts are in a folder of their own, with the packages that it imports.
const (
	Logic        = "logic.js"   // the game with all that it imports, beside its source map
	Engine       = "engine.cjs" // the program that runs it
	ServerFolder = "server"
	Server       = "server.mjs"  // the author's modules, beside their source map
	Backend      = "backend.cjs" // the program that runs them
)

// noEsbuild is the exit code of the process for a game that has not installed esbuild.
const noEsbuild = 3

// A Compiler compiles one game. It keeps a process, which reads only what has changed, from its first job until Close.
// It is for one goroutine at a time. Its errors have the compiler's messages, or say which tool is missing.
type Compiler struct {
	Entry string                 // the module whose default export is the game's rules
	Node  func() (string, error) // returns the path of Node.js

	// Link has the result refer to the packages of server.ts. That is faster than a copy, but it cannot be deployed.
	Link bool

	// WatchPrivate has the logic throw where it uses a private file while it predicts, as it would in a browser.
	WatchPrivate bool

	cmd    *exec.Cmd
	link   child.Channel
	output bytes.Buffer
}

// A Result is what Write has found. After a failure, Files has only those with errors.
type Result struct {
	Files    []string // the author's, as absolute paths or from the game's folder
	Warnings []string
}

type reply struct {
	Result
	Error, Code string
	Declaration string
	Packages    map[string]string
	Imports     []link
	Modules     []string
}

// Write compiles the game, and a server.ts beside it, into the folder out.
func (c *Compiler) Write(ctx context.Context, out string) (Result, error) {
	out, err := filepath.Abs(out)
	if err != nil {
		return Result{}, err
	}
	var hidden []link
	if c.WatchPrivate {
		if hidden, _, err = c.privateImports(ctx); err != nil {
			return Result{}, err
		}
	}
	r, err := c.ask(ctx, map[string]any{"job": "write", "out": out, "link": c.Link, "hidden": hidden})
	if err != nil {
		return r.Result, err
	}
	return r.Result, copyPackages(filepath.Join(out, ServerFolder), r.Packages)
}

// WriteTest compiles a test to the module out, which needs a new folder to itself. The paths are absolute.
func (c *Compiler) WriteTest(ctx context.Context, test, out string) error {
	_, err := c.ask(ctx, map[string]any{"job": "test", "test": test, "out": out})
	return err
}

// Imports returns the modules that a file imports, as it names them. They need not exist.
func (c *Compiler) Imports(ctx context.Context, file string) ([]string, error) {
	r, err := c.ask(ctx, map[string]any{"job": "modules", "file": file})
	return r.Modules, err
}

// Close ends the process, if there is one. The next job starts another.
func (c *Compiler) Close() {
	if c.cmd != nil {
		c.link.Close()
		_ = c.cmd.Process.Kill() // it may have exited, and esbuild ends with it
		_ = c.cmd.Wait()
		c.cmd = nil
	}
}

func (c *Compiler) start() error {
	node, err := c.Node()
	if err != nil {
		return err
	}
	sources := map[string]string{}
	_ = fs.WalkDir(js.Source, ".", func(name string, _ fs.DirEntry, _ error) error { // embedded files can be read
		if text, err := js.Source.ReadFile(name); err == nil {
			sources[name] = string(text)
		}
		return nil
	})
	text, _ := json.Marshal(sources) // strings always encode
	boot := strings.Replace(sources["build/boot.cjs"], "{/* sources */}", string(text), 1)
	cmd := child.Command(node, nil, []byte(boot), filepath.Base(c.Entry))
	c.output.Reset()
	cmd.Dir, cmd.WaitDelay = filepath.Dir(c.Entry), time.Second
	cmd.Stderr = &c.output
	if c.link, err = child.Start(cmd); err == nil {
		c.cmd = cmd
	}
	return err
}

func (c *Compiler) ask(ctx context.Context, job map[string]any) (r reply, err error) {
	if c.cmd == nil {
		if err := c.start(); err != nil {
			return r, err
		}
	}
	cmd := c.cmd
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() })()
	_ = json.NewEncoder(c.link.To).Encode(job) // if it has exited, reading fails
	if json.NewDecoder(c.link.From).Decode(&r) == nil {
		if r.Error != "" {
			err = errors.New(r.Error)
		}
		return r, err
	}
	c.Close()
	if cmd.ProcessState.ExitCode() == noEsbuild {
		return r, errors.New("a game in TypeScript needs esbuild: run npm install --save-dev esbuild in its folder. " +
			"With Yarn, first set nodeLinker: node-modules in .yarnrc.yml")
	}
	return r, errors.Join(ctx.Err(), fmt.Errorf("the compiler has ended (%v)\n%s", cmd.ProcessState, &c.output))
}

func readJSON(file string, v any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}
