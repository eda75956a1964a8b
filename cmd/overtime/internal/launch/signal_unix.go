//go:build unix

package launch

import (
	"os"
	"os/exec"
	"syscall"
)

// CanSuspend reports whether this system supports Suspend and Resume.
const CanSuspend = true

// Suspend freezes the process, as a stalled host does.
func (p *Process) Suspend() error { return p.signal(syscall.SIGSTOP) }

// Resume undoes Suspend.
func (p *Process) Resume() error { return p.signal(syscall.SIGCONT) }

func (p *Process) signal(s syscall.Signal) error {
	if p.Gone() { // its id may have been reused
		return os.ErrProcessDone
	}
	return syscall.Kill(-p.Pid(), s)
}

// isolate keeps the other attributes of the command, such as its user.
func isolate(cmd *exec.Cmd) {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setpgid = true
	tieToParent(cmd.SysProcAttr)
}
