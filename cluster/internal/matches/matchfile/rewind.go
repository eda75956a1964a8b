package matchfile

import (
	"cmp"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	// leaveTime is how long a game's code may take for the tick in which all players leave.
	leaveTime = 5 * time.Second
	// wakeAfter is when a world that was put back wakes to write its saves, unless it is woken before.
	wakeAfter = 5 * time.Second
)

// Rewind is an earlier state of a world that is ready to take the place of the present one.
type Rewind struct {
	games Games
	def   game.Def
	core  *loop.Core
}

// NewRewind loads a state of a world, takes back its end, and lets its players leave. The error is an Unloadable.
func NewRewind(f *File, games Games) (*Rewind, error) {
	if f.Unreadable == nil && (!f.Header.World || f.Header.Format < journal.Format5) {
		return nil, Unloadable{errors.New("it is not the state of a world")}
	}
	f.Hang = Hang{} // an operator has asked for this state
	core, err := f.vacated(games, (*loop.Core).Reopen)
	if err != nil {
		return nil, err
	}
	if core.Over() || core.Closing() {
		return nil, Unloadable{errors.New("in that state, the game ends the world when its players leave")}
	}
	def, _ := f.Game(games) // it has loaded the state
	return &Rewind{games, def, core}, nil
}

// vacated returns the state after prepare, without its players. If the game fails when it learns of that, it has yet to
// learn it.
func (f *File) vacated(games Games, prepare func(*loop.Core)) (*loop.Core, error) {
	still := *f
	still.Status = Suspended // so that the time since it was stored does not pass
	core, err := still.Rebuild(games, nil)
	if err != nil {
		return nil, err
	}
	prepare(core)
	if sandbox.Run(leaveTime, func() error { return core.Vacate(true) }) == nil {
		return core, nil
	}
	if core, err = still.Rebuild(games, nil); err != nil {
		return nil, err
	}
	prepare(core)
	return core, core.Vacate(false)
}

// Over returns the file that replaces the present one of a world, of which m is what lists show, and the events that
// the world may not have delivered. The world sleeps in it, and is due soon. With run, the game first sees its
// present players leave, if it can, so that it writes their saves. Over may be called once. The error is an
// Unloadable.
func (r *Rewind) Over(present *File, m vocab.Match, run bool) (*File, []results.Event, error) {
	head, state := present.Header, present.State
	if run && state != nil {
		if core, err := present.vacated(r.games, func(*loop.Core) {}); err == nil {
			if saved, err := Save(core); err == nil {
				head, state = core.Header(), saved
			}
		}
	}
	head.Match, head.Name, head.Epoch = m.ID, cmp.Or(head.Name, m.Name, r.core.Header().Name), max(head.Epoch, m.Epoch)
	head.Started = cmp.Or(head.Started, r.core.Header().Started)
	_, _ = rand.Read(head.Key[:]) // never fails
	emitted, err := r.core.Replace(head, state)
	if err != nil {
		emitted, _ = r.core.Replace(head, nil) // which does not fail
	}
	f := &File{Header: r.core.Header(), Tick: r.core.Tick()}
	f.State, err = Save(r.core)
	if err = cmp.Or(err, f.Header.Validate()); err != nil {
		return nil, nil, Unloadable{err}
	}
	now, h := time.Now(), &f.Header
	f.Description = Description{Status: Sleeping, Time: now, Wake: now.Add(wakeAfter), Spec: present.Spec,
		Key: present.Key, Epoch: present.Epoch, Match: vocab.Match{
			ID: h.Match, Game: h.Game, Name: h.Name, World: true, Version: h.Version, Rollback: r.def.OldestRollback(),
			State: r.core.Phase().String(), Paused: r.core.Paused(), Epoch: h.Epoch, Tick: f.Tick, TickHz: h.Hz,
			Round: r.core.Round(), Seats: h.Seats, Owner: m.Owner, Scores: []loop.PlayerScore{}, Labels: m.Labels,
			Started: time.UnixMilli(h.Started).UTC(),
		}}
	f.Spec.Game, f.Spec.Name = h.Game, h.Name // in case the present file does not say
	events := slices.Clone(present.Events)
	for _, e := range emitted {
		events = append(events, results.NewEvent(h.Match, h.Game, e))
	}
	return f, events, nil
}

// AsNew is Over for a world that does not exist yet. It gets a format, and with store it collects saves and results.
func (r *Rewind) AsNew(id string, spec vocab.MatchSpec, format journal.Format, store bool) (*File, error) {
	head := r.core.Header()
	head.Match, head.Name, head.Epoch, head.Started = id, spec.Name, 1, time.Now().UnixMilli()
	head.Format, head.Key = format, journal.Key{} // Over gives it a key
	head.Store, head.Outbox, head.LargeSaves = store, true, store && r.def.LargeSaves
	head.SmallSaves, head.MergedSaves = false, false // Over decides
	blank := &File{Description: Description{Spec: spec}, Header: head}
	err := sandbox.Run(LoadTime, func() error {
		core, err := loop.NewCore(r.def, head)
		if err == nil {
			blank.State = core.Save()
		}
		return err
	})
	if err != nil {
		return nil, Unloadable{err}
	}
	f, _, err := r.Over(blank, vocab.Match{ID: id, Labels: spec.Labels}, false)
	return f, err
}
