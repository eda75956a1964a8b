//go:build !windows

package gdextension

import (
	"context"
	"os/exec"
)

func lowPriority(ctx context.Context, program string, args []string) *exec.Cmd {
	if nice, err := exec.LookPath("nice"); err == nil {
		program, args = nice, append([]string{program}, args...)
	}
	return exec.CommandContext(ctx, program, args...)
}
