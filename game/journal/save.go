package journal

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// A save that a later version of the game has written has a mark while it is in a match: in Join.Save, and in the
// state. The mark names that version, and tells a typed write to keep the members that its type lacks. Neither the game
// nor the store sees it. Only JSON is marked, and the mark is white space. Format8 stores it as Marks.
//
//	save, markEdge, the version in binary with a space for 0 and a tab for 1, markEdge
const markEdge = "\r\r"

var toMark, fromMark = strings.NewReplacer("0", " ", "1", "\t"), strings.NewReplacer(" ", "0", "\t", "1")

// MarkSave returns a save as a match holds it. later is the version of the game that has written it, or 0 if that is
// not a later one than the match's.
func MarkSave(data string, later uint32) string {
	plain, _ := SplitSave(data)
	if len(plain) == len(data) && (later == 0 || !isComposite(data) || !json.Valid([]byte(data))) {
		return data
	}
	return data + versionMark(later)
}

func versionMark(version uint32) string {
	return markEdge + toMark.Replace(strconv.FormatUint(uint64(version), 2)) + markEdge
}

// SplitSave undoes MarkSave.
func SplitSave(save string) (data string, later uint32) {
	rest, ok := strings.CutSuffix(save, markEdge)
	if !ok || !isComposite(save) {
		return save, 0
	}
	head := strings.TrimRight(rest, " \t")
	version, err := strconv.ParseUint(fromMark.Replace(rest[len(head):]), 2, 32)
	if data, ok = strings.CutSuffix(head, markEdge); !ok || err != nil {
		return save, 0
	}
	return data, uint32(version)
}

// RemarkSave returns a save of a match that changes from one version of its game to another.
func RemarkSave(save string, from, to uint32) string {
	data, later := SplitSave(save)
	if later = max(later, from); later <= to {
		later = 0
	}
	return MarkSave(data, later)
}

// earlierMark has a version of 0 in two digits, which MarkSave never writes.
const earlierMark = markEdge + "  " + markEdge

// MarkEarlier notes in a save without a mark that an earlier version has written it, so that the fields which it lacks
// are new. SplitSave removes this mark too.
func MarkEarlier(save string) string {
	if data, _ := SplitSave(save); data != save || !isComposite(save) || len(save+earlierMark) > game.MaxLargeSave {
		return save
	}
	return save + earlierMark
}

// IsEarlier reports whether a save has the mark of MarkEarlier.
func IsEarlier(save string) bool { return isComposite(save) && strings.HasSuffix(save, earlierMark) }

func isComposite(data string) bool { return data != "" && (data[0] == '{' || data[0] == '[') }
