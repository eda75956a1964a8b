package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// What the last release promised. That includes the promises of all earlier ones, because a release is recorded only if
// it keeps them. The check.ts and tsconfig.json beside these files are written by hand.
const (
	goFile      = releases + "/go.txtar"
	webFile     = releases + "/web.d.ts"
	promiseFile = releases + "/promises.txt"
)

// release is the commit of a release. Its folder holds its browser client.
type release string

const clientDir = "client" // overtime.js, and the modules that it loads

func (r release) path(names ...string) string {
	return filepath.Join(releases, string(r), filepath.Join(names...))
}

// allReleases lists the recorded releases; there must be at least one.
func allReleases() (all []release, err error) {
	entries, err := os.ReadDir(releases)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if e.IsDir() {
			all = append(all, release(e.Name()))
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s contains no release", releases)
	}
	return all, nil
}

// record keeps the checkout's browser client, and replaces the released promises by those of the checkout. It writes
// nothing if the checkout breaks one.
func (r release) record(ctx context.Context, binary string) error {
	if err := compare(ctx, binary); err != nil {
		return err
	}
	modules, err := filepath.Glob(filepath.Join(filepath.Dir(served), "overtime*.js"))
	if err = errors.Join(err, os.MkdirAll(r.path(clientDir), 0o755)); err != nil {
		return err
	}
	for _, file := range modules {
		js, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if err := os.WriteFile(r.path(clientDir, filepath.Base(file)), js, 0o644); err != nil {
			return err
		}
	}
	now, err := promised(ctx, binary)
	if err != nil {
		return err
	}
	return errors.Join(
		now.write(promiseFile),
		writeGo("..", goFile),
		writeWeb("../netcode/web/build/netcode/web/src", webFile),
	)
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
	inWeb, err := webBreaks(ctx, releases)
	return slices.Concat(old.breaks(now), inGo, inWeb), err
}
