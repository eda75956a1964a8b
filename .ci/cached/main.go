// Cached runs a step of make ci, ci-full or ci-release, unless it has passed with the same inputs
// within the last week.
//
//	cached NAME files [PATTERN...] -- COMMAND...
//	cached NAME packages [PACKAGE...] -- COMMAND...
//
// Every file of the work tree that git does not ignore is an input, committed or not, with these exceptions. The first
// form leaves out the files that match a pattern; see withoutMatches. The second treats each Go package as a step of
// its own, leaves out what it cannot depend on (see graph.inputs), and tells the command in PACKAGES which ones to run.
// The command may append the folder of each package that has passed to the file PASSED_PACKAGES, as .ci/report does.
// Those passes are kept if it then fails or is interrupted.
//
// It runs in the root of the checkout. Passes are recorded in the user's cache folder; without one, everything runs.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// lifetime is how long a pass counts. It bounds the folder, and the effect of a change that no key covers.
const lifetime = 7 * 24 * time.Hour

// reportEvery is how often the packages that a running command has reported are recorded.
const reportEvery = 2 * time.Second

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "cached:", err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	end := slices.Index(args, "--")
	if end < 2 || end == len(args)-1 || args[1] != "files" && args[1] != "packages" {
		return errors.New("usage: cached NAME files|packages [ARGUMENT...] -- COMMAND [ARGUMENT...]")
	}
	s := step{name: args[0], byPackage: args[1] == "packages", args: args[2:end], command: args[end+1:]}
	units := s.units()
	if len(units) == 0 {
		fmt.Fprintf(out, "%s: skipped, because the change leaves it no packages to check\n", s.name)
		return nil
	}
	a, err := newAttempt(s)
	if err != nil {
		return err
	}
	if len(a.due) == 0 {
		fmt.Fprintf(out, "%s: skipped, because it has passed with the same inputs\n", s.name)
		return nil
	}
	if skipped := len(units) - len(a.due); skipped > 0 {
		fmt.Fprintf(out, "%s: skipped %d of %d packages, which have passed with the same inputs\n",
			s.name, skipped, len(units))
	}
	forgetExpired()
	if err := a.run(out); err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	return nil
}

// folder returns the folder that has an empty file for the key of each pass.
func folder() (string, error) {
	dir, err := os.UserCacheDir()
	return filepath.Join(dir, "overtime", "passed"), err
}

func hasPassed(key string) bool {
	dir, err := folder()
	if err != nil {
		return false
	}
	info, err := os.Stat(filepath.Join(dir, key))
	return err == nil && time.Since(info.ModTime()) < lifetime
}

func record(key string) error {
	dir, err := folder()
	if err != nil {
		return err
	}
	return errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, key), nil, 0o644))
}

// forgetExpired ignores errors: what it leaves behind does not count.
func forgetExpired() {
	dir, err := folder()
	if err != nil {
		return
	}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && time.Since(info.ModTime()) >= lifetime {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
