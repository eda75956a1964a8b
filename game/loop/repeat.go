package loop

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// This file says what the game gets for a player who has no sample in a tick.

// slowestScreen is the lowest frame rate at which every tick is judged against the right picture.
const slowestScreen = 30

// RevisedInput implements hosting.Extras.
func (h host) RevisedInput() bool {
	if h.c.has(behavior.RevisedInput) {
		return true
	}
	h.c.cur.revisedInput = h.c.cur.revisedInput || h.c.causes.New
	return h.c.cur.revisedInput
}

// setSamples sets a player's samples for this tick from what the record holds, or from a repetition of the last.
func (c *Core) setSamples(p *player, samples []game.Input) {
	p.nnow = copy(p.now[:], samples)
	switch {
	case p.nnow > 0:
		p.last, p.repeats, p.hasInput = p.now[p.nnow-1], 0, true
	case p.hasInput && p.online && c.repeatsAfter(uint32(p.repeats)):
		p.repeats++
		p.now[0], p.nnow = p.last, 1
		p.now[0].Repeated = true
	default:
		p.hasInput = false
	}
}

func (c *Core) repeatsAfter(repeats uint32) bool {
	return repeats < game.MaxRepeat || repeats < hosting.RepeatTicks(uint32(c.head.Hz)) && host{c}.RevisedInput()
}

// seenBy returns the tick on a player's screen. While a sample is repeated for longer than a drawn frame lasts, the
// screen has gone on.
func (c *Core) seenBy(p *player) uint32 {
	if p.repeats > 0 && int(p.repeats)*slowestScreen < c.head.Hz && (host{c}).RevisedInput() {
		return p.last.Seen
	}
	return p.last.Seen + uint32(p.repeats)
}

// Repeats implements hosting.Extras.
func (h host) Repeats(player uint32) uint32 {
	if p := h.c.find(player); p != nil && h.c.has(behavior.RepeatCounts) {
		return uint32(p.repeats)
	}
	return 0
}

// LastInput implements hosting.Extras.
func (h host) LastInput(player uint32) (none game.Input) {
	p := h.c.find(player)
	if p == nil || p.last.Axes == none.Axes && p.last.Extra == none.Extra || !h.RevisedInput() {
		return none
	}
	if h.c.causes.Skips(cause.ID{Kind: cause.Input, Player: player}) { // or the game would panic in every tick
		p.last.Axes, p.last.Extra = none.Axes, none.Extra
	}
	return p.last
}

// appendExtraAxes saves Extra of every player's last sample, unless all are zero.
func (c *Core) appendExtraAxes(b []byte) []byte {
	if !slices.ContainsFunc(c.players, func(p *player) bool { return p.last.Extra != game.Input{}.Extra }) {
		return b
	}
	for _, p := range c.players {
		for _, axis := range p.last.Extra {
			b = binary.LittleEndian.AppendUint16(b, uint16(axis))
		}
	}
	return b
}

func (c *Core) loadExtraAxes(r *codec.Reader) {
	for _, p := range c.players {
		for i := range p.last.Extra {
			p.last.Extra[i] = int16(r.Uint16())
		}
	}
}
