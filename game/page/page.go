//go:build wasip1

package page

import (
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
)

// A module plays one match and has one thread.
var (
	def    game.Def
	player *predict.Player
	state  predict.State
	in     words   // what the client has written
	seen   []int32 // the rows of state point into it
	out    []int32
	texts  = map[int32]string{} // that the rows refer to
)

// words are read from the front.
type words struct {
	b  []int32
	at int
}

func (w *words) next() int32 { w.at++; return w.b[w.at-1] }

// take returns the next n words.
func (w *words) take(n int) []int32 { w.at += n; return w.b[w.at-n : w.at] }

// bytes returns a number of bytes and as many bytes.
func (w *words) bytes() []byte {
	n := int(w.next())
	if n == 0 {
		return nil
	}
	b := unsafe.Slice((*byte)(unsafe.Pointer(&w.b[w.at])), n)
	w.at += (n + 3) / 4
	return append([]byte(nil), b...)
}

// Play names the game. It is to be called by an init function, once.
func Play(d game.Def) { def = d.WithDefaults() }

// Version is how client and module talk. A module beside a newer server is refused by it.
const Version = 1

//go:wasmexport version
func version() int32 { return Version }

//go:wasmexport room
func room(n int32) unsafe.Pointer {
	if int(n) > cap(in.b) {
		in.b = make([]int32, n, 2*n)
	}
	in.b, in.at = in.b[:n], 0
	return unsafe.Pointer(unsafe.SliceData(in.b))
}

//go:wasmexport setup
func setup() int32 {
	s := game.Setup{Seed: 1, Round: 1, Hz: int(in.next()), Seats: int(in.next())}
	if int(in.next()) != len(def.Kinds) {
		println("the prediction module's kinds of rows differ from the server's")
		return 1
	}
	for i := range def.Kinds {
		if int(in.next()) != len(def.Kinds[i].Fields) || int(in.next()) != linear(&def.Kinds[i]) {
			println("the prediction module's fields differ from the server's in", def.Kinds[i].Name)
			return 1
		}
	}
	s.Static, s.Settings = in.bytes(), in.bytes()
	p, err := predict.New(def, s)
	if err != nil {
		println(err.Error())
		return 1
	}
	player = p
	return 0
}

//go:wasmexport see
func see() {
	seen = append(seen[:0], in.b...)
	w := words{b: seen}
	state.Tick, state.Me = uint32(w.next()), uint32(w.next())
	state.Players = state.Players[:0]
	for n := w.next(); n > 0; n-- {
		p := game.Player{Number: uint32(w.next()), Team: uint32(w.next())}
		flags := w.next()
		p.Online, p.Bot, p.Spectator = flags&1 != 0, flags&2 != 0, flags&4 != 0
		state.Players = append(state.Players, p)
	}
	state.Rows = state.Rows[:0]
	for n := w.next(); n > 0; n-- {
		r := game.SightRow{Channel: game.Channel(w.next()), ID: uint32(w.next()), Kind: uint8(w.next())}
		r.Values, r.Moved = w.take(len(def.Kinds[r.Kind].Fields)), w.take(linear(&def.Kinds[r.Kind]))
		state.Rows = append(state.Rows, r)
	}
	clear(texts)
	state.Texts = textOf
	if w.at < len(w.b) { // older clients send no texts
		for n := w.next(); n > 0; n-- {
			number := w.next()
			texts[number] = string(w.bytes())
		}
	}
}

func textOf(value int32) string { return texts[value] }

// linear counts the linear fields of a kind.
func linear(k *game.Kind) (n int) {
	for i := range k.Fields {
		if k.Fields[i].Linear {
			n++
		}
	}
	return n
}

//go:wasmexport play
func play(to int32) int32 {
	state.Done = sample()
	state.Waiting = state.Waiting[:0]
	for n := in.next(); n > 0; n-- {
		state.Waiting = append(state.Waiting, sample())
	}
	out = append(out[:0], 0)
	for _, r := range player.Play(&state, uint32(to), controls()) {
		flags := int32(0)
		if r.Is != nil {
			flags |= 1
		}
		if r.Next != nil {
			flags |= 2
		}
		out = append(append(append(out, int32(r.ID), int32(r.Kind), flags), r.Is...), r.Next...)
		out[0]++
	}
	return int32(len(out))
}

func sample() predict.Sample {
	s := predict.Sample{Tick: uint32(in.next())}
	seq := uint32(in.next())
	s.Input = controls()
	s.Seq = seq
	return s
}

func controls() (c game.Input) {
	c.Buttons = uint16(in.next())
	for i := range c.Axes {
		c.Axes[i] = int16(in.next())
	}
	return c
}

//go:wasmexport result
func result() unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(out)) }
