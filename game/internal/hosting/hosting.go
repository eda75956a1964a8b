// Package hosting declares everything that game logic can ask of its host. Every host in this module implements Host,
// so that the compiler finds one that lacks a method. For the other direction, see Find.
package hosting

import "github.com/overtime-server/overtime/game"

// Host is a game.Host with what package structs needs besides. Its methods may be called only during a Step or a
// migration.
type Host interface {
	game.Host
	Extras
}

// Extras are the methods for which game.Tick has none of its own.
type Extras interface {
	// NextID returns what NewID will return next, if its ids count up from there, and otherwise 0.
	NextID() uint32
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
	// Options implements game.Tick.Options.
	Options(player uint32) string
	// NotePredicted announces that the next Send is a message which a predicting client shows at once.
	NotePredicted(to game.Channel, msg []byte)
	// Publish sends a publication with this tick, and keeps its data. The error wraps game.ErrCallRefused.
	Publish(p game.Publication, by Publisher) error
	// DropDelivery reports that the game cannot read one of game.Tick.Publications.
	DropDelivery(topic string, why error)
	// Causes returns the tick's *cause.Tracker, or nil if the host never skips an event; see also cause.Hidden.
	Causes() any
}

// A Publisher says which handler publishes.
type Publisher struct {
	Player   uint32 // whose command it handles, or 0
	Delivery bool   // it handles a publication
}

// Of returns the Extras of a host, or defaults if it has none, as in a scratch match.
func Of(h game.Host) Extras {
	if all, ok := h.(Extras); ok {
		return all
	}
	return defaults{}
}

type defaults struct{}

func (defaults) NextID() uint32                     { return 0 }
func (defaults) SawAt(_, _, _ uint32) []int32       { return nil }
func (defaults) SawByKeyOnly() bool                 { return false }
func (defaults) RevisedInput() bool                 { return true }
func (defaults) Repeats(uint32) uint32              { return 0 }
func (defaults) LastInput(uint32) game.Input        { return game.Input{} }
func (defaults) SaveIsEarlier(uint32) bool          { return false }
func (defaults) SaveIsLater(uint32) bool            { return false }
func (defaults) Leaver(uint32) game.Player          { return game.Player{} }
func (defaults) Options(uint32) string              { return "" }
func (defaults) NotePredicted(game.Channel, []byte) {}
func (defaults) Causes() any                        { return nil }

func (defaults) Publish(game.Publication, Publisher) error { return nil }
func (defaults) DropDelivery(string, error)                {}
