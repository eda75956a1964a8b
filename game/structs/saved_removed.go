//go:build !wasip1

package structs

import (
	"bytes"
	"maps"
	"math/bits"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/finding"
)

// With behavior.RemovedSaves, a live save that leaves the state is stored as it was last, and the player's next struct
// gets the stored save after the handler that has made it.
//
// A script reports both. In Go, a removed struct is read at its address; see savePlaces. For one that stays in the
// state without its player, as in an array, there are images from the end of earlier handlers. Taking all after each
// handler would be too slow, so see followSaves and imageSaves for when they are taken.

// removals is derived from the state. Between Steps, it has only addresses and their digest.
type removals struct {
	addresses map[uint32]address // of the live saves in Go, by player
	digest    uint64             // of all stable places when findRemoved last found those addresses there, or 0
	images    map[uint32][]byte  // of those that have changed since they were written
	removed   map[uint32]any     // pointers to saves that have left the state, and are not written yet
	moved     []uint32           // the players whom the script has reported since the last handler
	handled   bool               // an event's handler has run in this Step
}

// An address is where a live save was last found.
type address struct {
	save   any
	stable bool // see savePlaces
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
	at, image := s.addresses[player], s.images[player]
	last := at.save
	if !m.savePlaces.separate && !m.has(behavior.FollowedSaves) {
		last = nil
	}
	delete(s.addresses, player)
	delete(s.images, player)
	m.checkVacated(player, at, image)
	switch {
	case !m.followsSaves():
	case image == nil && (last == nil || !m.isYielded(player) && s.isStored(player, Save(nil, last))): // nothing to do
	case last != nil && m.isDetached(at):
		put(&s.removed, player, last)
	case image != nil:
		last = newOf(m.playerSave.argument)
		if err := Load(image, last); err != nil {
			panic(err) // Save has made it of this type
		}
		put(&s.removed, player, last)
	}
}

// checkVacated reports a change to a save that has lost its player, but is still in the state. It cannot be stored,
// because it may be meant for the next player. image is that of the save before, if it had changed.
func (m *match) checkVacated(player uint32, at address, image []byte) {
	if !m.followsSaves() || !at.stable || m.isDetached(at) || reflect.ValueOf(at.save).Elem().IsZero() {
		return
	}
	now := Save(nil, at.save)
	if !bytes.Equal(now, image) && (image != nil || !m.saves.isStored(player, now)) {
		m.warnOfSave(player, finding.Finding{Rule: "vacated-save",
			Problem:     "the last change to a save is not stored, because its struct stays in the state without its player",
			Consequence: "gold can be lost or doubled", Fix: "call structs.SetSaved first, or remove the struct"})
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
		m.findRemoved()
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

// isDetached reports whether a live save is no longer anywhere in the state, and can still be read. One that is in the
// state, but is not found for its player, may have been cleared for the next one.
func (m *match) isDetached(a address) bool { return a.stable && !m.savePlaces.has(m.state, a.save) }

// noteAddress follows a live save in Go that is new, or has moved.
func (m *match) noteAddress(player uint32, live any) {
	s, places := &m.saves, &m.savePlaces
	last, now := s.addresses[player], address{live, places.unstable == nil || places.has(m.state, live)}
	put(&s.addresses, player, now)
	s.digest = 0
	isZero := func(save any) bool { return reflect.ValueOf(save).Elem().IsZero() }
	switch {
	case !now.stable && last.save == nil: // which CheckSavePlace could not tell
		m.warnOfSave(player, finding.Finding{Rule: "save-place", Fails: true,
			Problem:     "a player's save is not behind a pointer",
			Consequence: "gold can be lost or doubled", Fix: strings.ReplaceAll(places.unstable.Error(), "\n", "; ")})
	case last.stable && isZero(live) && !isZero(last.save):
		m.warnOfSave(player, finding.ZeroSave("a player's save is replaced by a zero one, in a new element"))
	}
}

// warnOfSave reports a mistake to the log, and to package gametest.
func (m *match) warnOfSave(player uint32, f finding.Finding) {
	m.tick.Log(f.Problem, "player", player, "fix", f.Fix)
	if m.observer != nil {
		f.Symbol = finding.SymbolOf(m.playerSave.argument, "")
		m.observer.Found(f)
	}
}

// findRemoved notices the live saves in Go that have left the state, so that a struct which a later handler makes is
// not taken for a replacement. Asking the game for each player's would be quadratic.
func (m *match) findRemoved() {
	s, each := &m.saves, m.savePlaces.each
	if each == nil || !m.has(behavior.FollowedSaves) {
		return
	}
	digest := uint64(1)
	each(m.state, func(save unsafe.Pointer, place uint64) {
		high, low := bits.Mul64(uint64(uintptr(save))+place<<56, hashFactor)
		digest += (high ^ low) * hashFactor
	})
	if digest == s.digest && !m.savePlaces.inArray {
		return
	}
	present := make(map[unsafe.Pointer]bool, len(m.seats))
	each(m.state, func(save unsafe.Pointer, _ uint64) { present[save] = true })
	for _, x := range m.seats {
		if a := s.addresses[x.Number]; a.stable && (!present[addressOf(a.save)] || m.savePlaces.keepsVacant()) {
			m.liveSave(x.Number)
		}
	}
	s.digest = digest
}

// hashFactor is 2^64 divided by the golden ratio, which spreads nearby addresses over all bits.
const hashFactor = 0x9e3779b97f4a7c15
