//go:build wasip1

package page

import (
	"runtime"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// A module plays one match and has one thread.
var (
	def     game.Def
	current module
	in      words // what the client has written
	out     answer
)

// Play names the game. It is to be called by an init function, once.
func Play(d game.Def) { def = d.WithDefaults() }

// Version is how client and module talk. A module beside a newer server is refused by it.
const Version = 1

//go:wasmexport version
func version() int32 { return Version }

// maxRequest bounds a request, in words.
const maxRequest = 1 << 24

//go:wasmexport room
func room(n int32) unsafe.Pointer {
	if n < 1 || n > maxRequest {
		in = words{}
		return nil
	}
	if int(n) > cap(in.b) {
		in.b = make([]int32, n, n+min(n, 1<<16)) // a request with a large map does not grow
	}
	in.b, in.at = in.b[:n], 0
	return unsafe.Pointer(unsafe.SliceData(in.b))
}

//go:wasmexport exchange
func exchange() int32 {
	// Nothing else lets the garbage collector's goroutine run. Without it, a cycle lasts until most of the next one's
	// memory has been allocated, and all that time each write of a pointer takes the slow path.
	runtime.Gosched()
	out = current.exchange(&def, in.b)
	return int32(len(out))
}

//go:wasmexport result
func result() unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(out)) }
