package structs

import (
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Within adapts the commands or handlers of a struct P to a game whose state contains one, so that several games can
// share them:
//
//	Commands: append(structs.Within((*Town).bags, hero.Commands...), structs.Command("buy", (*Town).buy)),
func Within[S, P any](part func(s *S) *P, handlers ...Handler[P]) []Handler[S] {
	if inBrowser {
		return nil
	}
	inner := func(s unsafe.Pointer) unsafe.Pointer { return unsafe.Pointer(part((*S)(s))) }
	adapted := make([]Handler[S], len(handlers))
	for i := range handlers {
		adapted[i].callback = handlers[i].within(inner)
	}
	return adapted
}

// within returns a callback that runs h on a part of its state.
func (h callback) within(part func(unsafe.Pointer) unsafe.Pointer) callback {
	out := h
	if h.run != nil {
		out.run = func(s unsafe.Pointer, t *Tick, player uint32, argument []byte) (any, error) {
			return h.run(part(s), t, player, argument)
		}
	}
	if h.answer != nil {
		out.answer = func(s unsafe.Pointer, t *Tick, a *game.Answer) (any, error) { return h.answer(part(s), t, a) }
	}
	if h.transfer != nil {
		out.transfer = func(s unsafe.Pointer, t *Tick, data []byte, event any) { h.transfer(part(s), t, data, event) }
	}
	if h.sees != nil {
		out.sees = func(s unsafe.Pointer, player uint32, x unsafe.Pointer) bool { return h.sees(part(s), player, x) }
	}
	if h.locate != nil {
		out.locate = func(s unsafe.Pointer, player uint32) any { return h.locate(part(s), player) }
	}
	if h.migration != nil {
		run := func(s unsafe.Pointer, t *Tick, from game.Migration) { h.migration.run(part(s), t, from) }
		out.migration = &migration{h.migration.version, run}
	}
	return out
}
