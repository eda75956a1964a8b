package web

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

// MarkupFor returns ASCII markup in the encoding of the page to which it is to be appended. start is that page, or at
// least its first two bytes. Of the encodings that browsers know, only UTF-16 does not contain ASCII.
func MarkupFor(start []byte, markup string) []byte {
	var order binary.AppendByteOrder
	switch {
	case bytes.HasPrefix(start, []byte{0xff, 0xfe}):
		order = binary.LittleEndian
	case bytes.HasPrefix(start, []byte{0xfe, 0xff}):
		order = binary.BigEndian
	default:
		return []byte(markup)
	}
	var b []byte
	for _, unit := range utf16.Encode([]rune(markup)) {
		b = order.AppendUint16(b, unit)
	}
	return b
}
