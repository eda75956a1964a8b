package netcode

import (
	"math"
	"testing"
	"time"

	"github.com/overtime-server/overtime/netcode/internal/pace"
)

// longestStall plays 300 ticks at 60 Hz with a client that acknowledges every second tick, 100 ms after it was sent.
// leaves says which frames leave the match, and flows at which ticks the connection delivers.
func longestStall(leaves, flows func(tick uint32) bool) (longest time.Duration) {
	const trip = 6
	var w stallWatch
	var seen uint32
	for tick := uint32(1); tick <= 300; tick++ {
		for n := seen + ackTicks; flows(tick) && n+trip <= tick; n++ {
			if leaves(n) && n >= seen+ackTicks {
				seen = n
			}
		}
		l := pace.Lag{Tick: tick, Every: 1, Hz: 60, Seen: seen}
		if tick == 1 {
			l.Trip = trip * time.Second / 60
		}
		if leaves(tick) {
			longest = max(longest, w.frame(&l, true))
		}
	}
	return longest
}

func TestHeldPingIsAStall(t *testing.T) {
	var w transitWatch
	sent := uint32(math.MaxUint32 - 20_000) // the client's clock wraps around
	for i, c := range []struct{ transit, want time.Duration }{
		{time.Second, 0}, {50 * time.Millisecond, 0}, {120 * time.Millisecond, 0},
		{1120 * time.Millisecond, time.Second}, {50 * time.Millisecond, 0}, {time.Hour, 0},
	} {
		if d := w.ping(sent+uint32(i)*15_000, time.Duration(i)*15*time.Second+c.transit); d != c.want {
			t.Errorf("ping %d: a stall of %v, want %v", i, d, c.want)
		}
	}
}

func TestStallIsThePlayersOwn(t *testing.T) {
	always := func(uint32) bool { return true }
	gap := func(tick uint32) bool { return tick < 100 || tick >= 130 }
	if d := longestStall(always, gap); d < 470*time.Millisecond || d > 530*time.Millisecond {
		t.Errorf("a stall of 500 ms is measured as %v", d)
	}
	for name, d := range map[string]time.Duration{
		"a steady connection":         longestStall(always, always),
		"a match that sends nothing":  longestStall(gap, always),
		"a quiet match":               longestStall(func(tick uint32) bool { return tick%60 == 0 }, always),
		"a client that never answers": longestStall(always, func(uint32) bool { return false }),
	} {
		if d != 0 {
			t.Errorf("%s has a stall of %v", name, d)
		}
	}
}
