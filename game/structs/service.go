package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// A Service identifies a Go function that runs outside the match, takes a Q and returns an A. Both are encoded as JSON.
// The server registers the function with cluster.Serve, and the game declares a handler for its answers with [Answer].
//
//	var Shop = structs.Service[Order, Receipt]{Name: "shop"}
type Service[Q, A any] struct {
	Name string // 1 to 32 lower-case letters, digits and hyphens

	// Timeout is the number of seconds after which the handler gets game.ErrCallUnknown. Zero means no timeout, which
	// is the right choice for a service with side effects.
	Timeout float64

	// ReadOnly declares that the function has no side effects, so that a durable node need not sync before a call.
	ReadOnly bool
}

// service is a Service without its types.
type service struct {
	Name     string
	Timeout  float64
	ReadOnly bool
}

// Call starts a call and returns at once. The function runs at least once, and the handler of [Answer] runs exactly
// once, with the reply or an error; see [game.Tick.Call]. A game that needs no handler lists the service in
// Def.Services instead, or Call panics. In prediction it does nothing.
func (s Service[Q, A]) Call(t *Tick, request Q) {
	if !inBrowser && !t.Predicting {
		t.call(service(s), request, nil)
	}
}

// Answer declares the handler for the answers of a service. The handler receives the call's request, and either the
// reply or an error. It may run in a later round than the call, and after the player who caused it has left.
//
// The handler's result is used only if an [Await] command made the call. If the handler returns an error, the player
// gets its text. Otherwise the player gets the reply or, if the call failed, an error that does not reveal the cause.
func Answer[S, Q, A any](s Service[Q, A], handler func(s *S, t *Tick, request Q, reply A, err error) error) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	answer := func(state unsafe.Pointer, t *Tick, a *game.Answer) (any, error) {
		var request Q
		var reply A
		failure := t.decodeAnswer(a, &request, &reply)
		if failure != nil {
			reply = *new(A)
		}
		err := handler((*S)(state), t, request, reply, failure)
		if err == nil && failure != nil {
			err = serviceFailed(s.Name)
		}
		return reply, err
	}
	return Handler[S]{callback: callback{
		trigger: onService, name: s.Name, argument: reflect.TypeFor[Q](), reply: reflect.TypeFor[A](), answer: answer,
	}}
}

// serviceFailed is what a player is told of an error that the game has not passed on.
type serviceFailed string

func (e serviceFailed) Error() string { return "service " + string(e) + " failed" }

// Await declares a [Command] whose reply comes from a service. The handler checks the command and returns the request.
// Unless it returns an error, the service is called, and the sender's call resolves after the handler of [Answer] has
// run, if the game has one.
func Await[S, C, Q, A any](
	name string, s Service[Q, A], handler func(s *S, t *Tick, player uint32, argument C) (Q, error),
) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	h, awaits := Request(name, handler), service(s)
	h.reply, h.awaits = reflect.TypeFor[A](), &awaits
	passOn := Answer(s, func(*S, *Tick, Q, A, error) error { return nil })
	h.passOn = &passOn.callback
	return h
}

// A Method identifies a function of the game that takes a Q and returns an A. Both are encoded as JSON. The game
// implements it with [Handle], and the server's own code calls it in a running match with cluster.Invoke. Players
// cannot call it.
//
//	var Grant = structs.Method[Gift, Balance]{Name: "grant"}
type Method[Q, A any] struct {
	Name string // letters, digits and _ - :
}

// Handle declares the handler of a method. If the handler returns an error, the caller gets its text, and all that
// the handler has done is undone.
func Handle[S, Q, A any](m Method[Q, A], handler func(s *S, t *Tick, argument Q) (A, error)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	h := Request(m.Name, func(s *S, t *Tick, _ uint32, argument Q) (A, error) { return handler(s, t, argument) })
	h.trigger = onMethod
	return h
}
