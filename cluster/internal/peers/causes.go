package peers

import (
	"errors"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/memory"
	"github.com/overtime-server/overtime/cluster/link"
	"github.com/overtime-server/overtime/game/journal"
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
	{"no_method", errNoMethod},
}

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

// The rest of this file serves nodes of v0.6.0, which have the causes only in the texts of errors.

func (p *Peers) lacksCauses(node string) bool {
	x, _ := p.View().Node(node)
	return node != p.cfg.ID && journal.Format(x.Meta.Format) < journal.Format8
}

// errorFor returns the error of a method as its caller understands it.
func (p *Peers) errorFor(node string, err error) error {
	if e, ok := errors.AsType[*link.Error](err); ok && p.lacksCauses(node) {
		code, _, _ := strings.Cut(e.Code, "/")
		return &link.Error{Code: code, Text: e.Text}
	}
	return err
}

// errorFrom is the reverse of errorFor.
func (p *Peers) errorFrom(node string, err error) error {
	if e, ok := errors.AsType[*link.Error](err); ok && p.lacksCauses(node) && !strings.Contains(e.Code, "/") {
		for _, c := range causes {
			if strings.Contains(e.Text, c.err.Error()) {
				return &link.Error{Code: e.Code + "/" + c.code, Text: e.Text}
			}
		}
	}
	return err
}
