package host

import (
	"fmt"
	"maps"
	"sync"
)

// This file keeps what the node has found wrong with its games, until it stops. Any goroutine may use all of it.

// findings has the first error of one kind for each game. It locks itself.
type findings struct {
	mu     sync.Mutex // guards the following
	byGame map[string]error
}

func (f *findings) add(game, match string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.byGame == nil {
		f.byGame = map[string]error{}
	}
	if f.byGame[game] == nil {
		f.byGame[game] = fmt.Errorf("match %s: %w", match, err)
	}
}

func (f *findings) all() map[string]error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.byGame)
}

// FailCheck reports that a match which is protected by differences has failed the check of its Save and Load.
func (h *Host) FailCheck(game, match string, err error) {
	h.cfg.Log.Warn("match is unprotected: the game's Save and Load do not restore it, or it is not deterministic; "+
		"gametest.Check helps to find the cause", "game", game, "match", match, "err", err)
	h.failedChecks.add(game, match, err)
}

// FailedChecks returns the first error that FailCheck was given for each game. No further match of such a game may
// switch to differences on this node.
func (h *Host) FailedChecks() map[string]error { return h.failedChecks.all() }

// NoteDivergence notes that the same version of a game has re-executed ticks of a match, and reached another state.
func (h *Host) NoteDivergence(game, match string, err error) { h.divergences.add(game, match, err) }

// Divergences returns the first error that NoteDivergence was given for each game.
func (h *Host) Divergences() map[string]error { return h.divergences.all() }

// ReportAltered reports that a version of a game has re-executed commands or changes of saves that another one had
// confirmed, and reached another state.
func (h *Host) ReportAltered(game, match string, from, to uint32) {
	h.cfg.Log.Warn("another version of the game has re-executed the last ticks before a crash, and has changed the "+
		"match: commands and saves may differ from what players saw",
		"game", game, "match", match, "from", from, "to", to)
	h.altered.add(game, match, fmt.Errorf("from version %d to %d", from, to))
}

// Altered returns the first match that ReportAltered was given for each game.
func (h *Host) Altered() map[string]error { return h.altered.all() }
