package structs

// Saved returns a player's save, which is stored as JSON; see [game.Tick.Saved]. It is the zero value for a new player,
// and in prediction. It is also the zero value with an error, which says that the save does not fit the type.
//
// Saved and SetSaved panic for a type of which JSON would lose a part, such as an unexported field.
func Saved[T any](t *Tick, player uint32) (T, error) {
	var save, zero T
	if err := t.readSave(player, &save); err != nil {
		return zero, err
	}
	return save, nil
}

// SetSaved replaces a player's save; see [game.Tick.Save]. After an error, which is also logged, the save is unchanged:
// the present one does not fit the type, or the new one is too large or has a NaN, or the server has no store. To
// replace a save that does not fit, use [game.Tick.Save].
func SetSaved[T any](t *Tick, player uint32, save T) error {
	return t.writeSave(player, &save, new(T))
}
