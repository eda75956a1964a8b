package client

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// transfer sends the player to another match, which the same server then plays from its start.
func (s *server) transfer() {
	s.with(func() {
		bye := schema.Bye{Code: uint16(schema.CloseRemoved), Match: "m", Game: "dungeon", Token: "onward"}
		s.peer.send(s.out.Bye(bye))
		s.peer.ws.WriteClose(bye.Code, nil)
		s.peer, s.recv, s.number, s.messages, s.commands, s.seen = nil, 0, 0, nil, nil, map[uint32]int{}
	})
}

// The loop is slower than the transfer, and still sees each match by itself.
func TestSessionKeepsMatchesApart(t *testing.T) {
	looped(t, func(s *server, x *Session, frames func(int, func())) {
		frames(30, nil)
		s.say("old")
		s.transfer()
		time.Sleep(time.Second)
		s.say("new")
		time.Sleep(time.Second)
		var got []string
		frames(30, func() {
			if to, ok := x.Moved(); ok {
				got = append(got, "moved to "+to.Game+" with "+to.Token)
			}
			for _, m := range x.Messages() {
				got = append(got, string(m.Data))
				if err := x.Command(m.Data); err != nil {
					t.Error(err)
				}
			}
		})
		if want := []string{"old", "moved to dungeon with onward", "new"}; !slices.Equal(got, want) {
			t.Errorf("the loop saw %q, want %q", got, want)
		}
		s.with(func() {
			if !slices.Equal(s.commands, []string{"new"}) || len(x.Rows("body")) == 0 {
				t.Errorf("the new match got the commands %q, and shows %d rows", s.commands, len(x.Rows("body")))
			}
		})
	})
}

func TestLoopOfTransfersEnds(t *testing.T) {
	looped(t, func(s *server, x *Session, frames func(int, func())) {
		frames(30, nil)
		s.with(func() { s.onward = true })
		s.transfer()
		frames(300, nil)
		closed, _ := errors.AsType[*CloseError](x.Err())
		s.with(func() {
			if closed == nil || closed.Code != schema.CloseRemoved || len(s.hellos) != 1+maxTransfers {
				t.Errorf("after %d hellos: %v", len(s.hellos), x.Err())
			}
		})
	})
}
