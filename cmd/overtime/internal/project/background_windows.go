package project

import (
	"os/exec"
	"syscall"
	"time"
)

// idlePriorityClass is a flag of CreateProcess. Child processes inherit it.
const idlePriorityClass = 0x40

func runInBackground(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: idlePriorityClass}
	cmd.WaitDelay = time.Second // the children of a cancelled command keep its output open
	return cmd.Run()
}
