package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// What the last release promised. The check.ts and tsconfig.json beside these files are written by hand.
const (
	nameFile    = released + "/release.txt" // its version and its commit
	goFile      = released + "/go.txtar"
	webFile     = released + "/web.d.ts"
	promiseFile = released + "/promises.txt"
	wireFile    = released + "/protocol.fbs"
	clientDir   = released + "/client" // overtime.js, and the modules that it loads
)

// record replaces the last release's promises and browser client by those of the checkout, which is at a commit.
func record(ctx context.Context, version, commit, binary string) error {
	modules, err := filepath.Glob(filepath.Join(filepath.Dir(served), "overtime*.js"))
	if err != nil {
		return err
	}
	err = errors.Join(os.RemoveAll(clientDir), os.MkdirAll(clientDir, 0o755), copyFile(protocol, wireFile))
	for _, file := range modules {
		err = errors.Join(err, copyFile(file, filepath.Join(clientDir, filepath.Base(file))))
	}
	if err != nil {
		return err
	}
	now, err := promised(ctx, binary)
	if err != nil {
		return err
	}
	return errors.Join(
		now.write(promiseFile),
		writeGo("..", goFile),
		writeWeb("../netcode/web/build/netcode/web/src", webFile),
		os.WriteFile(nameFile, fmt.Appendln(nil, version, commit), 0o644),
		clearAllowed(allowFile),
	)
}

func copyFile(from, to string) error {
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, 0o644)
}

// clearAllowed leaves only the comments of a file of exceptions.
func clearAllowed(file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	lines := slices.DeleteFunc(slices.Collect(strings.Lines(string(text))), func(l string) bool { return l[0] != '#' })
	return os.WriteFile(file, []byte(strings.Join(lines, "")), 0o644)
}

// broken lists the released promises that the checkout does not keep.
func broken(ctx context.Context, now promises) ([]string, error) {
	old, err := readPromises(promiseFile)
	if err != nil {
		return nil, err
	}
	inGo, err := goBreaks("..", goFile)
	if err != nil {
		return nil, err
	}
	inWeb, err := webBreaks(ctx, released)
	return slices.Concat(old.breaks(now), inGo, inWeb), err
}
