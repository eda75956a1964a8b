package develop

import (
	"fmt"
	"net"
)

// portTries is large because Windows hands out ports in order, and reserves runs of hundreds for UDP alone.
const portTries = 4096

// freePorts returns different loopback addresses that are free for TCP and for UDP. Gossip needs both.
func freePorts(n int) (at []string, err error) {
	for range n {
		l, err := listenAtFreePort(net.ListenPacket)
		if err != nil {
			return nil, err
		}
		defer l.Close()
		at = append(at, l.Addr().String())
	}
	return at, nil
}

// listenAtFreePort listens for TCP at a port that listenPacket can open too.
func listenAtFreePort(listenPacket func(network, address string) (net.PacketConn, error)) (net.Listener, error) {
	for try := 1; ; try++ {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		udp, err := listenPacket("udp", l.Addr().String())
		if err == nil {
			udp.Close()
			return l, nil
		}
		l.Close()
		if try == portTries {
			return nil, fmt.Errorf("no port is free for both TCP and UDP: %w", err)
		}
	}
}
