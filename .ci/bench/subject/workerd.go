//go:build current

package main

import (
	"fmt"
	"sync/atomic"

	"github.com/lxzan/gws"
)

func init() { players["workerd"] = playWorkerd }

// workerdPlayer is a colyseusPlayer for ../workerd/worker.js, all of whose messages are frames.
type workerdPlayer struct{ colyseusPlayer }

// OnMessage ignores the errors of writes, which end in OnClose.
func (p *workerdPlayer) OnMessage(conn *gws.Conn, m *gws.Message) {
	defer m.Close()
	p.frames.Add(1)
	p.advance()
	_ = conn.WriteMessage(gws.OpcodeBinary, []byte{p.x, p.y})
}

// playWorkerd fills one Durable Object after the other.
func playWorkerd(l load, ready func(), stop <-chan struct{}) (figures, error) {
	var frames atomic.Uint64
	closed := make(chan error, l.Matches*l.Players)
	for i := range cap(closed) {
		conn, _, err := gws.NewClient(&workerdPlayer{colyseusPlayer{frames: &frames, closed: closed}},
			&gws.ClientOption{Addr: fmt.Sprintf("ws://%s/%d", l.Target, i/l.Players)})
		if err != nil {
			return nil, err
		}
		go conn.ReadLoop()
	}
	return countFrames(l, &frames, closed, ready, stop)
}
