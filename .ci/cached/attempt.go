package main

import (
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

// attempt is one run of a step's command.
type attempt struct {
	step
	env []string
	due map[string][]file // the units that have not passed, with their inputs at the start
}

func newAttempt(s step) (a *attempt, err error) {
	a = &attempt{step: s}
	if a.env, err = environment(); err != nil {
		return nil, err
	}
	if s.byPackage {
		if a.graph, err = loadGraph(); err != nil {
			return nil, err
		}
	}
	a.due, err = a.inputs(s.units())
	maps.DeleteFunc(a.due, func(unit string, inputs []file) bool { return hasPassed(s.key(unit, a.env, inputs)) })
	return a, err
}

// run runs the command, and records the passes as they come.
func (a *attempt) run(out io.Writer) error {
	report, err := os.CreateTemp("", "passed")
	if err != nil {
		return err
	}
	defer os.Remove(report.Name())
	defer report.Close()
	cmd := exec.Command(a.command[0], a.command[1:]...)
	cmd.Stdout, cmd.Stderr = out, os.Stderr
	if a.byPackage {
		packages := slices.DeleteFunc(slices.Clone(a.args), func(dir string) bool { return a.due[dir] == nil })
		cmd.Env = append(os.Environ(), "PACKAGES="+strings.Join(packages, " "), "PASSED_PACKAGES="+report.Name())
	}
	exited := make(chan error)
	go func() { exited <- cmd.Run() }()
	for {
		select {
		case <-time.After(reportEvery):
			a.pass(a.reported(report.Name()))
		case err := <-exited:
			passed := slices.Collect(maps.Keys(a.due))
			if err != nil {
				passed = a.reported(report.Name())
			}
			a.pass(passed)
			return err
		}
	}
}

// reported returns the due packages whose folders have a whole line in a file. After an error, they only run again.
func (a *attempt) reported(name string) (units []string) {
	text, _ := os.ReadFile(name)
	lines := slices.Collect(strings.Lines(string(text)))
	for unit := range a.due {
		dir, _ := filepath.Abs(unit)
		dir, err := filepath.EvalSymlinks(dir)
		if err == nil && slices.Contains(lines, dir+"\n") {
			units = append(units, unit)
		}
	}
	return units
}

// pass records those of some units whose inputs nobody has touched since the start.
func (a *attempt) pass(units []string) {
	if len(units) == 0 {
		return
	}
	now, unreadable := a.inputs(units)
	for _, unit := range units {
		err := unreadable
		if err == nil {
			err = untouched(a.due[unit], now[unit])
		}
		if err == nil {
			err = record(a.key(unit, a.env, now[unit]))
		}
		if err != nil {
			fmt.Fprintf(os.Stderr, "cached: the pass of %s is not recorded: %v\n", unit, err)
		}
		delete(a.due, unit)
	}
}

// untouched returns an error that names a file in which two lists differ, or nil.
func untouched(before, after []file) error {
	both, count := slices.Concat(before, after), map[file]int{}
	for _, f := range both {
		count[f]++
	}
	if i := slices.IndexFunc(both, func(f file) bool { return count[f] == 1 }); i >= 0 {
		return fmt.Errorf("%s has changed meanwhile", both[i].path)
	}
	return nil
}
