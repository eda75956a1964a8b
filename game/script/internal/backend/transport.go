package backend

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
)

const (
	// callHeader has the secret of a process and the id of the call; see js/node/http.ts.
	callHeader = "Overtime-Call"

	maxIdle    = 64      // connections to a process; further ones are closed
	readBuffer = 1 << 10 // bytes; each open stream has one, and larger reads bypass it
)

// errNotSent says that no connection was made, so that a request has not left the node.
var errNotSent = errors.New("the process of server.ts takes no connection")

// A transport carries requests to the HTTP listener of one process. Any user of the machine can reach that, hence the
// secret. http.Transport would repeat a request whose connection breaks, and keep two goroutines for each open stream.
// Any goroutine may use it.
type transport struct {
	secret string
	port   uint16 // on the loopback address; set before the first request
	idle   chan connection
}

type connection struct {
	*net.TCPConn
	reader *bufio.Reader
}

func newTransport() *transport {
	return &transport{secret: rand.Text(), idle: make(chan connection, maxIdle)}
}

func (t *transport) connect(ctx context.Context) (connection, error) {
	select {
	case c := <-t.idle:
		return c, nil
	default:
	}
	to := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), t.port)
	c, err := new(net.Dialer).DialTCP(ctx, "tcp", netip.AddrPort{}, to)
	if err != nil {
		return connection{}, fmt.Errorf("%w: %w", errNotSent, err)
	}
	return connection{c, bufio.NewReaderSize(c, readBuffer)}, nil
}

func (t *transport) closeIdle() {
	for {
		select {
		case c := <-t.idle:
			c.Close()
		default:
			return
		}
	}
}

// send returns a response whose body calls closed when it is, and says whether all of it has been read.
func (t *transport) send(r *http.Request, id uint64, closed func(whole bool)) (*http.Response, error) {
	c, err := t.connect(r.Context())
	if err != nil {
		return nil, err
	}
	d := &download{transport: t, conn: c, written: make(chan struct{}), closed: closed}
	d.keep = context.AfterFunc(r.Context(), func() { c.Close() })
	go func() { // ends with the request's body or the connection
		defer close(d.written)
		out := r.Clone(r.Context())
		out.Header.Set(callHeader, fmt.Sprint(t.secret, " ", id))
		d.writeErr = out.Write(c)
		if d.writeErr != nil {
			c.Close()
		}
	}()
	response, err := http.ReadResponse(c.reader, r)
	if err != nil {
		c.Close()
		<-d.written
		if d.keep() { // the client is still there, so the idle connections may be broken too
			t.closeIdle()
		}
		return nil, err
	}
	d.whole, d.last = response.Body == http.NoBody, response.Close
	d.body = response.Body
	response.Body = d
	return response, nil
}

// A download is the body of a response. One goroutine uses it.
type download struct {
	transport *transport
	conn      connection
	keep      func() bool // detaches conn from the request's context, unless that has ended
	closed    func(whole bool)

	written  chan struct{} // closed when writeErr is set
	writeErr error

	body        io.Reader
	whole, last bool // it has been read; the connection takes no further request
}

func (d *download) Read(p []byte) (int, error) {
	n, err := d.body.Read(p)
	d.whole = err == io.EOF
	return n, err
}

func (d *download) Close() error {
	if d.closed == nil {
		return nil
	}
	d.closed(d.whole)
	d.closed = nil
	if d.keep() && d.reusable() {
		select {
		case d.transport.idle <- d.conn:
			return nil
		default:
		}
	}
	return d.conn.Close()
}

func (d *download) reusable() bool {
	select {
	case <-d.written:
		return d.writeErr == nil && d.whole && !d.last
	default:
		return false
	}
}
