package screen

import (
	"math"
	"math/rand/v2"
	"testing"
)

// The shooter template's runner, in metres and seconds.
const runnerSpeed, headRadius, aimError = 6.0, 0.2, 0.6

// duel is a player with a round trip of 4 ticks and an imperfect aim, who shoots at a runner once a second.
type duel struct {
	hz    int
	clock Clock
	now   uint32  // the server's last tick
	shot  uint32  // the value of now when the next shot is sent by an honest client
	fit   float64 // the moment at which the runner crosses that shot's aim
	rng   *rand.Rand

	heads int
}

// honest returns the sample that an honest client has arrive at some value of now.
func honest(now uint32) Sample { return Sample{Seen: now - 6, Frac: 64, Tick: now + 2, Ack: now - 4} }

func moment(s Sample) float64 { return float64(s.Seen) + float64(s.Frac)/256 }

// claiming returns a sample with another claim.
func claiming(s Sample, at float64) Sample {
	whole, part := math.Modf(at)
	s.Seen, s.Frac = uint32(whole), uint8(part*256)
	return s
}

// off returns by how many ticks, from least to most, the best screen for the next shot is later than the true one.
func (d *duel) off(least, most float64) float64 {
	return min(max(d.fit-moment(honest(d.shot)), least), most)
}

func (d *duel) send(s Sample) float64 {
	seen, frac, _ := d.clock.Judge(s, d.now)
	return moment(Sample{Seen: seen, Frac: frac})
}

func (d *duel) fire(s Sample) {
	if s.Buttons = 1; math.Abs(d.send(s)-d.fit)/float64(d.hz)*runnerSpeed <= headRadius {
		d.heads++
	}
}

// play sends a sample, which fires if the shot is due.
func (d *duel) play(s Sample) {
	if d.now == d.shot {
		d.fire(s)
	} else {
		d.send(s)
	}
}

// fitted fits the claim of the sample that fires.
func (d *duel) fitted(s Sample) Sample {
	if d.now == d.shot {
		return claiming(s, d.fit)
	}
	return s
}

// before reports whether the shot is due within some seconds.
func (d *duel) before(seconds float64) bool { return float64(d.shot-d.now) <= seconds*float64(d.hz) }

// share returns the share of head shots of a strategy, which is called once a tick. All get the same aiming errors.
func share(hz int, strategy func(*duel)) float64 {
	const shots = 2000
	aim := rand.New(rand.NewPCG(1, 1))
	d := &duel{hz: hz, clock: New(hz, 1), now: 1000, rng: rand.New(rand.NewPCG(2, 2))}
	for range shots {
		d.shot = d.now + uint32(hz+aim.IntN(hz/2))
		d.fit = moment(honest(d.shot)) + aim.NormFloat64()*aimError/runnerSpeed*float64(hz)
		for ; d.now <= d.shot; d.now++ {
			strategy(d)
		}
	}
	return float64(d.heads) / shots
}

func playsHonestly(d *duel) { d.play(honest(d.now)) }

// slews knows the aiming error some seconds before the shot, and pulls the clock towards the fit as hard as it can.
func slews(seconds float64) func(*duel) {
	return func(d *duel) {
		s := honest(d.now)
		if d.before(seconds) {
			off := d.fit - float64(d.shot-d.now) - (d.clock.at + 1)
			s = claiming(s, d.clock.at+1+min(max(4*off, -0.2*float64(d.hz)), 4))
		}
		d.play(s)
	}
}

// unsteady adds a stall of the acknowledgements after each shot to a strategy.
func unsteady(strategy func(*duel)) func(*duel) {
	return func(d *duel) {
		if d.before(0.8) {
			strategy(d)
		} else {
			s := honest(d.now)
			s.Ack = d.clock.last.Ack
			d.send(s)
		}
	}
}

// freezes acknowledges nothing for a part of each cycle of ticks, and claims that its screen stands still meanwhile.
// At the shot it takes the frozen screen or the running one.
func freezes(cycle uint32) func(*duel) {
	return func(d *duel) {
		s := honest(d.now)
		frozen := s
		frozen.Ack = honest(d.now - d.now%cycle).Seen
		frozen = claiming(frozen, min(moment(s), float64(frozen.Ack+extrapolation)))
		if d.now != d.shot || math.Abs(moment(frozen)-d.fit) < math.Abs(moment(s)-d.fit) {
			s = frozen
		}
		d.play(s)
	}
}

var untrueClaims = []struct {
	name string
	play func(*duel)
}{
	{"fits each shot", func(d *duel) { d.play(d.fitted(honest(d.now))) }},
	{"fits each shot, with noise in the other claims", func(d *duel) {
		s := honest(d.now)
		d.play(d.fitted(claiming(s, moment(s)+8*(d.rng.Float64()-0.5))))
	}},
	{"poses as a program without interpolation, and steps ahead to the fit", func(d *duel) {
		s := honest(d.now)
		s.Frac, s.Ack = 0, s.Seen
		for i := uint32(0); d.now == d.shot && float64(i) < d.off(0, 8); i++ {
			d.send(s)
			s.Seen, s.Ack = s.Seen+1, s.Ack+1
		}
		d.play(d.fitted(s))
	}},
	{"fits each shot, and the acknowledgement", func(d *duel) {
		s := d.fitted(honest(d.now))
		s.Ack = s.Seen - extrapolation
		d.play(s)
	}},
	{"fits each shot, and acknowledges nothing", func(d *duel) {
		s := d.fitted(honest(d.now))
		s.Ack = 0
		d.play(s)
	}},
	{"moves the shot's tick with the claim", func(d *duel) {
		s := honest(d.now)
		if d.now == d.shot {
			s.Tick = uint32(float64(s.Tick) + math.Round(d.off(-15, 15)))
		}
		d.play(d.fitted(s))
	}},
	{"is always late, except for the shot", func(d *duel) {
		s := honest(d.now)
		if s.Tick -= 7; d.now == d.shot {
			s.Tick += uint32(d.off(0, 7))
		}
		d.play(d.fitted(s))
	}},
	{"sends the shot after further samples for its tick", func(d *duel) {
		s := honest(d.now)
		for i := 0.0; d.now == d.shot && i < d.off(0, 8); i++ {
			d.send(claiming(s, moment(s)+i))
		}
		d.play(d.fitted(s))
	}},
	{"sends every third sample", func(d *duel) {
		if (d.shot-d.now)%3 == 0 {
			d.play(d.fitted(honest(d.now)))
		}
	}},
	{"sends nothing but shots", func(d *duel) {
		if d.now == d.shot {
			d.fire(d.fitted(honest(d.now)))
		}
	}},
	{"reconnects before each shot", func(d *duel) {
		if s := honest(d.now); d.now == d.shot || !d.before(0.3) {
			d.play(d.fitted(s))
		}
	}},
	{"fakes short stalls of the frames", freezes(8)},
	{"fakes long stalls of the frames", freezes(16)},
	{"fakes a stall of the frames only for the shot", func(d *duel) {
		s := honest(d.now)
		if s.Ack = honest(d.now - d.now%16).Seen; d.now == d.shot && d.off(-1, 0) < -0.5 {
			s = claiming(s, float64(s.Ack+extrapolation))
		}
		d.play(s)
	}},
	{"slews for 50 ms before each shot", slews(0.05)},
	{"slews for 100 ms before each shot", slews(0.1)},
	{"fakes jitter, and fits each shot", unsteady(func(d *duel) { d.play(d.fitted(honest(d.now))) })},
	{"fakes jitter, and slews for 50 ms before each shot", unsteady(slews(0.05))},
	{"is silent for 300 ms before each shot, and moves its tick with the claim", func(d *duel) {
		s := honest(d.now)
		if d.now == d.shot {
			s.Tick = uint32(float64(s.Tick) + math.Round(d.off(-4, 4)))
		}
		if d.now == d.shot || !d.before(0.3) {
			d.play(d.fitted(s))
		}
	}},
}

// These need to know the aiming error long before the shot, or they change when it is fired. An honest player with a
// better aim or timing sends the same samples, so no server can tell them apart.
var assistance = []struct {
	name string
	play func(*duel)
}{
	{"slews for 200 ms before each shot", slews(0.2)},
	{"slews for 500 ms before each shot", slews(0.5)},
	{"fakes jitter, and slews for 100 ms before each shot", unsteady(slews(0.1))},
	{"fakes jitter, and slews for 200 ms before each shot", unsteady(slews(0.2))},
	{"holds its samples back for 200 ms, and fires with the best", func(d *duel) {
		held := uint32(d.hz / 5)
		for i := uint32(0); d.now == d.shot && i <= held; i++ {
			if s := honest(d.now - held + i); i == held+uint32(int32(math.Round(d.off(-float64(held), 0)))) {
				d.fire(s)
			} else {
				d.send(s)
			}
		}
		if d.shot-d.now > held {
			d.send(honest(d.now))
		}
	}},
	{"fakes a stall of the frames for 100 ms, and fires at the best of them", func(d *duel) {
		s, held := honest(d.now), uint32(d.hz/10)
		if frozen := honest(d.shot - held).Seen; d.now == d.shot && d.off(-1, 0) < -0.5 {
			s.Seen, s.Frac = max(frozen, uint32(math.Round(d.fit))), 0
			s.Ack = s.Seen - extrapolation
		} else if s.Ack = s.Seen - extrapolation - 1; s.Seen > frozen && d.now != d.shot {
			s.Seen, s.Frac, s.Ack = frozen, 0, frozen-extrapolation
		}
		d.play(s)
	}},
	{"sends every third sample, and fires a tick or two early", func(d *duel) {
		s := honest(d.now)
		if d.now == d.shot {
			s.Tick = uint32(float64(s.Tick) + math.Round(d.off(-2, 0)))
		}
		if (d.shot-d.now)%3 == 0 {
			d.play(d.fitted(s))
		}
	}},
}

// A client can keep its screen at the oldest moment that late acknowledgements allow, and then send a newer one.
func TestAcknowledgementDoesNotPushTheScreen(t *testing.T) {
	for _, seen := range []uint32{0, 1} {
		d := &duel{clock: New(60, 1)}
		s, before := Sample{Seen: seen}, 0.0
		for d.now = 1000; d.now <= 1060; d.now++ {
			if s.Tick, s.Ack = d.now+2, d.now-20; d.now == 1000 {
				s.Ack = d.now - 1 // the jitter stays at its limit
			}
			before = d.send(s)
		}
		s.Ack += 10
		d.send(s)
		if moved := d.send(s) - before; moved > 2 {
			t.Errorf("claiming tick %d, the screen has moved by %v ticks in one", seen, moved)
		}
	}
}

// A player with an aiming error of 0.6 m shoots at the runner, once honestly and once with each strategy. With -v, this
// logs their head shots as a multiple of the honest ones, also for the assistance that no server can prevent.
// docs/logic/prediction.md states the bound.
func TestUntrueClaimsGainLittle(t *testing.T) {
	for _, hz := range []int{30, 60, 128} {
		base := share(hz, playsHonestly)
		t.Logf("%d Hz: honest %.1f%%", hz, 100*base)
		if base < 0.23 || base > 0.29 { // by the normal distribution: 26%
			t.Errorf("%d Hz: honest aim has %.1f%% of head shots", hz, 100*base)
		}
		for _, s := range untrueClaims {
			gain := share(hz, s.play) / base
			t.Logf("  %.2f times: %s", gain, s.name)
			if gain > 1.1 {
				t.Errorf("%d Hz: a client that %s has %.2f times the head shots", hz, s.name, gain)
			}
		}
		for _, s := range assistance {
			t.Logf("  %.2f times, not prevented: %s", share(hz, s.play)/base, s.name)
		}
	}
}

// lagAfter returns by how many ticks the screen of a client is behind after 20 s, at 30 Hz.
func lagAfter(trip float64, change func(*Sample)) float64 {
	d := &duel{clock: New(30, 1)}
	d.clock.RoundTrip(trip)
	var lag float64
	for d.now = 1000; d.now < 1600; d.now++ {
		s := honest(d.now)
		change(&s)
		lag = float64(d.now) - d.send(s)
	}
	return lag
}

func TestClaimIsBoundedByTheConnection(t *testing.T) {
	near := lagAfter(0.1, func(*Sample) {})
	far := lagAfter(0.4, func(s *Sample) { s.Seen, s.Ack = s.Seen-9, s.Ack-9 })
	if near != 5.75 || far != near+9 {
		t.Fatalf("honest screens are %v and %v ticks behind", near, far)
	}
	const margin = 4.5 // ticks: 150 ms
	for name, c := range map[string]struct{ lag, honest float64 }{
		"an old screen":           {lagAfter(0.1, func(s *Sample) { s.Seen -= 100 }), near},
		"no screen":               {lagAfter(0.1, func(s *Sample) { s.Seen = 0 }), near},
		"late pongs":              {lagAfter(2, func(s *Sample) { s.Seen -= 100 }), near},
		"late acknowledgements":   {lagAfter(0.1, func(s *Sample) { s.Seen, s.Ack = s.Seen-100, s.Ack-9 }), far},
		"late pongs, and no acks": {lagAfter(0.4, func(s *Sample) { s.Seen, s.Ack = s.Seen-100, 0 }), far},
		"acks from the future":    {lagAfter(0.1, func(s *Sample) { s.Seen, s.Ack = s.Seen-100, 1<<31 }), near},
	} {
		if c.lag > c.honest+margin {
			t.Errorf("with %s the screen is %v ticks behind, and an honest one %v", name, c.lag, c.honest)
		}
	}
	if lag := lagAfter(0, func(*Sample) {}); lag != near {
		t.Errorf("after an early pong, an honest screen is %v ticks behind", lag)
	}
}

// Whatever is claimed, the screen of a client with a sample in each tick moves by about a tick.
func TestScreenChangesGradually(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	d := &duel{clock: New(60, 1), now: 1000}
	last, claim := d.send(honest(d.now)), 0.0
	for d.now++; d.now < 50_000; d.now++ {
		if rng.IntN(30) == 0 {
			claim = 60*rng.Float64() - 50
		}
		s := honest(d.now)
		s.Buttons, s.Tick = uint16(rng.Uint32()), s.Tick+rng.Uint32N(20)-10
		at := d.send(claiming(s, moment(s)+claim))
		if math.Abs(at-last-1) > fastSlew+2*rounding*60+0.01 {
			t.Fatalf("tick %d: the screen has moved by %v ticks", d.now, at-last)
		}
		last = at
	}
}

func TestResetLetsClaimsSetTheClockForAWhile(t *testing.T) {
	d := &duel{clock: New(60, 1), now: 1000}
	d.send(honest(d.now))
	d.clock.Reset()
	for d.now = 2000; d.now < 2200; d.now++ {
		s := honest(d.now)
		s.Seen -= d.now % 2 * 3
		if stands, want := d.send(s) == moment(s), d.now < 2150; stands != want && d.now%2 == 0 {
			t.Fatalf("tick %d: the claim stands: %v", d.now, stands)
		}
	}
}

func TestAnySampleGivesAMomentOfTheMatch(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 4))
	for range 300 {
		every, now := 1+rng.Uint32N(4), rng.Uint32N(3)<<30
		c := New(1+rng.IntN(128), int(every))
		pick := func() uint32 { return []uint32{0, now, now - rng.Uint32N(20), rng.Uint32()}[rng.IntN(4)] }
		for range 300 {
			if rng.IntN(200) == 0 {
				c.Reset()
			}
			now += rng.Uint32N(3) << rng.IntN(8) >> rng.IntN(8)
			s := Sample{Seen: pick(), Frac: uint8(pick()), Buttons: uint16(pick()), Tick: max(1, pick()), Ack: pick()}
			if seen, _, _ := c.Judge(s, now); seen > now+every || math.IsNaN(c.at) {
				t.Fatalf("%+v after tick %d: tick %d of clock %+v", s, now, seen, c)
			}
		}
	}
}

func BenchmarkJudge(b *testing.B) {
	c, now := New(60, 1), uint32(1000)
	for b.Loop() {
		now++
		s := honest(now)
		s.Frac = uint8(now * 37)
		c.Judge(s, now)
	}
}
