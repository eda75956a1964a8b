//go:build unix

package conformance

import (
	"os"
	"os/exec"
	"syscall"
)

const canSuspend = true

// isolate gives a command its own process group, so that signals also reach what a wrapper script starts.
func isolate(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

func killGroup(p *os.Process)          { _ = syscall.Kill(-p.Pid, syscall.SIGKILL) } // it may be gone already
func suspendGroup(p *os.Process) error { return syscall.Kill(-p.Pid, syscall.SIGSTOP) }
func resumeGroup(p *os.Process) error  { return syscall.Kill(-p.Pid, syscall.SIGCONT) }
