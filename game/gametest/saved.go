package gametest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/shortinput"
)

// Saved is a snapshot of a match, for testing that later versions of the game can load it. It can be stored with
// encoding/json.
type Saved struct {
	Version uint32        // the Def.Version that saved the state
	Setup   game.Setup    // the setup of the match, without Static
	Tick    uint32        // the last tick that ran
	LastID  uint32        // the last id that Tick.NewID returned
	Players []game.Player // the players and spectators
	State   []byte        // the result of Match.Save

	Time game.Time `json:",omitzero"` // of the last tick, in a game with Def.Clock
}

// Snapshot plays one match as [Verify] does, and returns its state after the last tick. Keep the result for the tests
// of later versions; see Options.Saved.
func Snapshot(def game.Def, o Options) (Saved, error) {
	o = o.withDefaults(def)
	s, err := New(def, game.Setup{Seed: o.Seed, Hz: o.Hz, Seats: o.Seats, Settings: o.Settings, Name: o.Name})
	if err != nil {
		return Saved{}, err
	}
	d := newDriver(o.Seed, o)
	for range o.Ticks {
		d.drive(s)
		s.Step()
	}
	setup := s.Setup
	setup.Static = nil
	k := Saved{def.Version, setup, s.Tick, s.NextID() - 1, slices.Clone(s.Players), s.Match.Save(nil), 0}
	if def.Clock {
		k.Time = s.Now()
	}
	return k, nil
}

// missingVersion returns a version in Def.Loads of which there is no saved state, if there is one.
func missingVersion(def game.Def, saved []Saved) (version uint32, found bool) {
	for _, v := range def.Loads {
		if !slices.ContainsFunc(saved, func(k Saved) bool { return k.Version == v }) {
			return v, true
		}
	}
	return 0, false
}

// verifySaved checks that the definition loads what others of its versions saved.
func verifySaved(def game.Def, o Options) error {
	if v, found := missingVersion(def, o.Saved); found {
		return fmt.Errorf("Def.Loads lists version %d, but Options.Saved has no state of that version, "+
			"and only CheckVersions reads states from a folder; if another test calls CheckVersions for this game, "+
			"set def.Loads = nil in this one, and otherwise call CheckVersions here", v)
	}
	for i := range o.Saved {
		k := &o.Saved[i]
		if !def.CanLoad(k.Version) {
			return fmt.Errorf("saved state %d has version %d, which Def.Loads does not list", i, k.Version)
		}
		if err := verifyOne(def, k, o); err != nil {
			return fmt.Errorf("saved state %d, of version %d at tick %d: %w", i, k.Version, k.Tick, err)
		}
	}
	return nil
}

// verifyOne goes on from a saved state, twice where equal bytes are promised, and gives Load what is left of the state when it is damaged.
func verifyOne(def game.Def, k *Saved, o Options) error {
	first, err := resume(def, k)
	if err != nil {
		return err
	}
	second, err := resume(def, k)
	if err != nil {
		return err
	}
	d := newDriver(o.Seed, o)
	for range min(o.Ticks, 200) {
		save := first.Match.Save(nil)
		if err := checkTick(first, save); err != nil {
			return fmt.Errorf("tick %d: %w", first.Tick, err)
		}
		if def.Exact && !bytes.Equal(save, second.Match.Save(nil)) {
			return fmt.Errorf("tick %d: %s: %s", first.Tick, statesDiffer(def.Language, save, second.Match.Save(nil)),
				usualCause(&def, true))
		}
		if err := second.reload(); err != nil {
			return fmt.Errorf("tick %d: %w", first.Tick, err)
		}
		for _, a := range d.drive(first) {
			a.apply(second)
		}
		first.Step()
		second.Step()
	}
	old := *first
	old.Setup.Saved = savedBy(def, k)
	return checkLoads(&old, k.State, d.rand)
}

// ErrLoad is wrapped by the errors of [Rehearse] and [Verify] if the game cannot load a saved state.
var ErrLoad = errors.New("load")

// Rehearse loads a saved state and runs it for the given number of ticks, with random actions for its players. It
// returns the first problem that it finds. If the game cannot load the state, the error wraps [ErrLoad]. Rehearse does
// not recover from a panic in Step.
func Rehearse(def game.Def, k Saved, ticks int) error {
	def = def.WithDefaults()
	s, err := resume(def, &k)
	if err != nil {
		return err
	}
	d := newDriver(1, Options{Players: len(k.Players)})
	for range ticks {
		d.drive(s)
		s.Step()
		if err := checkTick(s, s.Match.Save(nil)); err != nil {
			return fmt.Errorf("tick %d: %w", s.Tick, err)
		}
	}
	return nil
}

// loadSaved makes a Sim whose match has loaded a saved state.
func loadSaved(def game.Def, k *Saved) (*Sim, error) {
	setup := k.Setup
	setup.Saved = savedBy(def, k)
	s, err := New(def, setup)
	if err != nil {
		return nil, err
	}
	state := k.State
	if setup.Saved == 0 {
		state = shortinput.Widen(s.Match, state)
	}
	refused, err := load(s.Match, state)
	if err == nil {
		err = refused
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLoad, err)
	}
	return s, nil
}

// resume makes a Sim that goes on from a saved state.
func resume(def game.Def, k *Saved) (*Sim, error) {
	s, err := loadSaved(def, k)
	if err != nil {
		return nil, err
	}
	s.Setup.Saved = 0 // what follows is saved by def
	s.Tick = k.Tick
	s.SetTime(cmp.Or(k.Time, DefaultTime))
	s.Players = slices.Clone(k.Players)
	s.harness.Continue(k.LastID, 0)
	h := s.edited()
	if savedBy(def, k) != 0 {
		change := game.Migration{From: k.Version, To: def.Version, Hz: cmp.Or(k.Setup.Hz, s.Setup.Hz)}
		if err := h.Migrate(change); err != nil {
			return nil, err
		}
	}
	s.show()
	s.Collect()
	return s, nil
}

// savedBy is Setup.Saved for a state.
func savedBy(def game.Def, k *Saved) uint32 {
	if k.Version == def.Version {
		return 0
	}
	return k.Version
}
