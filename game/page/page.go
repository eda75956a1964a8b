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
	state  received
	in     words // what the client has written
	out    []int32
)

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
	state.WithOthers = in.at < len(in.b) && in.next() == 1
	p, err := predict.New(def, s)
	if err != nil {
		println(err.Error())
		return 1
	}
	player = p
	return 0
}

//go:wasmexport see
func see() { state.replace(def.Kinds, in.b) }

//go:wasmexport patch
func patch() { state.patch(def.Kinds, in.b) }

//go:wasmexport clock
func clock(tick, high, low int32) {
	state.Clock.Tick, state.Clock.Time = uint32(tick), game.Time(high)<<32|game.Time(uint32(low))
}

// fullLag is a predict.Row.Lag of 1 in the flags of a row.
const fullLag = 2047

//go:wasmexport play
func play(to int32) int32 {
	state.Done = sample()
	state.Waiting = state.Waiting[:0]
	for n := in.next(); n > 0; n-- {
		state.Waiting = append(state.Waiting, sample())
	}
	out = append(out[:0], 0)
	for _, r := range player.Play(&state.State, uint32(to), controls()) {
		flags := int32(r.Lag[0]*fullLag)<<8 | int32(r.Lag[1]*fullLag)<<20
		if r.Lag == [2]float32{1, 1} {
			continue
		}
		if r.Other {
			flags |= 4
		}
		if r.Is != nil {
			flags |= 1
		}
		if r.Next != nil {
			flags |= 2
		}
		out = append(append(append(out, int32(r.ID), int32(r.Kind), flags), r.Is...), r.Next...)
		out[0]++
	}
	state.Unchanged = true
	out = append(out, int32(len(player.Messages())))
	for _, m := range player.Messages() {
		at := len(out) + 1
		out = append(append(out, int32(len(m))), make([]int32, (len(m)+3)/4)...)
		copy(unsafe.Slice((*byte)(unsafe.Pointer(&out[at])), len(m)), m) // no message is empty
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
