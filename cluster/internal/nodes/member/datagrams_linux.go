//go:build linux && !386

package member

import (
	"encoding/binary"
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"
	"unsafe"
)

// rawDatagrams reads and writes with raw system calls, which never block. Any other call in a process that has just
// been idle wakes the runtime's monitor thread, which then wakes every 20 µs for some 50 times. That costs many times
// what the packet does.
type rawDatagrams struct {
	conn *net.UDPConn
	raw  syscall.RawConn
	ipv4 bool // the socket's family; one of IPv6 takes mapped addresses too
}

func newDatagrams(c *net.UDPConn) datagrams {
	raw, err := c.SyscallConn()
	if err != nil {
		return c
	}
	return &rawDatagrams{c, raw, c.LocalAddr().(*net.UDPAddr).IP.To4() != nil}
}

// socketAddress has room for the kernel's address of either family. The family and the port are at the same place.
type socketAddress syscall.RawSockaddrInet6

func (a *socketAddress) port() []byte { return (*[2]byte)(unsafe.Pointer(&a.Port))[:] }
func (a *socketAddress) ipv4() *[4]byte {
	return &(*syscall.RawSockaddrInet4)(unsafe.Pointer(a)).Addr
}

func (a *socketAddress) addrPort() netip.AddrPort {
	ip := netip.AddrFrom16(a.Addr)
	if a.Family == syscall.AF_INET {
		ip = netip.AddrFrom4(*a.ipv4())
	} else if a.Scope_id != 0 {
		ip = ip.WithZone(strconv.Itoa(int(a.Scope_id)))
	}
	return netip.AddrPortFrom(ip, binary.BigEndian.Uint16(a.port()))
}

func (d *rawDatagrams) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	var from socketAddress
	var n uintptr
	var errno syscall.Errno
	err := d.raw.Read(func(fd uintptr) bool {
		size := uint32(unsafe.Sizeof(from))
		n, _, errno = syscall.RawSyscall6(syscall.SYS_RECVFROM, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))),
			uintptr(len(b)), syscall.MSG_DONTWAIT, uintptr(unsafe.Pointer(&from)), uintptr(unsafe.Pointer(&size)))
		return errno != syscall.EAGAIN
	})
	if err == nil && errno != 0 {
		err = os.NewSyscallError("recvfrom", errno)
	}
	if err != nil {
		return 0, netip.AddrPort{}, err
	}
	return int(n), from.addrPort(), nil
}

// WriteToUDPAddrPort leaves unusual addresses, waiting and errors to package net.
func (d *rawDatagrams) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	ip := to.Addr()
	if ip.IsValid() && !ip.IsUnspecified() && ip.Zone() == "" && (ip.Is4() || !d.ipv4) && d.send(b, to) {
		return len(b), nil
	}
	return d.conn.WriteToUDPAddrPort(b, to)
}

func (d *rawDatagrams) send(b []byte, to netip.AddrPort) (sent bool) {
	var a socketAddress
	if d.ipv4 {
		a.Family, *a.ipv4() = syscall.AF_INET, to.Addr().As4()
	} else {
		a.Family, a.Addr = syscall.AF_INET6, to.Addr().As16()
	}
	binary.BigEndian.PutUint16(a.port(), to.Port())
	_ = d.raw.Control(func(fd uintptr) { // fails only after Close
		_, _, errno := syscall.RawSyscall6(syscall.SYS_SENDTO, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))),
			uintptr(len(b)), syscall.MSG_DONTWAIT, uintptr(unsafe.Pointer(&a)), unsafe.Sizeof(a))
		sent = errno == 0
	})
	return sent
}
