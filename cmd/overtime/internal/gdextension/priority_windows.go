package gdextension

import (
	"context"
	"os/exec"
	"syscall"
)

func lowPriority(ctx context.Context, program string, args []string) *exec.Cmd {
	const belowNormalPriorityClass = 0x4000
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: belowNormalPriorityClass}
	return cmd
}
