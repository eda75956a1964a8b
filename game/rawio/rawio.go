// Package rawio reads and writes sockets and pipes that are used in every tick. It is for the server, and is no part of
// the API for authors.
//
// Its system calls never block, so they are raw. Any other call wakes the runtime's monitor if the process has been
// idle, and that thread then polls every 20 µs for as long as the tick lasts. The runtime's poller still does the
// waiting, and keeps the deadlines.
package rawio

import "io"

// Wrap returns a stream that reads and writes c. Any goroutine may use it. It is c itself, unless c is
// a TCP connection or a file that the runtime polls, on Linux. A file loses its deadlines.
func Wrap(c io.ReadWriter) io.ReadWriter { return wrap(c) }
