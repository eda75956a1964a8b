package playerapi

import (
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
)

// Pages show a problem's detail to the player as it is. What only an operator can act on goes to the log.

// hintEvery is how often the log may have the same hint.
const hintEvery = time.Minute

// hinted is a refusal that a setting of the server would avoid.
type hinted struct {
	error
	hint string // a constant
}

func (e hinted) Unwrap() error { return e.error }

// reworded is an error with another text.
type reworded struct {
	error
	text string
}

func (e reworded) Error() string { return e.text }
func (e reworded) Unwrap() error { return e.error }

func fullText(region string) string { return lobby.FullText(region) + ": try again in a moment" }

// fullRegion is the vocab.ErrFull of a player who can play in one region only, and who may want to choose another.
type fullRegion struct {
	error
	region string
}

func (e fullRegion) Unwrap() error { return e.error }

// inRegions adds to the refusal of a need what the player should know about where it was tried.
func inRegions(err error, need lobby.Need) error {
	if len(need.Regions) == 1 && errors.Is(err, vocab.ErrFull) {
		return fullRegion{err, need.Regions[0]}
	}
	return err
}

// playerTexts replace those that are written for backends, and name nodes and their limits. The first that fits counts.
var playerTexts = []reworded{
	{peers.ErrWorldFailed, peers.ErrWorldFailed.Error()},
	{peers.ErrUnloadable, "this match cannot be played right now: try again later"},
	{peers.ErrNeverFits, "the servers cannot run this match"},
	{peers.ErrNoRoom, fullText("")},
	{vocab.ErrFull, fullText("")},
	{vocab.ErrDraining, "the servers take no new players right now: try again later"},
	{vocab.ErrUnreachable, "the server cannot do this right now: try again in a moment"},
	{vocab.ErrClosed, "this match is private"},
}

// forPlayer returns an error with a text for a player. Its problem type stays.
func forPlayer(err error) error {
	if _, written := errors.AsType[*httpapi.Problem](err); written {
		return err
	}
	for _, x := range playerTexts {
		if !errors.Is(err, x.error) {
			continue
		}
		if full, ok := errors.AsType[fullRegion](err); ok && x.text == fullText("") {
			x.text = fullText(full.region)
		}
		return reworded{err, x.text}
	}
	return err
}

// errStartFailed leaves out the game's own error, which is logged where the match starts.
var errStartFailed = httpapi.NewProblem(http.StatusInternalServerError, "start-failed", "the game cannot start a match")

// fail answers with the problem document of an error. An error that has none is logged.
func (a *API) fail(w http.ResponseWriter, err error) {
	if errors.Is(err, host.ErrStart) {
		err = errStartFailed
	}
	if e, ok := errors.AsType[hinted](err); ok {
		a.hint(e.hint, "err", err)
	} else if errors.Is(err, peers.ErrNeverFits) {
		a.hint(peers.ErrNeverFits.Error())
	} else if errors.Is(err, vocab.ErrUnreachable) {
		a.log.Debug("player request failed", "err", err)
	}
	if !admin.Fail(w, forPlayer(err)) {
		a.log.Error("player request failed", "err", err)
		admin.Problem(w, http.StatusInternalServerError, "something has gone wrong on the server")
	}
}

// hint logs why players are refused, unless that was logged lately. text must be a constant.
func (a *API) hint(text string, args ...any) {
	if a.hints.due(text) {
		a.log.Warn("player refused: "+text, args...)
	}
}

// hints remembers when each hint was logged. It locks itself, and the zero value is ready.
type hints struct {
	mu     sync.Mutex // guards logged
	logged map[string]time.Time
}

func (h *hints) due(text string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if time.Since(h.logged[text]) < hintEvery {
		return false
	}
	if h.logged == nil {
		h.logged = map[string]time.Time{}
	}
	h.logged[text] = time.Now()
	return true
}
