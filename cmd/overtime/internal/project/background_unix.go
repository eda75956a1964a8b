//go:build unix

package project

import (
	"os/exec"
	"syscall"
)

const lowestPriority = 19

// RunInBackground runs a command of exec.CommandContext as Go.Background describes.
func RunInBackground(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if err := cmd.Start(); err != nil {
		return err
	}
	_ = syscall.Setpriority(syscall.PRIO_PGRP, cmd.Process.Pid, lowestPriority) // it also works without
	return cmd.Wait()
}
