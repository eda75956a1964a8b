//go:build !unix

package conformance

import (
	"errors"
	"os"
	"os/exec"
)

const canSuspend = false

func isolate(*exec.Cmd) {}

func killGroup(p *os.Process)        { _ = p.Kill() } // it may be gone already
func suspendGroup(*os.Process) error { return errors.ErrUnsupported }
func resumeGroup(*os.Process) error  { return errors.ErrUnsupported }
