//go:build linux && !386

package socket

import (
	"io"
	"net"
	"os"
	"syscall"
	"time"
	"unsafe"
)

// Socket options that package syscall does not name; the numbers are the same on every architecture (linux/tcp.h).
const (
	tcpThinLinearTimeouts = 16
	tcpUserTimeout        = 18
	tcpNotSentLowat       = 25
	tcpRTOMinMicros       = 45 // since Linux 6.15
)

// minRTO is the least time that TCP adds to the round trip before it repeats a packet, instead of 200 ms. It is above
// the 40 ms by which Linux delays an acknowledgement. A peer that waits longer may get a lone packet twice.
const minRTO = 50 * time.Millisecond

// RetransmitSooner shortens the wait after an outage on a player's link: the retransmission timeout starts lower, and
// does not double at first while few packets are in flight. An option that the kernel lacks is left out.
func RetransmitSooner(c *net.TCPConn) {
	raw, err := c.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(fd uintptr) {
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpThinLinearTimeouts, 1)
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpRTOMinMicros, int(minRTO.Microseconds()))
	})
}

// SetOptions prepares an accepted TCP connection: no Nagle delay; at most lowat bytes that TCP has not sent yet,
// so that a slow reader shows after some KB instead of 4 MB; data that nobody acknowledges for userTimeout ends the
// connection. Options that fail are left as they are: the connection works without them.
func SetOptions(c *net.TCPConn, lowat int, userTimeout time.Duration) {
	_ = c.SetNoDelay(true)
	raw, err := c.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(fd uintptr) {
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpNotSentLowat, lowat)
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, int(userTimeout.Milliseconds()))
	})
}

// rawSocket makes single system calls on a socket, which is in non-blocking mode. The Go runtime polls it, or, between
// takeFromPoller and returnToPoller, nobody does. Its owner makes one call at a time.
type rawSocket struct {
	conn syscall.RawConn // while the runtime polls
	fd   int             // while nobody does; else -1
	file bool            // it is no socket, but may be written to like one

	// Scratch space, so that a call allocates nothing.
	call func(fd uintptr) bool
	p    []byte
	n    int
	err  error
}

// newRawSocket returns nil if c is not a socket; then every write goes through the drain goroutine.
func newRawSocket(c net.Conn) *rawSocket {
	sc, ok := c.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := sc.SyscallConn()
	if err != nil {
		return nil
	}
	s := &rawSocket{conn: raw, fd: -1}
	s.call = func(fd uintptr) bool {
		s.n, s.err = s.writeOnce(int(fd), s.p)
		return true // never wait for the socket to become writable
	}
	return s
}

// The calls at every tick, which never block, are raw: of any other call the runtime tells its monitor when the process has just been idle,
// which then wakes every 20 us for a while and takes processors from calls that take as long as one to loopback does.

// writeOnce makes one sendto(2) on a socket that does not block: write(2) does the same on a longer way, by the file system. It serves what is no socket.
func (s *rawSocket) writeOnce(fd int, p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	for {
		var n uintptr
		var errno syscall.Errno
		if s.file {
			n, _, errno = syscall.RawSyscall(syscall.SYS_WRITE, uintptr(fd), uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
		} else {
			n, _, errno = syscall.RawSyscall6(syscall.SYS_SENDTO, uintptr(fd), uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)), syscall.MSG_DONTWAIT|syscall.MSG_NOSIGNAL, 0, 0)
		}
		switch errno {
		case 0:
			return int(n), nil
		case syscall.EINTR:
			continue
		case syscall.ENOTSOCK:
			if !s.file {
				s.file = true
				continue
			}
		}
		return 0, errno
	}
}

// write makes one sendto(2) and returns how many bytes the kernel took; a full queue takes none and is no error.
func (s *rawSocket) write(p []byte) (int, error) {
	if s.fd >= 0 {
		s.n, s.err = s.writeOnce(s.fd, p)
	} else {
		s.p = p
		err := s.conn.Write(s.call)
		s.p = nil
		if err != nil {
			return 0, err
		}
	}
	switch s.err {
	case nil:
		return s.n, nil
	case syscall.EAGAIN:
		return 0, nil
	}
	return 0, s.err
}

// queued returns how many bytes the peer's kernel has not acknowledged yet (SIOCOUTQ, which has the number of TIOCOUTQ).
func (s *rawSocket) queued() (n uint64, ok bool) {
	var bytes int32
	var errno syscall.Errno
	ask := func(fd uintptr) {
		_, _, errno = syscall.RawSyscall(syscall.SYS_IOCTL, fd, syscall.TIOCOUTQ, uintptr(unsafe.Pointer(&bytes)))
	}
	var err error
	if s.fd >= 0 {
		ask(uintptr(s.fd))
	} else {
		err = s.conn.Control(ask)
	}
	return uint64(max(0, bytes)), err == nil && errno == 0
}

// clearUserTimeout takes back the user timeout of SetOptions.
func (s *rawSocket) clearUserTimeout() {
	set := func(fd uintptr) { _ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, 0) }
	if s.fd >= 0 {
		set(uintptr(s.fd))
	} else {
		_ = s.conn.Control(set) // fails only where the connection is gone
	}
}

// detached reports whether nobody polls the socket.
func (s *rawSocket) detached() bool { return s.fd >= 0 }

// takeFromPoller takes the socket of c out of the runtime's poller: a socket that stays there costs a wake-up for everything that arrives, also when
// nobody waits for it. c is closed, the socket lives on. It returns false, and changes nothing, if c is no TCP connection or there
// is no descriptor left.
func (s *rawSocket) takeFromPoller(c net.Conn) bool {
	t, ok := c.(*net.TCPConn)
	if !ok {
		return false
	}
	fd, errno := uintptr(0), syscall.Errno(0)
	err := s.conn.Control(func(old uintptr) {
		if fd, errno = duplicate(old); errno == 0 {
			_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_TIMESTAMPNS, 1) // without it, what is read has just come
			_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 0)  // the next state frame acknowledges what is read
		}
	})
	if err != nil || errno != 0 {
		return false
	}
	_ = t.Close()
	s.fd = int(fd)
	return true
}

// returnToPoller gives the socket back to the runtime's poller. If that fails it stays detached.
func (s *rawSocket) returnToPoller() (net.Conn, error) {
	fd, errno := duplicate(uintptr(s.fd))
	if errno != 0 {
		return nil, errno
	}
	f := os.NewFile(fd, "")
	c, err := net.FileConn(f) // has a descriptor of its own
	_ = f.Close()
	if err != nil {
		return nil, err
	}
	sc, ok := c.(syscall.Conn)
	if !ok {
		err = net.ErrClosed
	} else {
		s.conn, err = sc.SyscallConn()
	}
	if err != nil {
		_ = c.Close()
		return nil, err
	}
	s.close()
	return c, nil
}

// duplicate makes another descriptor of a file.
func duplicate(fd uintptr) (uintptr, syscall.Errno) {
	fd, _, errno := syscall.Syscall(syscall.SYS_FCNTL, fd, syscall.F_DUPFD_CLOEXEC, 0)
	return fd, errno
}

// close closes a detached socket.
func (s *rawSocket) close() {
	_ = syscall.Close(s.fd)
	s.fd = -1
}

// halfClose half-closes a detached socket.
func (s *rawSocket) halfClose() { _ = syscall.Shutdown(s.fd, syscall.SHUT_WR) }

// ReadBuffer is memory for reading detached sockets: a goroutine has one for all of its sockets.
type ReadBuffer struct {
	tls     encrypted
	buf     []byte
	iov     syscall.Iovec
	msg     syscall.Msghdr
	control [64]byte
}

// newReadBuffer makes a buffer that takes size bytes at a time.
func newReadBuffer(size int) *ReadBuffer {
	b := &ReadBuffer{buf: make([]byte, size)}
	b.iov.Base = &b.buf[0]
	b.iov.SetLen(size)
	b.msg.Iov, b.msg.Iovlen = &b.iov, 1
	b.msg.Control = &b.control[0]
	return b
}

// read makes one recvmsg(2) on a detached socket, see Conn.TryRead.
func (s *rawSocket) read(b *ReadBuffer) (p []byte, at int64, err error) {
	for {
		b.msg.SetControllen(len(b.control))
		n, _, errno := syscall.RawSyscall(syscall.SYS_RECVMSG, uintptr(s.fd), uintptr(unsafe.Pointer(&b.msg)), syscall.MSG_DONTWAIT)
		switch {
		case errno == syscall.EINTR:
			continue
		case errno == syscall.EAGAIN:
			return nil, 0, nil
		case errno != 0:
			return nil, 0, errno
		case n == 0:
			return nil, 0, io.EOF
		}
		return b.buf[:n], b.stamp(), nil
	}
}

// Waiter reads from a socket that the runtime polls, with a buffer that it has for as long as there is something to read.
type Waiter struct {
	call func(fd uintptr) bool // try, made once
	buf  *ReadBuffer           // nil: there is nothing
	n    int
	err  error
}

// NewWaiter returns a waiter for one connection.
func NewWaiter() *Waiter {
	w := &Waiter{}
	w.call = w.try
	return w
}

// try makes one read(2). It returns false if nothing has come.
func (w *Waiter) try(fd uintptr) bool {
	w.buf = GetReadBuffer()
	for {
		p := w.buf.buf
		n, _, errno := syscall.RawSyscall(syscall.SYS_READ, fd, uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
		if w.n, w.err = int(n), nil; errno != 0 {
			w.err = errno
		}
		if errno != syscall.EINTR {
			break
		}
	}
	if w.err == syscall.EAGAIN {
		w.Done()
		return false
	}
	return true
}

// Done gives the buffer back, and what was read with it.
func (w *Waiter) Done() {
	if w.buf != nil {
		w.buf.Put()
		w.buf = nil
	}
}

// await waits until something comes, see Conn.Await.
func (s *rawSocket) await(w *Waiter) ([]byte, error) {
	err := s.conn.Read(w.call)
	switch {
	case err != nil:
	case w.err != nil:
		err = w.err
	case w.n == 0:
		err = io.EOF
	default:
		return w.buf.buf[:w.n], nil
	}
	w.Done()
	return nil, err
}

// stamp returns the time that came with the last call, or 0.
func (b *ReadBuffer) stamp() int64 {
	const head = syscall.SizeofCmsghdr
	if int(b.msg.Controllen) < head+int(unsafe.Sizeof(syscall.Timespec{})) {
		return 0
	}
	h := (*syscall.Cmsghdr)(unsafe.Pointer(&b.control[0]))
	if h.Level != syscall.SOL_SOCKET || h.Type != syscall.SCM_TIMESTAMPNS {
		return 0
	}
	return (*syscall.Timespec)(unsafe.Pointer(&b.control[head])).Nano()
}
