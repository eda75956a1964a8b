package loop

import (
	"math"
	"runtime"
	"sync/atomic"
)

// A Watch lets a watcher see whether one goroutine is in a game's code, and give that call up. Go cannot end a
// goroutine from outside, so one that has been given up ends itself if the call ever returns. From GiveUp on, all that
// the goroutine has owned belongs to the watcher, except what the call itself uses.
//
// The zero value is ready. Enter and Leave do nothing on a nil Watch.
type Watch struct {
	call  atomic.Uint64 // odd during a call, and different for each; or givenUp
	depth int           // of nested calls; owned by the watched goroutine
}

const givenUp = math.MaxUint64 - 1

// Enter begins a call, as in defer w.Enter().Leave(). A call must not wait for the node, nor pass anything on to it.
// Only for the watched goroutine.
func (w *Watch) Enter() *Watch {
	if w == nil {
		return nil
	}
	w.depth++
	if w.depth == 1 {
		w.call.Add(1)
	}
	return w
}

// Leave ends a call. If that has been given up, it ends the goroutine with runtime.Goexit.
func (w *Watch) Leave() {
	if w == nil {
		return
	}
	w.depth--
	if w.depth > 0 {
		return
	}
	if call := w.call.Load(); call == givenUp || !w.call.CompareAndSwap(call, call+1) {
		runtime.Goexit()
	}
}

// Call returns a number that identifies the call in progress, or 0 if there is none. Any goroutine.
func (w *Watch) Call() uint64 {
	call := w.call.Load()
	return call * (call % 2)
}

// GiveUp reports whether a call was still in progress, and has now been given up. Any goroutine.
func (w *Watch) GiveUp(call uint64) bool { return call != 0 && w.call.CompareAndSwap(call, givenUp) }
