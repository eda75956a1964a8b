package netcode

import (
	"time"

	"github.com/overtime-server/overtime/netcode/internal/pace"
)

const (
	ackTicks   = 2                      // by which a client's newest tick grows before it is acknowledged
	leastStall = 100 * time.Millisecond // less is jitter, or a slow drawn frame
)

// stallWatch notices that a client's acknowledgements stand still, whichever direction of its connection is held up.
// It counts the state frames that leave meanwhile, not the time: a slow node, a slow game, a standby that holds frames
// back and a quiet match all send fewer, and so are not taken for the player's stall. Pure.
type stallWatch struct {
	seen   uint32        // the last acknowledged tick
	sent   uint32        // the last tick that was sent
	frames uint32        // since an acknowledgement became due
	trip   time.Duration // of the last ping before that
}

// frame is called for each state frame that leaves the match; sent says whether this client gets it. It returns how
// long the current stall has lasted, or 0. A client that has never acknowledged anything has none.
func (w *stallWatch) frame(l *pace.Lag, sent bool) time.Duration {
	if l.Trip != 0 && w.frames <= ackTicks {
		w.trip = l.Trip
	}
	switch {
	case l.Seen != w.seen:
		w.seen, w.frames = l.Seen, 0
	case w.seen != 0 && w.sent >= w.seen+ackTicks:
		w.frames++
	}
	if sent {
		w.sent = l.Tick
	}
	// After a pause in the frames, the first acknowledgement takes a round trip.
	d := time.Duration(w.frames*l.Every) * time.Second / time.Duration(l.Hz)
	if w.frames <= ackTicks || d < w.trip+leastStall {
		return 0
	}
	return d
}

// transitWatch notices that a client's ping was held up on its way. A quiet match sends too few frames for a stallWatch,
// but a client pings when the answer to its input or command is late. Pure.
type transitWatch struct {
	known   bool
	transit uint32 // of the last ping in milliseconds, plus the unknown difference between the two clocks
}

// ping takes the client's clock in milliseconds, and returns how much longer the ping took than the one before, or 0 if
// that is no stall.
func (w *transitWatch) ping(sent uint32, arrived time.Duration) time.Duration {
	before := *w
	w.known, w.transit = true, uint32(arrived.Milliseconds())-sent
	d := time.Duration(int32(w.transit-before.transit)) * time.Millisecond
	if !before.known || d < leastStall || d > silenceLimit { // more is a jump of the client's clock
		return 0
	}
	return d
}
