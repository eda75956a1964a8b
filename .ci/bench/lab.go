//go:build linux

package main

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"
)

// lab holds the programs and files of a run.
type lab struct {
	options
	dir     string   // temporary
	cores   []int    // that it may use
	bots    string   // the current checkout's subject, whose bots load every side
	journal *journal // is saved only by a run that fills the pages
}

func (l *lab) path(name string) string { return filepath.Join(l.dir, name) }

// prepare builds what the rows need, and returns the sides: the current checkout, then the base if there is one.
func (l *lab) prepare(ctx context.Context, rows []row) (sides []*side, err error) {
	if l.cores, err = ownCores(); err != nil {
		return nil, err
	}
	current, err := l.build(ctx, "current", l.root)
	if err != nil {
		return nil, err
	}
	sides, l.bots = []*side{current}, current.subject
	if l.base != "" {
		checkout, err := l.checkOutBase(ctx)
		if err != nil {
			return nil, err
		}
		base, err := l.build(ctx, "base", checkout)
		if err != nil {
			return nil, err
		}
		sides = append(sides, base)
	}
	if slices.ContainsFunc(rows, func(r row) bool { return r.template || r.script }) {
		for _, s := range sides {
			if err := l.buildTemplates(ctx, s); err != nil {
				return nil, err
			}
		}
	}
	var commands [][]string
	for _, r := range rows {
		var c []string
		switch {
		case strings.HasPrefix(r.name, "floor/"):
			c = []string{"cc", "-O2", "-o", l.path("floor"), ".ci/bench/floor/floor.c"}
		case strings.HasPrefix(r.name, "failover/"):
			c = []string{"go", "build", "-trimpath", "-o", l.path("overtime"), "./cmd/overtime"}
		case r.role == "colyseus":
			c = []string{"make", colyseusFolder + "/node_modules/.package-lock.json"}
		case r.role == "workerd":
			c = []string{"make", workerdFolder + "/node_modules/.package-lock.json"}
		case r.script:
			c = []string{"make", scriptTools + "/.package-lock.json"}
		case r.name == webClientRow, r.name == predictionRow:
			c = []string{filepath.Join(l.root, ".ci/web"), "build"}
		case r.test.pkg != "":
			c = []string{"go", "test", "-c", "-trimpath", "-o", r.test.binary(l), "./" + r.test.pkg}
		}
		if c != nil && !slices.ContainsFunc(commands, func(other []string) bool { return slices.Equal(c, other) }) {
			commands = append(commands, c)
		}
	}
	for _, c := range commands {
		if _, err := output(ctx, l.root, nil, c...); err != nil {
			return nil, err
		}
	}
	if err := writeCertificate(l.path("cert.pem"), l.path("key.pem")); err != nil {
		return nil, err
	}
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails
	return sides, os.WriteFile(l.path("secret"), []byte(base64.StdEncoding.EncodeToString(secret)), 0o600)
}

// build compiles the subject against a checkout.
func (l *lab) build(ctx context.Context, name, checkout string) (*side, error) {
	s := &side{name: name, checkout: checkout, subject: l.path(name), results: results{}}
	tags := name
	if _, err := os.Stat(filepath.Join(checkout, "game/structs")); err == nil {
		tags += ",structs"
	}
	if _, err := os.Stat(filepath.Join(checkout, "game/structs/collection.go")); err == nil {
		tags += ",collections"
	}
	if _, err := output(ctx, l.dir, l.workspace(s), "go", "work", "init", l.source(), checkout); err != nil {
		return nil, err
	}
	return s, l.compile(ctx, s, "-tags", tags, "-o", s.subject)
}

func (l *lab) source() string { return filepath.Join(l.root, ".ci/bench/subject") }

// workspace returns the environment in which the subject imports the packages of a side.
func (l *lab) workspace(s *side) []string { return []string{"GOWORK=" + l.path(s.name+".work")} }

func (l *lab) compile(ctx context.Context, s *side, flags ...string) error {
	command := append([]string{"go", "build", "-trimpath", "-buildvcs=false"}, flags...)
	_, err := output(ctx, l.source(), l.workspace(s), command...)
	return err
}

// checkOutBase returns the folder of the base. A commit is extracted from the repository.
func (l *lab) checkOutBase(ctx context.Context) (string, error) {
	dir := l.base
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(l.root, dir)
	}
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
		return dir, nil
	}
	dir, archive := l.path("checkout"), l.path("checkout.tar")
	_, err := output(ctx, l.root, nil, "git", "archive", "--prefix=checkout/", "-o", archive, "--", l.base)
	if err != nil {
		return "", fmt.Errorf("base %q is neither the folder of a checkout nor a commit: %w", l.base, err)
	}
	_, err = output(ctx, l.dir, nil, "tar", "-xf", archive)
	return dir, err
}

// describe says when, where and how the run takes place.
func (l *lab) describe(ctx context.Context) string {
	rounds := fmt.Sprintf("Figures are medians of %d rounds", l.rounds)
	if l.rounds == 1 {
		rounds = "Figures are from one round"
	}
	return fmt.Sprintf("%s\n%s. A measurement lasts %g s, after a warm-up of %g s.",
		l.whenAndWhere(ctx), rounds, l.window.Seconds(), l.warmup.Seconds())
}

func (l *lab) whenAndWhere(ctx context.Context) string {
	info, _ := os.ReadFile("/proc/cpuinfo") // without it, the processor has no name
	machine, processor := "a machine", runtime.GOARCH
	if regexp.MustCompile(`\bhypervisor\b`).Match(info) {
		machine = "a virtual machine"
	}
	if m := regexp.MustCompile(`model name\s*: (.*)`).FindSubmatch(info); m != nil {
		processor = string(m[1])
	}
	if m := regexp.MustCompile(`cpu MHz\s*: (\d+)`).FindSubmatch(info); m != nil &&
		!strings.Contains(processor, "GHz") {
		processor += fmt.Sprintf(", %s MHz", m[1])
	}
	kernel, _ := os.ReadFile("/proc/sys/kernel/osrelease")
	version, _ := output(ctx, l.root, nil, "go", "env", "GOVERSION")
	return fmt.Sprintf("Measured on %s, on %s with %d cores (%s), Linux %s and Go %s.",
		time.Now().Format(time.DateOnly), machine, runtime.NumCPU(), processor,
		regexp.MustCompile(`^\d+\.\d+`).Find(kernel), strings.TrimPrefix(strings.TrimSpace(version), "go"))
}

// output runs a command to its end and returns its standard output. An error has all that it printed.
func output(ctx context.Context, dir string, env []string, command ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), env...), &stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it ends its own children
	cmd.WaitDelay = 10 * time.Second
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", strings.Join(command, " "), err, out, stderr.String())
	}
	return string(out), nil
}
