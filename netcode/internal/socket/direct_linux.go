//go:build linux && !386

package socket

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

// direct reads and writes a TCP connection with raw system calls, which do not wake the runtime's monitor thread; see
// writeOnce. The runtime's poller still does the waiting, and keeps the deadlines.
type direct struct {
	conn    *net.TCPConn
	raw     syscall.RawConn
	in, out transfer
}

// transfer is one direction of a connection, with the scratch space that keeps a call from allocating.
type transfer struct {
	op   string
	call func(fd uintptr) (done bool)

	mu    sync.Mutex // held during a Read or Write; guards the following
	p     []byte
	n     int
	errno syscall.Errno
}

// newDirect returns nil if c is not a TCP connection.
func newDirect(c net.Conn) io.ReadWriter {
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return nil
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return nil
	}
	d := &direct{conn: tcp, raw: raw}
	d.in.init("read", syscall.SYS_RECVFROM, 0)
	d.out.init("write", syscall.SYS_SENDTO, syscall.MSG_NOSIGNAL)
	return d
}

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

// result returns the outcome of a call, with errors in the form of package net.
func (d *direct) result(t *transfer, err error) (int, error) {
	t.p = nil
	if op, ok := errors.AsType[*net.OpError](err); ok {
		err = op.Err
	}
	if err == nil && t.errno != 0 {
		err = os.NewSyscallError(t.op, t.errno)
	}
	if err != nil {
		return 0, &net.OpError{Op: t.op, Net: "tcp", Source: d.conn.LocalAddr(), Addr: d.conn.RemoteAddr(), Err: err}
	}
	return t.n, nil
}

func (d *direct) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	d.in.mu.Lock()
	defer d.in.mu.Unlock()
	d.in.p = p
	n, err := d.result(&d.in, d.raw.Read(d.in.call))
	if n == 0 && err == nil {
		err = io.EOF
	}
	return n, err
}

func (d *direct) Write(p []byte) (written int, err error) {
	d.out.mu.Lock()
	defer d.out.mu.Unlock()
	for written < len(p) && err == nil {
		d.out.p = p[written:]
		var n int
		n, err = d.result(&d.out, d.raw.Write(d.out.call))
		written += n
	}
	return written, err
}
