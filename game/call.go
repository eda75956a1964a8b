package game

import "errors"

// Limits of [Tick.Call]. Those of pending calls apply to each service of a match, so that a slow service does not block
// the others.
const (
	MaxCallData     = 32 << 10  // bytes of a request plus its note, of a reply, or of an Invocation's argument
	MaxPendingCalls = 256       // unanswered calls
	MaxPendingData  = 256 << 10 // total bytes of the requests and notes of unanswered calls
)

// Errors of calls. Test for them with [errors.Is]. Any other error has the text of the one that the service returned.
var (
	// ErrCallRefused means that the service did not run, for example because a limit was reached.
	ErrCallRefused = errors.New("call refused")

	// ErrCallUnknown means that the service may or may not have done its work: the call timed out, the service
	// panicked, or its reply could not be used.
	ErrCallUnknown = errors.New("outcome of the call is unknown")
)

// Call is a request to a service, which is a Go function that the server runs outside the match.
type Call struct {
	Service string // the name of the service; it must be in Def.Services
	Request []byte // passed to the service
	Note    []byte // returned to the game with the answer; the service does not see it

	// Timeout is the number of ticks after which the call fails with ErrCallUnknown. Zero means no timeout.
	Timeout uint32

	// ReadOnly declares that the call has no side effects, so that it can start before the tick is synced to disk.
	ReadOnly bool
}

// Answer is the outcome of a [Call]. Its byte slices are valid only during Step.
type Answer struct {
	Call         // the call that is being answered
	Reply []byte // the service's reply, if Err is nil
	Err   error  // wraps ErrCallRefused or ErrCallUnknown, or has the text of the service's error
}

// Invocation is a call from the server's own code into a running match. Step answers it by setting Reply or Err. If it
// sets neither, the caller is told that the game has no such method.
type Invocation struct {
	Method   string
	Argument []byte // valid during Step only
	Reply    []byte // at most MaxCallData bytes; copied after Step
	Err      error  // only its text reaches the caller
}

// Awaiter is implemented by a [Match] whose players can wait for the answers of calls. A player who leaves or is
// transferred meanwhile keeps their seat until the answer, for up to 10 s after the call. In a game with saves
// that limit is 5 minutes, unless the call is ReadOnly.
type Awaiter interface {
	// AwaitedBy returns the number of the player who waits for a pending call, or 0. It must not change the state.
	AwaitedBy(c Call) uint32
}

// Call starts a call to a service and returns immediately. It copies the request and the note. The service runs at
// least once, even if the match migrates to another node or ends with this tick. The answer is delivered in
// Tick.Answers of exactly one later Step, which may belong to a later round. Answers arrive in any order.
//
// A match that ends waits up to 10 s for its answers, if it is an [Awaiter] or its game has Def.Intermission. Step then
// runs only for answers and for players who come or go, with Tick.Intermission set. A player who awaits an answer stays
// for as long as after a leave.
//
// If Call returns an error, the error wraps [ErrCallRefused] and no answer follows. In client-side prediction, Call
// does nothing.
func (t *Tick) Call(c Call) error { return t.Host.Call(c) }
