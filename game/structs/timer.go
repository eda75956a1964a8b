package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Timer declares the handler for the timers whose event has type E, which must be a named type; see [Tick.After] and
// [Tick.At].
func Timer[S, E any](handler func(s *S, t *Tick, event E)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	run := func(s unsafe.Pointer, t *Tick, _ uint32, data []byte) (any, error) {
		var event E
		err := t.decode(data, &event)
		if err == nil {
			handler((*S)(s), t, event)
		}
		return nil, err
	}
	typ := reflect.TypeFor[E]()
	return Handler[S]{callback: callback{trigger: onTimer, name: typ.Name(), argument: typ, run: run}}
}

// After starts a timer and returns its id for [Tick.Cancel]. When the given number of seconds has passed, rounded up to
// at least one tick, the [Timer] handler for the type of event receives a copy of event. Timers that are due in the
// same tick run in the order in which they were started. The time of an operator's pause does not count.
//
// Timers are part of the state: they survive a failover, and wake a sleeping match. They are discarded when the
// round ends. After panics if Rules.Handlers has no handler for the event, if the event cannot be encoded as JSON, or
// if 100,000 timers are running. In client-side prediction, it does nothing and returns 0.
func (t *Tick) After(seconds float64, event any) (id uint32) {
	if inBrowser || t.Predicting {
		return 0
	}
	return t.startTimer(seconds, event)
}

// At is like [Tick.After] for a date. The handler runs once, in the first later tick whose [game.Tick.Now] has reached
// the date, also if the world was asleep or the server down then. Such timers run in the order of their dates. At
// panics unless the game sets Def.Clock.
func (t *Tick) At(date game.Time, event any) (id uint32) {
	if inBrowser || t.Predicting {
		return 0
	}
	return t.startDateTimer(date, event)
}

// Cancel stops a timer, and reports whether it was still running.
func (t *Tick) Cancel(id uint32) bool { return !inBrowser && t.cancelTimer(id) }

// deferred is what a match has put off until a later tick. It is saved only if the game has timers or services.
type deferred struct {
	Timers    []timer // in the order in which they are due
	LastTimer uint32  // id
	Refused   []refusal
	Format8   bool `since:"8"` // the layout of all extras; see extras.go
}

// noTick is timer.Due for a date, so that such timers come last.
const noTick = 1<<32 - 1

type timer struct {
	Due, ID     uint32
	Type, Event string
	Detail      string `since:"8"` // see timerDetail
}

// refusal is a call or a transfer that the host has not taken.
type refusal struct {
	Service, Request, Note, Reason string

	Kind  refusalKind `since:"8"`
	Marks string      `since:"8"` // of the value in Request; see journal.Marks.Append
}

type refusalKind uint8

// The values are stored.
const (
	callRefused     refusalKind = iota + 1 // its handler has yet to be told
	transferRefused                        // likewise; Request is a game.Transfer as JSON
	grantQueued                            // it is sent as soon as the match has room for another call
)
