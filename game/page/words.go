package page

import (
	"math"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
)

// malformed is the value with which words panics.
type malformed string

// words are read from the front. Its methods are not inlined, which keeps the module small.
type words struct {
	b  []int32
	at int

	extraAxes bool // an input may have them; earlier web clients leave any bits above the buttons
}

func (w *words) more() bool { return w.at < len(w.b) }

//go:noinline
func (w *words) next() int32 { return w.take(1)[0] }

// take returns the next n words.
func (w *words) take(n int) []int32 {
	if n < 0 || n > len(w.b)-w.at {
		panic(malformed("it ends too early"))
	}
	w.at += n
	return w.b[w.at-n : w.at]
}

// count reads the length of a list.
//
//go:noinline
func (w *words) count(limit int) int {
	n := int(w.next())
	if n < 0 || n > limit {
		panic(malformed("a length is out of range"))
	}
	return n
}

// bytes reads a number of bytes, and returns a copy of as many.
func (w *words) bytes() []byte {
	n := w.count(4 * len(w.b))
	return append([]byte(nil), asBytes(w.take((n + 3) / 4))[:n]...)
}

func (w *words) float() float64 {
	v := math.Float64frombits(uint64(uint32(w.next())) | uint64(w.next())<<32)
	if !(math.Abs(v) < 1<<53) {
		panic(malformed("a time is out of range"))
	}
	return v
}

func (w *words) time() predict.Time {
	return predict.Time{Now: w.float(), Input: w.float(), Trip: w.float()}
}

func (w *words) input() (in game.Input) {
	buttons, axes := w.next(), game.NumAxes
	if in.Buttons = uint16(buttons); w.extraAxes && buttons>>16 == 1 {
		axes = game.MaxAxes
	}
	for i := range axes {
		*in.Axis(i) = int16(w.next())
	}
	return in
}

func (w *words) sample() predict.Sample {
	tick, seq := uint32(w.next()), uint32(w.next())
	s := predict.Sample{Tick: tick, Input: w.input()}
	s.Seq = seq
	return s
}

// players appends a list of players.
func (w *words) players(to []game.Player) []game.Player {
	for range w.count(1 << 16) {
		p := game.Player{Number: uint32(w.next()), Team: uint32(w.next())}
		flags := w.next()
		p.Online, p.Bot, p.Spectator = flags&1 != 0, flags&2 != 0, flags&4 != 0
		to = append(to, p)
	}
	return to
}

func (w *words) texts(to map[int32]string) {
	for range w.count(len(w.b)) {
		number := w.next()
		to[number] = string(w.bytes())
	}
}

// row returns the next row, which points into the words. The word after its kind is ignored.
func (w *words) row(kinds []game.Kind) game.SightRow {
	head := w.take(4)
	if uint32(head[2]) >= uint32(len(kinds)) {
		panic(malformed("a row has an unknown kind"))
	}
	k := &kinds[head[2]]
	return game.SightRow{Channel: game.Channel(head[0]), ID: uint32(head[1]), Kind: uint8(head[2]),
		Values: w.take(len(k.Fields)), Moved: w.take(linear(k))}
}

// linear counts the linear fields of a kind.
func linear(k *game.Kind) (n int) {
	for i := range k.Fields {
		if k.Fields[i].Linear {
			n++
		}
	}
	return n
}

// answer is words that are being written.
type answer []int32

//go:noinline
func (a *answer) put(values ...int) {
	for _, v := range values {
		*a = append(*a, int32(v))
	}
}

//go:noinline
func (a *answer) floats(values ...float64) {
	for _, v := range values {
		bits := math.Float64bits(v)
		*a = append(*a, int32(bits), int32(bits>>32))
	}
}

func (a *answer) bytes(b []byte) {
	a.put(len(b))
	at := len(*a)
	*a = append(*a, make([]int32, (len(b)+3)/4)...)
	copy(asBytes((*a)[at:]), b)
}

func (a *answer) messages(all [][]byte) {
	a.put(len(all))
	for _, m := range all {
		a.bytes(m)
	}
}

func asBytes(b []int32) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(b))), 4*len(b))
}

func bit(set bool) int {
	if set {
		return 1
	}
	return 0
}
