package child

import (
	"os"

	"golang.org/x/sys/unix"
)

// pipeSize is what an engine reads at once. With the default of 64 KiB, both processes would wake several times for
// the ticks of one batch.
const pipeSize = 256 << 10

// enlarge takes the child's end of a pipe, which blocks.
func enlarge(pipe *os.File) {
	_, _ = unix.FcntlInt(pipe.Fd(), unix.F_SETPIPE_SZ, pipeSize) // it stays as it is if the user has too many
}
