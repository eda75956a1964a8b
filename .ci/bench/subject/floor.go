package main

import (
	"net"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
)

// inputBytes is about what a client sends in a tick.
const inputBytes = 50

// playFloor loads the C baseline. The players of a match send together, as those do whose clocks follow the server's,
// and the matches are spread over the tick.
func playFloor(l load, ready func(), stop <-chan struct{}) (figures, error) {
	const tick = time.Second / game.DefaultHz
	var frames atomic.Uint64
	epoch := time.Now()
	for match := range l.Matches {
		conns := make([]net.Conn, l.Players)
		for i := range conns {
			conn, err := net.Dial("tcp", l.Target)
			if err != nil {
				return nil, err
			}
			conns[i] = conn
			go func() {
				for buf := make([]byte, 4096); ; frames.Add(1) {
					if _, err := conn.Read(buf); err != nil {
						return
					}
				}
			}()
		}
		go func() {
			phase := tick * time.Duration(match) / time.Duration(l.Matches)
			time.Sleep(tick + phase - time.Since(epoch)%tick)
			input := make([]byte, inputBytes)
			for range time.Tick(tick) {
				for _, conn := range conns {
					_, _ = conn.Write(input) // a broken connection shows as missing frames
				}
			}
		}()
	}
	time.Sleep(l.Warmup)
	from, began := frames.Load(), time.Now()
	ready()
	<-stop
	playerSeconds := time.Since(began).Seconds() * float64(l.Matches*l.Players)
	return figures{"frames": float64(frames.Load()-from) / playerSeconds}, nil
}
