// Package segment encodes what all viewpoints of a match show, cuts it into segments, and extracts one viewpoint for a
// client. It is pure.
//
// A stored segment is one Zstandard frame with a record for each of its consecutive ticks. Integers are little-endian.
//
//	size   uint32  of the whole record
//	tick   uint32
//	flags  uint8
//	               entries
//
// An entry is a kind of one byte and an unsigned varint. From withData on, that is the length of the data which follow.
// Readers skip kinds that they do not know. Entries belong to the viewpoint of the last entryView, and before the first
// to all.
package segment

import (
	"encoding/binary"
	"errors"
	"iter"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// MaxSize bounds a segment in bytes, before compression.
const MaxSize = 64 << 20

// ErrDamaged is wrapped by the errors about bytes that are not a segment.
var ErrDamaged = errors.New("the segment is damaged")

const recordHead = 9

// Flags of a record.
const (
	flagFirst = 1 << iota // of its segment
	flagLast
	flagState    // the tick has a state frame
	flagRoundEnd // see loop.Scene.RoundEnd; only with flagLast
)

// Kinds of entries with a number.
const (
	entryView   = iota // see codeOf
	entryTime          // ms since the record before, or in the first since 1970
	entryLag           // loop.View.Lag
	entryRepeat        // the index of an earlier entryShared of this record
)

// Kinds of entries with data.
const (
	entryHead     = withData + iota // Head as JSON
	entryWelcome                    // the server message, without a seat
	entrySettings                   // the public ones
	entryRoster                     // the server message without secret teams, whenever it changes
	entrySeat                       // seat as JSON, in the first record that has the viewpoint
	entryWire                       // a server message with texts or a state frame
	entryShared                     // the same, for several viewpoints
	entryMessage                    // the kind of a reliable message, and its data
	entryTeams                      // a roster with the secret teams that the viewpoint knows, in place of entryRoster

	withData = 128
)

// seat is what a viewpoint adds to the welcome.
type seat struct {
	Name    string `json:"name,omitempty"`
	Team    uint32 `json:"team,omitempty"`
	Key     string `json:"key,omitempty"`     // see PlayerKey
	Message uint32 `json:"message,omitempty"` // number of the last one before
}

type record []byte

func (r record) tick() uint32       { return binary.LittleEndian.Uint32(r[4:]) }
func (r record) has(flag byte) bool { return r[8]&flag != 0 }

// records yields the whole records at the start of b, each with its offset.
func records(b []byte) iter.Seq2[int, record] {
	return func(yield func(int, record) bool) {
		for at := 0; len(b)-at >= recordHead; {
			size := int(binary.LittleEndian.Uint32(b[at:]))
			if size < recordHead || size > len(b)-at || !yield(at, b[at:at+size]) {
				return
			}
			at += size
		}
	}
}

// each visits the entries of a record until there is an error.
func (r record) each(visit func(kind byte, n uint64, data []byte) error) error {
	for rest := r[recordHead:]; len(rest) > 0; {
		kind := rest[0]
		n, size := binary.Uvarint(rest[1:])
		if size <= 0 || kind >= withData && n > uint64(len(rest)-1-size) {
			return errors.New("an entry is cut off")
		}
		var data []byte
		if rest = rest[1+size:]; kind >= withData {
			data, rest = rest[:n:n], rest[n:]
		}
		if err := visit(kind, n, data); err != nil {
			return err
		}
	}
	return nil
}

func appendNumber(b []byte, kind byte, n uint64) []byte {
	return binary.AppendUvarint(append(b, kind), n)
}

func appendData(b []byte, kind byte, data []byte) []byte {
	return append(appendNumber(b, kind, uint64(len(data))), data...)
}

func codeOf(v game.Viewpoint) uint64 {
	switch {
	case v.Player != 0:
		return uint64(v.Player)<<2 | 1
	case v.Team != 0:
		return uint64(v.Team)<<2 | 2
	case v.Overview:
		return 3
	}
	return 0
}

// nameOf returns the id that links and clients have for the result of codeOf.
func nameOf(code uint64) string {
	if code == codeOf(game.Viewpoint{Team: game.AnyTeam}) {
		return "sight"
	}
	n := strconv.FormatUint(code>>2, 10)
	return [...]string{"public", "player-" + n, "team-" + n, "overview"}[code&3]
}

// ParseViewpoint reads an id such as "player-3", "team-1", "sight", "overview" or "public".
func ParseViewpoint(id string) (v game.Viewpoint, ok bool) {
	kind, digits, _ := strings.Cut(id, "-")
	n, _ := strconv.ParseUint(digits, 10, 32) // the comparison below finds any mistake
	switch kind {
	case "player":
		v.Player = uint32(n)
	case "team":
		v.Team = uint32(n)
	case "sight":
		v.Team = game.AnyTeam
	case "overview":
		v.Overview = true
	}
	return v, nameOf(codeOf(v)) == id
}
