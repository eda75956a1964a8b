package loop

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/overtime-server/overtime/game"
)

// A match of a game that takes so many holds 2,000 players: who all come in one tick, come back in one tick after a take-over, and lose their connections in one.
func TestTwoThousandSeats(t *testing.T) {
	bubble(t, func(t *testing.T) {
		large := func(c *Config) { c.Game.MostSeats, c.Seats = game.MostSeats, game.MostSeats }
		m, _, f := startFollowed(t, 0, large)
		synctest.Wait() // for the first tick, which would otherwise take a part of the players
		links := make([]*link, game.MostSeats)
		for i := range links {
			links[i] = &link{name: fmt.Sprint("p", i)}
			ok(t, m.Attach(links[i], who(links[i].name)))
		}
		wait(2)
		for _, l := range links {
			if !l.holds() {
				t.Fatalf("%s is not in: %+v", l.name, l)
			}
			ok(t, m.Answer(l))
		}
		late := &link{name: "late"}
		ok(t, m.Attach(late, who("late")))
		wait(2)
		if i := m.Info(); i.Taken != game.MostSeats || late.refused != RefusedFull {
			t.Errorf("%d seats taken, one more player: %+v", i.Taken, late)
		}
		f.cut = true
		n, s := takeOver(t, m, f, large)
		synctest.Wait()
		for i, l := range links {
			links[i] = &link{name: l.name}
			ok(t, n.Attach(links[i], resume(l)))
		}
		wait(2)
		for _, l := range links {
			if !l.holds() {
				t.Fatalf("%s has not come back: %+v", l.name, l)
			}
			ok(t, n.Answer(l))
		}
		wait(2)
		if i := n.Info(); i.Online != game.MostSeats || s.online != game.MostSeats {
			t.Errorf("%d are online, %d in the roster", i.Online, s.online)
		}
		for _, l := range links {
			n.Detach(l)
		}
		wait(2)
		if i := n.Info(); i.Online != 0 || i.Taken != game.MostSeats {
			t.Errorf("%d are online, %d seats are kept", i.Online, i.Taken)
		}
	})
}

// More than game.MaxSeats is for games that ask for it.
func TestSeatsAsTheGameSays(t *testing.T) {
	for _, c := range []struct {
		most, seats int
		fits        bool
	}{{0, game.MaxSeats, true}, {0, game.MaxSeats + 1, false}, {300, 300, true}, {300, 301, false}} {
		cfg := Config{ID: "m", Game: counterDef(nil), Seats: c.seats}
		cfg.Game.MostSeats = c.most
		if _, err := cfg.withDefaults(); (err == nil) != c.fits {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
