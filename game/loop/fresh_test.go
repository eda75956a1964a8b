package loop

import (
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestFreshClientGetsNoEarlierMessages(t *testing.T) {
	for _, c := range []struct {
		name                  string
		answers, fresh, token bool
		want                  int
	}{
		{name: "a reload", answers: true, fresh: true},
		{name: "another device", answers: true, fresh: true, token: true},
		{name: "a reconnect", answers: true, want: 1},
		{name: "a reconnect with the player token", answers: true, token: true, want: 1},
		{name: "a first welcome that was lost", fresh: true, token: true, want: 1},
	} {
		bubble(t, func(t *testing.T) {
			def := counterDef(func(_ *counter, t *game.Tick) {
				for _, e := range t.Events {
					if e.Kind == game.EventDrop || e.Kind == game.EventReturn {
						t.Send(game.All, []byte{byte(e.Kind)})
					}
				}
			})
			m, _ := startTest(t, func(c *Config) { c.Game = def })
			first, next := &link{name: "first"}, &link{name: "next"}
			ok(t, m.Attach(first, who("a")))
			wait(2)
			if c.answers {
				ok(t, m.Answer(first))
			}
			m.Detach(first)
			wait(2)
			a := resume(first)
			if c.token {
				a = who("a")
			}
			a.Fresh = c.fresh
			ok(t, m.Attach(next, a))
			wait(2)
			// The message about the return is never an earlier one.
			if len(next.messages) != c.want+1 || int(next.seat.Message) != 1-c.want {
				t.Errorf("after %s: messages %v follow number %d", c.name, next.messages, next.seat.Message)
			}
		})
	}
}
