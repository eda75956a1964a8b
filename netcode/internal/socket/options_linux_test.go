//go:build linux && !386

package socket

import (
	"net"
	"syscall"
	"testing"
)

func TestRetransmitSooner(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	c, err := net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	RetransmitSooner(c)
	err = newRawSocket(c).conn.Control(func(fd uintptr) {
		for option, want := range map[int]int{tcpThinLinearTimeouts: 1, tcpRTOMinMicros: 50_000} {
			got, err := syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, option)
			if err != syscall.ENOPROTOOPT && (got < want || got > want*11/10) { // times are rounded up to jiffies
				t.Errorf("option %d is %d, want %d: %v", option, got, want, err)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}
