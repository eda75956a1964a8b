package cohort

import (
	"sync"
	"time"
)

const (
	backgroundSlice = 32 << 10 // bytes, which take about 2 ms
	backgroundPause = 100 * time.Microsecond
)

var backgroundEngines = sync.Pool{New: func() any { return newEngine() }}

// AppendInBackground is Compressor.Append for a large message, on a goroutine that nothing urgent waits for. It uses no
// engine of a Compressor, and sleeps briefly after every 32 KiB, so that ticks stay on time even on a single core. Any
// goroutine may call it.
func AppendInBackground(dst, msg []byte) (out []byte, ok bool) {
	e := backgroundEngines.Get().(*engine)
	defer backgroundEngines.Put(e)
	e.forget(nil)
	e.out = dst
	rest := msg
	for ; len(rest) > backgroundSlice; rest = rest[backgroundSlice:] {
		_ = e.flush(rest[:backgroundSlice], nil) // the engine writes to memory, which does not fail
		time.Sleep(backgroundPause)              // unlike Gosched, this lets the scheduler poll the network
	}
	if out, ok = e.message(e.out, rest, nil); !ok || len(out)-len(dst) >= len(msg) {
		return out[:len(dst)], false
	}
	return out, true
}
