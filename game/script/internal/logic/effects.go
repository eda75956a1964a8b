package logic

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/structs"
)

// effect does what a handler has done with its tick or its bot. Go evaluates the arguments of a call in their order,
// which is that of the bytes.
func (r *response) effect(item uint8) {
	in, t := &r.reader, r.tick
	switch item {
	case effectSend:
		t.Send(game.Channel(in.Uint32()), r.value())
	case effectSendPredicted:
		t.SendPredicted(game.Channel(in.Uint32()), in.Uint32(), r.value())
	case effectEnd:
		end := [...]func(any){
			endRound: t.End, endMatch: t.Finish, callOffRound: t.CallOffRound, callOffMatch: t.CallOffMatch,
		}
		how := in.Uint8()
		end[how](r.value())
	case effectSetTeam:
		t.SetTeam(in.Uint32(), in.Uint32())
	case effectKick:
		t.Kick(in.Uint32(), in.String())
	case effectLock:
		t.Lock(in.Bool())
	case effectSetAbsent:
		t.SetAbsent(in.Uint32(), in.Bool())
	case effectFinalScore:
		t.FinalScore(in.Uint32(), int32(in.Uint32()))
	case effectPoints:
		write := t.AddPoints
		if in.Bool() {
			write = t.BestPoints
		}
		write(in.String(), in.String(), int64(in.Float64()))
	case effectEmit:
		t.Tick.Emit(in.String(), in.Sized())
	case effectLog:
		t.Log(in.String())
	case effectCall:
		s := r.Services[in.Uint32()]
		structs.Service[any, any]{Name: s.Name, Timeout: s.Timeout, ReadOnly: s.ReadOnly}.Call(t, r.value())
	case effectBotInput:
		r.bot.Input(r.value())
	case effectBotSend:
		r.bot.Send(in.String(), r.value())
	default:
		r.answer(item)
	}
}

// answer writes the answer to a question. A panic becomes an exception at the line that has asked.
func (r *response) answer(item uint8) {
	in, out := &r.reader, &r.request
	t := r.tick
	defer func() {
		if p := recover(); p != nil {
			in.Bytes, out.Bytes = nil, out.Bytes[:0]
			out.Bool(false)
			out.String(fmt.Sprint(p))
		}
	}()
	out.Bool(true)
	switch item {
	case askID:
		out.Uint32(t.NewID())
	case askAfter:
		out.Uint32(t.After(in.Float64(), r.value()))
	case askAt:
		out.Uint32(t.At(game.Time(in.Float64()), r.value()))
	case askCancel:
		out.Bool(t.Cancel(in.Uint32()))
	case askShuffle:
		t.Shuffle(int(in.Uint32()), func(_, j int) { out.Uint32(uint32(j)) })
		writeRand(out, t.Rand)
	case askLineup:
		r.script.known.scores = readScores(in) // the engine is busy, and has the only present state
		defer r.script.forget()
		writeLineup(out, t.Lineup())
	case askLag:
		out.Float64(t.Lag(in.Uint32()))
	default:
		panic(copying.ErrMalformed)
	}
}
