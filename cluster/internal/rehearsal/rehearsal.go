// Package rehearsal tries a version of a game on stored matches and saves, and says what would fail or be lost. It
// works on copies in memory, so it changes nothing and calls no service.
package rehearsal

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// outcome is what the rehearsal of one match or save has found.
type outcome struct {
	err      error    // why it would fail
	warnings []string // what would be lost, or go wrong without stopping it
}

func (o *outcome) warn(format string, args ...any) {
	if line := fmt.Sprintf(format, args...); !slices.Contains(o.warnings, line) {
		o.warnings = append(o.warnings, line)
	}
}

// reviewer is a match of package structs, which knows what its states and saves contain.
type reviewer interface {
	Losses(stored []byte) []string
	Sends(kind string) bool
	CommandNames() []string
	RollbackLosses(stored []byte) ([]string, error)
	SaveLosses(save []byte) (lines []string, checked bool, err error)
}

func reviewerOf(core *loop.Core) (r reviewer, ok bool) {
	core.Look(func(_ uint32, m game.Match) { r, ok = m.(reviewer) })
	return r, ok
}

// rehearseMatch loads and migrates a stored match, and runs it for some seconds. Then its players leave, a new one
// visits, and its next timers fire. Of a marker it checks only the version.
func rehearseMatch(f *matchfile.File, games host.Games) (o outcome) {
	name, version := f.Saver()
	def, _ := games.Find(name) // if it is missing, the match does not load
	var core *loop.Core
	if f.HasState() {
		core, o.err = f.Rebuild(games, nil)
	} else {
		o.err = f.Check(games)
	}
	if o.err != nil {
		return o
	}
	back := def.OldestRollback() != 0 && def.OldestRollback() <= version
	if version != 0 && version < def.Version && !back {
		o.warn("version %d cannot take it back, unless its Def.Loads lists %d", version, def.Version)
	}
	if core == nil {
		return o
	}
	o.err = run(func() error { o.review(f, def, core, back && version < def.Version); return nil })
	s := stage{core, def.WithDefaults()}
	if o.err == nil {
		o.err = run(func() error { return s.play(playSeconds) })
	}
	if o.err == nil {
		if err := run(s.aftermath); err != nil {
			o.warn("%v", err)
		}
	}
	return o
}

// review compares a loaded match with the stored one.
func (o *outcome) review(f *matchfile.File, def game.Def, core *loop.Core, rollback bool) {
	r, ok := reviewerOf(core)
	for _, call := range core.Calls() {
		x, _ := loop.ParseTransfer(call.Request)
		switch {
		case ok && def.Version < f.Header.Version: // it sets them aside
		case call.Service != loop.TransferService:
			if !slices.Contains(def.Services, call.Service) {
				o.warn("calls to the service %s have no handler, and their answers are dropped", call.Service)
			}
		case x.Stage == loop.StageArrive && !slices.Contains(def.Arrivals, x.Kind),
			x.Stage != loop.StageArrive && x.Stage != loop.StageSettle && ok && !r.Sends(x.Kind):
			o.warn("transfers of the kind %s have no handler, and are dropped", x.Kind)
		}
	}
	if !ok {
		return
	}
	stored := f.StoredState(def)
	o.warnings = append(o.warnings, r.Losses(stored)...)
	if !rollback {
		return
	}
	lines, err := r.RollbackLosses(stored)
	if err != nil {
		o.warn("version %d cannot take it back: %v", f.Header.Version, err)
	}
	o.warnings = append(o.warnings, lines...)
}

// rehearseSaves lets each player of a sample visit a match of a game with their save. That is the world in f, or a new
// match if f is nil. The error says why the saves cannot be tried, or cannot be compared with the game's types.
func rehearseSaves(def game.Def, f *matchfile.File, saves map[string]store.Stored,
	found func(string, outcome)) (err error) {
	s := stage{def: def.WithDefaults()}
	for i, player := range slices.Sorted(maps.Keys(saves)) {
		save := saves[player].Data
		if s.core == nil || s.core.Over() || s.core.Phase() == loop.Ended {
			if err := run(func() error { return s.open(f) }); err != nil {
				return fmt.Errorf("a match without players cannot be prepared: %w", err)
			}
		}
		if i == 0 {
			s.probe(f, save)
		}
		var o outcome
		visited, checked := s, true
		o.err = run(func() error { return visited.visit(save) })
		if o.err != nil {
			s.core = nil
		} else if r, ok := reviewerOf(s.core); ok {
			o.warnings, checked, o.err = r.SaveLosses(save)
		}
		if !checked {
			err = errors.New("their type is unknown, because no join, leave or command without arguments has called " +
				"structs.Saved; call it in Join")
		}
		found(player, o)
	}
	return err
}

// probe sends each command without arguments, in a match of its own, so that the game shows with which types it reads
// saves. No player has sent these commands, so their failures are no findings.
func (s stage) probe(f *matchfile.File, save []byte) {
	r, ok := reviewerOf(s.core)
	if !ok {
		return
	}
	for _, name := range r.CommandNames() {
		scratch := stage{def: s.def}
		_ = run(func() error {
			if err := scratch.open(f); err != nil {
				return err
			}
			return scratch.visit(save, name)
		})
	}
}

// open begins with a match that has no players.
func (s *stage) open(f *matchfile.File) (err error) {
	d := &s.def
	if f != nil {
		s.core, err = f.Rebuild(host.Games{*d}, nil)
	} else {
		s.core, err = loop.NewCore(*d, journal.Header{
			Match: "rehearsal", Game: d.Name, Version: d.Version, Seed: 1, Hz: d.Hz, Every: d.Every, Seats: d.Seats,
			SeatHold: uint32(d.Hz), Store: true, Outbox: true, LargeSaves: d.LargeSaves,
			Format: max(journal.Default(), loop.MinFormat(*d)),
		})
	}
	if err != nil {
		return err
	}
	return s.leave()
}

func run(f func() error) error { return sandbox.Run(matchfile.LoadTime, f) }
