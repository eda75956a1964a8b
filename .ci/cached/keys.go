package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
)

// step is what the command line says.
type step struct {
	name      string
	byPackage bool
	args      []string // patterns or packages
	command   []string

	graph graph // with byPackage
}

// file is a file of the work tree.
type file struct {
	path     string // from the root, with slashes
	digest   string // of its mode and content
	modified int64  // Unix nanoseconds; in no key, but it reveals an edit that was undone during a step
}

// units returns what passes or fails by itself: the packages, or else the step's name.
func (s step) units() []string {
	if !s.byPackage {
		return []string{s.name}
	}
	return slices.Compact(slices.Sorted(slices.Values(s.args)))
}

// inputs returns the files on which each of some units depends, as they are now.
func (s step) inputs(units []string) (map[string][]file, error) {
	files, err := workTree()
	if err != nil {
		return nil, err
	}
	if !s.byPackage {
		return map[string][]file{s.name: withoutMatches(files, s.args)}, nil
	}
	inputs := map[string][]file{}
	for _, dir := range units {
		if inputs[dir], err = s.graph.inputs(path.Clean(dir), files); err != nil {
			return nil, err
		}
	}
	return inputs, nil
}

// key returns the hash of everything that the result of a unit depends on.
func (s step) key(unit string, env []string, inputs []file) string {
	hash := sha256.New()
	fmt.Fprintf(hash, "%q %q %q", unit, s.command, env)
	for _, f := range inputs {
		fmt.Fprintf(hash, " %q %s", f.path, f.digest)
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}

// workTree returns the files that git tracks or does not ignore, sorted by path.
func workTree() ([]file, error) {
	out, err := output("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	if err != nil {
		return nil, err
	}
	var files []file
	for _, name := range slices.Sorted(strings.SplitSeq(strings.TrimSuffix(out, "\x00"), "\x00")) {
		info, statErr := os.Stat(name)
		data, readErr := os.ReadFile(name)
		err := errors.Join(statErr, readErr)
		if errors.Is(err, fs.ErrNotExist) || statErr == nil && info.IsDir() { // deleted, or another repository
			continue
		}
		if err != nil {
			return nil, err
		}
		digest := fmt.Sprintf("%o %x", info.Mode()&0o100, sha256.Sum256(data))
		files = append(files, file{name, digest, info.ModTime().UnixNano()})
	}
	return files, nil
}

// withoutMatches leaves out the files whose path, or one of whose folders, matches a pattern of package path. A pattern
// that begins with ! keeps them instead, and one that begins with * applies in every folder. The last match decides.
func withoutMatches(files []file, patterns []string) []file {
	return slices.DeleteFunc(slices.Clone(files), func(f file) (omit bool) {
		for _, pattern := range patterns {
			pattern, keep := strings.CutPrefix(pattern, "!")
			start := f.path
			if strings.HasPrefix(pattern, "*") {
				start = path.Base(start)
			}
			for name := start; name != "."; name = path.Dir(name) {
				if matches, _ := path.Match(pattern, name); matches { // a malformed pattern matches nothing
					omit = !keep
				}
			}
		}
		return omit
	})
}

// stepChoice matches the variables of make's command line that only say which steps run.
var stepChoice = regexp.MustCompile(`(^| )(--|(KEEP_GOING|SINCE|CI_\w+)=(\\.|\S)*)( |$)`)

// environment describes what else decides a result, and which tests skip themselves: settings, servers and programs.
func environment() ([]string, error) {
	goEnv, err := output("go", "env", "GOVERSION", "GOOS", "GOARCH", "GOAMD64", "GOEXPERIMENT",
		"GOFLAGS", "CGO_ENABLED")
	if err != nil {
		return nil, err
	}
	shallow, err := output("git", "rev-parse", "--is-shallow-repository")
	if err != nil {
		return nil, err
	}
	flags := os.Getenv("MAKEFLAGS")
	for stepChoice.MatchString(flags) {
		flags = stepChoice.ReplaceAllString(flags, " ")
	}
	env := append(strings.Fields(flags), goEnv, shallow, fmt.Sprint(os.Geteuid() == 0))
	for _, name := range strings.Fields("CI SHORT RAPID_SEED FUZZTIME CHROMIUM OVERTIME_BIN OVERTIME_BROWSER") {
		env = append(env, name+"="+os.Getenv(name))
	}
	for _, name := range []string{"TEST_POSTGRES_URL", "TEST_PGBOUNCER_URL"} { // their ports differ in every run
		env = append(env, fmt.Sprint(name, os.Getenv(name) != ""))
	}
	const programs = "node chromium dotnet godot gcc promtool nginx systemd-analyze qemu-aarch64 qemu-aarch64-static" +
		" mono zig python3 initdb curl"
	for _, name := range strings.Fields(programs) {
		exe, _ := exec.LookPath(name)
		if info, err := os.Stat(exe); err == nil {
			env = append(env, fmt.Sprint(name, info.Size()))
		}
	}
	websockets := exec.Command("/usr/bin/python3", "-c", "import websockets").Run() == nil
	return append(env, fmt.Sprint(websockets)), nil
}

func output(name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", name, args[0], err)
	}
	return string(out), nil
}
