package link

import "time"

// pulse notices that a connection is silent or unused: pure, told what happened since the last tick. It counts ticks and
// not the clock, so that a process that was stopped itself does not blame its peers when it continues.
type pulse struct {
	idleAfter time.Duration

	quiet  time.Duration // ticks in a row in which nothing came, while something was expected
	unused time.Duration // ticks in a row in which nothing came and nothing was sent
	rested bool          // the last of these asked nothing, since the node is calm
}

// beat is what happened between two ticks.
type beat struct {
	length time.Duration // of the tick
	limit  time.Duration // of silence; 0: nothing is expected
	came   bool          // any byte
	sent   bool          // any frame that is not a ping or pong
	calm   bool          // this node has talked to none lately: every second tick is enough
}

// action is what a tick asks for.
type action uint8

const (
	actionNone action = iota
	actionPing
	actionSilent // the connection is to be given up
	actionIdle   // the connection is to be closed in peace
)

// tick takes what happened and says what is to be done.
func (p *pulse) tick(b beat) action {
	if b.came || b.sent || b.limit > 0 {
		p.unused = 0
	} else if p.unused += b.length; p.unused >= p.idleAfter {
		return actionIdle
	}
	switch {
	case b.came || b.limit == 0:
		p.quiet, p.rested = 0, false
		return actionNone
	case b.calm && !p.rested:
		p.rested = true
		return actionNone
	case p.quiet+b.length >= b.limit && p.quiet > 0: // never by the first tick: no ping was sent before it
		return actionSilent
	}
	p.quiet, p.rested = p.quiet+b.length, false
	return actionPing
}
