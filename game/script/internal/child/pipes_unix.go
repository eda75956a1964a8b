//go:build !windows

package child

import (
	"os"
	"os/exec"
)

// start passes the pipes as descriptors. Node.js marks those close-on-exec before it runs any script.
func start(cmd *exec.Cmd) (c Channel, err error) {
	var theirs Channel
	defer func() { theirs.Close() }()
	if theirs.From, c.To, err = os.Pipe(); err == nil {
		c.From, theirs.To, err = os.Pipe()
	}
	if err == nil {
		enlarge(theirs.From)
		enlarge(theirs.To)
		cmd.ExtraFiles, cmd.Args = []*os.File{theirs.From, theirs.To}, append(cmd.Args, "3", "4")
		err = cmd.Start()
	}
	if err != nil {
		c.Close()
	}
	return c, err
}
