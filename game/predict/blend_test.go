package predict

import (
	"math"
	"math/rand/v2"
	"testing"
)

// drive draws another player's body twice a tick from tick 10 on, four ticks after the newest state, and returns a
// field of it by twice the tick.
func drive(t *testing.T, field int, at func(tick int32) fields) map[int]float64 {
	r, drawn := newRig(t, ""), map[int]float64{}
	for i := 10; i < 200; i++ {
		r.at(float64(i) / 2)
		if i%2 == 0 {
			b := row(body, 2, at(int32(i/2-4)))
			b.Moved = b.Values[fieldSpeed:fieldOwner]
			r.state(uint32(i/2-4), b)
		}
		if i < 20 {
			continue
		}
		r.draw()
		past := at(int32(i/2 - 6))
		drawn[i] = float64(past[field] + past[field+fieldSpeed]*int32(i%2)/2)
		if o, ok := r.overrode[2]; ok {
			drawn[i] = o.Values[field]
		}
	}
	return drawn
}

func TestBlendingNeitherJumpsNorMovesBackwards(t *testing.T) {
	const never = 101
	flicker := rand.New(rand.NewPCG(1, 2)).Perm(100)
	for _, c := range []struct {
		lag     func(tick int32) int32
		settled map[int]float64 // weights by tick
	}{
		{func(tick int32) int32 { return [...]int32{never, 0, 0, never, never}[tick/20] },
			map[int]float64{19: 0, 40: 1, 80: 0}},
		{func(tick int32) int32 { return tick / 50 * 75 }, map[int]float64{10: 0, 30: 1, 70: 0.25}},
		{func(tick int32) int32 { return [...]int32{never, 100, 90, 30, 0}[flicker[tick]%5] }, nil},
	} {
		drawn := drive(t, fieldX, func(tick int32) fields {
			return fields{100 * tick, fieldSpeed: 100, fieldOwner: theirs + c.lag(tick)/never, fieldLag: c.lag(tick)}
		})
		for i := 21; i < 200; i++ {
			if step := drawn[i] - drawn[i-1]; step < 16 || step > 84 {
				t.Fatalf("frame %d moves by %v", i, step)
			}
		}
		for tick, weight := range c.settled {
			if want := 100 * (float64(tick) - 6*(1-weight)); drawn[2*tick] != want {
				t.Errorf("tick %d is drawn at %v, want %v", tick, drawn[2*tick], want)
			}
		}
	}
}

func TestBlendingDoesNotSlideAlongATeleport(t *testing.T) {
	for i, x := range drive(t, fieldX, func(tick int32) fields { return fields{tick / 50 * 2000, fieldLag: 50} }) {
		if x != 0 && x != 2000 {
			t.Fatalf("frame %d is drawn at %v", i, x)
		}
	}
}

func TestABlendedAngleDoesNotJumpWhenItIsHalfATurnAhead(t *testing.T) {
	drawn := drive(t, fieldAngle, func(tick int32) fields {
		return fields{fieldAngle: (300*tick + tick*(tick-1)/2) & 4095, fieldSpin: 300 + tick, fieldLag: 50}
	})
	for i := 21; i < 200; i++ {
		if step := math.Remainder(drawn[i]-drawn[i-1], 4096); step < 140 || step > 210 {
			t.Fatalf("frame %d turns by %v", i, step)
		}
	}
}

func TestABlendedRowStaysWhenItIsConfirmed(t *testing.T) {
	r, gun := newRig(t, ""), row(body, 1, fields{fieldLag: 30})
	r.send(101, 0, fire)
	r.at(102).state(100, gun)
	r.expect(places{1: 0, madeID(101, 0): 10})
	r.state(101, gun, row(shell, 5, fields{fieldSpeed: 10, fieldLag: 70}))
	r.expect(places{1: 0, 5: 10})
}

func TestRowsReturnGraduallyWhenARoundEnds(t *testing.T) {
	r := newRig(t, "")
	r.state(90, shellAt(9, 1000))
	r.state(100, shellAt(9, 1000))
	r.at(104).expect(places{9: 1040})
	r.phase = 2
	r.state(101, shellAt(9, 1000))
	r.at(106.25).expect(places{9: 1030})
	r.at(108.5).expect(places{9: 1020})
	r.at(113).expect(places{})
	r.phase = running
	r.equal(r.state(109, shellAt(9, 1000)).Corrections, 0)
	r.expect(places{9: 1040})
}
