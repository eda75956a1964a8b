package peers

import (
	"errors"

	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// These say why a node has answered with an error of package admin. errors.Is finds them on the calling node too.
var (
	ErrWorldFailed = errors.New(loop.FailedText)
	ErrUnloadable  = errors.New("the match is stored, and waits for a version of the game that can load it")
	ErrNoRoom      = errors.New("the match sleeps, and there is no room for it")
	ErrNoSeats     = errors.New("no room for further players")
	ErrNeverFits   = errors.New("no node has the game, and a --max-players that is enough for this match")
	ErrUnwelcome   = errors.New("the matches with free seats do not take this player")
	ErrWorldLine   = errors.New("the world is full, and its players may wait in line")
	errNoMethod    = errors.New("runs a version without the method")
)

// causes have a code, which follows that of callErrors after a slash.
var causes = []struct {
	code string
	err  error
}{
	{"unwelcome", ErrUnwelcome}, // first, since only one is passed on
	{"no_seats", ErrNoSeats},
	{"never_fits", ErrNeverFits},
	{"memory", memory.ErrShort},
	{"world_failed", ErrWorldFailed},
	{"unloadable", ErrUnloadable},
	{"no_room", ErrNoRoom},
	{"world_line", ErrWorldLine},
	{"world_full", game.ErrWorldFull},
	{"no_method", errNoMethod},
}

// Because returns an error that has the text of err, and also wraps a cause.
func Because(err, cause error) error { return &remoteError{err.Error(), errors.Join(err, cause)} }

// Unsupported reports whether a call failed because the node does not serve its method.
func Unsupported(err error) bool { return errors.Is(err, errNoMethod) }

// causeOf returns the code of an error's cause, or "".
func causeOf(err error) string {
	for _, c := range causes {
		if errors.Is(err, c.err) {
			return c.code
		}
	}
	return ""
}

// withCause ignores a code that it does not know.
func withCause(err error, code string) error {
	for _, c := range causes {
		if c.code == code {
			return errors.Join(err, c.err)
		}
	}
	return err
}
