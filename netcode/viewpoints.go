package netcode

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// aim gives the members their lenses before the fan-out begins a state frame, and reports whether any has changed.
func (m *Match) aim(f *loop.Frame) (changed bool) {
	if !m.hadLenses && !f.HasLenses() {
		return false
	}
	m.hadLenses = f.HasLenses()
	for _, x := range m.members {
		changed = m.fan.Aim(&x.member.fan, f.Lens(x.member.seat.Player.Number)) || changed
	}
	return changed
}

// sendViewpoint says whose view the next state shows, unless the client knows.
func (x *session) sendViewpoint(out *schema.ServerWriter, v game.Viewpoint) {
	if x.member.viewpoint != v {
		x.member.viewpoint = v
		x.write(out.Viewpoint(schema.Viewpoint(v)))
	}
}
