package game

// The size limits of a player's save, in bytes; see [Def.SaveLimit].
const (
	MaxSave        = 4 << 10  // what every game allows, also one with more than MaxSeats seats
	MaxDefaultSave = 16 << 10 // in all other games
	MaxLargeSave   = 64 << 10 // with Def.LargeSaves
)

// Saved returns a copy of a player's save: the data last passed to [Tick.Save], in this match or in an earlier one with
// the same game or Def.SaveName. The result is empty for a new player, and in client-side prediction. Saves require
// Def.Saves and a server with a store.
func (t *Tick) Saved(player uint32) []byte { return t.Host.Saved(player) }

// Save replaces a player's save with a copy of data, without waiting for the store. Data that lengthens the save
// beyond [Def.SaveLimit] is not saved: a server logs the error, and package gametest panics.
//
// Only one seat at a time can change a save: the one that the player has entered last; see [EventSave].
func (t *Tick) Save(player uint32, data []byte) { t.Host.Save(player, data) }
