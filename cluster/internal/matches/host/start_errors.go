package host

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode"
)

// ErrStart is wrapped by the error of a game that fails to start a match. That text is not for players.
var ErrStart = peers.ErrStart

// failedStartTime is how long a failed start stays a problem. Repeats are logged only that often.
const failedStartTime = time.Minute

// failedStarts has the last one of each game. The zero value is ready.
type failedStarts struct {
	mu     sync.Mutex // guards the following
	byGame map[string]failedStart
}

type failedStart struct {
	text       string
	at, logged time.Time
}

// note reports whether the failure is to be logged.
func (f *failedStarts) note(game string, err error) (news bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.byGame == nil {
		f.byGame = map[string]failedStart{}
	}
	x := failedStart{err.Error(), time.Now(), f.byGame[game].logged}
	news = x.at.Sub(x.logged) >= failedStartTime
	if news {
		x.logged = x.at
	}
	f.byGame[game] = x
	return news
}

// FailedStarts returns the last error of each game that has failed to start a match here in the last minute.
func (h *Host) FailedStarts() map[string]string {
	h.failedStarts.mu.Lock()
	defer h.failedStarts.mu.Unlock()
	texts := map[string]string{}
	for game, x := range h.failedStarts.byGame {
		if time.Since(x.at) < failedStartTime {
			texts[game] = x.text
		}
	}
	return texts
}

// creationError sorts what can go wrong with a match into what callers of the API can do about it.
func (h *Host) creationError(name string, err error) error {
	switch {
	case errors.Is(err, netcode.ErrFull):
		return fmt.Errorf("%w: %w", vocab.ErrFull, err)
	case errors.Is(err, netcode.ErrDraining):
		return fmt.Errorf("%w: %w", vocab.ErrDraining, err)
	case errors.Is(err, game.ErrSettings), errors.Is(err, loop.ErrConfig):
		return fmt.Errorf("%w: %w", vocab.ErrInvalid, err)
	case err == nil, errors.Is(err, netcode.ErrExists):
		return err
	}
	if h.failedStarts.note(name, err) {
		h.cfg.Log.Error("cannot start a match", "game", name, "err", err)
	}
	return fmt.Errorf("%w: %w", ErrStart, err)
}
