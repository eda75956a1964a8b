package loop

import "testing"

func TestSpectatorKeepsNoMatchAlive(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, nil)
		enter(t, m, "s", spectator("s"))
		wait(30 * 30) // nor does an early one shorten the wait for the first player
		ok(t, m.Leave(enter(t, m, "a", who("a"))))
		wait(6 * 30)
		if i := m.Info(); i.Outcome != OverEmpty {
			t.Errorf("%+v", i)
		}
	})
}

func TestSpectatorTakesASeat(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, nil)
		watching := enter(t, m, "watching", spectator("a"))
		playing := enter(t, m, "playing", who("a"))
		if i := m.Info(); watching.gone != GoneReplaced || playing.seat.Player.Spectator || len(i.Present) != 1 {
			t.Errorf("%+v, %+v, %+v", watching, playing, i)
		}
	})
}
