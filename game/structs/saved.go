package structs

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
// game has written the save, the members that T lacks are kept; see [MergeSave].
//
// It logs and returns an error, and leaves the save unchanged, if the existing save does not decode into T, if the new
// one is too large or contains a NaN or an infinity, or if there is no such player or no store. To overwrite a save
// that does not decode, use [game.Tick.Save].
func SetSaved[T any](t *Tick, player uint32, save T) error {
	return t.writeSave(player, &save, new(T))
}
