// Package statediff encodes a saved state as a difference from an earlier one. The encoding is sent to standbys and
// stored in match files, so it must not change.
package statediff

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/bits"

	"github.com/overtime-server/overtime/cluster/internal/base/binread"
	"github.com/overtime-server/overtime/game/loop"
)

// A difference turns one saved state into the next. It is
//
//	length   uvarint  bytes of the new state
//	then, until the new state is complete:
//	literal  uvarint  bytes that follow here and are appended
//	         bytes
//	skip     varint   added to the place in the old state (zigzag)
//	copy     uvarint  bytes appended from the old state at that place
//
// where the place starts at 0 and moves on with every byte appended, literal or copied; skip and copy are left out when the
// literal completes the state. A state of fixed-width numbers whose values change is all literals and copies with no skip;
// where rows were added or removed, one skip brings both back into step. Places for skips are found as in Tridgell and
// Mackerras, "The rsync algorithm" (1996), with fixed blocks of the old state in a table.

const (
	diffBlock = 16 // bytes of the old state that the table knows by one entry
	diffRun   = 4  // equal bytes that are worth ending a literal for
	diffLost  = 32 // unequal bytes after which the table is asked

	maxKeptLiteral = 64 << 10 // bytes of a buffer that is used again
)

// Where similar rows or frames have moved, as in the history for lag compensation, each agrees with its neighbour often
// enough to look like one that has changed a little. So after some bytes of difference, the table is asked anyway.
const (
	minPatience, maxPatience = 32, 256 // those bytes; they double while it knows nothing better
	oldPerPatience           = 128     // the first time waits longer for a larger state, whose table costs more
	longCopy                 = 128     // bytes that are better
	minDoubted               = 1024    // bytes that must be left for that to pay
	manyChanges              = 8       // if they save so many places
)

// Differ makes differences. It keeps its memory between calls; the zero value is ready.
type Differ struct {
	table []int32 // place of a block in the old bytes plus 1, by hash
	shift uint
	built bool // for the old bytes of this part

	// The difference in progress.
	out     []byte
	literal []byte // that the last parts have ended with, and is not in out yet
	place   int    // in the old state, after the last copy in out
	copying int    // bytes of that copy, whose number is not in out yet
	passed  int    // bytes of the old state in the parts so far
}

// Append appends the difference from old to now to b.
func (d *Differ) Append(b, old, now []byte) []byte {
	d.begin(b, len(now))
	d.add(loop.StatePart{Old: old, New: now})
	return d.end()
}

// AppendState is Append for the bytes of two states. It skips what loop.State.Compare knows to be equal.
func (d *Differ) AppendState(b []byte, old, now *loop.State) []byte {
	d.begin(b, now.Len())
	now.Compare(old, d.add)
	return d.end()
}

func (d *Differ) begin(b []byte, length int) {
	d.out, d.literal = binary.AppendUvarint(b, uint64(length)), d.literal[:0]
	d.place, d.copying = 0, 0
	d.passed = 0
}

func (d *Differ) add(p loop.StatePart) {
	if p.Shared > 0 {
		d.copyAfter(nil, d.passed, p.Shared)
		d.passed += p.Shared
		return
	}
	d.built = false
	old, now := p.Old, p.New
	from := 0 // in now: what is before it has been written
	at := 0   // place in old that goes with from
	patience := max(minPatience, len(old)/oldPerPatience)
	doubtAt := len(d.out) + patience
	for from < len(now) {
		lit, place := d.next(old, now, from, at)
		if lit == len(now) {
			d.literal = append(d.literal, now[from:]...)
			break
		}
		n := common(old[place:], now[lit:])
		if n < longCopy && len(d.out) >= doubtAt && len(now)-lit >= minDoubted {
			patience = min(2*patience, maxPatience)
			if i, p, long := d.findLong(old, now, lit, place); long > 0 {
				lit, place = i, p
				n, patience = long, minPatience
			}
			doubtAt = len(d.out) + patience
		}
		d.copyAfter(now[from:lit], d.passed+place, n)
		from, at = lit+n, place+n
	}
	d.passed += len(old)
}

// copyAfter adds a literal, and then n bytes from a place in the old state.
func (d *Differ) copyAfter(literal []byte, place, n int) {
	length := len(d.literal) + len(literal)
	if length > 0 || place != d.place || d.copying == 0 {
		d.addLiteral(literal)
		d.out = binary.AppendVarint(d.out, int64(place-(d.place+length)))
	}
	d.place = place + n
	d.copying += n
}

// addLiteral ends the last copy, and adds the literal that waits with some more bytes.
func (d *Differ) addLiteral(more []byte) {
	d.endCopy()
	d.out = binary.AppendUvarint(d.out, uint64(len(d.literal)+len(more)))
	d.out, d.literal = append(append(d.out, d.literal...), more...), d.literal[:0]
}

func (d *Differ) endCopy() {
	if d.copying > 0 {
		d.out, d.copying = binary.AppendUvarint(d.out, uint64(d.copying)), 0
	}
}

func (d *Differ) end() (b []byte) {
	if len(d.literal) > 0 {
		d.addLiteral(nil)
	}
	d.endCopy()
	if cap(d.literal) > maxKeptLiteral {
		d.literal = nil
	}
	b, d.out = d.out, nil
	return b
}

// next finds where the literal that begins at from ends, and the place in old that continues from there.
func (d *Differ) next(old, now []byte, from, at int) (lit, place int) {
	shift := at - from
	if at < len(old) {
		if old[at] == now[from] {
			return from, at
		}
		if n, ok := shortLiteral(old[at:], now[from:]); ok {
			return from + n, at + n
		}
	}
	for i := from; i < len(now); i++ {
		if p := i + shift; p >= 0 && p < len(old) && old[p] == now[i] {
			n := common(old[p:], now[i:])
			if n >= diffRun || i+n == len(now) {
				return i, p
			}
		}
		if i-from >= diffLost || i+shift >= len(old) {
			if p, ok := d.find(old, now, i); ok {
				return i, p
			}
		}
	}
	return len(now), 0
}

// shortLiteral returns the bytes before the first diffRun equal ones, if it finds those without reaching diffLost. It
// tests five places at once, since a state with many moving things is mostly such literals.
func shortLiteral(old, now []byte) (n int, ok bool) {
	const low, step = 0x7f7f7f7f7f7f7f7f, 8 - diffRun + 1
	for end := min(len(old), len(now), diffLost); n+8 <= end; n += step {
		x := binary.LittleEndian.Uint64(old[n:]) ^ binary.LittleEndian.Uint64(now[n:])
		equal := ^((x&low + low) | x | low) // the top bit of each byte that is
		if runs := equal & (equal >> 8) & (equal >> 16) & (equal >> 24); runs != 0 {
			return n + bits.TrailingZeros64(runs)/8, true
		}
	}
	return 0, false
}

// findLong looks for a long copy that begins soon after a place in now, and is better than going on from a place
// in old. n is 0 if there is none.
func (d *Differ) findLong(old, now []byte, from, at int) (lit, place, n int) {
	for i := from; i < from+2*diffBlock; i++ { // two blocks, since one may have lost its entry to another
		p, ok := d.find(old, now, i)
		if !ok {
			continue
		}
		if n := common(old[p:], now[i:]); n >= longCopy && differsOften(old[min(at+i-from, len(old)):], now[i:i+n]) {
			return i, p, n
		}
	}
	return 0, 0, 0
}

// differsOften reports whether old is too short for now, or differs from it in manyChanges places. Otherwise a copy of
// now is no sign that it has moved: a run of zeros or of tiles is found in many places.
func differsOften(old, now []byte) bool {
	if len(old) < len(now) {
		return true
	}
	at := 0
	for range manyChanges {
		at += common(old[at:], now[at:])
		if at == len(now) {
			return false
		}
		at = min(at+diffBlock, len(now))
	}
	return true
}

// find looks for a block of old that equals now at i.
func (d *Differ) find(old, now []byte, i int) (place int, ok bool) {
	if i+diffBlock > len(now) || len(old) < diffBlock {
		return 0, false
	}
	if !d.built {
		d.build(old)
	}
	p := int(d.table[d.hash(now[i:])]) - 1
	if p < 0 || p+diffBlock > len(old) || !bytes.Equal(old[p:p+diffBlock], now[i:i+diffBlock]) {
		return 0, false
	}
	return p, true
}

// build fills the table with the blocks of old. The first of equal blocks is found.
func (d *Differ) build(old []byte) {
	size := 1 << max(8, bits.Len(uint(len(old)/diffBlock)))
	if cap(d.table) < size {
		d.table = make([]int32, size)
	}
	d.table = d.table[:size]
	clear(d.table)
	d.shift, d.built = uint(64-bits.Len(uint(size-1))), true
	for p := (len(old)/diffBlock - 1) * diffBlock; p >= 0; p -= diffBlock {
		d.table[d.hash(old[p:])] = int32(p + 1)
	}
}

// hash mixes diffBlock bytes into an index of the table.
func (d *Differ) hash(b []byte) uint64 {
	x := binary.LittleEndian.Uint64(b) ^ bits.RotateLeft64(binary.LittleEndian.Uint64(b[8:]), 29)
	return (x * 0x9e3779b97f4a7c15) >> d.shift
}

// Most of a large state is unchanged: after longRun equal bytes, common skips ahead in steps of longStep.
const longRun, longStep = 32, 512

// common returns how many bytes a and b have in common at their beginning.
func common(a, b []byte) (n int) {
	m := min(len(a), len(b))
	for ; n+8 <= m; n += 8 {
		if x := binary.LittleEndian.Uint64(a[n:]) ^ binary.LittleEndian.Uint64(b[n:]); x != 0 {
			return n + bits.TrailingZeros64(x)/8
		}
		if n == longRun {
			for n+8+longStep <= m && bytes.Equal(a[n:n+8+longStep], b[n:n+8+longStep]) {
				n += longStep
			}
		}
	}
	for n < m && a[n] == b[n] {
		n++
	}
	return n
}

// maxSkip keeps sums of a few skips from overflowing.
const maxSkip = 1 << 40

// ErrMalformed is the error of Apply.
var ErrMalformed = errors.New("malformed state difference")

// Apply appends to dst, which must not overlap old, the state that diff makes of old: at most limit bytes.
func Apply(dst, old, diff []byte, limit int) ([]byte, error) {
	d := binread.New(diff)
	want, start, at := int(d.Uvarint(uint64(limit))), len(dst), 0
	for !d.Failed() && len(dst)-start < want {
		lit := d.Bytes(want - (len(dst) - start))
		dst = append(dst, lit...)
		if at += len(lit); len(dst)-start == want {
			break
		}
		skip, n := d.Varint(maxSkip), int(d.Uvarint(uint64(want-(len(dst)-start))))
		if place := int64(at) + skip; d.Failed() || n == 0 || place < 0 || place > int64(len(old)-n) {
			return dst, ErrMalformed
		}
		at += int(skip)
		dst = append(dst, old[at:at+n]...)
		at += n
	}
	if d.End(); d.Failed() {
		return dst, ErrMalformed
	}
	return dst, nil
}
