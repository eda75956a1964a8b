// Api compares what users may rely on with what every release promised: the exported Go API, the command's flags and
// variables, what its two HTTP listeners take and answer, metrics, the wire protocol, the TypeScript client, and the
// public names of the C# and Godot clients. Released browser clients play on a server of today. It fails where
// something is gone or has changed. A break that corrects a wrong result is allowed by a line in allowed.txt that gives
// the reason. Additions pass, but a Go export outside the packages for users needs a line in exports.txt.
// The types that a game can keep in its state cannot even gain a field; see layouts.
// The calls between nodes keep their names and their JSON, so that a cluster can upgrade node by node; see calls.
//
//	go run -C .ci ./api                  compares, see make api
//	go run -C .ci ./api -write COMMIT    records the checkout as a release, in released
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Paths below the folder .ci, in which the program runs.
const (
	releases   = "api/released" // the promises, and a folder for each release, named after its commit
	allowFile  = "api/allowed.txt"
	exportFile = "api/exports.txt"
)

func main() {
	write := flag.String("write", "", "record the checkout as the release of this `COMMIT`")
	binary := flag.String("binary", "../bin/overtime", "`FILE` of the command")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	var err error
	if *write != "" {
		err = release(*write).record(ctx, *binary)
	} else {
		err = compare(ctx, *binary)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "api:", err)
		os.Exit(1)
	}
}

// compare fails if the checkout breaks what any release promised.
func compare(ctx context.Context, binary string) error {
	all, err := allReleases()
	if err != nil {
		return err
	}
	allow, err := readAllowed(allowFile)
	if err != nil {
		return err
	}
	now, err := promised(ctx, binary)
	if err != nil {
		return err
	}
	breaks, err := broken(ctx, now)
	if err != nil {
		return err
	}
	slices.Sort(breaks)
	if list := allow.filter(slices.Compact(breaks)); len(list) > 0 {
		return fmt.Errorf("%d breaking changes; programs written for a release must keep working:\n  %s\n"+
			"Add to the API instead of changing it. If the change corrects a wrong result, list it in .ci/%s",
			len(list), strings.Join(list, "\n  "), allowFile)
	}
	if list := allow.unused(); len(list) > 0 {
		return fmt.Errorf("%s has entries that match no breaking change; remove them: %s",
			allowFile, strings.Join(list, "; "))
	}
	if err := checkExports(); err != nil {
		return err
	}
	fmt.Printf("compatible with these releases: %s\n", all)
	return nil
}

// promised finds out what can be relied on now, the two APIs excepted.
func promised(ctx context.Context, binary string) (promises, error) {
	binary, err := filepath.Abs(binary)
	if err != nil {
		return nil, err
	}
	p := promises{}
	err = errors.Join(p.wire("../schema/protocol.fbs"), p.flags(binary), p.engines(".."), p.layouts(".."),
		p.calls(".."))
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "node")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	n, err := startNode(ctx, binary, dir)
	if err != nil {
		return nil, err
	}
	return p, errors.Join(p.servedBy(ctx, n), n.stop())
}

// output runs a program and returns what it writes, also where it fails.
func output(ctx context.Context, name string, args ...string) (string, error) {
	out, err := exec.CommandContext(ctx, name, args...).CombinedOutput()
	return string(out), err
}
