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
}

// file is a file of the work tree.
type file struct {
	path   string // from the root, with slashes
	digest string // of its mode and content
}

// keys returns the hash of everything that the result depends on: for each package, or under the step's name.
func (s step) keys() (map[string]string, error) {
	files, err := workTree()
	if err != nil {
		return nil, err
	}
	env, err := environment()
	if err != nil {
		return nil, err
	}
	key := func(unit string, inputs []file) string {
		return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q", unit, s.command, env, inputs)))
	}
	if !s.byPackage {
		return map[string]string{s.name: key(s.name, withoutMatches(files, s.args))}, nil
	}
	keys := map[string]string{}
	if len(s.args) == 0 {
		return keys, nil
	}
	g, err := loadGraph()
	if err != nil {
		return nil, err
	}
	for _, dir := range s.args {
		inputs, err := g.inputs(path.Clean(dir), files)
		if err != nil {
			return nil, err
		}
		keys[dir] = key(dir, inputs)
	}
	return keys, nil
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
		files = append(files, file{name, fmt.Sprintf("%o %x", info.Mode()&0o100, sha256.Sum256(data))})
	}
	return files, nil
}

// withoutMatches leaves out the files whose path, or one of whose folders, matches a pattern of package path. A pattern
// that begins with ! keeps them instead. The last one that matches decides.
func withoutMatches(files []file, patterns []string) []file {
	return slices.DeleteFunc(slices.Clone(files), func(f file) (omit bool) {
		for _, pattern := range patterns {
			pattern, keep := strings.CutPrefix(pattern, "!")
			for name := f.path; name != "."; name = path.Dir(name) {
				if matches, _ := path.Match(pattern, name); matches { // a malformed pattern matches nothing
					omit = !keep
				}
			}
		}
		return omit
	})
}

// stepChoice matches the variables of make's command line that only say which steps run.
var stepChoice = regexp.MustCompile(`(^| )(--|(KEEP_GOING|CI_\w+)=(\\.|\S)*)( |$)`)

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
	const programs = "node chromium dotnet godot gcc promtool nginx systemd-analyze qemu-aarch64 qemu-aarch64-static"
	for _, name := range strings.Fields(programs) {
		exe, _ := exec.LookPath(name)
		if info, err := os.Stat(exe); err == nil {
			env = append(env, fmt.Sprint(name, info.Size()))
		}
	}
	return env, nil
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
