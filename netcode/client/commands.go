package client

import (
	"bytes"
	"slices"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// Limits of the commands that wait for an answer. Beyond them Command refuses.
const (
	maxCommands     = 1024
	maxCommandBytes = 64 << 10
)

// Commands are paced to stay below the server's rate limits. Occasional ones leave at once, frequent ones in batches.
const (
	commandMessages     = 40 // a second
	commandMessageBurst = 16
	commandByteRate     = 15 << 10 // a second
	commandByteBurst    = 96 << 10
	commandOverhead     = 16 // bytes that the server counts for each command
	maxBatch            = 24 // a burst of full messages must fit into the server's burst of 500 commands
	unbatchedWindow     = 64 // unanswered commands on their way to a server that takes no batches
)

// commandQueue holds the commands that the server has not applied yet, oldest first. Pure; times are durations since
// the client began.
type commandQueue struct {
	items [][]byte
	last  uint32 // number of the newest
	sent  int    // items that were sent on this connection
	size  int    // bytes of items

	messagesFull, bytesFull time.Duration // when the two token buckets are full again
}

// add copies a command into the queue. It returns false if the queue is full.
func (q *commandQueue) add(data []byte) bool {
	if len(q.items) >= maxCommands || q.size+len(data) > maxCommandBytes {
		return false
	}
	q.push(bytes.Clone(data))
	return true
}

// push adds a command whatever the limits, and keeps its bytes.
func (q *commandQueue) push(data []byte) {
	q.items, q.size = append(q.items, data), q.size+len(data)
	q.last++
}

// unsent returns how many commands have not been sent on this connection.
func (q *commandQueue) unsent() int { return len(q.items) - q.sent }

// applied forgets the commands up to a number.
func (q *commandQueue) applied(number uint32) {
	n := 0
	for ; n < len(q.items) && q.last-uint32(len(q.items)-1-n) <= number; n++ {
		q.size -= len(q.items[n])
	}
	q.items, q.sent, q.last = slices.Delete(q.items, 0, n), max(0, q.sent-n), max(q.last, number)
}

// next takes the commands for one message, or none if none may leave now. rate is that of the welcome.
func (q *commandQueue) next(now time.Duration, rate uint32) (first uint32, batch [][]byte) {
	n := 1
	switch waiting := q.items[q.sent:]; {
	case len(waiting) == 0, rate == 0 && q.sent >= unbatchedWindow:
		return 0, nil
	case rate == 0:
	case q.messagesFull-now > (commandMessageBurst-1)*time.Second/commandMessages,
		q.bytesFull-now > time.Duration(commandByteBurst-len(waiting[0]))*time.Second/commandByteRate:
		return 0, nil
	default:
		size, more := len(waiting[0]), 0
		for ; n < min(len(waiting), maxBatch, int(rate/commandMessages)); n++ {
			if more += 2 + len(waiting[n]); more > schema.MaxMoreCommandBytes || len(waiting[n]) > schema.MaxCommand {
				break
			}
			size += len(waiting[n])
		}
		q.messagesFull = max(q.messagesFull, now) + time.Second/commandMessages
		q.bytesFull = max(q.bytesFull, now) + time.Duration(size+n*commandOverhead)*time.Second/commandByteRate
	}
	first, batch = q.last-uint32(q.unsent())+1, q.items[q.sent:q.sent+n]
	q.sent += n
	return first, batch
}
