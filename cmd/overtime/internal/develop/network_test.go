package develop

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
)

type oneConnection struct {
	net.Listener
	conn net.Conn
}

func (l oneConnection) Accept() (net.Conn, error) { return l.conn, nil }

func TestImpairedListenerAddsOneRoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, accepted := net.Pipe()
		defer client.Close()
		server, _ := impairedListener{oneConnection{conn: accepted}, relay.Profile{RTT: time.Second}}.Accept()
		defer server.Close()
		go func() { _, _ = io.CopyN(server, server, 1) }()
		start, b := time.Now(), []byte{7}
		_, _ = client.Write(b)
		if _, err := client.Read(b); err != nil || time.Since(start) != time.Second {
			t.Errorf("the echo took %v: %v", time.Since(start), err)
		}
	})
}
