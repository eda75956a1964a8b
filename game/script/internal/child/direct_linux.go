package child

import (
	"io"
	"os"
	"syscall"
	"time"
	"unsafe"
)

// Direct returns a pipe of a Channel for use in every tick, by one goroutine.
//
// Its system calls never block, so they are raw. Any other call wakes the runtime's monitor if the process has been
// idle, and that thread then polls every 20 µs for as long as the tick lasts.
func Direct(pipe *os.File) io.ReadWriter {
	conn, err := pipe.SyscallConn()
	if err != nil || pipe.SetDeadline(time.Time{}) != nil { // the runtime does not poll it, so it blocks
		return pipe
	}
	d := &direct{conn: conn}
	d.try = d.call
	return d
}

type direct struct {
	conn syscall.RawConn

	// The call in progress, so that it allocates nothing.
	try   func(fd uintptr) (done bool)
	trap  uintptr
	bytes []byte
	n     int
	err   error
}

func (d *direct) call(fd uintptr) (done bool) {
	for {
		n, _, errno := syscall.RawSyscall(d.trap, fd, uintptr(unsafe.Pointer(&d.bytes[0])), uintptr(len(d.bytes)))
		switch errno {
		case 0:
			d.n = int(n)
		case syscall.EINTR:
			continue
		case syscall.EAGAIN:
			return false
		default:
			d.err = errno
		}
		return true
	}
}

// transfer makes one successful system call, for which wait waits.
func (d *direct) transfer(wait func(syscall.RawConn, func(uintptr) bool) error, trap uintptr, b []byte) (int, error) {
	d.trap, d.bytes = trap, b
	d.n, d.err = 0, nil
	err := wait(d.conn, d.try)
	d.bytes = nil
	if err != nil {
		return 0, err
	}
	return d.n, d.err
}

func (d *direct) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	n, err := d.transfer(syscall.RawConn.Read, syscall.SYS_READ, b)
	if n == 0 && err == nil {
		return 0, io.EOF
	}
	return n, err
}

func (d *direct) Write(b []byte) (written int, err error) {
	for n := 0; written < len(b) && err == nil; written += n {
		n, err = d.transfer(syscall.RawConn.Write, syscall.SYS_WRITE, b[written:])
	}
	return written, err
}
