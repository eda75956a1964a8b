package client

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
)

// looped runs a test in virtual time with a server and a session whose game loop runs at 60 frames a second.
func looped(t *testing.T, f func(s *server, x *Session, frames func(n int, each func()))) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t)
		n := s.network(20 * time.Millisecond)
		x, err := PlayConfig(t.Context(), Config{URL: "ws://match/v1/play", Token: "token", Dial: n.dial, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			x.Close()
			close(s.stop)
			time.Sleep(time.Minute) // whatever still has a timer ends
		}()
		f(s, x, func(n int, each func()) {
			for range n {
				time.Sleep(time.Second / 60)
				x.Update()
				if each != nil {
					each()
				}
			}
		})
	})
}

// TestSessionMoves: rows move smoothly on screen, though the state steps, and controls reach the server once a tick.
func TestSessionMoves(t *testing.T) {
	looped(t, func(s *server, x *Session, frames func(int, func())) {
		if len(x.Rows("body")) != 0 || x.Status().Phase != Connecting {
			t.Error("something is there before the welcome")
		}
		frames(120, func() { x.Control(game.Input{Buttons: 1}) })
		last, steps := 0.0, 0
		frames(120, func() {
			x.Control(game.Input{Buttons: 1})
			rows := x.Rows("body")
			if len(rows) != 5 || rows[0].ID != 1 || rows[0].Get("nothing") != 0 {
				t.Fatalf("rows: %+v", rows)
			}
			at := rows[0].Get("x") // one a tick, so half a unit a frame
			if d := at - last; last != 0 && (d < 0.4 || d > 0.6) {
				steps++
			}
			last = at
		})
		if steps > 2 {
			t.Errorf("%d of 120 frames do not move evenly", steps)
		}
		s.with(func() {
			if s.recv < 100 || s.late > 4 {
				t.Errorf("%d controls, %d late", s.recv, s.late)
			}
		})
		if x.Welcome() == nil || x.Status().Phase != Playing {
			t.Errorf("%+v", x.Status())
		}
	})
}

// TestSessionMessages: each message is seen in one update, each command applied once.
func TestSessionMessages(t *testing.T) {
	looped(t, func(s *server, x *Session, frames func(int, func())) {
		frames(30, nil)
		got := ""
		for _, text := range []string{"a", "b", "c"} {
			s.say(text)
			if err := x.Command([]byte(text)); err != nil {
				t.Error(err)
			}
			frames(10, func() {
				for _, m := range x.Messages() {
					got += string(m.Data)
				}
			})
		}
		s.with(func() {
			if got != "abc" || len(s.commands) != 3 {
				t.Errorf("messages %q, commands %q", got, s.commands)
			}
		})
		if x.Command(make([]byte, game.MaxCommand+1)) != ErrCommand {
			t.Error("a long command is taken")
		}
	})
}

// TestSessionEnds: a session that is left gives up the seat, one that is closed keeps it.
func TestSessionEnds(t *testing.T) {
	for _, leave := range []bool{true, false} {
		looped(t, func(s *server, x *Session, frames func(int, func())) {
			frames(60, nil)
			if leave {
				x.Leave()
			}
			x.Close()
			x.Update()
			time.Sleep(time.Second)
			s.with(func() {
				if s.left != leave || (x.Err() == nil) != leave || x.Status().Phase != Ended {
					t.Errorf("leave %v: left %v, err %v, %+v", leave, s.left, x.Err(), x.Status())
				}
			})
			if p := x.Place(); p.Match != "m" || p.Resume == "" {
				t.Errorf("%+v", p)
			}
		})
	}
}

// TestSessionKeepsShortTaps: a tap, or a gap between two presses, of one drawn frame reaches the server once.
func TestSessionKeepsShortTaps(t *testing.T) {
	for _, down := range []int{1, 6} {
		looped(t, func(s *server, x *Session, frames func(int, func())) {
			frames(60, func() { x.Control(game.Input{}) })
			for range 20 {
				frames(down, func() { x.Control(game.Input{Buttons: 4}) })
				frames(7-down, func() { x.Control(game.Input{}) })
			}
			frames(30, nil)
			s.with(func() {
				if s.presses != 20 || s.buttons != 0 {
					t.Errorf("down for %d frames: %d presses, buttons %d at the end", down, s.presses, s.buttons)
				}
			})
		})
	}
}

// TestSessionSendsWithoutFrames: input flows once a tick while state frames are held up.
func TestSessionSendsWithoutFrames(t *testing.T) {
	looped(t, func(s *server, x *Session, frames func(int, func())) {
		frames(120, func() { x.Control(game.Input{}) })
		var applied uint32
		s.with(func() { s.peer.hushed, applied = true, s.applied })
		frames(30, nil)
		s.with(func() {
			if n := s.applied - applied; n < 14 || n > 16 {
				t.Errorf("%d samples in time within half a second", n)
			}
		})
	})
}
