package game

import "errors"

// Limits of [Tick.Call]. Those of pending calls apply to each service of a match, so that a slow service does not block
// the others.
const (
	MaxCallData     = 32 << 10  // bytes of a request with its note, of a reply, and of an Invocation's argument
	MaxPendingCalls = 256       // calls that wait for their answers
	MaxPendingData  = 256 << 10 // bytes of their requests and notes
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
	Service string // one of Def.Services
	Request []byte // for the service
	Note    []byte // for the game itself: it comes back with the answer, and the service does not see it

	// Timeout is the number of ticks after which the answer is ErrCallUnknown; 0 waits for as long as it takes.
	Timeout uint32
	// ReadOnly promises that the service has no side effects. The call then starts without waiting for the disk.
	ReadOnly bool
}

// Answer is the outcome of a [Call]. Its bytes are valid during Step only.
type Answer struct {
	Call
	Reply []byte
	Err   error
}

// Invocation is a call from the server's own code into a running match. Step answers it by setting Reply or Err. If it
// sets neither, the caller is told that the game has no such method.
type Invocation struct {
	Method   string
	Argument []byte // valid during Step only
	Reply    []byte // at most MaxCallData bytes; copied after Step
	Err      error  // only its text reaches the caller
}

// Caller is a [Host] that supports Tick.Call.
type Caller interface{ Call(c Call) error }

// Call starts a call and returns at once; the bytes are copied. The service runs at least once, also if the match moves
// to another node or ends with this tick. The answer is in Tick.Answers of exactly one later Step, which may belong to
// a later round. Answers come in any order.
//
// An error wraps [ErrCallRefused], and no answer follows it. In client-side prediction, Call does nothing.
func (t *Tick) Call(c Call) error {
	if h, ok := t.Host.(Caller); ok {
		return h.Call(c)
	}
	if t.Predicting {
		return nil
	}
	return ErrCallRefused
}
