// Package hosting declares everything that game logic can ask of its host. Every host in this module implements Host,
// so that the compiler finds one that lacks a method. Only users' own hosts rely on the defaults. For the other
// direction, see Find.
package hosting

import "github.com/overtime-server/overtime/game"

// Host is a game.Host with all optional interfaces, and with what package structs needs besides. Its methods may be
// called only during a Step or a migration.
type Host interface {
	game.Host
	game.Attendant
	game.Caller
	game.Emitter
	game.Finalizer
	game.Finisher
	game.Locker
	game.Logger
	game.Referee
	game.Reseeder
	game.Rewinder
	game.Saver
	game.Transferer
	Extras
}

// Extras are the methods for which game.Tick has none of its own.
type Extras interface {
	// SawAt is Saw for a given tick, in a game with an input delay.
	SawAt(player, row, tick uint32) []int32
	// SawByKeyOnly reports whether the match has an old format, in which structs.Saw does not compare ids.
	SawByKeyOnly() bool
	// RevisedInput reports whether the tick follows the rules of journal.Record.RevisedInput. Asking marks a new
	// record, so ask only where they make a difference.
	RevisedInput() bool
	// LastInput returns a player's last sample, however old it is.
	LastInput(player uint32) game.Input
	// Repeats returns for how many ticks a player's sample has been repeated. It is 0 in a match of an old format.
	Repeats(player uint32) uint32
	// SaveIsLater reports whether a later version of the game has written a player's save.
	SaveIsLater(player uint32) bool
	// SaveIsEarlier reports whether an earlier one has, so that the fields which it lacks are new.
	SaveIsEarlier(player uint32) bool
	// Leaver returns a player even if their game.EventLeave is in this tick, or else the zero Player.
	Leaver(player uint32) game.Player
	// NotePredicted announces that the next Send is a message which a predicting client shows at once.
	NotePredicted(to game.Channel, msg []byte)
	// Causes returns the tick's *cause.Tracker, or nil if the host never skips an event; see also cause.Hidden.
	Causes() any
}

// Of returns the Extras of a host, or defaults for those that a user's own host lacks.
func Of(h game.Host) Extras {
	if all, ok := h.(Extras); ok {
		return all
	}
	return partial{h}
}

// partial completes a user's host, which may have SawAt from wrapping a gametest.Sim.
type partial struct{ host game.Host }

func (p partial) SawAt(player, row, tick uint32) []int32 {
	if h, ok := p.host.(interface{ SawAt(_, _, _ uint32) []int32 }); ok {
		return h.SawAt(player, row, tick)
	}
	return nil
}

func (partial) SawByKeyOnly() bool                 { return false }
func (partial) RevisedInput() bool                 { return true }
func (partial) Repeats(uint32) uint32              { return 0 }
func (partial) LastInput(uint32) game.Input        { return game.Input{} }
func (partial) SaveIsEarlier(uint32) bool          { return false }
func (partial) SaveIsLater(uint32) bool            { return false }
func (partial) Leaver(uint32) game.Player          { return game.Player{} }
func (partial) NotePredicted(game.Channel, []byte) {}
func (partial) Causes() any                        { return nil }
