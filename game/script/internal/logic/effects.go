package logic

import (
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/structs"
)

// effect does what a handler has done with its tick or its bot. Go evaluates the arguments of a call in their order,
// which is that of the bytes.
func (r *response) effect(item uint8) {
	in, t := &r.reader, r.tick
	switch item {
	case itemNewID:
		t.NewID()
	case itemSend:
		t.Send(game.Channel(in.Uint32()), r.value())
	case itemSendPredicted:
		t.SendPredicted(game.Channel(in.Uint32()), in.Uint32(), r.value())
	case itemEnd:
		end := [...]func(any){
			endingRound: t.End, endingMatch: t.Finish,
			endingCallOffRound: t.CallOffRound, endingCallOffMatch: t.CallOffMatch,
		}
		how := in.Uint8()
		end[how](r.value())
	case itemSetTeam:
		t.SetTeam(in.Uint32(), in.Uint32())
	case itemKick:
		t.Kick(in.Uint32(), in.String())
	case itemLock:
		t.Lock(in.Bool())
	case itemSetAbsent:
		t.SetAbsent(in.Uint32(), in.Bool())
	case itemFinalScore:
		t.FinalScore(in.Uint32(), int32(in.Uint32()))
	case itemPoints:
		write := t.AddPoints
		if in.Bool() {
			write = t.BestPoints
		}
		write(in.String(), in.String(), int64(in.Float64()))
	case itemEmit:
		t.Tick.Emit(in.String(), in.Sized())
	case itemLog:
		t.Log(in.String())
	case itemCall:
		s := r.Services[in.Uint32()]
		structs.Service[any, any]{Name: s.Name, Timeout: s.Timeout, ReadOnly: s.ReadOnly}.Call(t, r.value())
	case itemTimerEvent:
		r.script.host.SetTimerEvent(in.Uint32(), r.value())
	case itemTransfer:
		r.transfer()
	case itemGrant:
		r.grant()
	case itemBotInput:
		r.bot.Input(r.value())
	case itemBotSend:
		r.bot.Send(in.String(), r.value())
	default:
		r.answer(item)
	}
}

func (r *response) transfer() {
	in := &r.reader
	kind := structs.Transfer[any]{Name: in.String()}
	to := game.Destination{Game: in.String(), Name: in.String(), Settings: jsonOrNil(in.String()), Existing: in.Bool()}
	var players []uint32
	for range in.Uint32() {
		players = append(players, in.Uint32())
	}
	kind.Send(r.tick, to, r.value(), players...)
}

// jsonOrNil returns what JavaScript has encoded, which is no text for undefined.
func jsonOrNil(text string) []byte {
	if text == "" {
		return nil
	}
	return []byte(text)
}

func (r *response) grant() {
	in := &r.reader
	kind := structs.Grant[any]{Name: in.String(), Refund: in.Bool()}
	named, from := in.Bool(), in.String()
	if named {
		kind.SendFrom(r.tick, from, in.String(), r.value())
	} else {
		kind.Send(r.tick, in.String(), r.value())
	}
}

// How the error of saw for a type without a past begins.
const (
	sawInGo         = "structs: Saw needs the element of a list or struct that is tagged past"
	sawInTypeScript = "t.saw needs the element of a list or struct that has .show('past')"
)

// saw answers false if the engine has to send the state first.
func (r *response) saw() {
	in, out := &r.reader, &r.request
	player, hasState := in.Uint32(), in.Bool()
	t, host := r.Types[in.Uint32()], r.script.host
	ready := hasState || !host.RewindReadsState(player)
	out.Bool(ready)
	element := t.New()
	for range in.Uint32() {
		t.Read(in, element)
		if ready {
			host.Rewind(t.Go, player, element)
			t.Write(out, element)
		}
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
			out.String(strings.Replace(fmt.Sprint(p), sawInGo, sawInTypeScript, 1))
		}
	}()
	out.Bool(true)
	switch item {
	case itemAskID:
		out.Uint32(t.NewID())
	case itemAskRun:
		r.answerRun()
	case itemAskAfter:
		out.Uint32(t.After(in.Float64(), r.value()))
	case itemAskAt:
		out.Uint32(t.At(game.Time(in.Float64()), r.value()))
	case itemAskCancel:
		out.Bool(t.Cancel(in.Uint32()))
	case itemAskShuffle:
		t.Shuffle(int(in.Uint32()), func(_, j int) { out.Uint32(uint32(j)) })
		writeRand(out, t.Rand)
	case itemAskLineup:
		r.script.known.scores = readScores(in) // the engine is busy, and has the only present state
		defer r.script.forget()
		writeLineup(out, t.Lineup())
	case itemAskLag:
		out.Float64(t.Lag(in.Uint32()))
	case itemAskPlayer:
		writePlayer(out, new(t.Player(in.Uint32())))
	case itemAskPublish:
		r.publish()
	case itemAskSaw:
		r.saw()
	default:
		panic(copying.ErrMalformed)
	}
}
