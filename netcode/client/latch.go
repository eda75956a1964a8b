package client

import (
	"time"

	"github.com/overtime-server/overtime/game"
)

const (
	maxPresses   = 2                     // of one button that wait for a sample; a further one joins the last
	longestFrame = 60 * time.Millisecond // of a game loop that runs; every server repeats a sample for longer
)

// inputLatch makes each button press count once, even if it begins and ends between two samples. The sample that has
// the press also has the axes and the picture of that frame, so that a shot goes where it was aimed. Pure.
type inputLatch struct {
	current game.Input
	at      time.Duration // when it was observed
	presses []game.Input  // oldest first, with the buttons that went down
	sampled uint16        // the buttons of the last sample
	spent   bool          // a sample has had a press since current was observed
}

// observe notes the input of a frame.
func (l *inputLatch) observe(in game.Input, now time.Duration) {
	pressed := in.Buttons &^ l.current.Buttons
	l.current, l.at, l.spent = in, now, false
	if pressed == 0 {
		return
	}
	if n := len(l.presses); n == maxPresses || n > 0 && l.presses[n-1].Buttons&pressed == 0 {
		pressed, l.presses = pressed|l.presses[n-1].Buttons, l.presses[:n-1]
	}
	in.Buttons = pressed
	l.presses = append(l.presses, in)
}

// peek returns what a sample made now would have. A button that was released and pressed again is up for one sample.
func (l *inputLatch) peek() game.Input {
	in, held, due := l.current, l.current.Buttons, uint16(0)
	for i, press := range l.presses {
		if held &^= press.Buttons; i == 0 && press.Buttons&^l.sampled != 0 {
			in, due = press, press.Buttons&^l.sampled
		}
	}
	in.Buttons = held | due
	return in
}

// take returns the next sample. There is none if it would have the press of one frame a second time: the server then
// repeats the last sample, and tells the game that it is a repetition.
func (l *inputLatch) take(now time.Duration) (in game.Input, ok bool) {
	if in = l.peek(); l.spent && in.Buttons == l.sampled && now-l.at < longestFrame {
		return in, false
	}
	l.spent, l.sampled = in.Buttons&^l.sampled != 0, in.Buttons
	if len(l.presses) > 0 {
		if l.presses[0].Buttons &^= in.Buttons; l.presses[0].Buttons == 0 {
			l.presses = l.presses[1:]
		}
	}
	return in, true
}
