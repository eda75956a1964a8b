package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// Link is a player's connection as the edge knows it; the loop compares links and hands them back, nothing more.
type Link any

// Sink receives what a match produces. All methods are called by the match's goroutine and must not block. Frame and
// Gather may call Match.EndStage.
type Sink interface {
	// Joined says that a link now carries a player. Frames for it begin with the next call of Frame.
	Joined(l Link, s Seat)
	// Refused says that a link was not let in. The loop forgets it.
	Refused(l Link, why Refusal)
	// Gone says that a link carries nobody any more. The loop forgets it.
	Gone(l Link, why Departure, text string)
	// Frame is called after every tick in which there is something to send: always when f.State.
	Frame(f *Frame)
	// Over is the last call: the match has ended or failed, and every link is forgotten.
	Over(why Outcome, text string)
}

// Gatherer is a Sink that reads from its links when a tick is about to take in what they have left: what is handed in during the call
// counts for that tick. Gather is called by the match's goroutine at the begin of every tick and must not block. Between ticks, while the
// match is frozen or waits, it is not called.
type Gatherer interface {
	Gather()
}

// Seat is what a link has got.
type Seat struct {
	Player     game.Player
	ID         string
	Generation uint32 // of the resume token to issue
	Sample     uint32 // last sample answered
	Command    uint32 // last command applied
	Message    uint32 // last reliable message that the player is known to have processed
	Tick       uint32

	// Rows is set only for Ender.Removed, with messages or Over: the state after Tick, sorted. It is valid during the
	// call.
	Rows *game.Rows
	// To is set only for Ender.Removed, if the player has been transferred.
	To Onward
	// Evicted is set only for Ender.Removed, if the player has entered another match with their save.
	Evicted bool
	// Over is set only for Ender.Removed, if the match has ended, and goes on only for the purchases of others.
	Over bool
}

// Refusal says why a link was not let in.
type Refusal uint8

// Reasons to refuse a link.
const (
	RefusedFull        Refusal = iota + 1 // no seat left
	RefusedResumeToken                    // the token was used or its seat is gone
	RefusedOver                           // the match is over
	RefusedMoved                          // the match has left this node while the link waited: it goes on elsewhere
	RefusedRemoved                        // the player was removed from the match
	RefusedLocked                         // the rules let nobody new in
	RefusedFailed                         // the match is a world whose game logic has failed
	RefusedSeatTaken                      // a queue has given the player's seat to a replacement
)

// Departure says why a link carries nobody any more.
type Departure uint8

// Reasons for a departure.
const (
	GoneReplaced Departure = iota + 1 // a newer connection of the same player
	GoneLeft                          // the player gave up the seat
	GoneRemoved                       // by the game or an operator
	GoneSequence                      // a sequence number out of bounds
	GoneFailed                        // the match is a world whose game logic has failed
	GoneOver                          // see Seat.Over
)

// Outcome says how a match ended.
type Outcome uint8

// Outcomes of a match.
const (
	OverFinished Outcome = iota + 1 // its last round has a result, or it was deleted
	OverEmpty                       // nobody was there
	OverFailed                      // the game panicked, whatever event it was spared
	OverShutdown                    // the node stops
	OverMoved                       // it goes on at another node; only by Match.Retire
)

func (o Outcome) String() string {
	return [...]string{"", "finished", "empty", "failed", "shutdown", "moved"}[o]
}

// Frame is the state after a tick. It is valid during the call of Sink.Frame only.
type Frame struct {
	Tick      uint32
	State     bool       // this tick has a state frame: Rows is set
	Shed      bool       // the next tick follows at once, or the standby was too late: remember the rows, send nothing
	Rows      *game.Rows // sorted
	Roster    bool       // somebody joined, left, dropped, returned, or changed team or name since the last frame
	Same      bool       // for QuietSink.Skip only: it dropped the state frame before, which had the same rows
	core      *Core
	lenses    *lenses
	overtaken *overtaken // what it shows of core, which has gone on since; nil: all

	commanders *[]uint32 // see Answers; ascending, or nil. A slice would make Frame incomparable
}

// Answers reports whether a player or spectator expects this state frame because of a command of theirs, even if it
// shows them nothing new.
func (f *Frame) Answers(number uint32) bool {
	if f.commanders == nil {
		return false
	}
	_, found := slices.BinarySearch(*f.commanders, number)
	return found
}

// Players calls f for everybody in the match, ascending by number.
func (f *Frame) Players(fn func(game.Player)) {
	if f.overtaken != nil {
		for _, p := range f.overtaken.players {
			fn(p)
		}
		return
	}
	for _, p := range f.core.players {
		fn(p.seat())
	}
}

// Messages calls fn for every reliable message of a player above a number and up to the frame's tick, in order. data
// is valid during the call. A sink sends them after the state, so not with a frame without one.
func (f *Frame) Messages(player, after uint32, fn func(number uint32, kind uint8, data []byte)) {
	p := f.core.find(player)
	if p == nil || p.out.next <= after {
		return
	}
	last := p.out.next
	if f.overtaken != nil {
		last = f.overtaken.message(player)
	}
	p.out.after(after, func(number uint32, kind uint8, data []byte) {
		if number <= last {
			fn(number, kind, data)
		}
	})
}
