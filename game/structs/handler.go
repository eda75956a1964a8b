package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// A Handler is a typed callback for a game with the state S. [Command], [Request] and [Await] create the handlers for
// Rules.Commands. [Answer], [Timer], [Handle], [Outcome], [Arrival], [Receive], [GrantOutcome], [Published],
// [PlayerSave], [Sees] and [Migration] create those for Rules.Handlers.
type Handler[S any] struct {
	_ [0]*S // so that the handlers of different games do not convert into each other
	callback
}

// callback is a Handler without its type. Its functions take a pointer to the state.
type callback struct {
	trigger     trigger
	name        string
	argument    reflect.Type
	reply       reflect.Type                    // nil: there is none
	choose      func([]byte, *game.Rand) []byte // see dynamic.Chooser
	spectators  bool
	duringPause bool
	awaits      *service  // that a command leaves its reply to; run then returns the request
	passOn      *callback // with awaits: the handler of the answer, unless the game has one
	run         func(s unsafe.Pointer, t *Tick, player uint32, argument []byte) (reply any, err error)
	answer      func(s unsafe.Pointer, t *Tick, a *game.Answer) (reply any, err error) // instead of run, for a service
	transfer    func(s unsafe.Pointer, t *Tick, data []byte, event any)                // likewise
	hear        func(s unsafe.Pointer, t *Tick, p *game.Publication) error             // likewise, for a topic
	sees        seesFunc                                                               // likewise
	locate      func(s unsafe.Pointer, player uint32) any                              // likewise, for PlayerSave
	migration   *migration                                                             // likewise
}

// trigger is what a Handler reacts to.
type trigger string

const (
	onCommand   trigger = "command"
	onService   trigger = "service"
	onTimer     trigger = "timer"
	onMethod    trigger = "method"
	onOutcome   trigger = "outcome of transfer"
	onArrival   trigger = "arrival of transfer"
	onMigration trigger = "migration"
	onSight     trigger = "Sees for"
	onSave      trigger = "PlayerSave"
	onGrant     trigger = "grant"
	onTopic     trigger = "topic"

	onGrantOutcome trigger = "outcome of grant"
	onEnd          trigger = "end of" // of a round or the match that waits; it has no handler
)

// Command declares a command that players can send, with an argument of type A. Use struct{} if it needs none. The name
// has only letters, digits and _ - :. Commands are applied exactly once and in order, even across a failover.
// They are not predicted.
//
// If the handler returns an error, its text is sent to the player, truncated to 512 bytes. All that it has done is
// undone, apart from its log lines. A command with an unknown name, or an argument that does not decode into A, is
// refused without calling a handler. [game.Def.CommandLimit] limits the name and the JSON argument together.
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

// Request is like [Command], but the handler also returns a reply, which only the sender receives. If the encoded reply
// exceeds [game.MaxSend], the command is refused, and so undone.
func Request[S, A, R any](name string, handler func(s *S, t *Tick, player uint32, argument A) (R, error)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	run := func(s unsafe.Pointer, t *Tick, player uint32, data []byte) (any, error) {
		var argument A
		if err := decodeJSON(data, &argument); err != nil {
			return nil, malformed{err}
		}
		return handler((*S)(s), t, player, argument)
	}
	return Handler[S]{callback: callback{
		trigger: onCommand, name: name, argument: reflect.TypeFor[A](), reply: reflect.TypeFor[R](), run: run,
	}}
}

// AllowSpectators returns a copy of a command's handler that also accepts the command from spectators. By default they
// are refused.
func (h Handler[S]) AllowSpectators() Handler[S] {
	h.spectators = true
	return h
}

// DuringPause returns a copy of a command's handler that also runs in the pause between rounds, for example for chat or
// a shop. A game with such a command refuses its other commands during the pause, instead of holding them until the
// next round.
func (h Handler[S]) DuringPause() Handler[S] {
	h.duringPause = true
	return h
}

// malformed is an argument that does not decode.
type malformed struct{ cause error }

func (e malformed) Error() string { return "malformed command: " + e.cause.Error() }

// A Bot is the handle through which Rules.Bot controls one bot. It is not safe for concurrent use.
type Bot struct {
	Player uint32     // the bot's player number
	Tick   uint32     // the tick of the state that the bot sees
	Hz     int        // ticks per second
	Skill  int        // from 0 (worst) to 100 (best)
	Rand   *game.Rand // the bot's own random number generator
	Static []byte     // the result of game.Def.Static
	Memory any        // any value that the bot wants to keep between calls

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
