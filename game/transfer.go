package game

import "strings"

// Limits of named matches and of [Tick.Transfer].
const (
	MaxMatchName       = 128      // bytes of a match's name, after normalization
	MaxTransferData    = 16 << 10 // bytes of a transfer's data and settings together
	MaxTransferPlayers = 64
)

// A Destination selects the match that receives a [Transfer].
type Destination struct {
	// Game is the name of the receiving game. The default is the sender's game.
	Game string

	// Name selects a named match, which is created or woken if necessary. The game must set Def.Named. If Name is
	// empty, the transfer goes to a new match.
	Name string

	// Settings holds the settings of a new match as JSON, or nil for the game's defaults. A named match gets its
	// settings from Def.Named instead.
	Settings []byte

	// Existing refuses the transfer if no match has the Name, so that a mistyped one creates nothing.
	Existing bool `json:",omitzero"`
}

// A Transfer moves players and data to another match; see [Tick.Transfer]. A transfer without players is a message,
// which must be addressed to a named match.
type Transfer struct {
	Kind    string // one of the receiver's Def.Arrivals
	To      Destination
	Players []uint32 // the players' numbers in the sending match
	Data    []byte
}

// A TransferResult is the outcome of a [Transfer]. Its byte slices are valid only during Step.
type TransferResult struct {
	Transfer

	// Err is nil if the receiver has accepted the transfer. The players have then left this match.
	//
	// If Err wraps ErrCallRefused, the receiver never gets the data, so the sender can safely take it back. If it wraps
	// ErrCallUnknown, the receiver has ended, and may have received the data before that. In both cases the players
	// stay in this match.
	Err error
}

// Reason returns why the transfer has failed, in words for its players, such as the text of the receiver's Def.Door. It
// is "" if Err is nil.
func (r TransferResult) Reason() string {
	if r.Err == nil {
		return ""
	}
	return strings.TrimPrefix(r.Err.Error(), ErrCallRefused.Error()+": ")
}

// Full reports whether the receiver has refused the transfer for lack of seats, or its door has with [ErrWorldFull].
// Another match may then take the players.
func (r TransferResult) Full() bool {
	reason := r.Reason() // a match stores only the text of a refusal
	return reason == "the match is full" || strings.Contains(reason, ErrWorldFull.Error())
}

// An Arrival is an incoming [Transfer]. Its Data is valid only during Step.
type Arrival struct {
	Kind string // one of Def.Arrivals
	From Origin

	// Players holds the arriving players' numbers in this match. They have joined in this tick, or already had a seat.
	// Those who have just joined are offline until their clients connect.
	Players []uint32

	Data []byte
}

// An Origin identifies the match that sent a [Transfer].
type Origin struct {
	Match string // the match's id
	Game  string // the name of its game
	Name  string // the match's name, or "" if it has none
}

// Transfer starts a transfer and returns immediately. It copies the data and the settings. Remove whatever the data
// represents from the state in the same tick, so that it never exists in both matches.
//
// The receiver seats either all of the players or none, and gets the data at most once, in Tick.Arrivals. The outcome
// is delivered in Tick.Transferred of exactly one later Step, and the players keep their seats until then. If the game
// ends the match in the meantime, Step is still called for the pending outcomes, with Tick.Intermission set.
//
// If Transfer returns an error, the error wraps [ErrCallRefused] and no outcome follows. In client-side prediction,
// Transfer does nothing.
func (t *Tick) Transfer(x Transfer) error { return t.Host.Transfer(x) }
