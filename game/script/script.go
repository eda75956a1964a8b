// Package script runs games whose logic is written in TypeScript. The overtime command uses it; a game in Go does not.
//
// It is a front end of package structs. The game declares its state, from which this package makes Go structs. For
// each tick, the state is copied into a child process of Node.js, which runs the handlers, and back. So failover,
// hidden fields, saves and recordings are those of a game in Go.
package script

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/bundle"
	"github.com/overtime-server/overtime/game/script/internal/child"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/script/internal/engine"
	"github.com/overtime-server/overtime/game/script/internal/logic"
)

// oldestNode is the first major version of Node.js that can be an engine.
const oldestNode = 26

// The bounds of an engine's heap.
const (
	minHeapMiB = 384
	maxHeapMiB = 1024
)

// engineFlags suit V8 to ticks, and to objects that live for one.
var engineFlags = []string{
	"--single-threaded-gc",
	"--v8-pool-size=1",                 // several compiling threads would take the core from a new engine's ticks
	"--no-allocation-site-pretenuring", // or it would take those of a long tick, and so of all later ones, for old
	"--max-semi-space-size=16",         // MiB; with more, an engine would be retired as if it leaked
}

// engineMemory returns the bytes that engines may have. A node gives Go's collector what its child processes leave of
// its memory, so they get at most half of that.
func engineMemory() int64 { return debug.SetMemoryLimit(-1) }

// A Program is the built games with the engines that they share. Any goroutine may use it.
type Program struct {
	defs     []game.Def
	declared []*declaration.Game // parallel to defs
	engines  *engine.Pool
}

// Options say how a Program runs.
type Options struct {
	Log    *slog.Logger // required
	Stderr io.Writer    // gets what Node.js itself prints
	Node   string       // an earlier result of FindNode, which is slow; may be empty
	Blank  *Blank       // a result of StartBlank with the same options, which Start takes over; may be nil

	// Single is for checks. One engine runs all handlers, so that what a game keeps there shows alike in every run.
	// With it or DebugPort, every handler fails for data that it would lose, and the error has the line of the copy.
	Single bool

	// DebugPort is for development. Unless it is 0, one engine at a time runs the handlers, and accepts a debugger at
	// that port of 127.0.0.1 once it is free. It may stand still for any time; the limit of a handler's CPU time stays.
	// The debugger finds the author's files from the working directory.
	DebugPort uint16
}

// A Blank is an engine that waits for its game.
type Blank = engine.Blank

// StartBlank starts an engine for a folder that Build has yet to write. earlier has another build of the same game.
func StartBlank(earlier, dir string, o Options) (*Blank, error) {
	command, err := o.engineCommand(earlier, dir)
	if err != nil {
		return nil, err
	}
	return engine.StartBlank(command())
}

// engineCommand returns what runs the engine's program of the folder from, for the game in dir.
func (o *Options) engineCommand(from, dir string) (func() *exec.Cmd, error) {
	node, err := o.node()
	if err != nil {
		return nil, err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	program, err := os.ReadFile(filepath.Join(from, bundle.Engine))
	if err != nil {
		return nil, err
	}
	// The watchdog stops a handler long before the heap is at this limit, but not the copy of a huge state. All engines
	// get the same, although engineMemory changes, so that what passes on one passes on the next.
	heap := min(max(engineMemory()/2>>20, minHeapMiB), maxHeapMiB)
	flags := append([]string{fmt.Sprint("--max-old-space-size=", heap)}, engineFlags...)
	return func() *exec.Cmd {
		cmd := child.Command(node, flags, program, filepath.Join(dir, bundle.Logic))
		// Game logic gets none of the node's secrets, and the same dates and texts on every machine.
		cmd.Env = []string{"TZ=UTC", "LC_ALL=en_US.UTF-8", "SystemRoot=" + os.Getenv("SystemRoot")}
		if o.DebugPort != 0 {
			cmd.Args = append(cmd.Args, "inspect")
		}
		if o.Single || o.DebugPort != 0 {
			cmd.Args = append(cmd.Args, "check")
		}
		cmd.Stdout, cmd.Stderr = o.Stderr, o.Stderr
		return cmd
	}, nil
}

// Start starts the first engine for a folder that Build has written. The error says that Node.js is missing, or names a
// mistake in the game's declaration.
func Start(dir string, o Options) (*Program, error) {
	command, err := o.engineCommand(dir, dir)
	if err != nil {
		return nil, err
	}
	config := engine.Config{
		Command: command, First: o.Blank, Log: o.Log, Memory: engineMemory, Single: o.Single || o.DebugPort != 0,
	}
	for _, name := range []string{bundle.Logic, bundle.Logic + ".map"} { // a deploy may replace them
		file, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		config.Files = append(config.Files, file)
	}
	if o.DebugPort != 0 {
		config.Inspector = netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), o.DebugPort)
	}
	engines, text, err := engine.Start(config)
	if err != nil {
		return nil, err
	}
	p := &Program{engines: engines}
	if err := p.declare(text); err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

func (p *Program) declare(text []byte) (err error) {
	if p.declared, err = declaration.ParseAll(text); err != nil {
		return err
	}
	for _, declared := range p.declared {
		def := logic.Game(declared, func() logic.Tenant {
			tenant := p.engines.NewTenant()
			return func(party logic.Party) logic.Session { return tenant.Open(party) }
		})
		if err := def.WithDefaults().Validate(); err != nil {
			return err
		}
		p.defs = append(p.defs, def)
	}
	return nil
}

// Games returns the definitions of the games, in the order of their list. Their handlers panic after Close.
func (p *Program) Games() []game.Def { return slices.Clone(p.defs) }

// Game returns the first of them.
func (p *Program) Game() game.Def { return p.defs[0] }

// PIDs returns the ids of the program's processes, whose CPU time and memory belong to its node.
func (p *Program) PIDs() []int { return p.engines.PIDs() }

// Close ends the engines, and waits for that.
func (p *Program) Close() { p.engines.Close() }

func (o *Options) node() (string, error) {
	if o.Node != "" {
		return o.Node, nil
	}
	return FindNode()
}

// FindNode returns the path of Node.js itself. That on the PATH may be a version manager's script, which needs the
// environment. The error says that it is missing or too old.
func FindNode() (string, error) {
	need := fmt.Sprintf("a game in TypeScript needs Node.js %d or later (https://nodejs.org)", oldestNode)
	cmd := exec.Command("node", "-p", "process.versions.node + ' ' + process.execPath")
	cmd.Env = append(os.Environ(), "NODE_OPTIONS=") // a preloaded module may print
	out, err := cmd.Output()
	if errors.Is(err, exec.ErrNotFound) {
		return "", errors.New(need + ", but node is not on the PATH")
	}
	if err != nil {
		return "", fmt.Errorf("%s, but node fails: %w", need, err)
	}
	version, path, _ := strings.Cut(strings.TrimSpace(string(out)), " ")
	var major int
	if _, err := fmt.Sscanf(version, "%d.", &major); err != nil || major < oldestNode {
		return "", fmt.Errorf("%s, but node has version %s", need, version)
	}
	return path, nil
}
