package binread

import (
	"encoding/binary"
	"testing"
)

func TestFirstFailureCounts(t *testing.T) {
	for name, c := range map[string]struct {
		in        string
		read      func(*Reader)
		truncated bool
	}{
		"short number":   {"abc", func(r *Reader) { r.Uint32() }, true},
		"short uvarint":  {"\x80", func(r *Reader) { r.Uvarint(1000) }, true},
		"short bytes":    {"\x03ab", func(r *Reader) { r.Bytes(3) }, true},
		"large uvarint":  {"\x05abc", func(r *Reader) { r.Uvarint(4) }, false},
		"padded uvarint": {"\x81\x00abc", func(r *Reader) { r.Uvarint(4) }, false},
		"long id":        {"\x03abc", func(r *Reader) { r.Short(2) }, false},
		"long rest":      {"abc", func(r *Reader) { r.Rest(2) }, false},
		"bool":           {"\x02abc", func(r *Reader) { r.Bool() }, false},
		"trailing bytes": {"abc", (*Reader).End, false},
	} {
		r := New([]byte(c.in))
		c.read(&r)
		if next := r.Byte(); next != 0 || !r.Failed() || r.Truncated() != c.truncated {
			t.Errorf("%s: next byte %d, failed %v, truncated %v", name, next, r.Failed(), r.Truncated())
		}
	}
}

func TestVarint(t *testing.T) {
	for v := int64(-101); v <= 101; v++ {
		r := New(binary.AppendVarint(nil, v))
		if got, valid := r.Varint(100), v >= -100 && v <= 100; r.Failed() == valid || valid && got != v {
			t.Errorf("%d reads as %d, failed %v", v, got, r.Failed())
		}
	}
}
