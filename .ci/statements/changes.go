package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// newFindings returns the findings in the checkout at root whose lines the commit base does not have.
func newFindings(root, base string) ([]finding, error) {
	if _, err := git(root, "", "cat-file", "-e", base+"^{commit}"); err != nil {
		return nil, fmt.Errorf("cannot tell which lines are new without commit %.8s; use a clone with the whole "+
			"history (git fetch --unshallow, or fetch-depth: 0 in a workflow): %w", base, err)
	}
	changed, err := git(root, "", "diff", "-z", "--name-only", "--no-renames", base, "--", "*.go")
	if err != nil {
		return nil, err
	}
	untracked, err := git(root, "", "ls-files", "-z", "--others", "--exclude-standard", "--", "*.go")
	if err != nil {
		return nil, err
	}
	paths := strings.FieldsFunc(string(changed)+string(untracked), func(r rune) bool { return r == 0 })
	slices.Sort(paths)
	paths = slices.Compact(paths)

	old, err := checkCommit(root, base, paths)
	if err != nil {
		return nil, err
	}
	var findings []finding
	for _, path := range paths {
		source, err := os.ReadFile(filepath.Join(root, path))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		findings = append(findings, check(path, source)...)
	}
	return without(findings, old), nil
}

// without removes one finding for each old one with the same text, so that a moved line is old, and a copy is new.
// It pairs those of the same path first, and then those of the same file name, so that it is the copy that remains.
func without(findings, old []finding) []finding {
	for _, key := range []func(finding) string{
		func(f finding) string { return f.path + " " + f.text },
		func(f finding) string { return filepath.Base(f.path) + " " + f.text },
		func(f finding) string { return f.text },
	} {
		findings, old = unpaired(findings, old, key), unpaired(old, findings, key)
	}
	return findings
}

// unpaired returns the findings that are left when each of the others has taken one with its key.
func unpaired(findings, others []finding, key func(finding) string) []finding {
	count := map[string]int{}
	for _, f := range others {
		count[key(f)]++
	}
	var left []finding
	for _, f := range findings {
		count[key(f)]--
		if count[key(f)] < 0 {
			left = append(left, f)
		}
	}
	return left
}

// checkCommit returns the findings of those paths that a commit has.
func checkCommit(root, commit string, paths []string) ([]finding, error) {
	var names strings.Builder
	for _, path := range paths {
		fmt.Fprintf(&names, "%s:%s\n", commit, path)
	}
	rest, err := git(root, names.String(), "cat-file", "--batch=%(objectsize)")
	if err != nil {
		return nil, err
	}
	var findings []finding
	for _, path := range paths {
		var header []byte
		header, rest, _ = bytes.Cut(rest, []byte("\n"))
		if bytes.HasSuffix(header, []byte(" missing")) {
			continue
		}
		size, err := strconv.Atoi(string(header))
		if err != nil {
			return nil, fmt.Errorf("git cat-file answered %q for %s", header, path)
		}
		findings = append(findings, check(path, rest[:size])...)
		rest = rest[size+1:]
	}
	return findings, nil
}

func git(root, input string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.Command("git", args...)
	cmd.Dir = root
	cmd.Stdin = strings.NewReader(input)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("git %s: %w: %s", args[0], err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
