package logic

import "unsafe"

// Stateful is the Party of a match's own sessions, for an engine that reads the state where it is.
type Stateful interface {
	// StateInPlace returns the state, and how often Go has replaced it.
	StateInPlace() (at unsafe.Pointer, replaced uint32)
}

// StateInPlace implements Stateful.
func (x *exchange) StateInPlace() (at unsafe.Pointer, replaced uint32) {
	return x.script.state, x.script.replaced
}
