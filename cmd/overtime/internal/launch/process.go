// Package launch starts nodes and other child processes, and injects faults into them. It serves the demo, the
// conformance suite and the tests with real processes.
package launch

import (
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"
)

// Process is a child process. Its signals also reach what it starts, as a wrapper script does. It is safe for
// concurrent use. After it has exited, signals fail with os.ErrProcessDone.
type Process struct {
	cmd    *exec.Cmd
	Exited chan struct{} // closed when the process is gone and all of its output has been written
}

// Start starts a command in a process group of its own. On Linux it is killed when this process dies.
func Start(cmd *exec.Cmd) (*Process, error) {
	p := &Process{cmd, make(chan struct{})}
	isolate(cmd)
	cmd.WaitDelay = time.Second // for its children that keep the output open
	started := make(chan error)
	go func() { // ends with the process
		runtime.LockOSThread() // Linux ties the child to the thread that started it
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		if started <- err; err == nil {
			_ = cmd.Wait()                // see State
			_ = p.signal(syscall.SIGKILL) // its children, if any are left
			close(p.Exited)
		}
	}()
	if err := <-started; err != nil {
		return nil, err
	}
	return p, nil
}

// Pid returns the process id.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// State waits until the process has exited, and returns how.
func (p *Process) State() *os.ProcessState {
	<-p.Exited
	return p.cmd.ProcessState
}

// Gone reports whether the process has exited.
func (p *Process) Gone() bool {
	select {
	case <-p.Exited:
		return true
	default:
		return false
	}
}

// Kill ends the process as kill -9 does, without waiting.
func (p *Process) Kill() error { return p.signal(syscall.SIGKILL) }

// Terminate asks for a graceful stop, without waiting. It fails on Windows.
func (p *Process) Terminate() error { return p.signal(syscall.SIGTERM) }

// Stop gives the process grace for a graceful stop, then kills it. It returns when the process is gone.
func (p *Process) Stop(grace time.Duration) {
	if grace > 0 && p.Terminate() == nil {
		select {
		case <-p.Exited:
		case <-time.After(grace):
		}
	}
	_ = p.Kill() // it may be gone already
	<-p.Exited
}
