package loop

import (
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/journal"
)

// A State is the saved state of a [Core]. It refers to the game's collections, which are immutable, and encodes them
// only when its bytes are needed. So keeping the state of every tick costs only what is outside of collections. The
// zero State has no bytes. It is used by one goroutine at a time, which need not be the core's.
type State struct {
	rope   rope.Rope
	flat   rope.Flat // of a rope with pieces, or of the one before
	isFlat bool      // flat has been needed for this rope
}

// StateOf returns a State that refers to saved bytes, for reading only.
func StateOf(b []byte) *State { return &State{rope: rope.Rope{Bytes: b}} }

// Len returns the length of Bytes, without encoding them.
func (s *State) Len() int { return s.rope.Len() }

// Bytes returns the state as [Core.Save] does. The result is valid until s changes.
func (s *State) Bytes() []byte {
	if len(s.rope.Pieces) == 0 {
		return s.rope.Bytes
	}
	if !s.isFlat {
		s.flat.Set(&s.rope)
		s.isFlat = true
	}
	return s.flat.Bytes
}

// Swap makes s the state in b, and takes ownership of b. It returns memory that s no longer needs.
func (s *State) Swap(b []byte) (spare []byte) {
	if !s.isFlat { // the last state did without it
		s.flat = rope.Flat{}
	}
	s.isFlat = false
	s.rope.DropPieces()
	spare, s.rope.Bytes = s.rope.Bytes, b
	return spare
}

// Set makes s a copy of another state.
func (s *State) Set(from *State) {
	s.Swap(CopyState(s.rope.Bytes, from.rope.Bytes))
	s.rope.Pieces = append(s.rope.Pieces, from.rope.Pieces...)
}

// A StatePart is a stretch of the bytes of two states: so many Shared bytes, or else the Old and the New ones.
type StatePart = rope.Part

// Compare visits all bytes of s and of an earlier state in order. What their collections share is not encoded,
// unless those are many, or inside an element of another that has changed.
func (s *State) Compare(old *State, visit func(StatePart)) {
	if max(len(s.rope.Pieces), len(old.rope.Pieces)) <= rope.MaxCompared {
		s.rope.Compare(&old.rope, visit)
	} else {
		visit(StatePart{Old: old.Bytes(), New: s.Bytes()})
	}
}

// CopyState returns a copy of what [Core.Save] has returned, in the memory of old, which is empty or an earlier state.
// It does not copy large saves that old has already.
func CopyState(old, state []byte) []byte { return codec.CopyState(old, state) }

// State returns the saved state, for reading only. It is valid until the next Apply or Load.
func (c *Core) State() *State {
	if c.savedFor == c.tick && c.tick != 0 {
		return &c.saved
	}
	defer c.watch.Enter().Leave()
	old := c.saved.Swap(nil) // the game may panic, and only a whole state can be used again
	b := old[:0]
	if c.head.LargeSaves {
		b = c.saves.AppendSaveTable(old, c.layout(), &c.pending)
	}
	b = c.diagnostics.append(b, old)
	c.hashedAt = len(b)
	b = c.append(b)
	c.worldAt = len(b)
	if w, ok := c.world.(rope.Saver); ok && c.hashesByParts() {
		c.saved.rope.Bytes = b
		w.SaveRope(&c.saved.rope)
	} else {
		c.saved.rope.Bytes = c.world.Save(b)
	}
	if c.saved.Len() > journal.MaxState && c.diagnostics.data != "" { // see diagnostics_state.go
		c.diagnostics = savedDiagnostics{}
		return c.State()
	}
	c.savedFor = c.tick
	return &c.saved
}

// Save returns the whole state as bytes, valid until the next Apply or Load.
func (c *Core) Save() []byte { return c.State().Bytes() }

// TakeState puts the saved state into s, for the caller to keep. The core reuses the memory that s had.
func (c *Core) TakeState(s *State) {
	c.State()
	*s, c.saved, c.savedFor = c.saved, *s, 0
}

// TakeSaved returns the saved state for the caller to keep, in exchange for an earlier one or nil, whose memory the
// core reuses. [Core.TakeState] is faster for a game with collections.
func (c *Core) TakeSaved(spare []byte) []byte {
	var s State
	s.Swap(spare)
	c.TakeState(&s)
	return s.Bytes()
}

// restore is Load for a state of this core. It spares a game on structs its Start.
func (c *Core) restore(s *State) error {
	if _, ok := c.world.(rope.Saver); ok {
		if err := c.load(s.rope.Bytes, s.rope.Pieces, thisCore); err != errNeedsBytes {
			return err
		}
	}
	return c.Load(s.Bytes())
}

// LazyReplica is a Replica that does not need the bytes of most checkpoints.
type LazyReplica interface {
	Replica
	// CheckpointState is called instead of Checkpoint. The state is valid only during the call; see [State.Set].
	CheckpointState(tick uint32, state *State)
}
