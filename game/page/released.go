//go:build wasip1

package page

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/predict"
)

// The exports for web clients that were released before exchange.

var (
	player *predict.Player
	state  received
	warned bool // of a panic
)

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
	state.Done = in.sample()
	state.Waiting = state.Waiting[:0]
	for n := in.next(); n > 0; n-- {
		state.Waiting = append(state.Waiting, in.sample())
	}
	out = append(out[:0], 0)
	rows, err := player.TryPlay(&state.State, uint32(to), in.input())
	if err != nil && !warned {
		warned = true
		println("a prediction was skipped:", err.Error())
	}
	for _, r := range rows {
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
	out.messages(player.Messages())
	return int32(len(out))
}
