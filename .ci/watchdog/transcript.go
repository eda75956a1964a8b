package main

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// frame begins the lines with which a binary tells go test -json about its tests.
const frame = "\x16"

// event matches a line about a test, and captures what has happened and the test's name.
var event = regexp.MustCompile(`^` + frame + `? *(?:===|---) (RUN|PAUSE|CONT|NAME|PASS|SKIP|FAIL):? +(\S*)`)

// A transcript follows the verbose output of a test binary, and passes it on. Safe for concurrent use.
type transcript struct {
	out    io.Writer
	dumps  string // folder
	binary string
	json   bool // go test -json reads the output
	quiet  bool // nobody has asked for verbose output, so only failed tests show their logs

	mu       sync.Mutex
	partial  []byte // the line that has not ended yet
	progress bool
	running  []string          // tests, in the order of their starts
	current  string            // the test that is logging
	held     map[string][]byte // if quiet, the logs of tests that may still fail
	stuck    bool              // the rest of the output has the stacks
	dump     *os.File          // nil unless stuck
}

func (t *transcript) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for piece := range bytes.Lines(p) {
		t.partial = append(t.partial, piece...)
		if bytes.HasSuffix(piece, []byte("\n")) {
			t.line(string(t.partial))
			t.partial = t.partial[:0]
		}
	}
	return len(p), nil
}

func (t *transcript) line(line string) {
	if strings.HasPrefix(line, "panic: test timed out") {
		t.beginDump("the tests have reached their -timeout")
	}
	m := event.FindStringSubmatch(line)
	if m != nil {
		t.note(m[1], m[2])
	}
	switch {
	case !t.quiet || t.stuck:
		t.print(line)
	case m == nil && strings.Contains(line, ".go:") && strings.Contains(line, ": warning: "): // of package gametest
		t.print(line)
	case m == nil && t.current != "" && strings.HasPrefix(line, "    "):
		t.held[t.current] = append(t.held[t.current], line...)
	case m == nil:
		t.print(line)
	case m[1] == "FAIL":
		t.print(line + string(t.held[m[2]]))
		delete(t.held, m[2])
	case m[1] == "PASS" || m[1] == "SKIP":
		delete(t.held, m[2])
	}
}

func (t *transcript) note(what, test string) {
	switch what {
	case "NAME":
		t.current = test
		return
	case "RUN", "CONT":
		t.current = test
		t.running = append(t.running, test)
	default:
		t.current = ""
		t.running = slices.DeleteFunc(t.running, func(name string) bool { return name == test })
	}
	t.progress = true
}

// print ignores errors: there is nowhere else to report them.
func (t *transcript) print(text string) {
	_, _ = io.WriteString(t.out, text)
	if t.dump != nil {
		_, _ = t.dump.WriteString(text)
	}
}

// progressed reports whether a test has started or ended since the last call.
func (t *transcript) progressed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	progress := t.progress
	t.progress = false
	return progress
}

// hang announces that the binary is about to print its stacks.
func (t *transcript) hang(limit time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.beginDump(fmt.Sprintf("no test has started or ended for %v (HANG_AFTER)", limit))
}

func (t *transcript) beginDump(reason string) {
	if t.stuck {
		return
	}
	t.stuck = true
	if t.json && len(t.running) > 0 { // otherwise the stacks may count as the output of a test that has passed
		t.print(frame + "=== NAME  " + t.running[len(t.running)-1] + "\n")
	}
	err := os.MkdirAll(t.dumps, 0o755)
	if err == nil {
		t.dump, err = os.CreateTemp(t.dumps, t.binary+"-*.txt")
	}
	if err != nil {
		t.print(fmt.Sprintf("watchdog: cannot keep the stacks: %v\n", err))
	}
	t.release()
	t.print(fmt.Sprintf("watchdog: %s; unfinished: %s\n", reason, strings.Join(t.running, " ")))
}

// release prints the logs of the tests that have not ended.
func (t *transcript) release() {
	for _, test := range slices.Sorted(maps.Keys(t.held)) {
		t.print("=== NAME  " + test + "\n" + string(t.held[test]))
	}
	clear(t.held)
}

// close prints what is left once the binary has exited.
func (t *transcript) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.print(string(t.partial))
	t.release()
	if t.dump != nil {
		t.print("watchdog: these stacks are kept in " + t.dump.Name() + "\n")
		t.dump.Close()
	}
}
