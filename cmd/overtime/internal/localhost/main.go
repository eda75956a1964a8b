//go:build js

// Localhost is the module that runs the local matches of all games in TypeScript. Its engine is the worker's own
// JavaScript: the game's script, whose default export js/browser/local.ts makes.
package main

import (
	"errors"
	"sync"
	"sync/atomic"
	"syscall/js"
	"time"

	"github.com/overtime-server/overtime/cluster/local"
	"github.com/overtime-server/overtime/game/script/hosted"
)

var (
	engine = js.Global().Get("overtimeEngine")
	lastID atomic.Uint32
	asking sync.Map // the sessions that have a request in progress, by id

	ask = js.FuncOf(func(_ js.Value, args []js.Value) any {
		s, _ := asking.Load(uint32(args[0].Int()))
		return s.(*session).question(local.BytesFromJS(args[1]))
	})
)

func main() {
	description := []byte(engine.Call("describe").String())
	def, err := hosted.Game(description, func() hosted.Session { return &session{id: lastID.Add(1)} })
	if err != nil {
		panic(err)
	}
	local.Serve(def)
}

// session is a logic.Nested.
type session struct {
	id      uint32
	answer  func(question []byte) []byte
	failure any // a panic of that function
	ended   bool
}

func (s *session) OnQuestion(f func(question []byte) []byte) { s.answer = f }

// question answers the engine. A panic must not pass the engine's frames, so it waits until they have returned.
func (s *session) question(question []byte) (answer js.Value) {
	if s.failure != nil {
		return js.Undefined()
	}
	defer func() { s.failure = recover() }()
	return local.BytesToJS(s.answer(question))
}

// Request has no limit, since nothing can interrupt the worker's thread.
func (s *session) Request(request []byte, _ time.Duration, last bool) (reply []byte, question bool, err error) {
	s.failure, s.ended = nil, last
	asking.Store(s.id, s)
	defer asking.Delete(s.id)
	reply = local.BytesFromJS(engine.Call("serve", s.id, local.BytesToJS(request), last, ask))
	if s.failure != nil {
		panic(s.failure)
	}
	return reply, false, nil
}

func (*session) Answer([]byte) (reply []byte, question bool, err error) {
	return nil, false, errors.New("the engine has asked no question")
}

func (s *session) Close() (waited time.Duration) {
	if !s.ended {
		engine.Call("drop", s.id)
	}
	return 0
}
