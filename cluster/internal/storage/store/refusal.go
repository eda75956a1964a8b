package store

import "cmp"

// Refusal is the code of why a grant or a write to a board has had no effect. It is "" if there is none.
type Refusal string

// These are stored.
const (
	NoPlayer  Refusal = "no_player"
	NoKind    Refusal = "no_kind"
	TooMany   Refusal = "too_many"
	KeyReused Refusal = "key_reused"
	StaleSave Refusal = "stale_save"
)

// refusalTexts must not change: schema 5 and matches up to format 7 have them in place of the codes.
var refusalTexts = map[Refusal]string{
	NoPlayer:  "the player is unknown, or has been deleted",
	NoKind:    "no game accepts grants of this kind",
	TooMany:   "too many grants wait for the player",
	KeyReused: "the idempotency key was already used for something else",
	StaleSave: "a save of the sender is in use by another match",
}

// Text returns a refusal in words.
func (r Refusal) Text() string { return cmp.Or(refusalTexts[r], string(r)) }
