// Package calls has the limits and errors of game.Tick.Call.
package calls

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// ErrCrowded is wrapped by the error of Admit for a call that fits once others are answered.
var ErrCrowded = errors.New("too many calls are waiting")

// A KeptGrant is the next attempt at a refused grant. Its fields are those of loop.Call.
type KeptGrant struct {
	game.Call
	Repeats string
	Refund  bool
}

// Reasons for which a grant is refused, as the texts of the store begin.
const (
	NoPlayer = "the player is unknown, or has been deleted"
	NoKind   = "no game accepts"
	TooMany  = "too many grants wait for the player"
)

// RefusalInText returns the code of a refusal that a format before journal.Format8 has stored as a text alone.
func RefusalInText(text string) journal.Refusal {
	switch {
	case strings.Contains(text, NoKind):
		return journal.RefusedNoKind
	case strings.Contains(text, TooMany):
		return journal.RefusedTooMany
	case strings.HasSuffix(text, NoPlayer):
		return journal.RefusedNoPlayer
	}
	return 0
}

// Admit returns why a game cannot make a call while others are pending, or nil. Its texts become part of match states.
func Admit(def *game.Def, call *game.Call, pending iter.Seq[*game.Call]) error {
	count, bytes := 1, size(call)
	maxCount, maxBytes := game.MaxPendingCalls, game.MaxPendingData
	if BuiltIn(call) {
		maxCount, maxBytes = game.MaxPendingWrites, MaxPendingWriteData
	} else if !slices.Contains(def.Services, call.Service) {
		return errors.New("the game does not declare service " + call.Service)
	}
	if g, _ := call.Grant(); len(g.Data) > game.MaxGrantData {
		return fmt.Errorf("the grant has %d bytes, the maximum is %d", len(g.Data), game.MaxGrantData)
	}
	if bytes > game.MaxCallData {
		return fmt.Errorf("the request has %d bytes, the maximum is %d", bytes, game.MaxCallData)
	}
	for other := range pending {
		if other.Service == call.Service {
			count, bytes = count+1, bytes+size(other)
		}
		if count > maxCount || bytes > maxBytes {
			break
		}
	}
	if count > maxCount || bytes > maxBytes {
		return fmt.Errorf("%w for service %s: the maximum is %d, with %d bytes", ErrCrowded, call.Service,
			maxCount, maxBytes)
	}
	return nil
}

// AdmitReply returns the error that a game gets instead of a service's reply, or nil.
func AdmitReply(reply []byte) error {
	if len(reply) <= game.MaxCallData {
		return nil
	}
	return fmt.Errorf("%w: the reply has %d bytes, the maximum is %d", game.ErrCallUnknown, len(reply),
		game.MaxCallData)
}

// LargeInvocationReply returns the error for a game's own reply that exceeds game.MaxCallData.
func LargeInvocationReply() error {
	return fmt.Errorf("the invocation was handled, but its reply has more than %d bytes", game.MaxCallData)
}

// MaxPendingWriteData is game.MaxPendingData for a built-in service.
const MaxPendingWriteData = 1 << 20

// BuiltIn reports whether a call is a grant or a write to a board.
func BuiltIn(c *game.Call) bool {
	return c.Service == game.GrantService || c.Service == game.BoardService
}

func size(c *game.Call) int { return len(c.Request) + len(c.Note) }

// maxError bounds the text of an error, in bytes.
const maxError = 1024

// Error is what the game learns of an error: its text, and whether it is game.ErrCallRefused or game.ErrCallUnknown.
type Error struct {
	Text string
	Kind error // one of the two, or nil
	Code journal.Refusal

	Attempt string // identifies a refused grant, for loop.Call.Repeats
}

func (e Error) Error() string { return e.Text }
func (e Error) Unwrap() error { return e.Kind }

// RefusalCode is for journal.RefusalOf.
func (e Error) RefusalCode() journal.Refusal { return e.Code }

// Flatten reduces an error to what a journal keeps of it.
func Flatten(err error) Error {
	flat := Error{Text: game.CutText(err.Error(), maxError), Code: journal.RefusalOf(err)}
	for _, kind := range []error{game.ErrCallRefused, game.ErrCallUnknown} {
		if errors.Is(err, kind) {
			flat.Kind = kind
		}
	}
	return flat
}

// TimedOut returns the text of the error after a call's timeout.
func TimedOut(service string) string { return "service " + service + " timed out" }

// UnfitSave is the reason for which package structs kicks a player whose save does not fit the game. A world lets them
// try again at once, because a rollback or a correction may cure that.
const UnfitSave = "your saved progress cannot be loaded"

// MaxAwaitSeconds is how long a call may keep the seat of the player who waits for it.
const MaxAwaitSeconds = 10

// MaxPurchaseSeconds takes its place for a call with side effects in a game with saves, whose player may have paid for
// what the answer adds to their save. It is a limit at all so that a service which never answers locks nobody out.
const MaxPurchaseSeconds = 300

// PurchaseTicks returns for how many ticks a call with side effects keeps a seat.
func PurchaseTicks(saves bool, hz int) uint32 {
	if saves {
		return uint32(MaxPurchaseSeconds * hz)
	}
	return uint32(MaxAwaitSeconds * hz)
}

// KeepsSeat reports whether a call that is some ticks old still does so. purchase is the limit in ticks for a call with
// side effects.
func KeepsSeat(c *game.Call, age, purchase uint32, hz int) bool {
	if c.ReadOnly {
		return age < uint32(MaxAwaitSeconds*hz)
	}
	return age < purchase
}
