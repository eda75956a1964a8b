package gametest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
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

// Call implements game.Host, with the limits of a server.
func (s *Sim) Call(c game.Call) error {
	err := calls.Admit(&s.Def, &c, func(yield func(*game.Call) bool) {
		for i := range s.Calls {
			if !yield(&s.Calls[i].Call) {
				return
			}
		}
		for i := range s.writes {
			if !yield(&s.writes[i]) {
				return
			}
		}
	})
	if err != nil {
		return fmt.Errorf("%w: %w", game.ErrCallRefused, err)
	}
	s.addCall(c)
	return nil
}

func (s *Sim) addCall(c game.Call) {
	s.called++
	if w, ok := c.BoardWrite(); ok {
		s.BoardWrites, s.writes = append(s.BoardWrites, w), append(s.writes, c)
		return
	}
	c.Request, c.Note = slices.Clone(c.Request), slices.Clone(c.Note)
	s.Calls, s.callNumbers = append(s.Calls, Call{c, s.Tick}), append(s.callNumbers, s.called)
}

// Answer removes Calls[i], and queues its answer for the next tick. As on a server, the game gets only the text of err,
// and whether it wraps game.ErrCallRefused or game.ErrCallUnknown.
func (s *Sim) Answer(i int, reply []byte, err error) {
	a := answer{Answer: game.Answer{Call: s.Calls[i].Call, Reply: reply}, tick: s.Calls[i].Tick}
	if len(s.callNumbers) == len(s.Calls) { // unless the test has changed Calls
		a.call = s.callNumbers[i]
		s.callNumbers = slices.Delete(s.callNumbers, i, i+1)
	}
	if err == nil {
		err = calls.AdmitReply(reply)
	}
	if err != nil {
		flat := calls.Flatten(err)
		flat.Code = cmp.Or(flat.Code, calls.RefusalInText(flat.Text)) // released tests imitate the store by its texts
		a.Reply, a.Err = nil, flat
	}
	s.answers, s.Calls = append(s.answers, a), slices.Delete(s.Calls, i, i+1)
}

// answer is a game.Answer with the number of its call.
type answer struct {
	game.Answer
	call int
	tick uint32 // of the call
}

// takeAnswers returns the answers for a tick, in the order of their calls.
func (s *Sim) takeAnswers() (list []game.Answer) {
	slices.SortStableFunc(s.answers, func(a, b answer) int { return a.call - b.call })
	for _, a := range s.answers {
		list = append(list, a.Answer)
	}
	s.answers = nil
	return list
}

// answerCalls answers the calls that have timed out, or whose service has a fake.
func (s *Sim) answerCalls() {
	for i := 0; i < len(s.Calls); {
		switch c := &s.Calls[i]; {
		case s.Services[c.Service] != nil:
			reply, err := s.Services[c.Service](c.Request)
			s.Answer(i, reply, err)
		case c.Timeout > 0 && s.Tick-c.Tick >= c.Timeout:
			s.Answer(i, nil, calls.Error{Text: calls.TimedOut(c.Service), Kind: game.ErrCallUnknown})
		default:
			i++
		}
	}
}

// Invoke runs one tick in which it calls a method of the game, and returns the game's reply or error. It also returns
// an error if the game does not answer. For a structs.Method, the argument and the reply are JSON.
func (s *Sim) Invoke(method string, argument []byte) ([]byte, error) {
	s.invocations = append(s.invocations, game.Invocation{Method: method, Argument: argument})
	s.Step()
	in := s.handed.Invocations[len(s.handed.Invocations)-1]
	if in.Err == nil && in.Reply == nil {
		return nil, errors.New("the game has no method " + method)
	}
	if in.Err == nil && len(in.Reply) > game.MaxCallData {
		return nil, calls.LargeInvocationReply()
	}
	return in.Reply, in.Err
}

// Log implements [game.Host] by appending to Logged.
func (s *Sim) Log(message string, args ...any) {
	for i := 0; i+1 < len(args); i += 2 {
		message += fmt.Sprintf(" %v=%+v", args[i], args[i+1])
	}
	if len(args)%2 == 1 { // as package slog shows it
		message += fmt.Sprintf(" !BADKEY=%+v", args[len(args)-1])
	}
	s.Logged = append(s.Logged, message)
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
