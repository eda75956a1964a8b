//go:build !wasip1

package structs

import (
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
)

var _ dynamic.Tested = (*match)(nil)

// WholeState implements dynamic.Tested.
func (m *match) WholeState() unsafe.Pointer {
	m.script.sync()
	return m.state
}

// EditState implements dynamic.Tested.
func (m *match) EditState(edit func(state unsafe.Pointer)) {
	edit(m.WholeState())
	m.script.loaded()
}

// ViewedState implements dynamic.Tested.
func (m *match) ViewedState(v game.View) unsafe.Pointer { return (&brain{program: m.program}).see(v) }

// SampleOf implements dynamic.Tested.
func (m *match) SampleOf(input unsafe.Pointer) game.Input {
	return m.rules.Input.controls.encode(input)
}
