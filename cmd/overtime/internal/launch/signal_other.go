//go:build !unix

package launch

import (
	"errors"
	"os/exec"
	"syscall"
)

// CanSuspend reports whether this system supports Suspend and Resume.
const CanSuspend = false

// Suspend is not supported here.
func (p *Process) Suspend() error { return errors.ErrUnsupported }

// Resume is not supported here.
func (p *Process) Resume() error { return errors.ErrUnsupported }

func (p *Process) signal(s syscall.Signal) error { return p.cmd.Process.Signal(s) }

func isolate(*exec.Cmd) {}
