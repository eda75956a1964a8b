package dynamic

import (
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Tested is a match of package structs, as a test that has none of its types sees it. Its methods belong to the
// match's goroutine, and are called between Steps.
type Tested interface {
	// WholeState is structs.State. The caller must not change it.
	WholeState() unsafe.Pointer
	// EditState lets a function change the state, as a test in Go would.
	EditState(edit func(state unsafe.Pointer))
	// ViewedState returns a new state that has only what a view has, as a bot gets it. It is nil for an empty view.
	ViewedState(v game.View) unsafe.Pointer
	// SampleOf is structs.Sample for a value of the game's input.
	SampleOf(input unsafe.Pointer) game.Input
}
