package structs

import (
	"reflect"

	"github.com/overtime-server/overtime/game"
)

// Tick extends [game.Tick] with timers, and with versions of Send, Emit, End and Finish that take Go values. It is
// valid only during the call of the handler that receives it.
type Tick struct {
	*game.Tick
	Hz int     // ticks per second
	Dt float64 // seconds per tick

	layout   *layout
	server   *server
	deferred *deferred
	buffer   []byte // of the message that is being encoded
	match    *match
	viewer   viewer
	sender   uint32 // the player whose command is running, or 0
}

// Send queues a reliable message for everybody in a channel: game.All, game.Team(n), game.Own(player), game.TeamView(n)
// or game.Overview. Its type must be in Rules.Messages, or Send panics. The limits of [game.Tick.Send] apply to its
// JSON.
//
// Of a struct with show tags, only the tagged fields are sent. Of other structs, all exported fields are sent. The same
// holds for replies and results. Fields that are tagged own or team go only to game.Own and in replies, and those that
// are tagged team also to their owner's game.Team and game.TeamView. A result has neither.
func (t *Tick) Send(to game.Channel, message any) { t.send(to, message) }

// End ends the round after this tick; see [game.Tick.End]. The result is sent and stored as JSON, and may be nil.
func (t *Tick) End(result any) { t.end(endRound, result) }

// Finish ends the match after this tick; see [game.Tick.Finish]. The result is encoded as for [Tick.End].
func (t *Tick) Finish(result any) { t.end(endMatch, result) }

// CallOffRound ends a round that does not count; see [game.Tick.CallOffRound]. The result is encoded as for [Tick.End].
func (t *Tick) CallOffRound(result any) { t.end(callOffRound, result) }

// CallOffMatch ends a match that does not count; see [game.Tick.CallOffMatch]. The result is encoded as for [Tick.End].
func (t *Tick) CallOffMatch(result any) { t.end(callOffMatch, result) }

// An ending is one of the four methods above. The values are stored.
type ending string

const (
	endRound     ending = "round"
	endMatch     ending = "match"
	callOffRound ending = "round that is called off"
	callOffMatch ending = "match that is called off"
)

func (t *Tick) end(how ending, result any) {
	if encoded := t.encodeResult(result); !t.match.holdEnd(how, encoded) {
		t.endNow(how, encoded)
	}
}

func (t *Tick) endNow(how ending, result []byte) {
	switch how {
	case endRound:
		t.Tick.End(result)
	case endMatch:
		t.Tick.Finish(result)
	case callOffRound:
		t.Tick.CallOffRound(result)
	case callOffMatch:
		t.Tick.CallOffMatch(result)
	}
}

func (t *Tick) encodeResult(result any) []byte { return t.encodeFor(t.audienceOf(game.All), result) }

// openMessage encodes a message up to its closing brace.
func (t *Tick) openMessage(to game.Channel, message any) []byte {
	v := reflect.Indirect(reflect.ValueOf(message))
	b := append(appendString(append(t.buffer[:0], `{"type":`...), t.messageName(message, v)), `,"value":`...)
	w := t.messageWriter()
	w.to = t.audienceOf(to)
	return w.append(b, v)
}
