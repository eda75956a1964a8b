package netcode

import (
	"encoding/binary"
	"unicode/utf8"

	"github.com/overtime-server/overtime/netcode/internal/fanout"
)

// AppendFrame appends one whole unmasked binary frame around payload to dst. deflated sets RSV1: payload is compressed
// by permessage-deflate. It serves the frames that many connections share.
func AppendFrame(dst []byte, deflated bool, payload []byte) []byte {
	return fanout.AppendFrame(dst, deflated, payload)
}

// appendMarked appends whole frames of the server as a marked client gets them (schema.SubprotocolMarked): in front of
// a binary message is 1 if it is compressed, else 0, and RSV1 is not set.
func appendMarked(dst, frames []byte) []byte {
	for len(frames) > 0 {
		payload, rest := fanout.CutFrame(frames)
		dst, frames = markFrame(dst, frames[:len(frames)-len(rest)], payload), rest
	}
	return dst
}

// markFrame is appendMarked for one frame.
func markFrame(dst, frame, payload []byte) []byte {
	if frame[0]&15 != opBinary {
		return append(dst, frame...)
	}
	n := len(payload) + 1
	switch {
	case n <= maxControl:
		dst = append(dst, frame[0]&^rsv1, byte(n))
	case n < 1<<16:
		dst = append(dst, frame[0]&^rsv1, 126, byte(n>>8), byte(n))
	default:
		dst = binary.BigEndian.AppendUint64(append(dst, frame[0]&^rsv1, 127), uint64(n))
	}
	return append(append(dst, frame[0]&rsv1/rsv1), payload...)
}

// appendClose appends a close frame to dst. The reason is cut to what fits, at a rune; code 0 sends neither.
func appendClose(dst []byte, code uint16, reason string) []byte {
	if code == 0 {
		return append(dst, 0x80|opClose, 0)
	}
	if len(reason) > maxControl-2 {
		n := maxControl - 2
		for n > 0 && !utf8.RuneStart(reason[n]) {
			n--
		}
		reason = reason[:n]
	}
	dst = append(dst, 0x80|opClose, byte(2+len(reason)), byte(code>>8), byte(code))
	return append(dst, reason...)
}
