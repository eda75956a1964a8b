// Api compares the checkout with what the last release promised: the Go packages and names that the manual's index
// lists, the command's flags and variables, what its two HTTP listeners take and answer, metrics, the wire protocol,
// the TypeScript client, and the public names of the TypeScript library and of the C# and Godot clients. The released
// browser client plays on a server of today. It fails where something is gone or has changed, unless allowed.txt has
// the break with its reason. Additions pass.
// The types that a game can keep in its state cannot even gain a field; see layouts.
// The calls between nodes keep their names and their JSON, so that a cluster can upgrade node by node; see calls.
//
//	go run -C .ci ./api                                   compares, see make api
//	go run -C .ci ./api -write VERSION -commit COMMIT     records the checkout as a release, see make record-release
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
	released  = "api/released" // what the last release promised
	protocol  = "../schema/protocol.fbs"
	allowFile = "api/allowed.txt"
)

func main() {
	write := flag.String("write", "", "record the checkout as the release of this `VERSION`")
	commit := flag.String("commit", "", "with -write: the `COMMIT` of the checkout")
	binary := flag.String("binary", "../bin/overtime", "`FILE` of the command")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	var err error
	if *write != "" {
		err = record(ctx, *write, *commit, *binary)
	} else {
		err = compare(ctx, *binary)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "api:", err)
		os.Exit(1)
	}
}

// compare fails if the checkout breaks what the last release promised.
func compare(ctx context.Context, binary string) error {
	name, err := os.ReadFile(nameFile)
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
		return fmt.Errorf("%d breaking changes; programs that follow the last release's manual must keep working:\n  %s\n"+
			"If users gain from a break, give its upgrade step in the changelog, and list it in .ci/%s",
			len(list), strings.Join(list, "\n  "), allowFile)
	}
	if list := allow.unused(); len(list) > 0 {
		return fmt.Errorf("%s has entries that match no breaking change; remove them: %s",
			allowFile, strings.Join(list, "; "))
	}
	fmt.Printf("compatible with %s", name)
	return nil
}

// promised finds out what can be relied on now, the two APIs excepted.
func promised(ctx context.Context, binary string) (promises, error) {
	binary, err := filepath.Abs(binary)
	if err != nil {
		return nil, err
	}
	p := promises{}
	err = errors.Join(p.wire(protocol), p.flags(binary), p.engines(".."), p.layouts(".."),
		p.calls(".."), p.library(".."))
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
