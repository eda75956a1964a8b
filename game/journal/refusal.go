package journal

import "errors"

// A Refusal is the code of a reason for which the store refuses a grant. A match acts on the code, from Format8 on, and
// only passes the text on. Zero stands for any other error.
type Refusal uint8

// The values are stored.
const (
	RefusedNoPlayer Refusal = iota + 1 // the player is unknown, or has been deleted
	RefusedNoKind                      // no game accepts the kind
	RefusedTooMany                     // too many grants wait for the player
	RefusedRefunded                    // the store has refused it, and has given it to its sender instead
)

// RefusalOf returns the code of the first error in the tree of err that has a method RefusalCode, or 0.
func RefusalOf(err error) Refusal {
	var coded interface{ RefusalCode() Refusal }
	if errors.As(err, &coded) {
		return coded.RefusalCode()
	}
	return 0
}
