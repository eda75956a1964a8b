package develop

import (
	"net"
	"os"
	"testing"
)

func TestPortsReservedForUDPAreSkipped(t *testing.T) {
	reserved, opened := 300, ""
	l, err := listenAtFreePort(func(network, address string) (net.PacketConn, error) {
		if reserved--; reserved >= 0 {
			return nil, os.ErrPermission
		}
		opened = address
		return net.ListenPacket(network, address)
	})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if l.Addr().String() != opened {
		t.Errorf("got %v, but UDP was free at %q", l.Addr(), opened)
	}
}
