//go:build !linux || 386

package socket

import (
	"net"
	"time"
)

// RetransmitSooner does nothing: its options are Linux's.
func RetransmitSooner(*net.TCPConn) {}

// SetOptions sets what every system has: no Nagle delay.
func SetOptions(c *net.TCPConn, _ int, _ time.Duration) { _ = c.SetNoDelay(true) }

// rawSocket does not exist here: every write goes through the drain goroutine, every read through the runtime's poller.
type rawSocket struct{}

func newRawSocket(net.Conn) *rawSocket { return nil }

func (*rawSocket) write([]byte) (int, error) { return 0, nil }

func (*rawSocket) queued() (uint64, bool) { return 0, false }

func (*rawSocket) clearUserTimeout() {}

func (*rawSocket) detached() bool { return false }

func (*rawSocket) takeFromPoller(net.Conn) bool { return false }

func (*rawSocket) returnToPoller() (net.Conn, error) { return nil, net.ErrClosed }

func (*rawSocket) close() {}

func (*rawSocket) halfClose() {}

// ReadBuffer is memory for reading connections.
type ReadBuffer struct{ tls encrypted }

func newReadBuffer(int) *ReadBuffer { return &ReadBuffer{} }

func (*rawSocket) read(*ReadBuffer) ([]byte, int64, error) { return nil, 0, net.ErrClosed }

// Waiter is what Await needs.
type Waiter struct{}

// NewWaiter returns a waiter for one connection.
func NewWaiter() *Waiter { return nil }

// Done gives back what Await has returned.
func (*Waiter) Done() {}

func (*rawSocket) await(*Waiter) ([]byte, error) { return nil, net.ErrClosed }
