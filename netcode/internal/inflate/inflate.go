// Package inflate inflates the messages of clients, which stand alone: each refers to nothing before it (client_no_context_takeover, RFC 7692).
//
// It serves those who read at the tick, without a window, a goroutine or an allocation for each client. What is longer than Max, or odd, or broken,
// it leaves to the WebSocket library, which judges it.
package inflate

import (
	"bytes"
	"io"
	"sync"

	"github.com/klauspost/compress/flate"

	"github.com/overtime-server/overtime/netcode/internal/fixedcode"
)

// Max is the longest message, in bytes after inflating.
const Max = 4 << 10

// tail ends a message for the library: the empty block that the sender left out (RFC 7692 7.2.2), and a last block.
const tail = "\x00\x00\xff\xff\x01\x00\x00\xff\xff"

// Inflater inflates one message at a time.
type Inflater struct {
	in  []byte
	src bytes.Reader
	rd  io.ReadCloser // a flate.Resetter
	out [Max + 1]byte
}

// inflaters are shared by all that read: as many are in use as goroutines read at a time. Each takes 50 KiB.
var inflaters = sync.Pool{New: func() any {
	f := &Inflater{}
	f.rd = flate.NewReader(&f.src)
	return f
}}

// Get returns an inflater that Put gives back.
func Get() *Inflater { return inflaters.Get().(*Inflater) }

// Put gives the inflater back, and the message that it returned last.
func (f *Inflater) Put() { inflaters.Put(f) }

// Message inflates the payload of a compressed message. The message is the inflater's, until its next use. ok is false if the library is to
// judge the payload.
func (f *Inflater) Message(payload []byte) (msg []byte, ok bool) {
	if n, ok := fixedcode.Read(f.out[:Max], payload); ok { // as browsers send controls
		return f.out[:n], true
	}
	f.in = append(append(f.in[:0], payload...), tail...)
	f.src.Reset(f.in)
	if f.rd.(flate.Resetter).Reset(&f.src, nil) != nil {
		return nil, false
	}
	for n := 0; n <= Max; {
		m, err := f.rd.Read(f.out[n:])
		n += m
		if err != nil {
			return f.out[:n], err == io.EOF && n <= Max && f.src.Len() == 0
		}
	}
	return nil, false
}
