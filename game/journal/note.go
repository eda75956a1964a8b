package journal

import (
	"bytes"
	"slices"
	"strings"
)

// A stored JSON value can have a note after its opening bracket, in which package structs lists its renamed fields. The
// note is white space, so clients, services and earlier releases read the same value, and drop the note if they rewrite
// it. Format8 stores it as Marks.
//
//	noteStart, and four of noteDigits for each byte, the highest first
const noteStart, noteDigits = "\t\r\r", " \t\n\r"

// AddNote returns a compact JSON object or array with a note, unless that is empty. Other data stays as it is.
func AddNote(data []byte, note string) []byte {
	if note == "" || len(data) == 0 || !isComposite(string(data[:1])) {
		return data
	}
	b := append([]byte{data[0]}, noteStart...)
	for _, c := range []byte(note) {
		b = append(b, noteDigits[c>>6], noteDigits[c>>4&3], noteDigits[c>>2&3], noteDigits[c&3])
	}
	return append(b, data[1:]...)
}

// SplitNote undoes AddNote.
func SplitNote(noted []byte) (data []byte, note string) {
	if len(noted) == 0 || !isComposite(string(noted[:1])) || !bytes.HasPrefix(noted[1:], []byte(noteStart)) {
		return noted, ""
	}
	digits := noted[1+len(noteStart):]
	rest := bytes.TrimLeft(digits, noteDigits)
	text := make([]byte, (len(digits)-len(rest))/4)
	for i := range 4 * len(text) {
		text[i/4] = text[i/4]<<2 | byte(strings.IndexByte(noteDigits, digits[i]))
	}
	return slices.Concat(noted[:1], rest), string(text)
}
