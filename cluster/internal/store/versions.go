package store

import (
	"encoding/json"

	"github.com/overtime-server/overtime/game/journal"
)

// Versions are those of a program's games that share a save, by the games' names. The column versions has them as JSON
// for the program that wrote the save, and is empty if that is not known. A save that keeps the members of a later
// version keeps its Versions too.
type Versions map[string]uint32

// After reports whether v is of a later release than w: a game has a higher version, or the only difference is that v
// has another game.
func (v Versions) After(w Versions) bool {
	equal := 0
	for game, version := range v {
		if other, ok := w[game]; ok && version > other {
			return true
		} else if ok && version == other {
			equal++
		}
	}
	return equal > 0 && equal == len(w) && len(v) > len(w)
}

// text is empty if there are no versions.
func (v Versions) text() string {
	if len(v) == 0 {
		return ""
	}
	b, _ := json.Marshal(v) // plain data
	return string(b)
}

func parseVersions(text string) (v Versions) {
	_ = json.Unmarshal([]byte(text), &v) // else they are not known
	return v
}

// Stored is a save as the database has it.
type Stored struct {
	Data     []byte
	Versions Versions // may be nil
	Receipts Receipts // only for an Entrant who asks for them
}

// Marked returns the save as a match of a game holds it, in a program with some versions; see journal.MarkSave. If only
// another game's version is later, the mark has this one's.
func (x Stored) Marked(own Versions, game string) string {
	var later uint32
	if x.Versions.After(own) {
		later = max(x.Versions[game], own[game])
	}
	return journal.MarkSave(string(x.Data), later)
}
