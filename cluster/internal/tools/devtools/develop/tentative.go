package develop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// tentative is a host that holds back what a tick tells players, the backend and the store, until the tick has
// succeeded. A failed tick is undone, and the handlers of its answers and timers run again after the fix.
type tentative struct {
	loop.HostProxy
	held  []func()
	saves map[uint32][]byte // of this tick, by player

	migrates bool // package loop drops the calls of a Step that has failed, but not those of a migration
}

func (h *tentative) commit() {
	for _, effect := range h.held {
		effect()
	}
}

func (h *tentative) hold(data []byte, effect func(data []byte)) {
	data = slices.Clone(data)
	h.held = append(h.held, func() { effect(data) })
}

// Causes hides the match's tracker: a failed tick waits for a fix instead of skipping an event, and a Step that has
// been given up must share no memory with the match. Decisions and notices go through the proxy.
func (h *tentative) Causes() any { return h.HostProxy }

// Send implements game.Host.
func (h *tentative) Send(to game.Channel, msg []byte) {
	h.hold(msg, func(msg []byte) { h.HostProxy.Send(to, msg) })
}

// SetTeam implements game.Host. The game sees the change at once, so attempt takes it back before commit repeats it.
func (h *tentative) SetTeam(player, team uint32) {
	h.HostProxy.SetTeam(player, team)
	h.hold(nil, func([]byte) { h.HostProxy.SetTeam(player, team) })
}

// Kick implements game.Host.
func (h *tentative) Kick(player uint32, why string) {
	h.hold(nil, func([]byte) { h.HostProxy.Kick(player, why) })
}

// Lock implements game.Host.
func (h *tentative) Lock(on bool) { h.hold(nil, func([]byte) { h.HostProxy.Lock(on) }) }

// End implements game.Host.
func (h *tentative) End(result []byte) { h.hold(result, h.HostProxy.End) }

// Finish implements game.Host.
func (h *tentative) Finish(result []byte) { h.hold(result, h.HostProxy.Finish) }

// CallOff implements game.Host.
func (h *tentative) CallOff(result []byte, match bool) {
	h.Lineup() // a game without Def.Lineup must fail in its own tick
	h.hold(result, func(result []byte) { h.HostProxy.CallOff(result, match) })
}

// FinalScore implements game.Host.
func (h *tentative) FinalScore(player uint32, points int32) {
	h.hold(nil, func([]byte) { h.HostProxy.FinalScore(player, points) })
}

// SetAbsent implements game.Host.
func (h *tentative) SetAbsent(player uint32, absent bool) {
	h.hold(nil, func([]byte) { h.HostProxy.SetAbsent(player, absent) })
}

// Emit implements game.Host.
func (h *tentative) Emit(name string, data []byte) {
	h.hold(data, func(data []byte) { h.HostProxy.Emit(name, data) })
}

// Call implements game.Host.
func (h *tentative) Call(c game.Call) error {
	if !h.migrates || c.Service != game.GrantService && c.Service != game.BoardService {
		return h.HostProxy.Call(c)
	}
	c.Note = slices.Clone(c.Note)
	h.hold(c.Request, func(request []byte) {
		c.Request = request
		_ = h.HostProxy.Call(c) // the host logs a refusal
	})
	return nil
}

// Save implements game.Host.
func (h *tentative) Save(player uint32, data []byte) {
	if h.saves == nil {
		h.saves = map[uint32][]byte{}
	}
	h.saves[player] = slices.Clone(data)
	h.hold(data, func(data []byte) { h.HostProxy.Save(player, data) })
}

// Saved implements game.Host.
func (h *tentative) Saved(player uint32) []byte {
	if data, ok := h.saves[player]; ok {
		return slices.Clone(data)
	}
	return h.HostProxy.Saved(player)
}
