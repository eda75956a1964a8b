//go:build !wasip1

package structs

import (
	"bytes"
	"cmp"
	"errors"
	"reflect"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// These are worded here and not by the Go release, because they can become part of the state.
var (
	errSaveUnreadable = errors.New("the player's save does not fit the game's type")
	errSaveUnwritable = errors.New("the save cannot be encoded as JSON, which has no NaN or infinity")
	errSaveNotKept    = errors.New("the save was not kept: it is too large, or there is no such player or no store")
)

// readSave decodes a player's save into a pointer, with this tick's changes to their live save.
func (t *Tick) readSave(player uint32, save any) error {
	_ = t.match.writeLiveSave(player) // it is logged
	return t.decodeSave(player, save)
}

// writeSave takes two pointers of one type. It decodes the present save into the second.
func (t *Tick) writeSave(player uint32, save, present any) error {
	err := t.storeSave(player, save, present)
	if t.match.noteWrite(player, err, false); err != nil {
		return err
	}
	t.match.readLiveSave(player)
	return nil
}

func (t *Tick) decodeSave(player uint32, save any) error {
	if err := checkJSON(reflect.TypeOf(save), "save", nil); err != nil {
		panic(err)
	}
	if _, known := t.server.saveTypes.Load(reflect.TypeOf(save)); !known {
		if err := checkConverter(reflect.TypeOf(save).Elem()); err != nil {
			panic(err)
		}
		t.server.saveTypes.Store(reflect.TypeOf(save), true)
	}
	if t.loadSave(player, save) != nil {
		return errSaveUnreadable
	}
	return nil
}

func (t *Tick) storeSave(player uint32, save, present any) (err error) {
	defer func() {
		if err != nil {
			t.Log("save unchanged", "player", player, "err", err)
		}
	}()
	if err := t.decodeSave(player, present); err != nil {
		return err
	}
	data, err := t.encodeSave(player, save)
	if err != nil {
		return errSaveUnwritable
	}
	return t.match.putSave(player, data)
}

// encodeSave returns the stored bytes for an unchanged save. A node that has just loaded the match encodes all saves,
// in a tick in which the others do not.
func (t *Tick) encodeSave(player uint32, save any) ([]byte, error) {
	stored, later := t.Tick.Saved(player), []byte(nil)
	if t.writerOf(player) == laterVersion || len(stored) > 0 && t.mergesSaves() {
		later = t.adapt(reflect.TypeOf(save), stored)
	}
	data, err := merging{similar: t.match.has(behavior.SimilarElements)}.encodeSave(later, save)
	if err != nil {
		return nil, err
	}
	plain, note := journal.SplitNote(data)
	if was, _ := journal.SplitNote(stored); note != "" && bytes.Equal(was, plain) {
		return stored, nil
	}
	if note != "" && (!t.match.amended(behavior.RenamedFields) || t.match.checkSize(player, data) != nil) {
		return plain, nil
	}
	return data, nil
}

// mergesSaves reports whether a save may have members of another game.
func (t *Tick) mergesSaves() bool {
	tracker := cmp.Or(cause.Of(t.Tick), cause.Hidden(t.Tick))
	return tracker != nil && tracker.Merges
}

// loadSave is the function loadSave for a player's save, if they have one.
func (t *Tick) loadSave(player uint32, save any) error {
	data := t.Tick.Saved(player)
	if len(data) == 0 {
		return nil
	}
	if t.writerOf(player) == earlierVersion {
		if err := checkArrays(reflect.TypeOf(save), data); err != nil && t.match.amended(behavior.CheckedArrays) {
			return err
		}
	}
	return loadSave(t.adapt(reflect.TypeOf(save), data), save)
}

func (t *Tick) writerOf(player uint32) saveWriter {
	switch h := hosting.Of(t.Host); {
	case h.SaveIsLater(player):
		return laterVersion
	case h.SaveIsEarlier(player):
		return earlierVersion
	}
	return sameVersion
}
