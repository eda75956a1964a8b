// Package porttest finds addresses for tests that must know a server's port before it listens.
package porttest

import (
	"net"
	"os"
	"strconv"
	"sync/atomic"
	"testing"
)

// The ports are below those that systems choose for other sockets, so none of those takes one meanwhile.
const first, count = 16_000, 16_000

var used atomic.Int32

// Address returns an address on loopback at which nobody listens, and another one each time. Any goroutine may call it.
func Address(t testing.TB) string {
	t.Helper()
	for range 100 {
		port := first + (211*os.Getpid()+int(used.Add(1)))%count // each test process begins elsewhere
		addr := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
		c, err := net.Dial("tcp", addr) // a listener could outlive its Close, in a process that is being started
		if err != nil {
			return addr
		}
		c.Close()
	}
	t.Fatal("no free port")
	return ""
}
