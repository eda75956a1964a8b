package predict

import "testing"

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
