package conformance

import (
	"fmt"
	"math"
	"slices"
)

// shotScenarios check input at rates of ticks and of drawn frames that do not fit each other.
var shotScenarios = []Scenario{shotsAt(10, 240), shotsAt(30, 60), shotsAt(60, 144), shotsAt(128, 30)}

const (
	wantShots = 10
	aimRange  = 30000 // a driver's aim is the runner's x modulo this
)

func shotsAt(hz, fps int) Scenario {
	return Scenario{
		Name:  fmt.Sprintf("shots-%d-%d", hz, fps),
		About: fmt.Sprintf("sends each press once, with its aim and picture, at %d Hz and %d fps (optional)", hz, fps),
		run:   func(t *trial) { shots(t, hz, fps) }, timed: true,
	}
}

// shots has the driver follow the runner with its aim, and press a button for single frames.
func shots(t *trial, hz, fps int) {
	s := t.script()
	t.locked(func() { s.hz = hz })
	d := t.start(task{URL: s.home.url, Token: playerToken, Feature: "shots", FPS: fps})
	p := s.home.accept("the client did not connect and send a hello")
	p.welcome()
	p.stream()
	t.await("the client sends no samples", func() bool { return len(p.samples) > min(hz, fps) })
	for i := range wantShots {
		p.say("shoot")
		d.await("shot", i, "the driver did not shoot")
		var until uint32
		t.locked(func() { until = p.tick + uint32(3+hz/8) })
		t.await("the client sends no samples", func() bool { return p.samples[len(p.samples)-1].at >= until })
	}
	t.locked(func() {
		fired := slices.DeleteFunc(slices.Clone(p.samples), func(x arrivedSample) bool { return x.Buttons == 0 })
		if len(fired) != wantShots {
			t.fail("%d samples have the button, which was down in %d single frames", len(fired), wantShots)
		}
		missed, worst := 0, 0.0
		for i, x := range fired {
			if aim := d.events["shot"][i].Value; aim != float64(x.Axes[0]) {
				t.fail("a shot was aimed at %v, but its sample has the aim %d of another frame", aim, x.Axes[0])
			}
			seen := (float64(x.Shown) + float64(x.Frac)/256) * float64(runnerX(1))
			if off := math.Abs(math.Remainder(seen-float64(x.Axes[0]), aimRange)); off > 0.6 { // aim is rounded
				missed, worst = missed+1, max(worst, off/float64(runnerX(1)))
			}
		}
		if missed > 2 { // a client that is held up may skip a frame
			t.fail("%d of %d shots name another moment than was drawn, by up to %.2f ticks", missed, wantShots, worst)
		}
	})
}
