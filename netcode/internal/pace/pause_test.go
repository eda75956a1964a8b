package pace

import (
	"testing"
	"time"
)

// The silence of a quiet match is no delay, even if the client acknowledges only every second frame. A client that
// stops acknowledging is still found out.
func TestPause(t *testing.T) {
	const trip, stops = 3, 1000 // ticks
	for _, gap := range []uint32{2, 9, 89} {
		var p Pace
		var seen, frames uint32
		acks := map[uint32]uint32{} // by tick of arrival
		for tick := uint32(1); ; tick++ {
			seen = max(seen, acks[tick])
			l := Lag{Tick: tick, Every: 1, Hz: 30, Seen: seen}
			if tick%150 == 5 {
				l.Trip = trip * time.Second / 30
			}
			if active := tick%300 < 30; !active && tick%gap != 0 && p.Steady() {
				p.Pause(l, tick)
				continue
			}
			if p.Next(l, tick) != Send {
				if tick < stops {
					t.Errorf("gap %d: frame %d was not sent", gap, tick)
				}
				break
			}
			if frames++; frames%2 == 0 && tick < stops {
				acks[tick+trip] = tick
			}
			if tick > stops+4*gap+10 {
				t.Fatalf("gap %d: frame %d was sent, and %d is the last one acknowledged", gap, tick, seen)
			}
		}
	}
}
