package journal

import (
	"encoding/binary"
	"strings"
)

// Marks say how another version of a game is to read a JSON value: a save, or the data of a grant, transfer, call or
// timer. From Format8 on, they are stored in fields beside the value.
//
// Earlier formats store a marked value, which has them as white space; see AddNote, MarkSave and MarkEarlier. So does
// the Go API, in which a value is one slice of bytes. SplitMarks and Marks.Attach convert between the two forms.
type Marks struct {
	Names   string `json:"names,omitempty"`   // the saved names of renamed fields, as package structs lists them
	Version uint32 `json:"version,omitempty"` // of the game that has written the value; 0 if that does not matter
	Earlier bool   `json:"earlier,omitempty"` // an earlier version has, so the fields that the value lacks are new
}

// SplitMarks returns a value without its marks. It takes any bytes, and Marks.Attach restores them exactly. It does not
// allocate for a value without marks.
func SplitMarks[T ~string | ~[]byte](marked T) (T, Marks) {
	n := len(marked)
	if n < 2 || marked[0] != '{' && marked[0] != '[' || marked[1] != noteStart[0] && marked[n-1] != markEdge[0] {
		return marked, Marks{}
	}
	var m Marks
	plain := string(marked)
	if data, version := SplitSave(plain); version != 0 && plain[len(data)+len(markEdge)] != ' ' { // no leading zero
		plain, m.Version = data, version
	} else if IsEarlier(plain) {
		plain, m.Earlier = strings.TrimSuffix(plain, earlierMark), true
	}
	if !strings.HasPrefix(plain[1:], noteStart) {
		return T(plain), m
	}
	data, names := SplitNote([]byte(plain))
	if names == "" || len(plain) != len(data)+len(noteStart)+4*len(names) { // the author's own white space
		return T(plain), m
	}
	m.Names = names
	return T(data), m
}

// Attach returns a marked value. It does not change plain, and returns it if there are no marks.
func (m Marks) Attach(plain []byte) []byte {
	data := AddNote(plain, m.Names)
	switch data = data[:len(data):len(data)]; {
	case m.Version != 0:
		return append(data, versionMark(m.Version)...)
	case m.Earlier:
		return append(data, earlierMark...)
	}
	return data
}

// Bits of the first byte of encoded Marks.
const (
	flagNames   = 1 << 0 // they follow
	flagVersion = 1 << 1 // and then the version
	flagEarlier = 1 << 2
)

// Append appends the form in which records and states have the marks. That is one byte if there are none.
func (m Marks) Append(b []byte) []byte {
	at := len(b)
	b = append(b, 0)
	if m.Names != "" {
		b[at] |= flagNames
		b = appendString(b, m.Names)
	}
	if m.Version != 0 {
		b[at] |= flagVersion
		b = binary.AppendUvarint(b, uint64(m.Version))
	}
	if m.Earlier {
		b[at] |= flagEarlier
	}
	return b
}

// CutMarks reads what Marks.Append has written, and returns the bytes after it. ok is false if b is malformed.
func CutMarks(b []byte) (m Marks, rest []byte, ok bool) {
	d := decoder{b: b}
	m = d.marks()
	return m, d.b, !d.bad
}

func (d *decoder) marks() (m Marks) {
	flags := d.flags(flagNames | flagVersion | flagEarlier)
	if flags&flagNames != 0 {
		m.Names = string(d.bytes(MaxData))
	}
	if flags&flagVersion != 0 {
		m.Version = d.uint32()
	}
	m.Earlier = flags&flagEarlier != 0
	return m
}
