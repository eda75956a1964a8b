package cohort

import (
	"bytes"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/klauspost/compress/flate"
)

// Compressor deflates state frames, each by itself: a frame refers to nothing before it, so every client with any
// permessage-deflate can be sent the same bytes, join at any time and miss frames. It is safe for all goroutines.
//
// Which engine was chosen by measuring frames of the arena under bot play (bytes a frame after deflate, plain where
// that is smaller; CPU per frame on a 2.6 GHz EPYC; memory per engine):
//
//	                     16 players    64 players    200 players   keyframe of 64   memory
//	plain                67 B          140 B         337 B         2056 B
//	level 1              67 B  2.7 us  133 B  3.8 us 287 B  6.9 us 1404 B   24 us   804 KiB
//	level 6              67 B  2.2 us  129 B  5.4 us 274 B   11 us 1354 B   30 us   1060 KiB
//	level 7              59 B  7.9 us  124 B   11 us 273 B   16 us 1340 B   37 us   996 KiB
//	level 9              57 B   10 us  123 B   13 us 273 B   20 us 1337 B   56 us   1391 KiB
//	Huffman only         67 B  2.2 us  131 B  4.3 us 282 B  8.5 us 1546 B   20 us   316 KiB
//	StatelessDeflate     62 B  3.2 us  132 B  4.6 us 289 B  8.0 us 1405 B   25 us   285 KiB
//	compress/flate, Huff 57 B  4.1 us  124 B  7.1 us 281 B   13 us 1546 B   37 us   724 KiB
//
// Level 7 is within 2 bytes of the fewest at every size. A Window has these engines write its long messages, and what newcomers get. It is paid
// once per frame, not per player. Levels 1 to 6 and Huffman only never use the fixed code, which is what pays for a message
// of 100 bytes.
type Compressor struct {
	engines *engines
}

// engines lends a fixed number of engines. A core usually gets the one that it had last, and touches no other.
type engines struct {
	slots []slot
	last  sync.Pool     // of *slot; only a hint
	waits atomic.Uint32 // spreads those who find all busy
}

// slot is locked while its engine is in use.
type slot struct {
	sync.Mutex
	engine *engine  // nil until it is needed
	_      [48]byte // fills a cache line
}

func (p *engines) take() *slot {
	if s, ok := p.last.Get().(*slot); ok && s.TryLock() {
		return s
	}
	for i := range p.slots {
		if s := &p.slots[i]; s.TryLock() {
			return s
		}
	}
	s := &p.slots[p.waits.Add(1)%uint32(len(p.slots))]
	s.Lock()
	return s
}

func (p *engines) put(s *slot) {
	s.Unlock()
	p.last.Put(s)
}

// MaxStreams is how many windows a match may want for parts of it: above that, they take more time than they save.
const MaxStreams = 64

// engine is one compressor with where it writes to.
type engine struct {
	w   *flate.Writer
	out []byte
}

func (e *engine) Write(p []byte) (int, error) {
	e.out = append(e.out, p...)
	return len(p), nil
}

const level = 7

// NewCompressor returns a compressor with as many engines of 1 MiB as there are processors, made when first needed:
// one serves all matches of a process.
func NewCompressor() *Compressor {
	return &Compressor{&engines{slots: make([]slot, runtime.GOMAXPROCS(0))}}
}

// smallAlone is up to how many bytes a message by itself is written with the fixed code: an engine clears most of its memory first, which takes
// longer than the message, and empties the processor's caches.
const smallAlone = 160

// histories are shared by all: as many are in use as goroutines compress at a time.
var histories = sync.Pool{New: func() any { return new(history) }}

// tail is the empty block that ends a flushed message and does not travel (RFC 7692 section 7.2.1).
var tail = []byte{0, 0, 0xff, 0xff}

// Append appends the payload of a compressed message, without the tail that the receiver adds again, to dst. ok is
// false, and dst is returned as it was, if sending msg plain takes no more bytes. It does not allocate once dst has
// room, and waits for a few microseconds if all engines are busy. dst and msg must not overlap.
func (c *Compressor) Append(dst, msg []byte) (out []byte, ok bool) {
	if len(msg) <= smallAlone {
		h := histories.Get().(*history)
		defer histories.Put(h)
		h.reset()
		return h.deflate(dst, msg)
	}
	out, ok = c.append(dst, nil, msg, nil)
	if !ok || len(out)-len(dst) >= len(msg) {
		return out[:len(dst)], false
	}
	return out, true
}

// append appends the payload of one message, a followed by b, that refers to itself and to before.
func (c *Compressor) append(dst, before, a, b []byte) (out []byte, ok bool) {
	s := c.engines.take()
	defer c.engines.put(s)
	if s.engine == nil {
		s.engine = newEngine()
	}
	s.engine.forget(before)
	return s.engine.message(dst, a, b)
}

func newEngine() *engine {
	e := &engine{}
	e.w, _ = flate.NewWriter(e, level) // fails for an unknown level only
	return e
}

// forget begins anew: what follows refers to itself and to before only.
func (e *engine) forget(before []byte) { e.w.ResetDict(e, before) } // Reset would take the last one again

// message appends the payload of one more message, a followed by b, to dst.
func (e *engine) message(dst, a, b []byte) (out []byte, ok bool) {
	e.out = dst
	ok = e.flush(a, b) && bytes.HasSuffix(e.out, tail)
	out, e.out = e.out, nil
	if !ok {
		return out[:len(dst)], false
	}
	return out[:len(out)-len(tail)], true
}

func (e *engine) flush(a, b []byte) bool {
	if _, err := e.w.Write(a); err != nil {
		return false
	}
	if _, err := e.w.Write(b); err != nil {
		return false
	}
	return e.w.Flush() == nil
}
