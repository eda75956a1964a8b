package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/starter"
)

// goVersion is that of the language in a new module: what this module needs.
const goVersion = "1.26.0"

// newGame writes the module of a new game, ready to run.
func newGame(c *server.Call) error {
	f := c.Flags
	template := f.String("template", starter.Templates[0], "`GAME` to begin with: "+strings.Join(starter.Templates, ", "))
	with := f.String("overtime", "", "`VERSION` of Overtime to build with, or a folder with its source; default: that of this program")
	args, err := c.Parse(1, 1)
	if err != nil {
		return err
	}
	dir := filepath.Clean(args[0])
	g := starter.Game{Dir: dir, Name: filepath.Base(dir), Template: *template, Go: goVersion}
	if info, ok := debug.ReadBuildInfo(); ok && moduleVersion.MatchString(cmp.Or(built, info.Main.Version)) {
		g.Version = cmp.Or(built, info.Main.Version)
	}
	if moduleVersion.MatchString(*with) {
		g.Version = *with
	} else if *with != "" {
		if g.Replace, err = filepath.Abs(*with); err != nil {
			return err
		}
		if _, err := os.Stat(filepath.Join(g.Replace, "game", "def.go")); err != nil {
			return fmt.Errorf("--overtime %s: neither a version, such as v1.2.3, nor a folder with the source of Overtime", *with)
		}
	}
	if _, err := exec.LookPath("go"); err != nil {
		return errors.New("this needs Go: https://go.dev/dl")
	}
	if g.Version == "" && g.Replace == "" {
		return errors.New("this program was built from a checkout and knows no version: name the folder with its source by --overtime DIR")
	}
	if err := g.Write(); err != nil {
		return err
	}
	fmt.Fprintln(c.Stderr, "downloading what the game needs")
	if err := complete(c, &g); err != nil {
		_ = os.RemoveAll(dir) // it was not there before, or empty
		return err
	}
	fmt.Fprintf(c.Stdout, "%s is a game. Play it:\n\n  cd %s\n  go run .\n\nthen open http://127.0.0.1:8080. go test ./... tests it.\n", g.Name, dir)
	return nil
}

// complete downloads the module that the game needs, copies rules from it, and writes down what they need in turn.
func complete(c *server.Call, g *starter.Game) error {
	source := g.Replace
	if source == "" {
		answer, err := goTool(c, g.Dir, "mod", "download", "-json", starter.Module)
		if err != nil {
			return err
		}
		var module struct{ Dir string }
		if err := json.Unmarshal([]byte(answer), &module); err != nil {
			return fmt.Errorf("go mod download: %w", err)
		}
		source = module.Dir
	}
	if err := g.Rules(source); err != nil {
		return err
	}
	_, err := goTool(c, g.Dir, "get", "-t", "./...")
	return err
}

// moduleVersion is how Go names released and untagged versions of a module.
var moduleVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$`)

// goTool runs go in a folder and returns what it prints.
func goTool(c *server.Call, dir string, args ...string) (string, error) {
	cmd := exec.CommandContext(c.Context, "go", args...)
	cmd.Env = c.Env
	var out, trouble bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &out, &trouble
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, strings.TrimSpace(trouble.String()))
	}
	return strings.TrimSpace(out.String()), nil
}
