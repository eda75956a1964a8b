//go:build !linux || 386

package rawio

import "io"

func wrap(c io.ReadWriter) io.ReadWriter { return c }
