package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripttest"
)

var testCommand = server.Command{
	Name: "test", Args: "[DIR] [flags]", Example: `--runs 20 --settings '{"goal":5}'`, Run: testScript,
	Summary: "check a game in TypeScript with random matches, and run its *.test.ts files",
}

// testScript runs overtime test.
func testScript(c *server.Call) error {
	var o scripttest.Options
	f := c.Flags
	f.StringVar(&o.Game, "game", "", "`NAME` of the only game to check; by default all")
	f.StringVar(&o.Name, "name", "", "`NAME` of the matches, for a game with named; by default one from its source")
	f.IntVar(&o.Runs, "runs", 3, "`NUMBER` of random matches")
	f.IntVar(&o.Ticks, "ticks", 600, "`NUMBER` of ticks in each match")
	f.IntVar(&o.Players, "players", 8, "`NUMBER` of players to aim for, at most the game's seats")
	f.Uint64Var(&o.Seed, "seed", 1, "`NUMBER` from which all random choices follow")
	settings := f.String("settings", "", "settings of the matches as `JSON`; by default those that the game declares")
	dropped := f.String("dropped", "", "comma-separated `NAMES` of stored data that the game gives up on purpose")
	f.BoolVar(&o.Contact, "contact", false, "players can push or block each other, which clients cannot predict")
	f.IntVar(&o.Tolerance, "tolerance", 0, "`STEPS` of its scale by which a predicted field may be wrong")
	f.BoolVar(&o.Strict, "strict", true, "fail for a likely mistake; with --strict=false, it is a warning")
	check := f.Bool("check", true, "play random matches; with --check=false, only the *.test.ts files run")
	drive := f.Bool("drive", false, "only answer the library overtime/test on standard input, as it does by itself")
	args, err := c.Parse(0, 1)
	if err != nil {
		return err
	}
	if min(o.Runs, o.Ticks, o.Players) < 1 || o.Tolerance < 0 {
		return errors.New("--runs, --ticks and --players must be positive, and --tolerance must not be negative")
	}
	if *settings != "" {
		o.Settings = []byte(*settings)
	}
	if o.Settings != nil && !json.Valid(o.Settings) {
		return fmt.Errorf(`--settings must be JSON, such as '{"goal":5}', not %s`, *settings)
	}
	for name := range strings.SplitSeq(*dropped, ",") {
		o.Dropped = append(o.Dropped, strings.TrimSpace(name))
	}
	dir, err := filepath.Abs(strings.Join(args, ""))
	if err == nil {
		_, err = os.Stat(dir)
	}
	if err != nil {
		return err
	}
	run := scripttest.Run{Dir: project.ScriptRoot(dir), Stdout: c.Stdout, Stderr: c.Stderr, Env: c.Env}
	if run.Dir == "" && project.Root(dir) != "" {
		return errors.New("this command is for games in TypeScript; in a module of Go, run go test ./... instead")
	}
	if run.Dir == "" {
		return fmt.Errorf("%s is in no game: one in TypeScript has package.json and %s", dir, project.ScriptEntry)
	}
	if run.Log, err = c.Logger(); err != nil {
		return err
	}
	if run.Executable, err = os.Executable(); err != nil {
		return err
	}
	switch {
	case *drive:
		err = run.Drive(c.Context, os.Stdin)
	case *check:
		err = run.Test(c.Context, o)
	default:
		err = run.TestFiles(c.Context)
	}
	if err != nil {
		return server.Failure(err)
	}
	return nil
}
