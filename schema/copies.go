package schema

import (
	"encoding/binary"
	"iter"

	"github.com/overtime-server/overtime/schema/wire"
)

// Limits of redundant connections.
const (
	MaxRedundant = 3    // connections beside one main connection
	MaxCopies    = 4096 // bytes of the copies in one message, with two bytes of length for each
)

// AppendCopy appends a message of at most MaxCopies bytes to a list of copies.
func AppendCopy(list, message []byte) []byte {
	return append(binary.LittleEndian.AppendUint16(list, uint16(len(message))), message...)
}

// Copies builds the message of a redundant connection: a list that AppendCopy made, and the number of its first entry.
func (w *ServerWriter) Copies(first uint32, list []byte) []byte {
	b := start(&w.b)
	copies := octets(b, list)
	wire.ServerMessageStart(b)
	wire.ServerMessageAddFirstCopy(b, first)
	wire.ServerMessageAddCopies(b, copies)
	return w.finish()
}

// ReadCopies yields the copies in a verified message with their numbers, as far as the list is well formed. They alias
// the message and are not verified.
func ReadCopies(m *wire.ServerMessage) iter.Seq2[uint32, []byte] {
	return func(yield func(uint32, []byte) bool) {
		for number, list := m.FirstCopy(), m.CopiesBytes(); len(list) >= 2; number++ {
			end := 2 + int(binary.LittleEndian.Uint16(list))
			if end > len(list) || !yield(number, list[2:end]) {
				return
			}
			list = list[end:]
		}
	}
}
