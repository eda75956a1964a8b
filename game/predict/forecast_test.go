package predict

import (
	"maps"
	"slices"
	"testing"
)

func TestAPressOfOneFrameIsPredictedOnce(t *testing.T) {
	r := newRig(t, "")
	r.at(101).state(100, bodyAt(0))
	r.frame.Held.Buttons = fire
	r.send(102, 0, fire)
	r.at(102.1).draw()
	r.equal(len(r.overrode), 2)

	r = newRig(t, `{"prediction":{"inputDelay":300}}`) // and with fewer frames than ticks
	r.frame.Trip = 6
	r.at(104).state(100, bodyAt(0))
	r.send(102, 0, fire)
	r.send(105, 0, 0)
	r.at(105.1).draw()
	r.equal(len(r.overrode), 2)
}

func TestASampleThatWasSentEarlyCountsBeforeItsTick(t *testing.T) {
	r := newRig(t, "")
	r.at(101).state(100, bodyAt(0))
	r.send(102, 0, fire) // and the button is up again
	r.at(101.9).draw()
	r.equal(len(r.overrode), 2)
}

func TestALatePressKeepsItsRow(t *testing.T) {
	r := newRig(t, "")
	r.at(101.5).state(100, bodyAt(0))
	r.frame.Held.Buttons = fire
	r.draw()
	want := slices.Sorted(maps.Keys(r.overrode))
	r.frame.Held.Buttons = 0
	r.send(103, 0, fire) // a tick later than expected
	r.sent = nil         // and the server does not answer it
	for tick := uint32(101); tick < 105; tick++ {
		r.at(float64(tick+3)).state(tick, bodyAt(0))
		r.draw()
		r.equal(slices.Sorted(maps.Keys(r.overrode)), want)
	}
	r.equal(len(want), 2)
}

func TestARemovedRowStaysHiddenWhenTheRoundEnds(t *testing.T) {
	r := newRig(t, "")
	r.at(102).state(100, bodyAt(0), shellAt(9, 0))
	r.draw()
	r.phase = running + 1
	r.at(103).state(101, bodyAt(0))
	r.draw()
	r.equal(r.overrode[9].Mode, Hide)
}
