package game

// MaxSave is the size limit of a player's save, in bytes.
const MaxSave = 4 << 10

// MaxLargeSave replaces MaxSave in a game with Def.LargeSaves.
const MaxLargeSave = 64 << 10

// Saver is a [Host] that knows Tick.Saved and Tick.Save. game/loop and gametest.Sim do.
type Saver interface {
	Saved(player uint32) []byte
	Save(player uint32, data []byte)
}

// Saved returns a copy of what Save last kept for a player, in this match or an earlier one of the same game or
// Def.SaveName. It is empty for a new player, and always in client-side prediction. It requires Def.Saves and a server
// with a store.
func (t *Tick) Saved(player uint32) []byte {
	if h, ok := t.Host.(Saver); ok {
		return h.Saved(player)
	}
	return nil
}

// Save replaces a player's save with a copy of data. It does not wait for the store. More than MaxSave bytes, or
// MaxLargeSave, are not saved: a server logs that, tests fail. Only the match that the player entered last can change
// the stored save; that of an earlier match is written once they have left the later one, unless the save has changed.
func (t *Tick) Save(player uint32, data []byte) {
	if h, ok := t.Host.(Saver); ok {
		h.Save(player, data)
	}
}
