//go:build wasip1

// Predictor is the prediction module of all games in TypeScript. Its engine is the page's own JavaScript: the game's
// script, which package bundle writes, has the imports, and js/browser/engine.ts is their source.
package main

import (
	"errors"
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

//go:wasmimport overtime serve
func serve(s session) (length int32)

//go:wasmimport overtime drop
func drop(s session)

// A module has one thread, and one request at a time.
var (
	sessions session
	output   []byte
	answer   func(question []byte) []byte // of the request in progress
	failure  any                          // its panic
)

func init() {
	declared, err := declaration.Parse((&copying.Reader{Bytes: receive(describe())}).Sized())
	if err != nil {
		panic(err)
	}
	page.Play(logic.Game(declared, func() logic.Tenant { return open }))
}

func open(logic.Party) logic.Session {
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

// question answers the engine. A panic must not pass the engine's frames, so it waits until they have returned.
//
//go:wasmexport question
func question(length int32) (answered bool) {
	if failure != nil {
		return false
	}
	defer func() { failure = recover() }()
	send(answer(receive(length)))
	return true
}

// session is a logic.Nested.
type session uint32

func (s session) OnQuestion(f func(question []byte) []byte) { answer = f }

// Request has no limit, since nothing can interrupt the page's thread.
func (s session) Request(request []byte, _ time.Duration, _ bool) (reply []byte, question bool, err error) {
	failure = nil
	send(request)
	length := serve(s)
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
