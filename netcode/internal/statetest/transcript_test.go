package statetest

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/schema"
)

// transcript is what a viewer has received, after inflating and without tokens and pings.
type transcript struct {
	t     *testing.T
	began time.Time

	mu     sync.Mutex // guards the following
	lines  []string
	quiet  bool // the viewer was told that the match is quiet
	active bool // and then, that it is not
}

func (x *transcript) add(message []byte) {
	m, err := schema.VerifyServer(message)
	if err != nil {
		x.t.Error(err)
		return
	}
	_, isPong := schema.ReadPong(&m)
	if _, isToken := schema.ReadResume(&m); isPong || isToken {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	line := fmt.Sprintf("%v: %x", time.Since(x.began), message)
	if w, ok := schema.ReadWelcome(&m); ok {
		w.Resume = ""
		line = fmt.Sprintf("%v: %+v", time.Since(x.began), w)
	} else if _, ok := schema.ReadFollows(&m); ok { // it has a compressed size
		line = fmt.Sprintf("%v: follows", time.Since(x.began))
	} else if heartbeat, ok := schema.ReadQuiet(&m); ok {
		x.quiet, x.active = true, x.active || heartbeat == 0
	}
	x.lines = append(x.lines, line)
}

// difference describes the first line in which two transcripts differ, or returns "".
func (x *transcript) difference(other *transcript) string {
	a, b := append(x.lines, "the end"), append(other.lines, "the end")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("message %d is\n%.300s\nin one match, and in the other\n%.300s", i, a[i], b[i])
		}
	}
	return ""
}

// tappedConn adds the messages that a client reads to a transcript.
type tappedConn struct {
	net.Conn
	to       *transcript
	unread   []byte
	window   []byte // of the inflater
	upgraded bool
}

func (c *tappedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.unread = append(c.unread, p[:n]...)
	if _, rest, ok := bytes.Cut(c.unread, []byte("\r\n\r\n")); ok && !c.upgraded {
		c.unread, c.upgraded = rest, true
	}
	for c.upgraded && c.takeFrame() {
	}
	return n, err
}

// takeFrame reports whether there was a whole WebSocket frame.
func (c *tappedConn) takeFrame() bool {
	const opBinary, deflated = 2, 0x40
	b := c.unread
	if len(b) < 2 {
		return false
	}
	head, size := 2, int(b[1])
	if size == 126 && len(b) >= 4 {
		head, size = 4, int(binary.BigEndian.Uint16(b[2:]))
	} else if size == 127 && len(b) >= 10 {
		head, size = 10, int(binary.BigEndian.Uint64(b[2:]))
	}
	if len(b) < head+size {
		return false
	}
	message := b[head : head+size]
	c.unread = b[head+size:]
	if b[0]&deflated != 0 {
		stream := slices.Concat(message, []byte{0, 0, 0xff, 0xff, 1, 0, 0, 0xff, 0xff})
		var err error
		if message, err = io.ReadAll(flate.NewReaderDict(bytes.NewReader(stream), c.window)); err != nil {
			c.to.t.Error(err)
		}
		c.window = append(c.window[max(0, len(c.window)-32<<10):], message...)
	}
	if b[0]&15 == opBinary {
		c.to.add(message)
	}
	return true
}

// sceneTap adds what a replay records of some viewpoints to their transcripts.
type sceneTap struct {
	encoder *netcode.SceneEncoder
	to      map[game.Viewpoint]*transcript
	frames  int
}

func (x *sceneTap) Tick(s *loop.Scene) {
	if s.Rows == nil {
		return
	}
	x.encoder.Next(s, x.frames%20 == 0)
	x.frames++
	for i := range s.Views {
		view := &s.Views[i]
		x.encoder.Encode(view, func(message []byte, _ bool) {
			if to := x.to[view.Viewpoint]; to != nil {
				to.add(message)
			}
		})
	}
}

func (*sceneTap) Close(uint32) {}
