package screen

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// program models a client with a perfect aim. Its screen runs like that of the C# and GDScript clients, which may jump.
// The tests of package netcode play with the Go client, whose screen runs like the browser's.
type program struct {
	hz, every, fps float64
	timer          bool    // it samples by a timer, as browsers do; otherwise in drawn frames
	loss           float64 // of packets; each holds its direction up for 160 ms
	hiccups        bool    // it stands still for half a second now and then
	released       bool    // it extrapolates three state frames at any rate, as up to v0.6.0
}

// wire is one direction of a connection with a round trip of 100 ms. Times are seconds.
type wire struct {
	rng        *rand.Rand
	loss, free float64
}

func (w *wire) arrival(sent float64) float64 {
	at := sent + 0.048 + 0.004*w.rng.Float64()
	if w.rng.Float64() < w.loss {
		at += 0.16
	}
	w.free = max(w.free, at)
	return w.free
}

// timeline is the moment on the program's screen, in ticks.
type timeline struct {
	program
	transits   []float64
	newest     uint32
	offset, at float64
}

func (l *timeline) arrived(tick uint32, now float64) {
	l.newest = tick
	l.transits = append(l.transits[max(0, len(l.transits)-63):], now*l.hz-float64(tick))
	fastest := slices.Min(l.transits)
	l.offset = -fastest - min(max(l.every+slices.Max(l.transits)-fastest, 1.8*l.every), 8*l.scale())
}

// scale is the ticks of a state frame, or of 25 ms if that is more.
func (l *timeline) scale() float64 { return max(l.every, l.hz/40) }

func (l *timeline) draw(now, step float64) float64 {
	target := now*l.hz + l.offset
	switch off := target - l.at - step*l.hz; {
	case off > 5*l.scale():
		l.at = target
	case off > 2*l.scale():
		l.at += 1.25 * step * l.hz
	default:
		l.at += (1 + within(0.05*off/l.every, 0.04)) * step * l.hz
	}
	frames := max(3, math.Floor(l.hz/l.every/10))
	if l.released {
		frames = 3
	}
	return min(l.at, float64(l.newest)+frames*l.every)
}

// play returns the share of shots that miss the runner's head, and of samples that count as corrected.
func (p program) play(seconds float64) (missed, corrected float64) {
	const start = 100.0
	rng := rand.New(rand.NewPCG(1, 1))
	down, up := wire{rng: rng, loss: p.loss}, wire{rng: rng, loss: p.loss}
	clock, line := New(int(p.hz), int(p.every)), timeline{program: p}
	frame := uint32((start - 1) * p.hz / p.every)
	frame *= uint32(p.every)
	frameAt := down.arrival(float64(frame) / p.hz)
	var drawn, drawnAt, pressed, shots, samples, nextShot float64
	var sampled uint32
	sample := func(now float64) {
		tick := uint32((now+0.06)*p.hz) + 1
		if tick <= sampled || line.at == 0 {
			return
		}
		s, at := Sample{Tick: tick, Ack: line.newest}, drawn
		if sampled = tick; pressed != 0 {
			s.Buttons, at, pressed = 1, pressed, 0
		}
		frames, part := math.Modf(at / p.every)
		s.Seen, s.Frac = uint32(frames*p.every), uint8(part*256)
		seen, frac, far := clock.Judge(s, uint32(up.arrival(now)*p.hz))
		if samples++; far {
			corrected++
		}
		if shots += float64(s.Buttons); s.Buttons != 0 &&
			math.Abs(float64(seen)+float64(frac)*p.every/256-at)/p.hz*runnerSpeed > headRadius {
			missed++
		}
	}
	for now, nextFrame := start-0.9, start; now < start+seconds; now += 0.001 {
		if p.hiccups && now > start && rng.Float64() < 0.001/20 {
			now += 0.5
			nextShot = now + 1.1/p.fps // one at the frame from before would be too old for any server
			pressed = 0
		}
		for ; frameAt <= now; frameAt = down.arrival(float64(frame) / p.hz) {
			if !p.timer && now < nextFrame && now > start {
				break
			}
			line.arrived(frame, frameAt)
			frame += uint32(p.every)
		}
		if now >= max(nextShot, start+1) && (p.timer || now >= nextFrame) {
			pressed, nextShot = drawn, now+3/min(p.hz, p.fps)+0.2*rng.Float64()
		}
		if p.timer || now >= nextFrame {
			sample(now)
		}
		if now >= nextFrame {
			drawn, drawnAt = line.draw(now, now-max(drawnAt, start)), now
			nextFrame = now + (0.95+0.1*rng.Float64())/p.fps
		}
	}
	return missed / shots, corrected / samples
}

// A shot at a frozen picture is judged there, wherever the client's release ends its extrapolation.
func TestFrozenScreensAreAccepted(t *testing.T) {
	for _, c := range []struct{ hz, frames uint32 }{{30, 3}, {60, 3}, {60, 6}, {128, 3}, {128, 12}} {
		const newest = 2000
		clock := New(int(c.hz), 1)
		for now := uint32(1000); now < newest+c.hz/2; now++ {
			s := honest(now)
			s.Ack = min(s.Ack, newest)
			s = claiming(s, min(moment(s), float64(newest+c.frames)))
			if seen, frac, _ := clock.Judge(s, now); seen != s.Seen || frac != s.Frac {
				t.Errorf("%+v: a claim of %v is judged at %v", c, moment(s), moment(Sample{Seen: seen, Frac: frac}))
				break
			}
		}
	}
}

// Simulated clients aim perfectly at the runner, and each sample counts as a shot. With -v, this logs how many the
// clock makes miss; docs/logic/prediction.md states the bounds. TestHonestAimHits of package netcode does the same
// with the real Go client.
func TestHonestProgramsHit(t *testing.T) {
	for _, rate := range [][2]float64{{5, 1}, {20, 1}, {30, 1}, {60, 1}, {60, 3}, {128, 1}, {128, 2}} {
		for _, fps := range []float64{30, 60, 240} {
			for _, p := range []program{
				{}, {timer: true}, {hiccups: true}, {timer: true, hiccups: true},
				{loss: 0.02}, {timer: true, loss: 0.02},
				{loss: 0.02, released: true}, {timer: true, loss: 0.02, released: true},
			} {
				p.hz, p.every, p.fps = rate[0], rate[1], fps
				mostMissed, mostCorrected := 0.01, 0.001
				if p.hiccups || p.loss > 0 {
					mostCorrected = 0.025
				}
				if p.loss > 0 { // this screen jumps ahead after a second without loss, and the clock never jumps
					mostMissed = 0.02
				}
				missed, corrected := p.play(max(300, 7500/p.hz)) // for enough shots
				t.Logf("%+v: %.1f%% missed, %.1f%% corrected", p, 100*missed, 100*corrected)
				if missed > mostMissed || corrected > mostCorrected {
					t.Errorf("%+v: %.1f%% of shots missed, %.1f%% of samples corrected", p, 100*missed, 100*corrected)
				}
			}
		}
	}
}
