package develop

import (
	"context"
	"math"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
)

// resumeLogic makes the game's logic leave a breakpoint. It is nil if no debugger is expected.
var resumeLogic func()

// stopping is done once the node has begun to stop. Its successor then waits for its matches.
var stopping, beginStop = context.WithCancel(context.Background())

// AllowDebugger lets the logic of running matches take any time. resume is called if that holds up the node's stop.
// Call AllowDebugger before the node starts.
func AllowDebugger(resume func()) { resumeLogic = resume }

// runLogic is sandbox.Run for the logic of a running match.
func runLogic(f func() error) error {
	if resumeLogic == nil {
		return sandbox.Run(stuck, f)
	}
	done := make(chan struct{})
	defer close(done)
	defer context.AfterFunc(stopping, func() {
		select {
		case <-done:
		case <-time.After(stuck):
			resumeLogic()
		}
	})()
	return sandbox.Run(math.MaxInt64, f)
}
