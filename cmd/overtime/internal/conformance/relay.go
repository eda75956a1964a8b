package conformance

import (
	"io"
	"net"
	"strings"
	"sync"
)

// forwarder forwards TCP connections to a node. Its fields are guarded by the trial's mutex.
type forwarder struct {
	t        *trial
	url      string // its own WebSocket address
	open     []net.Conn
	accepted int

	stalled sync.Mutex // held while the first connection forwards nothing
}

func (t *trial) relay(n *node) *forwarder {
	ln, err := net.Listen("tcp", anyPort)
	t.must(err)
	r := &forwarder{t: t, url: "ws://" + ln.Addr().String() + "/v1/play"}
	t.cleanup(func() { ln.Close(); r.cut() })
	t.background.Go(func() {
		for gate := &r.stalled; ; gate = new(sync.Mutex) {
			front, err := ln.Accept()
			if err != nil {
				return
			}
			back, err := net.Dial("tcp", strings.TrimPrefix(n.Players, "http://"))
			if err != nil {
				front.Close()
				continue
			}
			t.locked(func() { r.open, r.accepted = append(r.open, front, back), r.accepted+1 })
			t.background.Go(func() { pipe(back, front, new(sync.Mutex)) })
			t.background.Go(func() { pipe(front, back, gate) })
		}
	})
	return r
}

func pipe(to, from net.Conn, gate *sync.Mutex) {
	_, _ = io.Copy(gatedWriter{to, gate}, from)
	to.Close()
}

type gatedWriter struct {
	io.Writer
	gate *sync.Mutex
}

func (w gatedWriter) Write(b []byte) (int, error) {
	w.gate.Lock()
	defer w.gate.Unlock()
	return w.Writer.Write(b)
}

// cut breaks all connections.
func (r *forwarder) cut() {
	r.t.locked(func() {
		for _, c := range r.open {
			c.Close()
		}
		r.open = nil
	})
}

// stallFirst holds up what the node sends on the first connection while f runs.
func (r *forwarder) stallFirst(f func()) {
	r.stalled.Lock()
	defer r.stalled.Unlock()
	f()
}
