package structs

import (
	"reflect"

	"github.com/overtime-server/overtime/game"
)

// Handler is a function that reacts to something. [Command], [Request] and [Await] make those of Rules.Commands;
// [Answer], [Timer], [Handle], [Outcome], [Arrival] and [Sees] make those of Rules.Handlers.
type Handler[S any] struct {
	trigger     trigger
	name        string
	argument    reflect.Type
	reply       reflect.Type // nil: there is none
	spectators  bool
	duringPause bool
	awaits      *service // that a command leaves its reply to; run then returns the request
	run         func(s *S, t *Tick, player uint32, argument []byte) (reply any, err error)
	answer      func(s *S, t *Tick, a *game.Answer) (reply any, err error) // instead of run, for a service
	transfer    func(s *S, t *Tick, data []byte, event any)                // likewise
	sees        seesFunc                                                   // likewise
}

// trigger is what a Handler reacts to.
type trigger string

const (
	onCommand trigger = "command"
	onService trigger = "service"
	onTimer   trigger = "timer"
	onMethod  trigger = "method"
	onOutcome trigger = "outcome of transfer"
	onArrival trigger = "arrival of transfer"
	onSight   trigger = "Sees for"
)

// Command declares a command with its argument A; use struct{} if it needs none. Commands are applied exactly once and
// in order, also across a failover. They are not predicted.
//
// The text of the handler's error goes to the sender. Changes to the state are not undone, so check first. A command
// with an unknown name, or an argument that does not decode into A, is refused without calling a handler.
func Command[S, A any](name string, handler func(s *S, t *Tick, player uint32, argument A) error) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	h := Request(name, func(s *S, t *Tick, player uint32, argument A) (any, error) {
		return nil, handler(s, t, player, argument)
	})
	h.reply = nil
	return h
}

// Request is a [Command] whose handler also returns a reply, which only the sender receives.
func Request[S, A, R any](name string, handler func(s *S, t *Tick, player uint32, argument A) (R, error)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	run := func(s *S, t *Tick, player uint32, data []byte) (any, error) {
		var argument A
		if err := decodeJSON(data, &argument); err != nil {
			return nil, malformed{err}
		}
		return handler(s, t, player, argument)
	}
	return Handler[S]{
		trigger: onCommand, name: name, argument: reflect.TypeFor[A](), reply: reflect.TypeFor[R](), run: run,
	}
}

// AllowSpectators returns the handler with spectators allowed to send it. By default they are refused.
func (h Handler[S]) AllowSpectators() Handler[S] {
	h.spectators = true
	return h
}

// DuringPause returns the handler of a command that also runs in the pause between two rounds, as for chat or a shop.
// A game with such a command refuses its other commands during the pause, where they would otherwise wait.
func (h Handler[S]) DuringPause() Handler[S] {
	h.duringPause = true
	return h
}

// malformed is an argument that does not decode.
type malformed struct{ cause error }

func (e malformed) Error() string { return "malformed command: " + e.cause.Error() }

// Bot is one bot player; see Rules.Bot. It is used by one goroutine.
type Bot struct {
	Player uint32     // its number in the match
	Tick   uint32     // of the state that it sees
	Hz     int        // ticks per second
	Skill  int        // from 0 to 100
	Rand   *game.Rand // its own generator
	Static []byte     // what game.Def.Static returned
	Memory any        // for what it wants to remember between calls

	controls *controls
	server   *server
	input    game.Input
	commands [][]byte
}

// Input sets the bot's input until the next call. It panics unless input has the type that Rules.Input declares.
func (b *Bot) Input(input any) { b.setInput(input) }

// Send sends a command. It panics unless Rules.Commands has that name with that type of argument. A bot gets no
// replies or messages, and its view shows the effect only after a round trip. An argument with NaN or an infinity is
// not sent.
func (b *Bot) Send(name string, argument any) { b.send(name, argument) }
