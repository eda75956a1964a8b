package client

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

func TestTimeRunsSmoothlyHoweverLateFramesAre(t *testing.T) {
	const date = 1_925_000_000_000
	var m matchTime
	if got := m.at(time.Second); got != 0 {
		t.Errorf("before the first frame it is %d", got)
	}
	random := rand.New(rand.NewPCG(1, 1))
	var last game.Time
	for ms := game.Time(0); ms < 20_000; ms += 10 {
		now := time.Duration(ms) * time.Millisecond
		if ms == 8010 {
			m.arrived(date+5000, now)
		} else if ms%30 == 0 && (ms < 5000 || ms > 8000) {
			m.arrived(date+ms-game.Time(random.IntN(60)), now)
		}
		got := m.at(now)
		if got-last < 9 || got > date+ms || got < date+ms-70 {
			t.Fatalf("at %d ms it is %d, after %d", ms, got-date, last-date)
		}
		last = got
	}
	if m.arrived(date+game.Day, 20*time.Second); m.at(20*time.Second) != date+game.Day {
		t.Error("a jump is not followed at once")
	}
}

func TestGameWithoutClockHasNoTime(t *testing.T) {
	looped(t, func(_ *server, x *Session, frames func(int, func())) {
		if frames(30, nil); x.Tick() == 0 || x.Now() != 0 {
			t.Errorf("at tick %d it is %d", x.Tick(), x.Now())
		}
	})
}
