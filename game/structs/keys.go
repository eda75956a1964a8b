package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
	"github.com/overtime-server/overtime/game/predict"
)

// keyBits is the number of low bits of a row's id that hold the key. The kind is above them, and below madeBit.
type keyBits uint8

const (
	basicKeyBits    keyBits = binding.BasicKeyBits
	extendedKeyBits keyBits = binding.ExtendedKeyBits

	madeBit = predict.Made

	// childStride spreads the keys of different parents' children. It is odd, so multiplying by it loses no bits.
	childStride = 1031
	// collisionStep moves a key that is taken far away from its neighbours.
	collisionStep = 0x2545f49
	// goldenRatio is the multiplier of Fibonacci hashing.
	goldenRatio = 0x9e3779b97f4a7c15
)

func (b keyBits) mask() uint32                        { return 1<<b - 1 }
func (b keyBits) rowID(kind uint8, key uint32) uint32 { return uint32(kind)<<b | key }
func (b keyBits) keyOf(id uint32) uint32              { return id & (madeBit | b.mask()) }

// localKey turns an id or a map key of a table into a key. Strings are hashed with FNV-1a. The bits of an integer that
// do not fit are mixed in, so that packed coordinates such as x<<32|y rarely collide. In a game with up to 32 kinds,
// 32-bit values keep the keys of earlier releases.
func (b keyBits) localKey(t *table, kind reflect.Kind, p unsafe.Pointer) uint32 {
	if kind == reflect.String {
		h := uint32(2166136261)
		for _, c := range []byte(*(*string)(p)) {
			h = (h ^ uint32(c)) * 16777619
		}
		return h & b.mask()
	}
	v := uint64(loadBits(kind, p))
	released := t.keysSaved || b == basicKeyBits && (v == uint64(uint32(v)) || v == uint64(int32(v)))
	if high := v >> b; high != 0 && !released {
		v += high * goldenRatio >> (64 - b)
	}
	return uint32(v) & b.mask()
}

// key returns the key of the element that is being visited. It is stable while the element keeps its id, map key or
// index. It depends only on what the same channel receives, so it tells nothing about hidden elements.
func (w *writer) key(t *table, parent uint32, index int, to game.Channel) uint32 {
	local := uint32(index) + 1
	switch {
	case t.key != nil:
		local = w.bits.localKey(t, t.key.kind, w.at.pointer(t.key))
	case t.mapKey != nil:
		local = w.bits.localKey(t, t.of.key.kind, w.at[t.depth].key)
	case !t.hasIn:
		return local
	}
	made := parent & madeBit
	if w.received != nil {
		if id, ok := w.at.provisionalID(t); ok && !w.received.has(id) {
			made = madeBit
		}
	}
	switch {
	case !t.hasIn || t.past: // Saw does not know the parent
	case t.of.collection != nil: // it may be long, so the parents are as far apart as possible
		local += uint32(uint64(parent) * goldenRatio >> (64 - w.bits))
	default:
		local += parent * childStride
	}
	// Duplicate ids, and keys that are equal by chance, move to a free key. 0 is never used. The step grows with the
	// collisions so far, so that a long list of equal ids is not probed from its start each time.
	key := local & w.bits.mask()
	for {
		id := uint64(to)<<32 | uint64(w.bits.rowID(t.parts[0].kind, key|made))
		if key != 0 && (inBrowser || !t.mixed || !w.isShared(uint32(id))) && w.taken.add(id) {
			w.take(id)
			return key | made
		}
		w.contest(id)
		key = (key + collisionStep*w.collide(to, t)) & w.bits.mask()
	}
}

// isShared reports whether those who get the rows at hand have one with that id already, from an element with a public
// kind.
func (w *writer) isShared(row uint32) bool {
	var team uint32
	switch {
	case w.viewer != 0:
		team = w.teamOf(w.viewer)
	case w.view != nil && w.view.seen > 0:
		team = w.view.Team
	default:
		return false
	}
	has := func(c game.Channel) bool { return w.taken.has(uint64(c)<<32 | uint64(row)) }
	return has(game.All) || team != 0 && has(game.Team(team))
}

// provisionalID reports whether the id of the element that is being visited looks like one that Tick.NewID returns in
// prediction. If so, it returns the table and the id as one number.
func (c cursor) provisionalID(t *table) (id uint64, ok bool) {
	if !t.keyIsID || t.key == nil || t.key.kind == reflect.String {
		return 0, false
	}
	low := uint32(loadBits(t.key.kind, c.pointer(t.key)))
	return uint64(t.parts[0].kind)<<32 | uint64(low), low&madeBit != 0
}

// collide counts a collision of keys in one table and channel, and returns the count.
func (w *writer) collide(to game.Channel, t *table) uint32 {
	if w.collisions == nil {
		w.collisions = map[channelTable]uint32{}
	}
	at := channelTable{to, t.parts[0].kind}
	w.collisions[at]++
	return w.collisions[at]
}

// keySet is a hash set of numbers. Unlike a map, it costs nothing to fill again in every tick. Neighbouring numbers
// share a slot, because most keys are counted up.
type keySet struct {
	slots []keyWord // a power of two, at most half full
	used  []uint32  // the slots that are filled
	last  uint32    // the slot of the last add
}

// keyWord is a set of numbers that differ only in their low six bits.
type keyWord struct{ high, bits uint64 }

func wordOf(k uint64) keyWord { return keyWord{k >> 6, 1 << (k & 63)} }

// reset costs as much as the set has numbers, however many it once had.
func (s *keySet) reset() {
	for _, i := range s.used {
		s.slots[i].bits = 0
	}
	s.used = s.used[:0]
}

// add reports whether k is new.
func (s *keySet) add(k uint64) bool {
	w := wordOf(k)
	if len(s.used) == 0 || s.slots[s.last].high != w.high {
		s.open(w.high)
	}
	slot := &s.slots[s.last]
	fresh := slot.bits&w.bits == 0
	slot.bits |= w.bits
	return fresh
}

// open makes the slot of a word the last one.
func (s *keySet) open(high uint64) {
	if 2*len(s.used) >= len(s.slots) {
		old := s.slots
		s.slots = make([]keyWord, max(16, 2*len(old)))
		for n, i := range s.used {
			j := s.slot(old[i].high)
			s.slots[j], s.used[n] = old[i], j
		}
	}
	if s.last = s.slot(high); s.slots[s.last].bits == 0 {
		s.slots[s.last].high, s.used = high, append(s.used, s.last)
	}
}

func (s *keySet) has(k uint64) bool { return s.hasAny(wordOf(k)) }

func (s *keySet) hasAny(w keyWord) bool {
	return len(s.used) > 0 && s.slots[s.slot(w.high)].bits&w.bits != 0
}

// slot returns where a word is, or belongs.
func (s *keySet) slot(high uint64) uint32 {
	mask := uint32(len(s.slots) - 1)
	i := uint32(high*goldenRatio>>36) & mask
	for s.slots[i].bits != 0 && s.slots[i].high != high {
		i = (i + 1) & mask
	}
	return i
}
