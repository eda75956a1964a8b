package structs

import (
	"reflect"
	"unsafe"
)

// Saved returns a player's save, decoded from JSON; see [game.Tick.Saved]. It returns the zero value for a new player,
// and in client-side prediction. If the save does not decode into T, it returns the zero value and an error.
//
// Saved and [SetSaved] panic if JSON cannot preserve all of T, for example because it has an unexported field.
func Saved[T any](t *Tick, player uint32) (T, error) {
	var save, zero T
	if err := t.readSave(player, &save); err != nil {
		return zero, err
	}
	return save, nil
}

// SetSaved replaces a player's save with the JSON encoding of save; see [game.Tick.Save]. If a later version of the
// game has written the save, or another game shares it, the members that T lacks are kept; see [MergeSave].
//
// It logs and returns an error, and leaves the save unchanged, if the existing save does not decode into T, if the new
// one is too large or contains a NaN or an infinity, or if there is no such player or no store. To overwrite a save
// that does not decode, use [game.Tick.Save].
//
// If a save that is too large or has a NaN was to pay for a grant to another player or for a transfer, and the handler
// sends that nevertheless, its event does not happen.
func SetSaved[T any](t *Tick, player uint32, save T) error {
	return t.writeSave(player, &save, new(T))
}

// PlayerSave declares that a struct in the state is a player's save, so that game logic changes it like any other part
// of the state, and its show tags send it to clients. find returns nil if the player has no such struct. It belongs in
// Rules.Handlers, and requires Def.Saves.
//
// Once the game has made the struct, usually in Rules.Join, the player's stored save replaces it, unless they have
// none. Fields that are newer than the save keep their values. Rules.Joined sees the result. A new version of the game
// loads the saves of seated players in the same way, before the migrations; it calls Join on a scratch state for that.
//
// An event after which the struct is too large or has a NaN does not happen. If Rules.Step makes it so, its player is
// removed before that Step.
//
// The struct is saved at the end of every tick that changes it. The rules of [SetSaved] apply: a stored save that does
// not fit T is kept as it is. Its player is kicked after Rules.Join, which may still repair it with [Tick.Save].
//
// Keep each such struct behind a pointer, as in a []*Hero or a map[uint32]*Hero. One that is removed from the state is
// then saved as it was last. A []Hero overwrites what it removes, and a map[uint32]Hero or a [Collection] hands out
// copies, so nodes and package gametest refuse those.
//
// A struct that loses its player but stays in the state, as in an array, may have been cleared for the next player. It
// is saved as it was after the tick's commands, timers and other events, or, if one of those takes its player away,
// after that player's own last event. To change it later than that, use SetSaved; the log and
// gametest.Check report a change that is lost.
//
// A struct that takes the place of another within one handler becomes the save. If it is zero, the log and
// gametest.Check report that. To get the stored save into a new one, remove the old one in an earlier handler, or call
// [Saved] in between. The input of all players counts as one handler.
func PlayerSave[S, T any](find func(s *S, player uint32) *T) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	locate := func(s unsafe.Pointer, player uint32) any {
		if save := find((*S)(s), player); save != nil {
			return save
		}
		return nil
	}
	return Handler[S]{callback: callback{trigger: onSave, argument: reflect.TypeFor[T](), locate: locate}}
}

// A SaveConverter is a pointer to a save that brings itself up to date. Its method runs whenever a stored save is read:
// by [PlayerSave], also for those who are online through a release, by [Saved], and by cluster.ReadSave and
// cluster.UpdateSave.
type SaveConverter interface {
	// ConvertOldSave moves the values of old fields into new ones. It must be deterministic, and must not change a save
	// that is up to date. New fields are still empty; those that it leaves so get their defaults afterwards. If it
	// panics, the save counts as one that does not fit.
	ConvertOldSave()
}

// Save is [game.Tick.Save]. It also replaces the struct of [PlayerSave].
func (t *Tick) Save(player uint32, data []byte) {
	t.match.saveBytes(player, data)
}
