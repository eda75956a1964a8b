package lobby

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// walk finds the place for a player at the next tick without the index.
func (l *lab) walk(s *Seat) (best *place) {
	most := -1
	for _, p := range l.open {
		again, promised := false, 0
		for _, x := range p.promised {
			if x.player == s.Player {
				again = true
			} else if p.Match == "" || l.tick+1-x.tick < l.ticks(promiseFor) {
				promised++
			}
		}
		if n := p.Taken + promised; p.Game == s.Game && n < p.Seats && n > most && (!p.Fading || promised > 0 || again) {
			best, most = p, n
		}
	}
	return best
}

// The index finds what a walk through all matches finds, and a standby that has loaded the state at any time stays equal.
func TestIndexOfOpenMatches(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	l, standby := newLab(t), newLab(t)
	games := []string{"tag", "arena"}
	for step := range 10_000 {
		game := games[r.IntN(2)]
		var o Order
		var want *place
		switch wanted, what := l.Wanted(), r.IntN(10); {
		case what == 0:
			o.Open = &Open{Gone: []string{number(game, r.IntN(6))}}
		case what < 3:
			o.Open = &Open{Matches: []OpenMatch{{Match: number(game, r.IntN(6)), Game: game, Seats: 4, Taken: r.IntN(5), Fading: r.IntN(3) == 0}}}
		case what == 3 && len(wanted) > 0:
			o.Opened = &Opened{Number: wanted[0].Number}
			if r.IntN(4) > 0 {
				o.Opened.Match = number(wanted[0].Game, r.IntN(6))
			}
		case what == 4:
			l.tick += r.Uint32N(l.ticks(promiseFor) / 2)
			standby.tick = l.tick
		default:
			o.Seat = &Seat{Game: game, Seats: 4, Player: number("u", r.IntN(20))}
			want = l.walk(o.Seat)
		}
		before := len(l.open)
		l.step(o)
		standby.step(o)
		if o.Seat != nil {
			if want == nil && len(l.open) > before {
				want = l.open[before]
			}
			if got := l.index.games[game].byPlayer[o.Seat.Player]; got != want {
				t.Fatalf("step %d: sent to %+v, want %+v", step, got, want)
			}
		}
		state := l.Save(nil)
		if !bytes.Equal(state, standby.Save(nil)) {
			t.Fatalf("step %d: the standby differs", step)
		}
		if r.IntN(10) == 0 {
			if err := standby.Load(state); err != nil {
				t.Fatal(err)
			}
		}
	}
}
