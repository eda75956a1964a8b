package fanout

import "encoding/binary"

// deflatedBit is RSV1 in the first byte of a frame.
const deflatedBit = 0x40

// AppendFrame appends one whole unmasked binary frame (RFC 6455 5.2) around payload to dst. deflated sets RSV1: payload is compressed by
// permessage-deflate.
func AppendFrame(dst []byte, deflated bool, payload []byte) []byte {
	b0 := byte(0x82) // the last frame of a message, binary
	if deflated {
		b0 |= deflatedBit
	}
	n := len(payload)
	switch {
	case n < 126:
		dst = append(dst, b0, byte(n))
	case n < 1<<16:
		dst = append(dst, b0, 126, byte(n>>8), byte(n))
	default:
		dst = append(dst, b0, 127)
		dst = binary.BigEndian.AppendUint64(dst, uint64(n))
	}
	return append(dst, payload...)
}

// CutFrame returns the payload of the first of the server's frames, and the frames after it. Bytes that are no whole
// frame have neither.
func CutFrame(frames []byte) (payload, rest []byte) {
	var size uint64
	switch {
	case len(frames) >= 2 && frames[1]&127 < 126:
		size, rest = uint64(frames[1]&127), frames[2:]
	case len(frames) >= 4 && frames[1]&127 == 126:
		size, rest = uint64(binary.BigEndian.Uint16(frames[2:])), frames[4:]
	case len(frames) >= 10:
		size, rest = binary.BigEndian.Uint64(frames[2:]), frames[10:]
	}
	if size > uint64(len(rest)) {
		return nil, nil
	}
	return rest[:size], rest[size:]
}
