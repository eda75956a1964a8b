package member

import (
	"errors"
	"net"
	"net/netip"
	"testing"
	"time"
)

// Each kind of socket exchanges packets with an ordinary one, and names their sender as package net does.
func TestDatagrams(t *testing.T) {
	for name, c := range map[string]struct{ own, peer string }{
		"IPv4":               {"127.0.0.1", "127.0.0.1"},
		"IPv6":               {"::1", "::1"},
		"IPv4 on dual stack": {"::", "127.0.0.1"},
	} {
		t.Run(name, func(t *testing.T) {
			open := func(ip string) (*net.UDPConn, netip.AddrPort) {
				conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(ip)})
				if err != nil {
					t.Skip("this machine lacks the address:", err)
				}
				t.Cleanup(func() { _ = conn.Close() })
				_ = conn.SetDeadline(time.Now().Add(time.Minute))
				port := conn.LocalAddr().(*net.UDPAddr).AddrPort().Port()
				return conn, netip.AddrPortFrom(netip.MustParseAddr(c.peer), port)
			}
			conn, ownAddress := open(c.own)
			peer, peerAddress := open(c.peer)
			own, buf := newDatagrams(conn), make([]byte, 16)
			pass := func(from, to datagrams, source, target netip.AddrPort, text string) {
				if n, err := from.WriteToUDPAddrPort([]byte(text), target); n != len(text) || err != nil {
					t.Fatalf("wrote %d bytes of %q: %v", n, text, err)
				}
				n, sender, err := to.ReadFromUDPAddrPort(buf)
				sender = netip.AddrPortFrom(sender.Addr().Unmap(), sender.Port())
				if err != nil || string(buf[:n]) != text || sender != source {
					t.Fatalf("read %q from %v, want %q from %v: %v", buf[:n], sender, text, source, err)
				}
			}
			for _, text := range []string{"ping", ""} {
				pass(own, peer, ownAddress, peerAddress, text)
				pass(peer, own, peerAddress, ownAddress, text)
			}
			if _, err := own.WriteToUDPAddrPort(make([]byte, 1<<17), peerAddress); err == nil {
				t.Error("a packet of 128 KiB was sent")
			}
			_ = conn.Close()
			_, _, readErr := own.ReadFromUDPAddrPort(buf)
			_, writeErr := own.WriteToUDPAddrPort(buf, peerAddress)
			if !errors.Is(readErr, net.ErrClosed) || !errors.Is(writeErr, net.ErrClosed) {
				t.Errorf("after Close: %v and %v", readErr, writeErr)
			}
		})
	}
}
