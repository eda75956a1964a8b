package store

import (
	"encoding/json"
	"strings"
	"unicode/utf8"

	"github.com/overtime-server/overtime/game/journal"
)

// Versions are those of a program's games that share a save, by the games' names. The database has them as JSON
// for the program that wrote the save, or nothing if that is not known. A save that keeps the members of a later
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

func (v Versions) text() string { return versionsText(v) }

// versionsText is empty if there are no versions.
func versionsText[K comparable](v map[K]uint32) string {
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

	// Defaults is false for a save that v0.5.0 or earlier has written. A game may rely on the fields that it lacks
	// being zero.
	Defaults bool
}

// selectSave has the columns of overtime_saves for saveColumns.
const selectSave = `data, COALESCE(note, ''), COALESCE(game_versions, ''), COALESCE(has_defaults, 0)`

// setSave returns the assignments that write a save to overtime_saves, and appends their arguments to args.
func setSave(args []any, x Stored) (string, []any) {
	const same = `CASE WHEN %[3]s = '' OR data = %[1]s AND note = %[2]s`
	data, note := SplitNote(x.Data)
	return bind(args, `data = %[1]s, note = %[2]s, game_versions = `+same+` THEN game_versions ELSE %[3]s END,
		has_defaults = `+same+` THEN has_defaults ELSE 1 END`, data, note, x.Versions.text())
}

// saveColumns receives selectSave.
type saveColumns struct {
	data           []byte
	note, versions string
	defaults       int
}

// after returns the destinations for a query that selects other columns first.
func (x *saveColumns) after(others ...any) []any {
	return append(others, &x.data, &x.note, &x.versions, &x.defaults)
}

func (x *saveColumns) stored() Stored {
	return Stored{Data: journal.AddNote(x.data, x.note), Versions: parseVersions(x.versions), Defaults: x.defaults == 1}
}

// hash identifies a save, alike in all schemas.
func (x *saveColumns) hash() string { return hash(journal.AddNote(x.data, x.note)) }

// SplitNote returns a save or a grant without its note, which journal.AddNote puts back. Saves can be any bytes, so it
// leaves data whole that only resembles a value with a note.
func SplitNote(noted []byte) (data []byte, note string) {
	data, marks := journal.SplitMarks(noted)
	if marks != (journal.Marks{Names: marks.Names}) || !utf8.ValidString(marks.Names) ||
		strings.Contains(marks.Names, "\x00") {
		return noted, ""
	}
	return data, marks.Names
}

// Writer returns 1 if a later release than own has written the save, and -1 if an earlier one has and its new fields
// get defaults. Otherwise it returns 0.
func (x Stored) Writer(own Versions) int {
	switch {
	case x.Versions.After(own):
		return 1
	case x.Defaults && own.After(x.Versions):
		return -1
	}
	return 0
}

// Marked returns the save as a match of a game holds it, in a program with some versions; see journal.MarkSave. If only
// another game's version is later, the mark has this one's.
func (x Stored) Marked(own Versions, game string) string {
	save := journal.MarkSave(string(x.Data), 0)
	switch x.Writer(own) {
	case 1:
		return journal.MarkSave(string(x.Data), max(x.Versions[game], own[game]))
	case -1:
		return journal.MarkEarlier(save)
	}
	return save
}
