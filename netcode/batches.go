package netcode

import (
	"slices"
	"time"

	"github.com/overtime-server/overtime/netcode/internal/fanout"
	"github.com/overtime-server/overtime/schema"
)

// Texts and reliable messages are sent in small batches: a client hears nothing until a WebSocket message is complete,
// and takes a silence for a dead connection.
const (
	batchBytes = 2 << 10 // unless one item is larger
	itemBytes  = 24      // of an item, besides its data

	maxReusedBytes = 64 << 10
)

// frames is a sequence of WebSocket frames.
type frames struct {
	bytes []byte
	count int
	large bool // it has a text above schema.MaxText, which not every client can read
}

// reuse returns an empty sequence with the memory of f, unless that is unusually large.
func (f frames) reuse() frames {
	if cap(f.bytes) > maxReusedBytes {
		return frames{}
	}
	return frames{bytes: f.bytes[:0]}
}

func (f frames) add(message []byte) frames {
	f.bytes = AppendFrame(f.bytes, false, message)
	f.count++
	return f
}

func (f frames) addTexts(w *schema.ServerWriter, texts []schema.Text) frames {
	f.large = f.large || slices.ContainsFunc(texts, func(t schema.Text) bool { return len(t.Text) > schema.MaxText })
	for len(texts) > 0 {
		n := batchLength(texts, func(t *schema.Text) int { return len(t.Text) })
		f, texts = f.add(w.Texts(texts[:n])), texts[n:]
	}
	return f
}

func (f frames) addMessages(w *schema.ServerWriter, messages []schema.Message) frames {
	for len(messages) > 0 {
		n := batchLength(messages, func(m *schema.Message) int { return len(m.Data) })
		f, messages = f.add(w.Messages(messages[:n])), messages[n:]
	}
	return f
}

// batchLength returns how many of the items go into the next batch: at least one.
func batchLength[T any](items []T, size func(*T) int) int {
	bytes := 0
	for i := range items {
		if bytes += itemBytes + size(&items[i]); bytes > batchBytes && i > 0 {
			return i
		}
	}
	return len(items)
}

// sendBatch adds frames that belong to a state to a corked connection.
func (x *session) sendBatch(f frames) {
	if f.count > 0 {
		x.sendState(f.bytes, nil)
		x.countOut(f.count)
	}
}

// sendPrivate is sendBatch for so many frames from the fan-out, which may have compressed them.
func (x *session) sendPrivate(f *fanout.Frame, count int) {
	if len(f.Bytes) > 0 {
		x.sendState(f.Bytes, f.Plain)
		x.countOut(count)
	}
}

// announce tells the client of a corked connection that many bytes follow, so that it waits for them.
func (x *session) announce(w *schema.ServerWriter, bytes int) {
	if bytes >= fanout.LargeWrite {
		x.sendBatch(frames{}.add(w.Follows(uint32(bytes))))
		allowed := x.transferLeft() + time.Duration(bytes)*time.Second/schema.SlowestRate
		allowed = min(allowed, schema.LongestTransfer*time.Second)
		x.transferUntil.Store(int64(time.Since(x.begin) + allowed))
		x.sock.ExtendWrites(allowed + x.cfg.DrainTimeout)
	}
}

// transferLeft returns for how long the announced bytes may still be on their way. Any goroutine.
func (x *session) transferLeft() time.Duration {
	return max(0, time.Duration(x.transferUntil.Load())-time.Since(x.begin))
}
