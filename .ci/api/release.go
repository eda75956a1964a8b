package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// release is the commit of a release. Its folder holds what it promised.
type release string

// Files in the folder of a release. Its check.ts and tsconfig.json are written by hand.
const (
	goFile      = "go.txtar"
	webFile     = "web.d.ts"
	promiseFile = "promises.txt"
	clientDir   = "client" // overtime.js, and the modules that it loads
)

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
		all = append(all, release(e.Name()))
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s contains no release", releases)
	}
	return all, nil
}

// record writes what the checkout promises into the release's folder.
func (r release) record(ctx context.Context, binary string) error {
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
		now.write(r.path(promiseFile)),
		writeGo("..", r.path(goFile)),
		writeWeb("../netcode/web/build/netcode/web/src", r.path(webFile)),
	)
}

// breaks lists the promises of the release that the checkout does not keep.
func (r release) breaks(ctx context.Context, now promises) ([]string, error) {
	old, err := readPromises(r.path(promiseFile))
	if err != nil {
		return nil, err
	}
	inGo, err := goBreaks("..", r.path(goFile))
	if err != nil {
		return nil, err
	}
	inWeb, err := webBreaks(ctx, r.path())
	return slices.Concat(old.breaks(now), inGo, inWeb), err
}
