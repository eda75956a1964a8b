//go:build wasip1

// Predictor is the prediction module of all games in TypeScript. Its engine is the page's own JavaScript: the game's
// script, which package bundle writes, has the imports, and js/browser/engine.ts is their source.
package main

import (
	"errors"
	"slices"
	"time"
	"unsafe"

	"github.com/overtime-server/overtime/game/page"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/script/internal/logic"
)

// give copies a request or an answer to the engine.
//
//go:wasmimport overtime give
func give(at *byte, length int32)

// take copies the engine's output, whose length the module has been told.
//
//go:wasmimport overtime take
func take(at *byte)

//go:wasmimport overtime describe
func describe() (length int32)

// isEager reports whether a field of the state goes with every request. The engine asks for the others.
//
//go:wasmimport overtime isEager
func isEager(field int32) bool

// changes returns the length of the fields that the engine has returned since the last takeChanges.
//
//go:wasmimport overtime changes
func changes() (length int32)

//go:wasmimport overtime takeChanges
func takeChanges(at *byte)

//go:wasmimport overtime serve
func serve(s session, last bool) (length int32)

//go:wasmimport overtime drop
func drop(s session)

// A module has one thread, and one request at a time.
var (
	sessions session
	output   []byte
	answer   func(question []byte) []byte // of the request in progress
	failure  any                          // its panic

	fields   *copying.LazyFields // of the state
	replaced uint32              // see logic.Stateful
	changed  []byte
)

func init() {
	declared, err := declaration.Parse((&copying.Reader{Bytes: receive(describe())}).Sized())
	if err != nil {
		panic(err)
	}
	declared.State, fields = declared.State.Lazily(func(i int) bool { return isEager(int32(i)) })
	page.Play(logic.Game(declared, func() logic.Tenant { return open }))
}

func open(p logic.Party) logic.Session {
	state, times := p.(logic.Stateful).StateInPlace()
	fields.Begin(state, times != replaced)
	replaced = times
	sessions++
	return sessions
}

func main() {}

func send(b []byte) { give(unsafe.SliceData(b), int32(len(b))) }

// receive returns the engine's output, which is valid until the next call.
func receive(length int32) []byte {
	if int(length) > cap(output) {
		output = make([]byte, 2*length)
	}
	take(unsafe.SliceData(output))
	return output[:length]
}

// field returns where the copy of a field of the state is.
//
//go:wasmexport field
func field(i int32) *byte { return unsafe.SliceData(fields.Copy(int(i))) }

// readChanges brings the state up to date, before the response that has its eager fields is read.
func readChanges() {
	if length := int(changes()); length > 0 {
		changed = slices.Grow(changed[:0], length)[:length]
		takeChanges(unsafe.SliceData(changed))
		fields.Read(&copying.Reader{Bytes: changed})
	}
}

// question answers the engine. A panic must not pass the engine's frames, so it waits until they have returned.
//
//go:wasmexport question
func question(length int32) (answered bool) {
	if failure != nil {
		return false
	}
	defer func() { failure = recover() }()
	readChanges()
	send(answer(receive(length)))
	return true
}

// session is a logic.Nested.
type session uint32

func (s session) OnQuestion(f func(question []byte) []byte) { answer = f }

// Request has no limit, since nothing can interrupt the page's thread.
func (s session) Request(request []byte, _ time.Duration, last bool) (reply []byte, question bool, err error) {
	failure = nil
	send(request)
	length := serve(s, last)
	readChanges()
	if failure != nil {
		panic(failure)
	}
	return receive(length), false, nil
}

func (session) Answer([]byte) (reply []byte, question bool, err error) {
	return nil, false, errors.New("the engine has asked no question")
}

func (s session) Close() (waited time.Duration) {
	drop(s)
	return 0
}
