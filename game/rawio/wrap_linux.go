//go:build linux && !386

package rawio

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

type stream struct {
	raw      syscall.RawConn
	describe func(op string, err error) error // as the stream's own package does
	in, out  transfer
}

// transfer is one direction of a stream, with the scratch space that keeps a call from allocating.
type transfer struct {
	op   string
	call func(fd uintptr) (done bool)

	mu    sync.Mutex // held during a Read or Write; guards the following
	p     []byte
	n     int
	errno syscall.Errno
}

func wrap(c io.ReadWriter) io.ReadWriter {
	s := &stream{}
	var err error
	switch c := c.(type) {
	case *net.TCPConn:
		s.in.init("read", syscall.SYS_RECVFROM, 0)
		s.out.init("write", syscall.SYS_SENDTO, syscall.MSG_NOSIGNAL)
		s.describe = func(op string, err error) error {
			if errno, ok := err.(syscall.Errno); ok {
				err = os.NewSyscallError(op, errno)
			} else if inner, ok := errors.AsType[*net.OpError](err); ok {
				err = inner.Err
			}
			return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
		}
		s.raw, err = c.SyscallConn()
	case *os.File:
		if c.SetDeadline(time.Time{}) != nil { // the runtime does not poll it, so it blocks
			return c
		}
		s.in.init("read", syscall.SYS_READ, 0)
		s.out.init("write", syscall.SYS_WRITE, 0)
		s.describe = func(op string, err error) error { return &os.PathError{Op: op, Path: c.Name(), Err: err} }
		s.raw, err = c.SyscallConn()
	}
	if s.raw == nil || err != nil {
		return c
	}
	return s
}

// init sets the system call. Only those for sockets read flags.
func (t *transfer) init(op string, trap, flags uintptr) {
	t.op = op
	t.call = func(fd uintptr) bool {
		for {
			n, _, errno := syscall.RawSyscall6(trap, fd, uintptr(unsafe.Pointer(&t.p[0])), uintptr(len(t.p)),
				flags|syscall.MSG_DONTWAIT, 0, 0)
			if errno != syscall.EINTR {
				t.n, t.errno = int(n), errno
				return errno != syscall.EAGAIN
			}
		}
	}
}

// result returns the outcome of a call.
func (s *stream) result(t *transfer, err error) (int, error) {
	t.p = nil
	if err == nil && t.errno != 0 {
		err = t.errno
	}
	if err != nil {
		return 0, s.describe(t.op, err)
	}
	return t.n, nil
}

func (s *stream) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	s.in.mu.Lock()
	defer s.in.mu.Unlock()
	s.in.p = p
	n, err := s.result(&s.in, s.raw.Read(s.in.call))
	if n == 0 && err == nil {
		err = io.EOF
	}
	return n, err
}

func (s *stream) Write(p []byte) (written int, err error) {
	s.out.mu.Lock()
	defer s.out.mu.Unlock()
	for written < len(p) && err == nil {
		s.out.p = p[written:]
		var n int
		n, err = s.result(&s.out, s.raw.Write(s.out.call))
		written += n
	}
	return written, err
}
