package wasm

import (
	"encoding/binary"
	"fmt"
	"math"
)

// reader decodes the binary format. After the first error it returns zeros.
type reader struct {
	rest []byte
	err  error
}

func (r *reader) fail(format string, args ...any) {
	if r.err == nil {
		r.rest, r.err = nil, fmt.Errorf(format, args...)
	}
}

func (r *reader) take(n int) (b []byte) {
	if n > len(r.rest) {
		r.fail("unexpected end")
		return make([]byte, n)
	}
	b, r.rest = r.rest[:n], r.rest[n:]
	return b
}

func (r *reader) byte() byte    { return r.take(1)[0] }
func (r *reader) bytes() []byte { return r.take(r.count()) }
func (r *reader) count() int    { return r.below(len(r.rest), "length") }

func (r *reader) expect(b byte, otherwise string) {
	if r.byte() != b {
		r.fail("%s is not supported", otherwise)
	}
}

func (r *reader) unsigned() int64 {
	v, n := binary.Uvarint(r.rest)
	if n <= 0 || v > math.MaxUint32 {
		r.fail("malformed number")
		return 0
	}
	r.take(n)
	return int64(v)
}

func (r *reader) below(limit int, what string) int {
	v := r.unsigned()
	if v >= int64(limit) {
		r.fail("%s %d is out of range", what, v)
		return 0
	}
	return int(v)
}

func (r *reader) signed() (v int64) {
	for shift := 0; ; shift += 7 {
		b := r.byte()
		if b < 0x80 {
			return v | int64(int8(b<<1)>>1)<<shift
		}
		v |= int64(b&0x7f) << shift
	}
}

func (r *reader) valueType() Type {
	t := Type(r.byte())
	if t < F64 || t > I32 {
		r.fail("type %#x is not supported", byte(t))
	}
	return t
}

// constant reads a constant expression.
func (r *reader) constant() int64 {
	value, end := r.instruction(), r.instruction()
	if r.err == nil && (value.Verb != "const" || end.Name != "end") {
		r.fail("a computed initial value is not supported")
	}
	return value.Arg
}

// Instruction is an operation with its immediate arguments.
type Instruction struct {
	*Op
	Arg    int64   // an index, a memory offset, the bits of a constant, or the Type of a block
	Labels []int64 // of br_table; the default is last
}

// Instructions decodes a function's code. The error names an instruction that is not supported.
func Instructions(code []byte) ([]Instruction, error) {
	r, list := &reader{rest: code}, make([]Instruction, 0, len(code)/2)
	for len(r.rest) > 0 {
		list = append(list, r.instruction())
	}
	return list, r.err
}

func (r *reader) instruction() (in Instruction) {
	start := r.rest
	if r.byte() >= firstPrefix {
		r.unsigned()
	}
	code := start[:len(start)-len(r.rest)]
	if in.Op = opsByCode[string(code)]; in.Op == nil {
		r.fail("the instruction with opcode % #x is not supported", code)
		return in
	}
	switch in.immediate {
	case index:
		in.Arg = r.unsigned()
	case blockType:
		if len(r.rest) > 0 && r.rest[0] == emptyBlock {
			r.byte()
		} else {
			in.Arg = int64(r.valueType())
		}
	case labels:
		for range r.count() + 1 {
			in.Labels = append(in.Labels, r.unsigned())
		}
	case offset:
		r.below(4, "alignment")
		in.Arg = r.unsigned()
	case integer:
		in.Arg = r.signed()
	case float:
		var bits [8]byte
		copy(bits[:], r.take(in.Result.Bits()/8))
		in.Arg = int64(binary.LittleEndian.Uint64(bits[:]))
	}
	for range in.zeros {
		r.expect(0, "a second memory or table")
	}
	return in
}
