package socket

import (
	"crypto/tls"
	"slices"
)

// errNothing says that nothing more has come. crypto/tls goes on after a temporary error as if nothing had been asked.
type errNothing struct{}

func (errNothing) Error() string   { return "netcode: no data available" }
func (errNothing) Timeout() bool   { return false }
func (errNothing) Temporary() bool { return true }

// encrypted is what a TLS connection reads from during TryReadTLS.
type encrypted struct {
	read  bool // the socket was read
	rest  []byte
	at    int64
	plain []byte // what came out; the memory is used again
}

// next makes one read on the socket at first, then hands out what came.
func (e *encrypted) next(c *Conn, b *ReadBuffer, p []byte) (int, error) {
	if !e.read {
		e.read = true
		var err error
		if e.rest, e.at, err = c.TryRead(b); err != nil {
			return 0, err
		}
	}
	if len(e.rest) == 0 {
		return 0, errNothing{}
	}
	n := copy(p, e.rest)
	e.rest = e.rest[n:]
	return n, nil
}

// plainStep is by how much the memory for what came out grows.
const plainStep = 2 << 10

// TryReadTLS is TryRead for what comes over t, a TLS connection over c.
func (c *Conn) TryReadTLS(t *tls.Conn, b *ReadBuffer) (p []byte, at int64, err error) {
	b.tls = encrypted{plain: b.tls.plain}
	c.reading = b
	for p = b.tls.plain[:0]; err == nil; {
		if len(p) == cap(p) {
			p = slices.Grow(p, plainStep)
		}
		var n int
		n, err = t.Read(p[len(p):cap(p)])
		p = p[:len(p)+n]
	}
	c.reading = nil
	b.tls.plain, at = p, b.tls.at
	if _, nothing := err.(errNothing); nothing || len(p) > 0 { // any other error comes again
		err = nil
	}
	return p, at, err
}
