package fanout

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
)

// stream is one shared channel (All, or a team's) of a match: its snapshots, and this tick's messages, one per base that somebody
// needs, each encoded once.
type stream struct {
	channel game.Channel
	ring    *delta.Ring
	now     *delta.Snapshot

	coded []*coded // of this tick, the first used of them; the memory is used again
	used  int
}

// coded is one message of a tick: the plain frame, and on demand the frame deflated by itself.
type coded struct {
	key       bool   // no base
	base      uint32 // state frame that it starts from
	predicted bool   // it says nothing that the receiver does not predict
	head      int    // length of the frame's header
	plain     []byte
	deflated  []byte // empty: not asked for yet
}

// msg is the message itself.
func (c *coded) msg() []byte { return c.plain[c.head:] }

// Bounds of a stream's ring: the last three seconds, at most 96 state frames, and at most about 4 MiB by the size of
// a crowded world.
const (
	ringSeconds = 3
	ringFrames  = 96
	ringBytes   = 4 << 20
	seatBytes   = 400 // of a snapshot, for each seat

	// maxRingBytes bounds the rings of a large state, besides the snapshots that members need as their bases.
	maxRingBytes = 16 << 20
)

// ringSize returns how many snapshots a match keeps per channel.
func ringSize(framesPerSecond, seats int) int {
	return max(8, min(ringSeconds*framesPerSecond, ringFrames, ringBytes/(seats*seatBytes)))
}

func newStream(t *delta.Tables, c game.Channel, size int) *stream {
	return &stream{channel: c, ring: delta.NewRing(t, c, size)}
}

// next takes in a tick's rows.
func (s *stream) next(tick, frame uint32, rows *game.Rows) {
	s.now = s.ring.AddAll(tick, frame, rows)
	s.used = 0
}

// maxBase is how many state frames back a delta may start.
const maxBase = 255

// has reports whether a delta from a state frame can be made.
func (s *stream) has(frame uint32) bool {
	return s.now != nil && s.now.Frame()-frame <= maxBase && s.ring.At(frame) != nil
}

// message returns this tick's message of a stream: what a view leaves of it if there is one, or else what everybody with that base gets.
func (f *Fanout) message(v *partialView, s *stream, key bool, base uint32) *coded {
	if v == nil || key {
		return f.encode(s, key, base)
	}
	q := &v.team
	if s == f.all {
		q = &v.all
	}
	if q.tick != f.now.tick {
		v.encode(f, q, s.now)
	}
	return &q.coded
}

// encode returns this tick's message from a base that the ring has, or the keyframe. It is valid until the next tick.
func (f *Fanout) encode(s *stream, key bool, base uint32) *coded {
	for _, c := range s.coded[:s.used] {
		if c.key == key && (key || c.base == base) {
			return c
		}
	}
	if s.used == len(s.coded) {
		s.coded = append(s.coded, new(coded))
	}
	c := s.coded[s.used]
	s.used++
	c.key, c.base, c.predicted, c.deflated = key, base, false, c.deflated[:0]
	var from *delta.Snapshot
	if !key {
		from = s.ring.At(base)
		c.predicted = !f.now.opt.FullHash && delta.Predicted(from, s.now)
	}
	f.put(c, from, s.now)
	return c
}

// put encodes a message; from is nil for a keyframe.
func (f *Fanout) put(c *coded, from, now *delta.Snapshot) {
	msg := f.enc.Encode(from, now, f.now.opt)
	c.plain = AppendFrame(c.plain[:0], false, msg)
	c.head = len(c.plain) - len(msg)
}

// deferFrom is the size in bytes from which compressing a message takes about 2 ms.
const deferFrom = 32 << 10

func (f *Fanout) defers(p *Member, c *coded) bool {
	return f.Defers && len(c.plain) >= deferFrom && p.class != cohort.Plain && f.NeedsWhole(p)
}

// frameForOne returns the frame for a member who is outside of their group's window. It may use buf. Calls for a member
// must be in the order of their frames.
func (f *Fanout) frameForOne(p *Member, buf *[]byte, c *coded) Frame {
	if p.window != nil {
		if f.repeats(p, len(c.plain)) {
			return f.through(p.window, buf, c)
		}
		if len(c.plain) < compressFrom {
			return Frame{Bytes: c.plain, Plain: c.plain}
		}
		p.window.Reset() // the message is compressed once for all
	}
	if f.defers(p, c) {
		return Frame{Bytes: c.plain, Plain: c.plain, Deferred: true}
	}
	return Frame{Bytes: f.encodeForOne(c, p.class), Plain: c.plain}
}

// through returns a message as the next frame of a window, in buf.
func (f *Fanout) through(w *cohort.Window, buf *[]byte, c *coded) Frame {
	*buf = f.deflate(w.Append, (*buf)[:0], c.msg())
	return Frame{Bytes: *buf, Plain: c.plain}
}

// encodeForOne returns the frame for a client that is in no window: deflated by itself where the client can inflate and it pays.
func (f *Fanout) encodeForOne(c *coded, class cohort.Class) []byte {
	if class == cohort.Plain {
		return c.plain
	}
	if len(c.deflated) == 0 {
		compress := f.Compressor.Append
		if f.crowded() {
			compress = cohort.AppendQuick
		}
		c.deflated = f.deflate(compress, c.deflated, c.msg())
	}
	return c.deflated
}
