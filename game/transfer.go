package game

// Limits of named matches and of [Tick.Transfer].
const (
	MaxMatchName       = 128      // bytes of a match's name, after normalization
	MaxTransferData    = 16 << 10 // bytes of a transfer's data and settings together
	MaxTransferPlayers = 64
)

// Destination is the match that a [Transfer] goes to.
type Destination struct {
	Game string // default: the sender's

	// Name is that of a match of a game with Def.Named, which is created or woken if necessary. Without a name, the
	// transfer goes to a new match.
	Name string
	// Settings are those of a new match, as JSON; default: the game's. A named match gets them from Def.Named.
	Settings []byte
}

// Transfer moves players and data to another match. Without players it is a message, and needs a named match.
type Transfer struct {
	Kind    string // one of the receiver's Def.Arrivals
	To      Destination
	Players []uint32 // numbers in the sending match
	Data    []byte
}

// TransferResult is the outcome of a [Transfer]. Its bytes are valid during Step only.
type TransferResult struct {
	Transfer

	// Err is nil if the receiver has accepted the transfer. The players have then left this match.
	//
	// If it wraps ErrCallRefused, the receiver has not got the data and never will, so the sender can take it back. If
	// it wraps ErrCallUnknown, the receiver has ended and may have had it. In both cases the players stay.
	Err error
}

// Arrival is a [Transfer] as its receiver sees it. Its bytes are valid during Step only.
type Arrival struct {
	Kind string
	From Origin
	// Players are numbers in this match. They have joined in this tick or before, and are offline until their clients
	// have followed them.
	Players []uint32
	Data    []byte
}

// Origin is the match that has sent a [Transfer].
type Origin struct {
	Match string // id
	Game  string
	Name  string // "" unless it is a named match
}

// Transferer is a [Host] that supports Tick.Transfer.
type Transferer interface{ Transfer(x Transfer) error }

// Transfer starts a transfer and returns at once; the bytes are copied. Take the data out of the state in the same
// tick. The receiver seats all of the players or none, and gets the data at most once, in Tick.Arrivals. The outcome is
// in Tick.Transferred of exactly one later Step. Until then the players keep their seats.
//
// A match that the game ends waits for these outcomes. Its Step then runs only for them, with Tick.Intermission set.
//
// An error wraps [ErrCallRefused], and no outcome follows it. In client-side prediction, Transfer does nothing.
func (t *Tick) Transfer(x Transfer) error {
	if h, ok := t.Host.(Transferer); ok {
		return h.Transfer(x)
	}
	if t.Predicting {
		return nil
	}
	return ErrCallRefused
}
