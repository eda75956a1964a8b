package lobby

import (
	"math"
	"math/bits"
	"slices"
	"time"
)

// An estimate needs a line that has moved steadily: in each third of the last shortPace samples, or else of the last
// longPace, at rates that differ by at most a factor of paceSpread.
const (
	longPace   = 300
	shortPace  = 60
	minPace    = 9
	paceSpread = 2.5
)

// pace measures how fast the line of one region moves.
type pace struct {
	samples []paceSample // about one a second, the oldest first
	next    paceSample

	serving float64 // players a second; 0: unsteady

	// Those who give up are mostly near the head, so they count by the bit length of their position.
	left    [bits.UintSize]float64 // players, since the last sample
	leaving [bits.UintSize]float64 // players a second, over about leavingOver
	usual   float64                // their sum over three times as long
}

const leavingOver = 10 * time.Second

type paceSample struct{ served, seconds float64 }

func (p *pace) depart(position, players int, served bool) {
	if served {
		p.next.served += float64(players)
	} else {
		p.left[bits.Len(uint(position))] += float64(players)
	}
}

// sample ends a period.
func (p *pace) sample(d time.Duration) {
	mean := func(rate, count float64, over time.Duration) float64 {
		over = min(over, time.Duration(len(p.samples))*time.Second)
		return (rate*over.Seconds() + count) / (over + d).Seconds()
	}
	var left, leaving float64
	for i := range p.left {
		p.leaving[i] = mean(p.leaving[i], p.left[i], leavingOver)
		left, leaving = left+p.left[i], leaving+p.leaving[i]
	}
	p.usual = mean(p.usual, left, 3*leavingOver)
	clear(p.left[:])
	p.next.seconds = d.Seconds()
	p.samples, p.next = append(p.samples[max(0, len(p.samples)+1-longPace):], p.next), paceSample{}
	p.serving = steadyRate(p.samples[max(0, len(p.samples)-shortPace):])
	if p.serving == 0 {
		p.serving = steadyRate(p.samples)
	}
	if p.serving+leaving > 1.5*(p.serving+p.usual) { // more and more give up
		p.serving = 0
	}
}

func steadyRate(samples []paceSample) float64 {
	var sum paceSample
	var pause, longest int // samples without service: since the last one, and between two
	thirds := make([]float64, 3)
	for i, s := range samples {
		thirds[3*i/len(samples)] += s.served
		sum = paceSample{sum.served + s.served, sum.seconds + s.seconds}
		pause++
		if s.served > 0 {
			pause, longest = 0, max(longest, pause)
		}
	}
	stopped := sum.served == 0 || pause > max(2*longest, minPace)
	if len(samples) < minPace || stopped || slices.Max(thirds) > paceSpread*slices.Min(thirds) {
		return 0
	}
	return sum.served / sum.seconds
}

// applies reports whether the pace holds for somebody who has not advanced for some time. Those whom it counts may all
// be behind them, and take free seats.
func (p *pace) applies(still time.Duration) bool {
	return still < 5*time.Second || still.Seconds()*p.serving < 10
}

// estimate returns the time until a position is served, or 0.
func (p *pace) estimate(position int) time.Duration {
	if p.serving == 0 || position == 0 {
		return 0
	}
	seconds, speed := 0.0, p.serving // a player advances for each one ahead who is served or gives up
	for i, first := 1, 1; first <= position; i, first = i+1, 2*first {
		seconds += float64(min(first, position-first+1)) / (speed + p.leaving[i]/2)
		speed += p.leaving[i]
	}
	return time.Duration(math.Ceil(seconds)) * time.Second
}
