package schema

import (
	"encoding/binary"

	"github.com/overtime-server/overtime/schema/wire"
)

// Limits of the commands that follow the first one in a message.
const (
	MaxMoreCommands     = 31
	MaxMoreCommandBytes = 2048 // with two bytes of length for each
)

// Commands builds a message with one or more commands, numbered from first. Send more than one only if the welcome has
// a CommandRate, and keep to MaxMoreCommands and MaxMoreCommandBytes. Only the first may exceed MaxCommand.
func (w *ClientWriter) Commands(first uint32, commands [][]byte) []byte {
	b := start(&w.b)
	var buf [MaxMoreCommandBytes]byte
	rest := buf[:0]
	for _, c := range commands[1:] {
		rest = append(binary.LittleEndian.AppendUint16(rest, uint16(len(c))), c...)
	}
	command, more := octets(b, commands[0]), octets(b, rest)
	wire.ClientMessageStart(b)
	wire.ClientMessageAddCommandNumber(b, first)
	wire.ClientMessageAddCommand(b, command)
	wire.ClientMessageAddMoreCommands(b, more)
	return w.finish()
}

// AppendCommands appends the commands of a verified message to dst; the first has the number m.CommandNumber(). They
// alias the message. The error is ErrMalformed.
func AppendCommands(dst [][]byte, m *wire.ClientMessage) ([][]byte, error) {
	if m.CommandNumber() == 0 {
		return dst, nil
	}
	dst = append(dst, m.CommandBytes())
	for n, rest := 0, m.MoreCommandsBytes(); len(rest) > 0; n++ {
		if n == MaxMoreCommands || len(rest) < 2 {
			return dst, ErrMalformed
		}
		size := int(binary.LittleEndian.Uint16(rest))
		if rest = rest[2:]; size > min(MaxCommand, len(rest)) {
			return dst, ErrMalformed
		}
		dst, rest = append(dst, rest[:size]), rest[size:]
	}
	return dst, nil
}
