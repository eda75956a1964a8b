package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// An OptionsHandler is the value of Rules.Options. Create one with [Options].
type OptionsHandler[S any] struct {
	_ [0]*S // as in Handler
	optionsCallback
}

// optionsCallback is an OptionsHandler without its type. typ is nil for a game without options.
type optionsCallback struct {
	typ      reflect.Type
	defaults unsafe.Pointer // never changed
	door     func(s unsafe.Pointer, v game.Visitor, options unsafe.Pointer) error
	join     func(s unsafe.Pointer, t *Tick, p game.Player, options unsafe.Pointer)

	// Of a dynamic game; see dynamic.Handler.
	check  func(options unsafe.Pointer) error
	choose func([]byte, *game.Rand) []byte
}

// Options declares the struct O of what a player may send with their request for a seat, such as a skin or a password,
// in up to [game.MaxOptions] bytes of JSON. The player API refuses an unknown field or a wrong type. What the player
// leaves out has its value in defaults, as has everything for a bot or a transfer.
//
// door and join replace Rules.Door and Rules.Join, and either may be nil. A player can send any value of the type, so
// check it in door. The options stay with the seat, for join in later rounds, and no other player is sent them.
func Options[S, O any](defaults O, door func(s *S, v game.Visitor, options O) error,
	join func(s *S, t *Tick, p game.Player, options O)) (h OptionsHandler[S]) {
	if inBrowser {
		return h
	}
	h.typ, h.defaults = reflect.TypeFor[O](), unsafe.Pointer(&defaults)
	if door != nil {
		h.door = func(s unsafe.Pointer, v game.Visitor, o unsafe.Pointer) error { return door((*S)(s), v, *(*O)(o)) }
	}
	if join != nil {
		h.join = func(s unsafe.Pointer, t *Tick, p game.Player, o unsafe.Pointer) { join((*S)(s), t, p, *(*O)(o)) }
	}
	return h
}
