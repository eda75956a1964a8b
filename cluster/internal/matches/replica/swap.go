package replica

import (
	"bytes"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// Swap replaces what the standby holds by a snapshot, at one stroke, and appends the answer to dst; as with Receive it is to
// be sent also when there is an error. The state is loaded and proven before anything is replaced, beside Receive and Freeze
// if need be. The snapshot's State is copied. Errors: ErrMatch, ErrSpent, ErrFrozen, ErrEpoch (of another term), ErrSnapshot,
// ErrRules, *loop.DivergedError (saving what was loaded gives other bytes: differences are asked for).
func (s *Standby) Swap(dst []byte, snap *Snapshot) ([]byte, error) {
	s.mu.Lock()
	err := s.welcomes(snap)
	if err == nil && s.overtook(snap) { // loading it would delay the next acknowledgements
		defer s.mu.Unlock()
		return s.ack(dst), nil
	}
	def, head := s.def, s.header
	head.Static = snap.Static
	s.mu.Unlock()
	if err != nil {
		s.cfg.Stats.Refused.Add(1)
		return dst, err
	}
	core, proof := prove(def, &head, snap)

	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.welcomes(snap); err != nil {
		s.cfg.Stats.Refused.Add(1)
		return dst, err
	}
	if s.overtook(snap) {
		return s.ack(dst), nil
	}
	s.asked = 0
	if proof.err != nil {
		return s.unproven(dst, snap, proof)
	}
	s.cfg.Stats.Swaps.Add(1)
	s.core = core
	s.state.Swap(bytes.Clone(snap.State))
	s.loaded, s.since, s.tick, s.hash = true, snap.Since, snap.Tick, snap.Hash
	s.inexact, s.diverged = snap.Diff, false
	s.history = History{}
	s.history.Put(s.tick, s.hash)
	s.head, s.rules, s.header.Static = head, def, head.Static
	return s.ack(dst), nil
}

// overtook reports whether the log has reached a snapshot's state already.
func (s *Standby) overtook(snap *Snapshot) bool {
	return s.loaded && s.since == s.term && s.tick >= snap.Tick && s.history.Has(snap.Tick, snap.Hash)
}

// welcomes reports why a snapshot may not be loaded now, or nil.
func (s *Standby) welcomes(snap *Snapshot) error {
	switch {
	case snap.Match != s.cfg.Match:
		return ErrMatch
	case s.spent:
		return ErrSpent
	case s.isFrozen():
		return ErrFrozen
	case snap.Since != s.term || s.def.New == nil: // of the same term it may be ahead of the Begin of its epoch
		return fmt.Errorf("%w: snapshot of term %d, not %d", ErrEpoch, snap.Since, s.term)
	case len(snap.State) > s.cfg.MaxState:
		return fmt.Errorf("%w: state of %d bytes is too large", ErrSnapshot, len(snap.State))
	}
	return nil
}

// proof is what is wrong with a snapshot, and what to ask for then.
type proof struct {
	err  error
	want Want
	hash uint64
}

// prove loads a snapshot's state and compares hashes: of the bytes, and, for a game that is still taken for exact, of what is saved
// after loading them. The core is nil for a game that is not.
// It replaces head.Static with the copy that the matches on that level share.
func prove(def game.Def, head *journal.Header, snap *Snapshot) (*loop.Core, proof) {
	if h := loop.StateHash(snap.State); h != snap.Hash {
		return nil, proof{fmt.Errorf("%w: state hash %016x, want %016x", ErrSnapshot, h, snap.Hash), WantSnapshot, 0}
	}
	core, err := build(loop.Upgrade, def, *head, snap.State)
	if err == nil && core.Tick() != snap.Tick {
		err = fmt.Errorf("%w: state of tick %d, not %d", ErrSnapshot, core.Tick(), snap.Tick)
	}
	var saved []byte
	if err == nil {
		head.Static = core.Header().Static
		saved, err = save(core)
	}
	switch {
	case err != nil:
		return nil, proof{err, WantNothing, 0}
	case snap.Diff, def.Version != head.Version:
		return nil, proof{}
	case !bytes.Equal(saved, snap.State):
		h := loop.StateHash(saved)
		return nil, proof{&loop.DivergedError{Tick: snap.Tick, Want: snap.Hash, Got: h}, WantDiff, h}
	}
	return core, proof{}
}

// save returns a core's saved bytes, and survives rules that panic.
func save(core *loop.Core) (b []byte, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: panic while saving: %v", ErrRules, p)
		}
	}()
	return core.Save(), nil
}

// unproven answers a snapshot that cannot be used.
func (s *Standby) unproven(dst []byte, snap *Snapshot, p proof) ([]byte, error) {
	switch p.want {
	case WantNothing:
		return s.refuse(dst, p.err), p.err
	case WantDiff:
		s.cfg.Stats.Diverged.Add(1)
	}
	return s.need(dst, p.want, snap.Tick, p.hash), p.err
}
