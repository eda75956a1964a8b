package cohort

import (
	"encoding/binary"
	"math/bits"
	"sync"

	"github.com/overtime-server/overtime/game/prefetch"
	"github.com/overtime-server/overtime/netcode/internal/fixedcode"
)

const (
	smallMessage = 1 << 10 // bytes up to which a message is deflated with the fixed code
	indexBits    = 11
	searchDepth  = 8 // earlier places of the same three bytes that are looked at
	searchBelow  = 6 // bytes that are left of a match, below which the places within it are searched too
	maxShortened = 2 // bytes by which a match is cut at most, so that the next one can begin earlier

	shortMessage = 64      // bytes below which a message is not worth prefetching all of the text,
	recentText   = 1 << 10 // but only so many bytes
)

// history is the plaintext that a message may refer to, with an index of it.
type history struct {
	n       int // bytes of text
	from    int // those before are not known to every member
	indexed int // places that the index has
	text    [Reach]byte
	newest  [1 << indexBits]uint16 // by the hash of three bytes: their last place, plus one; 0: none
	before  [Reach]uint16          // the same for the place before that, by place
}

func (h *history) hash(at int) uint32 {
	return (uint32(h.text[at]) | uint32(h.text[at+1])<<8 | uint32(h.text[at+2])<<16) * 0x9e3779b1 >> (32 - indexBits)
}

// index takes in the places before one.
func (h *history) index(end int) {
	for ; h.indexed < end && h.indexed+fixedcode.MinMatch <= h.n; h.indexed++ {
		newest := &h.newest[h.hash(h.indexed)]
		h.before[h.indexed] = *newest
		*newest = uint16(h.indexed + 1)
	}
}

// forget undoes the last calls of index, and drops the text behind it.
func (h *history) forget(indexed, n int) {
	for h.indexed > indexed {
		h.indexed--
		h.newest[h.hash(h.indexed)] = h.before[h.indexed]
	}
	h.n = n
}

// reset empties it.
func (h *history) reset() {
	h.n, h.from, h.indexed = 0, 0, 0
	clear(h.newest[:])
}

// tail returns the bytes that are always kept.
func (h *history) tail() []byte { return h.text[max(0, h.n-WindowSize):h.n] }

// add appends a message, and drops the oldest text where there is no room.
func (h *history) add(msg []byte) {
	if len(msg) > WindowSize {
		h.reset() // what is not kept lies between the text and what follows
		msg = msg[len(msg)-WindowSize:]
	}
	if h.n+len(msg) > Reach {
		from, kept := h.from-(h.n-WindowSize), copy(h.text[:], h.tail())
		h.reset()
		h.n, h.from = kept, max(0, from)
		h.index(kept)
	}
	h.n += copy(h.text[h.n:], msg)
}

// plan is how one message is written: found out from its end to its begin, so that it takes the fewest bits.
type plan struct {
	steps [smallMessage + 1]struct {
		bits   int32  // from here to the end
		length uint16 // of the match; 1: a literal
		back   uint16
	}
	found [smallMessage]matches
}

// matches at a place: each is longer than the one before, and further back.
type matches [4]struct{ length, back uint16 }

// plans are shared by all: as many are in use as goroutines compress at a time.
var plans = sync.Pool{New: func() any { return new(plan) }}

// deflate appends the payload of a small message, and adds it to the text. ok is false, and nothing changed, if that takes no fewer bytes.
func (h *history) deflate(dst, msg []byte) (out []byte, ok bool) {
	h.add(msg)
	begin, indexed := h.n-len(msg), h.indexed
	p := plans.Get().(*plan)
	defer plans.Put(p)
	h.prefetch(len(msg))
	h.index(h.n) // all at once, so that the cache misses overlap
	for i := range msg {
		if i == 0 || !p.found[i].continues(&p.found[i-1]) {
			h.search(begin+i, &p.found[i])
		}
	}
	if (p.choose(msg)+7)/8 >= len(msg) {
		h.forget(indexed, begin)
		return dst, false
	}
	b := fixedcode.Begin(dst)
	for i := 0; i < len(msg); {
		s := &p.steps[i]
		if s.length == 1 {
			b.Literal(msg[i])
		} else {
			b.Match(int(s.length), int(s.back))
		}
		i += int(s.length)
	}
	return b.End(), true
}

// prefetch asks for the index, the text and its chains, for a message of some length. A window has left the cache since
// the last tick, and a search would wait for its lines one by one.
func (h *history) prefetch(length int) {
	from := 0
	if length < shortMessage {
		from = max(0, h.n-recentText)
	}
	prefetch.List(h.newest[:])
	prefetch.List(h.text[from:h.n])
	prefetch.List(h.before[from:h.n])
}

// continues takes what is left of the longest match at the place before, and reports whether that is so long that a
// search would hardly find better.
func (m *matches) continues(before *matches) bool {
	longest := before[0]
	for _, x := range before[1:] {
		if x.length > longest.length {
			longest = x
		}
	}
	if longest.length <= searchBelow {
		return false
	}
	*m = matches{{longest.length - 1, longest.back}}
	return true
}

// search finds what the text at a place has in common with earlier text. The place must be in the index, unless it is
// too near the end for a match.
func (h *history) search(at int, found *matches) {
	*found = matches{}
	most := min(h.n-at, fixedcode.MaxMatch)
	if most < fixedcode.MinMatch {
		return
	}
	best, k := fixedcode.MinMatch-1, 0
	for old, depth := int(h.before[at])-1, 0; old >= h.from && depth < searchDepth && best < most; old, depth = int(h.before[old])-1, depth+1 {
		if h.text[old+best] != h.text[at+best] {
			continue
		}
		if n := h.common(old, at, most); n > best {
			best = n
			found[k].length, found[k].back = uint16(n), uint16(at-old)
			k = min(k+1, len(found)-1)
		}
	}
}

// common returns how many bytes are the same at two places, at most so many.
func (h *history) common(a, b, most int) (n int) {
	for ; n+8 <= most; n += 8 {
		if x := binary.LittleEndian.Uint64(h.text[a+n:]) ^ binary.LittleEndian.Uint64(h.text[b+n:]); x != 0 {
			return n + bits.TrailingZeros64(x)/8
		}
	}
	for n < most && h.text[a+n] == h.text[b+n] {
		n++
	}
	return n
}

// choose fills in the steps, and returns how many bits the message takes.
func (p *plan) choose(msg []byte) int {
	p.steps[len(msg)].bits = fixedcode.EndBits
	for i := len(msg) - 1; i >= 0; i-- {
		s := &p.steps[i]
		s.bits, s.length = p.steps[i+1].bits+int32(fixedcode.LiteralBits(msg[i])), 1
		from := fixedcode.MinMatch
		for _, m := range p.found[i] {
			if m.length == 0 {
				break
			}
			back := int32(fixedcode.BackBits(int(m.back)))
			for n := max(from, int(m.length)-maxShortened); n <= int(m.length); n++ {
				if bits := p.steps[i+n].bits + back + int32(fixedcode.LengthBits(n)); bits < s.bits {
					s.bits, s.length, s.back = bits, uint16(n), m.back
				}
			}
			from = int(m.length) + 1
		}
	}
	return int(p.steps[0].bits)
}
