package cohort

import (
	"bytes"
	"sync"

	"github.com/klauspost/compress/flate"
)

// AppendQuick appends the payload of a compressed message that refers to nothing before it, as Compressor.Append does, for half the time and up to 6 %
// more bytes: where hundreds of messages are compressed in a tick. Any goroutine.
func AppendQuick(dst, msg []byte) (out []byte, ok bool) {
	q := quickOutputs.Get().(*quickOutput)
	defer quickOutputs.Put(q)
	q.out = dst
	ok = flate.StatelessDeflate(q, msg, false, nil) == nil && bytes.HasSuffix(q.out, tail) && len(q.out)-len(tail)-len(dst) < len(msg)
	out, q.out = q.out, nil
	if !ok {
		return out[:len(dst)], false
	}
	return out[:len(out)-len(tail)], true
}

var quickOutputs = sync.Pool{New: func() any { return new(quickOutput) }}

// quickOutput is where a message is written to.
type quickOutput struct{ out []byte }

func (q *quickOutput) Write(p []byte) (int, error) {
	q.out = append(q.out, p...)
	return len(p), nil
}
