package game

import "errors"

// ErrWorldFull is what Def.Door returns, or wraps, to refuse a visitor only until a seat becomes free. With
// Def.WorldLine, a player then waits in line. Otherwise, and for spectators and transfers, it is like any refusal, but
// see [TransferResult.Full].
var ErrWorldFull = errors.New("this world is full")

// A Visitor is somebody who asks Def.Door for a seat, or to watch.
type Visitor struct {
	Player // without a Number

	// Free is the number of seats that are neither taken nor reserved for somebody else. A door that refuses strangers
	// while it is 1 keeps the last seat for the owner. The seats of bots that give way to people count as free.
	Free int

	Now Time // with Def.Clock

	// For a visitor who comes with a transfer:
	Transfer string // its kind
	From     Origin
}
