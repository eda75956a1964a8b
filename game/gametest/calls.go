package gametest

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// A Service is a fake implementation of a game's service; see [Fake].
type Service func(request []byte) (reply []byte, err error)

// Fake adapts f to a [Service] for a structs.Service with the same request and reply types.
func Fake[Q, A any](f func(request Q) (A, error)) Service {
	return func(data []byte) ([]byte, error) {
		var request Q
		if err := structs.Unmarshal(data, &request); err != nil {
			return nil, err
		}
		reply, err := f(request)
		if err != nil {
			return nil, err
		}
		return structs.Marshal(reply)
	}
}

// A Call is a service call that the game has made and that has not been answered.
type Call struct {
	game.Call
	Tick uint32 // the tick in which the call was made
}

// Answer removes Calls[i], and queues its answer for the next tick. As on a server, the game gets only the text of err,
// and whether it wraps game.ErrCallRefused or game.ErrCallUnknown.
func (s *Sim) Answer(i int, reply []byte, err error) {
	s.harness.Resolve(s.calls[i].Number, reply, err)
	s.Calls, s.calls = slices.Delete(s.Calls, i, i+1), slices.Delete(s.calls, i, i+1)
	s.answered = true
}

// answerCalls answers the calls whose service has a fake.
func (s *Sim) answerCalls() {
	for i := 0; i < len(s.Calls); {
		if fake := s.Services[s.Calls[i].Service]; fake != nil {
			reply, err := fake(s.Calls[i].Request)
			s.Answer(i, reply, err)
		} else {
			i++
		}
	}
}

// Invoke runs one tick in which it calls a method of the game, and returns the game's reply or error. It also returns
// an error if the game does not answer. For a structs.Method, the argument and the reply are JSON.
func (s *Sim) Invoke(method string, argument []byte) ([]byte, error) {
	index := s.harness.Invoke(method, argument)
	s.Step()
	r := s.harness.Reply(index)
	if r.Err != nil && s.invoked != nil && r.Err.Error() == s.invoked.Error() {
		return nil, s.invoked // which a test may compare with its own errors
	}
	return r.Data, r.Err
}

// answer lets the driver answer a pending call now and then: late, in any order, and sometimes with an error.
func (d *driver) answer(s *Sim) {
	for n := len(s.Calls); n > 0 && len(s.Calls) > 0; n-- {
		if !d.rand.Chance(1, 10) {
			continue
		}
		a := act{kind: actAnswer, call: d.rand.IntN(len(s.Calls))}
		call := &s.Calls[a.call]
		typed, ok := structs.Inspect(s.Match)
		switch fake := d.services[call.Service]; {
		case d.rand.Chance(1, 4):
			a.err = []error{errors.New("the service failed"), game.ErrCallRefused, game.ErrCallUnknown}[d.rand.IntN(3)]
		case fake != nil:
			a.data, a.err = fake(call.Request)
		case ok:
			a.data = typed.RandomReply(call.Service, d.rand)
		default:
			a.data = d.garbage(200)
		}
		d.do(s, a)
	}
	if typed, ok := structs.Inspect(s.Match); ok && s.Tick%16 == 0 {
		if method, argument := typed.RandomInvocation(d.rand); method != "" {
			d.do(s, act{kind: actInvoke, method: method, data: argument})
		}
	}
}
