package calls

import (
	"bytes"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// ValueAt returns the index at which the game's value begins in a request to a service. It ends with the request.
func ValueAt(service string, request []byte) (at int) {
	if service == game.GrantService { // after the two lines of game.Grant.Call
		at = bytes.IndexByte(request, '\n') + 1
		at += bytes.IndexByte(request[at:], '\n') + 1
	}
	return at
}

// SplitMarks is journal.SplitMarks for the value from an index on. It returns b itself if there are no marks.
func SplitMarks(b []byte, at int) ([]byte, journal.Marks) {
	plain, marks := journal.SplitMarks(b[at:])
	if marks == (journal.Marks{}) {
		return b, marks
	}
	return slices.Concat(b[:at], plain), marks
}

// AttachMarks undoes SplitMarks.
func AttachMarks(b []byte, at int, marks journal.Marks) []byte {
	if marks == (journal.Marks{}) {
		return b
	}
	return slices.Concat(b[:at], marks.Attach(b[at:]))
}
