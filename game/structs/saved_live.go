//go:build !wasip1

package structs

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// The struct of PlayerSave is a player's live save. At the end of each tick, their stored save is its JSON.

// liveSaves is derived from the state, so that a save is encoded only when it has changed.
type liveSaves struct {
	written map[uint32]writtenSave // by player
	absent  map[uint32]bool        // players whose struct the game has yet to make
	scratch []byte
	joining uint32 // the player whose Join runs, and whose save is not live yet
	failed  error  // of the last SetSaved that did; see receive

	rewritten []byte // the first that Tick.Save has written since the last join; see SaveLosses

	saveChecks
	removals
	payments
}

type writtenSave struct {
	image []byte // of Save, which is far cheaper than JSON
	err   error
}

// isStored reports whether an image is known to be that of a player's stored save. A node that has just loaded the
// state does not know, so the result may only spare work that has no effect.
func (s *liveSaves) isStored(player uint32, image []byte) bool {
	last := s.written[player]
	return last.err == nil && bytes.Equal(image, last.image)
}

func (p *program) declareSave(h *callback, def *game.Def) error {
	if !def.Saves || h.argument.Kind() != reflect.Struct {
		return worded(def.Language.Name("PlayerSave")+" of "+titleOf(h.argument),
			"set Def.Saves, and let it return a pointer to a struct", "set def.saves, and give it a struct")
	}
	for f := range h.argument.Fields() {
		if t, _ := parseTag(f.Tag, ""); t.has(wordPlayer | wordOwner | wordID) { // compile has reported any error
			return worded(nameOf(h.argument)+"."+f.Name,
				"it is valid only in one match; keep it outside the struct of PlayerSave",
				"it is valid only in one match; keep it outside the struct of playerSave")
		}
	}
	p.playerSave, p.firstSave = h, sync.OnceValue(p.makeFirstSave)
	if p.rules.newScript == nil {
		p.findSavePlaces()
	}
	p.saveTypes.Store(reflect.PointerTo(h.argument), true)
	_, _, err := formatOf(reflect.New(h.argument).Interface())
	return cmp.Or(err, checkConverter(h.argument))
}

// liveSave returns a pointer to a player's live save, or nil.
func (m *match) liveSave(player uint32) any {
	if m.playerSave == nil || m.tick.Predicting || player == m.saves.joining || !m.seated(player) {
		return nil
	}
	live := m.playerSave.locate(m.state, player)
	if s := &m.saves; live == nil && !s.absent[player] {
		m.noteRemoved(player)
		put(&s.absent, player, true)
	} else if live != nil && m.savePlaces.each != nil && live != s.addresses[player].save {
		m.noteAddress(player, live)
	}
	return live
}

// findLiveSaves derives liveSaves.absent from a loaded state.
func (m *match) findLiveSaves() {
	for _, s := range m.seats {
		m.liveSave(s.Number)
	}
}

// saveBytes is Tick.Save.
func (m *match) saveBytes(player uint32, data []byte) {
	m.noteWrite(player, m.putSave(player, data), true)
	if m.saves.rewritten == nil {
		m.saves.rewritten = m.tick.Tick.Saved(player)
	}
	m.readLiveSave(player)
}

// readLiveSave follows a write of a player's whole save by game logic.
func (m *match) readLiveSave(player uint32) {
	_ = m.replaceLiveSave(player, m.liveSave(player), sameVersion) // the next write fails too
}

// loadLiveSave reads a save that another version may have written. defaults points to a struct of its type.
func (m *match) loadLiveSave(player uint32, defaults any) error {
	return m.replaceLiveSave(player, defaults, m.tick.writerOf(player))
}

// replaceLiveSave replaces a player's live save by the stored one, unless that is empty or does not fit.
func (m *match) replaceLiveSave(player uint32, defaults any, by saveWriter) error {
	m.revertYielded(player)
	m.script.settle()
	live, data := m.liveSave(player), []byte(nil)
	delete(m.saves.images, player)
	delete(m.saves.removed, player)
	if live != nil {
		delete(m.saves.written, player)
		delete(m.saves.absent, player)
		data = m.tick.Tick.Saved(player)
	}
	defer m.pin(player)
	if len(data) == 0 {
		return nil
	}
	stored := reflect.New(m.playerSave.argument)
	if err := m.tick.loadSave(player, stored.Interface()); err != nil {
		return err
	}
	if by != sameVersion && m.amended(behavior.DefaultFields) {
		by.fill(stored.Elem(), reflect.ValueOf(defaults).Elem(), adapt(stored.Type(), data))
	}
	reflect.ValueOf(live).Elem().Set(stored.Elem())
	return nil
}

// writeLiveSave stores a player's live save if it has changed. The error is that of the last attempt.
func (m *match) writeLiveSave(player uint32) error {
	live := m.liveSave(player)
	if err := m.writeRemoved(player); err != nil || live == nil {
		return err
	}
	if m.saves.absent[player] {
		_ = m.loadLiveSave(player, live) // the write fails too
	}
	if m.isYielded(player) { // see revertYielded
		return nil
	}
	return m.writeChanged(player, live)
}

// writeChanged is writeLiveSave for a save that may have left the state.
func (m *match) writeChanged(player uint32, live any) error {
	s := &m.saves
	delete(s.images, player)
	last := s.written[player]
	if s.scratch = Save(s.scratch[:0], live); bytes.Equal(s.scratch, last.image) {
		return last.err
	}
	last.image, s.scratch = s.scratch, last.image
	last.err = m.tick.storeSave(player, live, reflect.New(m.playerSave.argument).Interface())
	put(&s.written, player, last)
	return last.err
}

// writeLiveSaves ends a tick.
func (m *match) writeLiveSaves() {
	if m.playerSave == nil {
		return
	}
	for _, s := range m.seats {
		m.commitLiveSave(s.Number)
	}
	m.saves.handled, m.saves.moved = false, nil
}

func (m *match) join(p game.Player) {
	m.saves.rewritten = nil
	if m.rules.Join != nil {
		m.saves.joining = p.Number
		m.rules.Join(m.state, &m.tick, p)
		m.saves.joining = 0
	}
	if m.adoptSave(p.Number) && m.rules.Joined != nil {
		m.runJoined(p)
	}
}

// adoptSave makes the save that a seat has just got its live save. It reports false if that does not fit.
func (m *match) adoptSave(player uint32) bool {
	if m.playerSave == nil || m.tick.Predicting {
		return true
	}
	_ = m.loadLiveSave(player, m.liveSave(player)) // the game may not have made the struct yet
	if err := m.tick.checkSave(player); err != nil {
		m.notify(cause.Notice{Kind: cause.Unfit, What: "join", Why: err.Error(), Player: player})
		m.tick.Kick(player, calls.UnfitSave) // or they could give away what is never saved
		return false
	}
	m.excuseOutgrown(player)
	return true
}

// renewSave is adoptSave for a seat that has an old copy. If the save is empty by now, it gets that of a new player.
func (m *match) renewSave(player uint32) {
	if m.playerSave != nil && !m.tick.Predicting && len(m.tick.Tick.Saved(player)) == 0 {
		m.script.settle()
		first := reflect.New(m.playerSave.argument)
		makeMaps(first)
		_ = unmarshal(m.FirstSave(), first.Interface()) // it stays zero if Join makes none
		if live := m.liveSave(player); live != nil {
			reflect.ValueOf(live).Elem().Set(first.Elem())
		}
	}
	m.adoptSave(player)
}

// checkSave returns why a player's stored save cannot become their live save.
func (t *Tick) checkSave(player uint32) error {
	if err := t.loadSave(player, newOf(t.server.playerSave.argument)); err != nil {
		return fmt.Errorf("%w: %w", errSaveUnreadable, err)
	}
	return nil
}

func (m *match) leave(player uint32) {
	m.commitLiveSave(player)
	if m.rules.Leave != nil {
		m.rules.Leave(m.state, &m.tick, player)
		m.closePayments() // while they have their seat
	}
	m.revertYielded(player)
	m.commitLiveSave(player)
	delete(m.saves.written, player)
	delete(m.saves.absent, player)
	delete(m.saves.addresses, player)
}
