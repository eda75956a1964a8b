package game

// MaxSave is the size limit of a player's save, in bytes.
const MaxSave = 4 << 10

// MaxLargeSave replaces MaxSave in a game with Def.LargeSaves.
const MaxLargeSave = 64 << 10

// Saver is implemented by a [Host] that supports [Tick.Saved] and [Tick.Save].
type Saver interface {
	Saved(player uint32) []byte
	Save(player uint32, data []byte)
}

// Saved returns a copy of a player's save: the data last passed to [Tick.Save], in this match or in an earlier one with
// the same game or Def.SaveName. The result is empty for a new player, and in client-side prediction. Saves require
// Def.Saves and a server with a store.
func (t *Tick) Saved(player uint32) []byte {
	if h, ok := t.Host.(Saver); ok {
		return h.Saved(player)
	}
	return nil
}

// Save replaces a player's save with a copy of data, without waiting for the store. Data longer than [MaxSave], or
// [MaxLargeSave] with Def.LargeSaves, is not saved: a server logs the error, and package gametest panics.
//
// Only the match that the player joined last can change the stored save. A save from an earlier match is written after
// the player has left the later one, unless the stored save has changed in the meantime. A world instead
// removes a player who enters another match with the same save.
func (t *Tick) Save(player uint32, data []byte) {
	if h, ok := t.Host.(Saver); ok {
		h.Save(player, data)
	}
}
