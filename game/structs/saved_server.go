//go:build !wasip1

package structs

import (
	"errors"
	"reflect"

	"github.com/overtime-server/overtime/game/internal/hosting"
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
	if t.match.noteWrite(player, err); err != nil {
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
	if data := t.Tick.Saved(player); len(data) > 0 && loadSave(data, save) != nil {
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

func (t *Tick) encodeSave(player uint32, save any) ([]byte, error) {
	later := hosting.Of(t.Host).SaveIsLater(player)
	if !later && t.ignoresTags(save) {
		return marshal(save)
	}
	return encodeSave(t.Tick.Saved(player), save, later)
}
