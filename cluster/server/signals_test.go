package server

import (
	"errors"
	"io"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// The first signal asks for a graceful end, the second for one at once. One that comes together with the first is none: timeout(1), npm and others
// signal the group of processes and then their child.
func TestTwoSignals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signals := make(chan os.Signal, 2)
		p := Process{Stdout: io.Discard, Stderr: io.Discard, Signals: signals}
		cmd := &Command{Name: "wait", Run: func(c *Call) error {
			if c.Context.Err() != nil || c.Force.Err() != nil {
				return errors.New("over before any signal")
			}
			signals <- syscall.SIGTERM
			signals <- syscall.SIGTERM
			<-c.Context.Done()
			time.Sleep(sameSignal)
			if c.Force.Err() != nil {
				return errors.New("one wish ended it at once")
			}
			signals <- syscall.SIGTERM
			<-c.Force.Done()
			return Failure(errors.New("found"))
		}}
		if code := new(Program).call(p, cmd, nil); code != exitFailure {
			t.Errorf("exit code %d, want %d", code, exitFailure)
		}
	})
}
