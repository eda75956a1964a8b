package sandbox

import (
	"context"
	"fmt"
	"runtime"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"time"
)

// LoadTime is how long a game's code may take to load a state and replay the records after it.
const LoadTime = 30 * time.Second

// Hang is an ErrStuck of a goroutine that a node has given up.
type Hang struct {
	At    string // its stack without the server's functions, innermost first; "" if that was not found
	Busy  bool   // it uses a core, and is not just blocked
	Early bool   // it got less time than usual, because the node stops
}

func (h *Hang) Error() string { return "the game logic does not return: it is at " + h.At }
func (h *Hang) Unwrap() error { return ErrStuck }

// labelKey is that of the profiler label by which Inspect finds a goroutine.
const labelKey = "overtime_watch"

// Labeled calls f on a goroutine that Inspect can find by a label, which must be unique in the process.
func Labeled(label string, f func()) {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels(labelKey, label)))
	f()
}

// Inspect says where the goroutine with a label is. It reads the goroutine profile, because runtime.Stack would stop
// all matches while it walks the stacks of all connections.
func Inspect(label string) *Hang {
	var profile strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&profile, 1) // a Builder does not fail
	for record := range strings.SplitSeq(profile.String(), "\n\n") {
		if !strings.Contains(record, fmt.Sprintf("%q:%q", labelKey, label)) {
			continue
		}
		_, rest, _ := strings.Cut(record, " @ ")
		addresses, _, _ := strings.Cut(rest, "\n")
		var pcs []uintptr
		for text := range strings.FieldsSeq(addresses) {
			pc, _ := strconv.ParseUint(text, 0, 64) // the runtime has printed it
			pcs = append(pcs, uintptr(pc))
		}
		// The goroutines that it has started have its label too. A deep stack is cut off before its root.
		isRoot := strings.Contains(record, "sandbox.Labeled")
		if len(pcs) == 0 || !isRoot && function(pcs[len(pcs)-1]) == "runtime.goexit" {
			continue
		}
		busy := function(pcs[0]) != "runtime.gopark"
		at := lines(slices.DeleteFunc(pcs, func(pc uintptr) bool {
			return strings.HasPrefix(function(pc), module+"game/structs.")
		}))
		return &Hang{At: strings.Join(at[:min(len(at), maxLines)], " < "), Busy: busy}
	}
	return &Hang{Busy: true}
}

// maxLines bounds the frames of Hang.At.
const maxLines = 16

func function(pc uintptr) string {
	f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	return f.Function
}
