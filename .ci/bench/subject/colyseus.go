//go:build current

package main

import (
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/lxzan/gws"
)

func init() { players["colyseus"] = playColyseus }

// The first byte of a message of Colyseus has one of these codes.
const (
	codeBits  = 31
	codeJoin  = 10
	codeData  = 13
	codePatch = 15
)

// colyseusPlayer plays ../colyseus/server.ts as a bot plays a game without a brain: it answers each frame with an
// input. It decodes nothing.
type colyseusPlayer struct {
	gws.BuiltinEventHandler
	frames *atomic.Uint64 // of all players
	closed chan<- error   // has room for all players

	stick
}

// stick is the input of a player without a brain, which changes after 5 to 60 frames.
type stick struct {
	x, y byte
	hold int
}

func (s *stick) advance() {
	s.hold--
	if s.hold < 0 {
		s.x, s.y = byte(rand.Uint32()), byte(rand.Uint32())
		s.hold = 5 + rand.IntN(56)
	}
}

func (p *colyseusPlayer) OnClose(_ *gws.Conn, err error) { p.closed <- err }

// OnMessage ignores the errors of writes, which end in OnClose.
func (p *colyseusPlayer) OnMessage(conn *gws.Conn, m *gws.Message) {
	defer m.Close()
	switch m.Bytes()[0] & codeBits {
	case codeJoin:
		_ = conn.WriteMessage(gws.OpcodeBinary, []byte{codeJoin})
	case codePatch:
		p.frames.Add(1)
		p.advance()
		// In MessagePack, this is the type "i" and an array of two int8.
		_ = conn.WriteMessage(gws.OpcodeBinary, []byte{codeData, 0xa1, 'i', 0x92, 0xd0, p.x, 0xd0, p.y})
	}
}

// playColyseus fills one room after the other.
func playColyseus(l load, ready func(), stop <-chan struct{}) (figures, error) {
	var frames atomic.Uint64
	count := l.Matches * l.Players
	closed, rooms := make(chan error, count), map[string]bool{}
	for range count {
		var seat struct{ ProcessID, RoomID, SessionID string }
		if err := post("http://"+l.Target+"/matchmake/joinOrCreate/world", struct{}{}, &seat); err != nil {
			return nil, err
		}
		rooms[seat.RoomID] = true
		conn, _, err := gws.NewClient(&colyseusPlayer{frames: &frames, closed: closed}, &gws.ClientOption{
			Addr: fmt.Sprintf("ws://%s/%s/%s?sessionId=%s", l.Target, seat.ProcessID, seat.RoomID, seat.SessionID),
		})
		if err != nil {
			return nil, err
		}
		go conn.ReadLoop()
	}
	if len(rooms) != l.Matches {
		return nil, fmt.Errorf("the players are in %d rooms, not in %d", len(rooms), l.Matches)
	}
	return countFrames(l, &frames, closed, ready, stop)
}

// countFrames returns the frames per player and second, from the end of the warm-up until stop is closed.
func countFrames(l load, frames *atomic.Uint64, closed <-chan error, ready func(),
	stop <-chan struct{}) (figures, error) {
	time.Sleep(l.Warmup)
	from, began := frames.Load(), time.Now()
	ready()
	<-stop
	if len(closed) > 0 {
		return nil, fmt.Errorf("a player was disconnected: %w", <-closed)
	}
	playerSeconds := time.Since(began).Seconds() * float64(l.Matches*l.Players)
	return figures{"frames": float64(frames.Load()-from) / playerSeconds}, nil
}
