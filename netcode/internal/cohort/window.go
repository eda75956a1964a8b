package cohort

import "github.com/overtime-server/overtime/netcode/internal/fixedcode"

// WindowSize is how many bytes of earlier messages a Window always refers back to, and gives to who joins.
const WindowSize = 4096

// Reach is how many bytes of earlier messages a message may refer back to, at most: what a member must keep.
const Reach = 2 * WindowSize

// Window deflates the messages of one cohort: clients of class Cohort that are sent the same bytes. A message refers to
// what it has in common with the last WindowSize to Reach bytes of the earlier ones, and every member is sent the same frame. It has
// one owner; any number of windows share the engines of one Compressor, for long messages and for Prime.
//
// The rules of RFC 7692 that make it work: a client's inflater sees the compressed messages of its connection only, so
// plain ones may go in between at any time. It must see every message for which Append said ok, in order: whoever is not sent one of
// them is no member any more, and gets plain frames until it is primed or admitted
// (or until Reset, which makes members of everybody).
// Nothing compressed may be sent to a member beside the cohort's messages and its Prime.
//
// A message of up to a kilobyte is written with the fixed code, with the cheapest choice among the matches found.
// Against an engine of its own (level 7 of
// klauspost/compress, 1 MiB for each window) with frames of the arena under bot play, bytes and CPU a frame on a 2.6 GHz EPYC:
//
//	                16 players       64 players       one of 200 players
//	plain           67 B             141 B            437 B
//	level 7         32.3 B  6.5 us   90.2 B  10 us    310 B  28 us
//	fixed code      32.0 B  4.7 us   88.5 B  7.6 us   298 B  31 us
//
// Prime with a keyframe takes 2.1 KB and 64 us at 16 players, 3.7 KB and 86 us at 64, of which the window is about 1.5 KB.
type Window struct {
	c       *Compressor
	history *history // nil until there was a message
	total   uint64   // bytes of all messages for which Append said ok
}

// NewWindow returns an empty window that uses the engines of c. It takes 28 KiB from its first message on. Whoever is done with it calls Close.
func (c *Compressor) NewWindow() *Window { return &Window{c: c} }

// Append appends the payload of the next message of the cohort, without the tail that the receiver adds again, to dst. ok is
// false, and dst is returned as it was, if sending msg plain takes no more bytes; the window is then unchanged. If ok is true,
// the payload must be sent to every member. It does not allocate once dst has room, and waits for some microseconds if msg is long and all
// engines are busy. dst and msg must not overlap.
func (w *Window) Append(dst, msg []byte) (out []byte, ok bool) {
	if w.history == nil {
		w.history = new(history)
	}
	if len(msg) <= smallMessage {
		if out, ok = w.history.deflate(dst, msg); ok {
			w.total += uint64(len(msg))
		}
		return out, ok
	}
	if out, ok = w.c.append(dst, w.tail(), msg, nil); !ok || len(out)-len(dst) >= len(msg) {
		return out[:len(dst)], false
	}
	w.history.add(msg)
	w.total += uint64(len(msg))
	return out, true
}

// Prime appends the payload of a compressed message that makes its receiver a member, whatever it was sent before: it
// refers to nothing, and its plaintext is msg followed by the last bytes of the window. msg is a whole FlatBuffers message,
// whose readers do not look at what follows it: best the first state frame that the newcomer needs anyway. If there is
// nothing to say, msg is empty, and an empty server message takes its place. The window is unchanged, so one Prime serves all
// who join between two Appends. It allocates no more than Append, and must be sent compressed even where it is longer than
// msg. dst must overlap neither msg nor what Append was given.
func (w *Window) Prime(dst, msg []byte) []byte {
	if len(msg) == 0 {
		msg = nothing
	}
	w.limitToTail()
	out, _ := w.c.append(dst, nil, msg, w.tail()) // the engine writes to memory, which does not fail
	return out
}

// Position returns how many bytes of messages have entered the window since it was created.
func (w *Window) Position() uint64 { return w.total }

// AppendAlone appends the payload of a compressed message that refers to nothing, even if it is longer than msg. The
// window is unchanged. dst and msg must not overlap.
//
// It lets a client become a member without the burst of Prime, which a narrow link needs several ticks to carry. Note
// the Position, and from then on send the client every message for which Append said ok in this form, and nothing else
// that is compressed, until Admit returns true.
func (w *Window) AppendAlone(dst, msg []byte) []byte {
	if out, ok := w.c.Append(dst, msg); ok {
		return out
	}
	b := fixedcode.Begin(dst)
	for _, c := range msg {
		b.Literal(c)
	}
	return b.End()
}

// Admit makes a member of a client that has inflated every message since a Position, if those messages fill the window.
// It reports whether they do.
func (w *Window) Admit(since uint64) bool {
	if w.total-since < uint64(len(w.tail())) {
		return false
	}
	w.limitToTail()
	return true
}

// limitToTail keeps later messages from referring to text before the tail, which a new member does not know.
func (w *Window) limitToTail() {
	if h := w.history; h != nil {
		h.from = max(h.from, h.n-WindowSize)
	}
}

// Reset empties the window: the next message refers to nothing, and everybody who can inflate may be a member from then on.
func (w *Window) Reset() {
	if w.history != nil {
		w.history.reset()
	}
}

// Close empties the window and frees its memory. It may be used again.
func (w *Window) Close() { w.history = nil }

// nothing is a server message without any field: the offset of its table, a vtable of no entries, the table.
var nothing = []byte{8, 0, 0, 0, 4, 0, 4, 0, 4, 0, 0, 0}

// tail returns the bytes that the next message may refer to.
func (w *Window) tail() []byte {
	if w.history == nil {
		return nil
	}
	return w.history.tail()
}
