package loop

import "encoding/binary"

// maxResult is the size of the largest result that players are sent, in bytes. A larger one is sent without its data.
const maxResult = 16 << 10

// Kinds of reliable messages.
const (
	messageGame   = 0 // from the rules
	MessageResult = 1 // result of a round
	messageAdmin  = 2 // text from an operator, UTF-8
)

// outbox is a player's queue of reliable messages that they have not acknowledged, oldest first, as blocks of
// kind (1), length (2, little endian), data in one buffer. It is match state.
type outbox struct {
	next uint32 // number of the newest message ever queued
	n    int    // messages kept; they are numbers next-n+1 to next
	buf  []byte

	overSince uint32 // tick since which it has had a backlog, plus the time that acknowledgements have earned; 0: none
}

// messageHeader is the size of a message in an outbox, without its data.
const messageHeader = 3

// acked returns the number of the last message that is no longer kept.
func (o *outbox) acked() uint32 { return o.next - uint32(o.n) }

// push queues a message.
func (o *outbox) push(kind uint8, data []byte) {
	o.next++
	o.n++
	o.buf = append(o.buf, kind)
	o.buf = binary.LittleEndian.AppendUint16(o.buf, uint16(len(data)))
	o.buf = append(o.buf, data...)
}

// trim drops the oldest messages until at most so many messages and bytes are left, and returns how many it dropped.
func (o *outbox) trim(messages, bytes int) (dropped int) {
	rest := o.buf
	for ; o.n-dropped > messages || len(rest) > bytes; dropped++ {
		rest = skipMessage(rest)
	}
	switch {
	case dropped == 0:
	case len(o.buf) <= 2*maxKeptBytes && cap(o.buf) <= 4*maxKeptBytes:
		o.buf = append(o.buf[:0], rest...)
	case len(rest) > maxKeptBytes: // copying a backlog for each acknowledgement would take quadratic time
		o.buf = rest
	default: // releases the memory of a backlog
		o.buf = append([]byte(nil), rest...)
	}
	o.n -= dropped
	return dropped
}

func skipMessage(b []byte) []byte { return b[messageHeader+int(binary.LittleEndian.Uint16(b[1:])):] }

// ack drops what the player has processed. A number that was never sent is ignored.
func (o *outbox) ack(number uint32) {
	if number <= o.next {
		o.trim(int(o.next-number), len(o.buf))
	}
}

// left returns how many messages and bytes an acknowledgement would leave.
func (o *outbox) left(number uint32) (messages, bytes int) {
	rest, n := o.buf, o.n
	for ; number <= o.next && n > int(o.next-number); n-- {
		rest = skipMessage(rest)
	}
	return n, len(rest)
}

// after calls f for every kept message above a number, in order. data is valid during the call.
func (o *outbox) after(number uint32, f func(number uint32, kind uint8, data []byte)) {
	at := o.acked()
	for b := o.buf; len(b) > 0; {
		size := int(binary.LittleEndian.Uint16(b[1:]))
		at++
		if at > number {
			f(at, b[0], b[3:3+size])
		}
		b = b[3+size:]
	}
}
