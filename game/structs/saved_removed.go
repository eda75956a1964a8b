//go:build !wasip1

package structs

import (
	"maps"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// With behavior.RemovedSaves, a live save that leaves the state is stored as it was last, and the player's next struct
// gets the stored save after the handler that has made it.
//
// A script reports both. In Go, a removed struct can be read only if it is behind a pointer of its own, since a slice
// overwrites its elements. For the others there are images from the end of earlier handlers. Taking all after each
// handler would make a tick quadratic, so see followSaves and imageSaves for when they are taken.

// removals is derived from the state. Between Steps, it has only addresses.
type removals struct {
	addresses map[uint32]any    // of the live saves, by player, if there are server.saveHolders
	images    map[uint32][]byte // of those that have changed since they were written
	removed   map[uint32]any    // pointers to saves that have left the state, and are not written yet
	moved     []uint32          // the players whom the script has reported since the last handler
	handled   bool              // an event's handler has run in this Step
}

func put[V any](byPlayer *map[uint32]V, player uint32, value V) {
	if *byPlayer == nil {
		*byPlayer = map[uint32]V{}
	}
	(*byPlayer)[player] = value
}

func (m *match) followsSaves() bool {
	return m.playerSave != nil && !m.tick.Predicting && m.has(behavior.RemovedSaves)
}

// SaveRemoved implements dynamic.Host.
func (m *match) SaveRemoved(player uint32, save unsafe.Pointer) {
	s := &m.saves
	if !m.followsSaves() || player == s.joining || !m.seated(player) {
		return
	}
	if _, pinned := s.yielded[player]; pinned || !s.absent[player] { // or else it has never had the stored save
		put(&s.removed, player, reflect.NewAt(m.playerSave.argument, save).Interface())
	}
	put(&s.absent, player, true)
	s.moved = append(s.moved, player)
}

// SaveAdded implements dynamic.Host.
func (m *match) SaveAdded(player uint32) {
	if m.followsSaves() && m.saves.absent[player] {
		m.saves.moved = append(m.saves.moved, player)
	}
}

// noteRemoved is SaveRemoved for Go, where a live save is found to be missing.
func (m *match) noteRemoved(player uint32) {
	s := &m.saves
	last, image := s.addresses[player], s.images[player]
	delete(s.addresses, player)
	delete(s.images, player)
	switch {
	case !m.followsSaves():
	case image == nil && (last == nil || !m.isYielded(player) && s.isStored(player, Save(nil, last))): // nothing to do
	case last != nil && m.isDetached(last):
		put(&s.removed, player, last)
	case image != nil:
		last = newOf(m.playerSave.argument)
		if err := Load(image, last); err != nil {
			panic(err) // Save has made it of this type
		}
		put(&s.removed, player, last)
	}
}

// writeRemoved stores a player's removed save, if there is one.
func (m *match) writeRemoved(player uint32) error {
	last := m.saves.removed[player]
	if last == nil {
		return nil
	}
	if m.isYielded(player) {
		m.revertYielded(player)
	} else if err := m.writeChanged(player, last); err != nil {
		return err // again and again, until commitLiveSave has reported it
	}
	delete(m.saves.removed, player)
	return nil
}

// followSaves follows a handler. It stores the saves that are known to be removed, and loads those of new structs.
func (m *match) followSaves() {
	s := &m.saves
	if !m.followsSaves() || m.running.Kind == cause.Input {
		return
	}
	if m.script == nil {
		s.handled = m.running.Kind != 0
		m.imageSave(m.subject)
		if len(s.absent) > 0 {
			s.moved = slices.Sorted(maps.Keys(s.absent))
		}
	}
	for i := 0; i < len(s.moved); i++ { // a copy from the script may report more
		m.commitLiveSave(s.moved[i])
	}
	s.moved = nil
}

// imageSaves keeps what the events of a tick have made of the saves in Go, before input or Rules.Step can remove one.
func (m *match) imageSaves() {
	if !m.saves.handled || m.rules.Input.apply == nil && m.rules.Step == nil {
		return
	}
	m.saves.handled = false
	for _, s := range m.seats {
		m.imageSave(s.Number)
	}
}

func (m *match) imageSave(player uint32) {
	s := &m.saves
	if player == 0 || s.absent[player] || m.isYielded(player) {
		return
	}
	live := m.liveSave(player)
	if live == nil {
		return
	}
	if s.scratch = Save(s.scratch[:0], live); s.isStored(player, s.scratch) {
		delete(s.images, player)
		return
	}
	put(&s.images, player, append(s.images[player][:0], s.scratch...))
}

// isDetached reports whether a live save is no longer anywhere in the state. One that is, but is not found for its
// player, may have been cleared for the next one.
func (m *match) isDetached(save any) bool {
	var holds func(n *node, v reflect.Value) bool
	holds = func(n *node, v reflect.Value) bool {
		switch {
		case !m.saveHolders[n]:
			return false
		case n.typ == m.playerSave.argument:
			return v.CanAddr() && v.Addr().UnsafePointer() == addressOf(save)
		case n.kind == reflect.Pointer:
			return !v.IsNil() && holds(n.elem, v.Elem())
		case n.kind == reflect.Struct:
			return slices.ContainsFunc(n.fields, func(f field) bool { return holds(f.node, v.FieldByName(f.name)) })
		}
		for _, elem := range v.Seq2() {
			if holds(n.elem, elem) {
				return true
			}
		}
		return false
	}
	return !holds(m.layout.state, m.layout.state.value(m.state))
}

// findSaveHolders sets saveHolders, for a game in Go in which each live save is behind a pointer of its own.
func (p *program) findSaveHolders() {
	holders, shared := map[*node]bool{}, false
	var visit func(n *node) int // returns the number of saves in a value's own memory
	visit = func(n *node) (inline int) {
		if n.typ == p.playerSave.argument {
			holders[n] = true
			return 1
		}
		for _, f := range n.fields {
			inline += visit(f.node)
			holders[n] = holders[n] || holders[f.node]
		}
		if n.elem != nil {
			inElement := visit(n.elem)
			holders[n] = holders[n.elem]
			shared = shared || inElement > 0 && n.kind != reflect.Pointer
		}
		shared = shared || inline > 1 || n.collection != nil && holders[n]
		return inline
	}
	if visit(p.layout.state) == 0 && holders[p.layout.state] && !shared {
		p.saveHolders = holders
	}
}
