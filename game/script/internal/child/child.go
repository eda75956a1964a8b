// Package child starts programs of Node.js, each with a channel for its messages. The other half is js/node/channel.ts.
//
// The channel is a pair of pipes beside the standard streams, which the program's own children do not inherit. So
// nothing that it prints can be taken for a message, or come between the bytes of one.
package child

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"slices"
)

// Command returns the command that runs a CommonJS bundle with the given flags of Node.js and arguments. The bundle
// comes from memory, because a deploy may replace its file. The caller must leave Stdin and ExtraFiles as they are.
func Command(node string, flags []string, bundle []byte, args ...string) *exec.Cmd {
	cmd := exec.Command(node, slices.Concat(flags, []string{"-"}, args)...)
	script := slices.Concat([]byte("(function overtimeProgram(require) {"), bundle, []byte("\n})(require);"))
	cmd.Stdin = bytes.NewReader(script)
	return cmd
}

// A Channel has this process's ends of the pipes. From ends when the child has exited.
type Channel struct{ To, From *os.File }

// Close closes both pipes, which interrupts their use by other goroutines. It may be called again.
func (c Channel) Close() {
	_ = c.To.Close() // nothing is buffered
	_ = c.From.Close()
}

// Start starts a result of Command. Unless that fails, the caller must wait for the command, and close the channel.
//
// Its standard error passes through this process. A child that outlives it may have got only a part of its program, and
// would report that as a syntax error.
func Start(cmd *exec.Cmd) (Channel, error) {
	if file, ok := cmd.Stderr.(*os.File); ok {
		cmd.Stderr = &struct{ io.Writer }{file}
	}
	return start(cmd)
}
