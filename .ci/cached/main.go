// Cached runs a step of make ci, unless it has passed with the same inputs within the last week.
//
//	cached NAME files [PATTERN...] -- COMMAND...
//	cached NAME packages [PACKAGE...] -- COMMAND...
//
// Every file of the work tree that git does not ignore is an input, committed or not, with these exceptions. The first
// form leaves out the files that match a pattern; see withoutMatches. The second treats each Go package as a step of
// its own, leaves out what it cannot depend on (see graph.inputs), and tells the command in PACKAGES which ones to run.
//
// It runs in the root of the checkout. Passes are recorded in the user's cache folder; without one, everything runs.
package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// lifetime is how long a pass counts. It bounds the folder, and the effect of a change that no key covers.
const lifetime = 7 * 24 * time.Hour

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
	before, err := s.keys()
	if err != nil {
		return err
	}
	var due []string
	for _, unit := range slices.Sorted(maps.Keys(before)) {
		if !hasPassed(before[unit]) {
			due = append(due, unit)
		}
	}
	if len(before) == 0 {
		fmt.Fprintf(out, "%s: skipped, because the change leaves it no packages to check\n", s.name)
		return nil
	}
	if len(due) == 0 {
		fmt.Fprintf(out, "%s: skipped, because it has passed with the same inputs\n", s.name)
		return nil
	}
	if skipped := len(before) - len(due); skipped > 0 {
		fmt.Fprintf(out, "%s: skipped %d of %d packages, which have passed with the same inputs\n",
			s.name, skipped, len(before))
	}
	cmd := exec.Command(s.command[0], s.command[1:]...)
	cmd.Stdout, cmd.Stderr = out, os.Stderr
	if s.byPackage {
		cmd.Env = append(os.Environ(), "PACKAGES="+strings.Join(due, " "))
	}
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", s.name, err)
	}
	after, err := s.keys()
	if err != nil {
		return err
	}
	due = slices.DeleteFunc(due, func(unit string) bool { return after[unit] != before[unit] }) // edited meanwhile
	for _, unit := range due {
		if err := record(before[unit]); err != nil {
			fmt.Fprintf(out, "%s: the pass is not recorded: %v\n", s.name, err)
			break
		}
	}
	forgetExpired()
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
