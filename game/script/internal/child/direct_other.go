//go:build !linux

package child

import (
	"io"
	"os"
)

// Direct returns a pipe of a Channel for use in every tick, by one goroutine.
func Direct(pipe *os.File) io.ReadWriter { return pipe }
