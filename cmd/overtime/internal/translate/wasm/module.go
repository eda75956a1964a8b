// Package wasm reads the subset of WebAssembly that Go's compiler writes, in the binary and the text format.
package wasm

import (
	"errors"
	"fmt"
	"slices"
)

// Type is the type of a value, as it is encoded.
type Type byte

// The types. None stands for no value.
const (
	None Type = 0
	I32  Type = 0x7f
	I64  Type = 0x7e
	F32  Type = 0x7d
	F64  Type = 0x7c
)

var typesByName = map[string]Type{"i32": I32, "i64": I64, "f32": F32, "f64": F64}

// IsFloat reports whether t is F32 or F64.
func (t Type) IsFloat() bool { return t == F32 || t == F64 }

// Bits returns the size of a value.
func (t Type) Bits() int {
	if t == I32 || t == F32 {
		return 32
	}
	return 64
}

// Sizes of a module's memory.
const (
	PageSize = 1 << 16 // bytes
	MaxPages = 4096
)

// Limits far above what Go needs.
const maxLocals, maxTable = 1 << 10, 1 << 20

// Signature is the type of a function.
type Signature struct {
	Params []Type
	Result Type
}

// Equal reports whether two signatures are the same.
func (s Signature) Equal(o Signature) bool {
	return s.Result == o.Result && slices.Equal(s.Params, o.Params)
}

// Function is a function of a module.
type Function struct {
	Signature
	Name   string // MODULE.NAME of an import, the name of an export, or ""
	Locals []Type // after the parameters
	Code   []byte // nil for an import
}

// Global is a global variable.
type Global struct {
	Name    string // only in the text format
	Type    Type
	Initial int64 // its bits
}

// Module is a decoded module.
type Module struct {
	Types   []Signature
	Funcs   []Function
	Globals []Global
	Table   []int  // indexes of Funcs; -1 where there is none
	Pages   int    // of memory at the start
	Image   []byte // the start of that memory; the rest is zero
}

// Func returns the index of the last function with a name, or -1.
func (m *Module) Func(name string) int {
	for i := len(m.Funcs) - 1; i >= 0; i-- {
		if m.Funcs[i].Name == name {
			return i
		}
	}
	return -1
}

// Global returns the index of the global with a name, or -1.
func (m *Module) Global(name string) int {
	return slices.IndexFunc(m.Globals, func(g Global) bool { return g.Name == name })
}

// Header is the start of the binary format.
const Header = "\x00asm\x01\x00\x00\x00"

// The ids of sections.
const (
	customSection = iota
	typeSection
	importSection
	functionSection
	tableSection
	memorySection
	globalSection
	exportSection
	_ // start
	elementSection
	codeSection
	dataSection
	dataCountSection
)

// Decode reads a module in the binary format. It leaves the functions' code to [Instructions].
func Decode(binary []byte) (*Module, error) {
	m, file := &Module{}, &reader{rest: binary}
	if string(file.take(len(Header))) != Header {
		return nil, errors.New("not a WebAssembly module")
	}
	for len(file.rest) > 0 {
		id, r := file.byte(), &reader{rest: file.bytes()}
		if id == customSection || id == tableSection || id == dataCountSection {
			continue
		}
		read := sections[id]
		if read == nil {
			return nil, fmt.Errorf("section %d is not supported", id)
		}
		for left := r.count(); left > 0 && r.err == nil; left-- {
			read(m, r, left)
		}
		if r.err != nil {
			return nil, fmt.Errorf("section %d: %w", id, r.err)
		}
	}
	return m, file.err
}

// sections has the functions that read one entry of a section. left counts that entry and those after it.
var sections = map[byte]func(m *Module, r *reader, left int){
	typeSection: func(m *Module, r *reader, _ int) {
		r.expect(0x60, "a type that is no function")
		var s Signature
		for range r.count() {
			s.Params = append(s.Params, r.valueType())
		}
		if r.below(2, "number of results") == 1 {
			s.Result = r.valueType()
		}
		m.Types = append(m.Types, s)
	},
	importSection: func(m *Module, r *reader, _ int) {
		name := string(r.bytes()) + "." + string(r.bytes())
		r.expect(0, "the import "+name)
		m.declare(r, name)
	},
	functionSection: func(m *Module, r *reader, _ int) { m.declare(r, "") },
	memorySection: func(m *Module, r *reader, _ int) {
		r.expect(0, "a limited, shared or 64-bit memory")
		m.Pages = r.below(MaxPages+1, "number of memory pages")
	},
	globalSection: func(m *Module, r *reader, _ int) {
		t, _ := r.valueType(), r.byte()
		m.Globals = append(m.Globals, Global{Type: t, Initial: r.constant()})
	},
	exportSection: func(m *Module, r *reader, _ int) {
		name, kind, i := r.bytes(), r.byte(), r.below(len(m.Funcs), "export")
		if kind == 0 && r.err == nil {
			m.Funcs[i].Name = string(name)
		}
	},
	elementSection: func(m *Module, r *reader, _ int) {
		r.expect(0, "a passive element segment")
		at := r.constant()
		if at < int64(len(m.Table)) || at > maxTable {
			r.fail("table index %d is out of range", at)
			return
		}
		m.Table = append(m.Table, slices.Repeat([]int{-1}, int(at)-len(m.Table))...)
		for range r.count() {
			m.Table = append(m.Table, r.below(len(m.Funcs), "function"))
		}
	},
	codeSection: func(m *Module, r *reader, left int) {
		if left > len(m.Funcs) {
			r.fail("more bodies than functions")
			return
		}
		f, body := &m.Funcs[len(m.Funcs)-left], &reader{rest: r.bytes()}
		for range body.count() {
			n := body.below(maxLocals-len(f.Locals), "number of locals")
			f.Locals = append(f.Locals, slices.Repeat([]Type{body.valueType()}, n)...)
		}
		f.Code, r.err = body.rest, body.err
	},
	dataSection: func(m *Module, r *reader, _ int) {
		r.expect(0, "a passive data segment")
		at, data := r.constant(), r.bytes()
		if at < 0 || at > int64(m.Pages*PageSize-len(data)) {
			r.fail("data at %d is outside the memory", at)
			return
		}
		m.Image = append(m.Image, make([]byte, max(0, int(at)+len(data)-len(m.Image)))...)
		copy(m.Image[at:], data)
	},
}

func (m *Module) declare(r *reader, name string) {
	if i := r.below(len(m.Types), "type"); r.err == nil {
		m.Funcs = append(m.Funcs, Function{Signature: m.Types[i], Name: name})
	}
}
