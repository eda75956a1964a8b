package project

import (
	"os/exec"
	"strconv"
	"syscall"
	"time"
)

// idlePriorityClass is a flag of CreateProcess. Child processes inherit it.
const idlePriorityClass = 0x40

// RunInBackground runs a command of exec.CommandContext as Go.Background describes.
func RunInBackground(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: idlePriorityClass}
	cmd.Cancel = func() error { return exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(cmd.Process.Pid)).Run() }
	cmd.WaitDelay = time.Second // in case that fails
	return cmd.Run()
}
