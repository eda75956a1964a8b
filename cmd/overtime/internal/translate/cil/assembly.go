package cil

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

// The metadata tables; ECMA-335, partition II, chapter 22 has their columns.
const (
	moduleTable      = 0x00
	typeRefTable     = 0x01
	typeTable        = 0x02
	methodTable      = 0x06
	memberRefTable   = 0x0a
	signatureTable   = 0x11
	assemblyTable    = 0x20
	assemblyRefTable = 0x23
	resourceTable    = 0x28
)

// assembly collects the parts of a library with one class. Indexes into its heaps take four bytes.
type assembly struct {
	methods           int // how many it will have, which determines the size of indexes
	tables            [64][][]byte
	strings, blobs    []byte
	bodies, resources []byte
	blobIndex         map[string]int
	references        map[string]int // rows of types and their members, by name
}

// pack appends values in little-endian order. An int takes four bytes.
func pack(b []byte, values ...any) []byte {
	for _, v := range values {
		switch v := v.(type) {
		case int:
			b = binary.LittleEndian.AppendUint32(b, uint32(v))
		case string:
			b = append(b, v...)
		default:
			b, _ = binary.Append(b, binary.LittleEndian, v) // all have a fixed size
		}
	}
	return b
}

func roundUp(n, unit int) int       { return (n + unit - 1) / unit * unit }
func pad(b []byte, unit int) []byte { return append(b, make([]byte, roundUp(len(b), unit)-len(b))...) }
func token(table, row int) int      { return table<<24 | row }

func compressed(n int) []byte {
	switch {
	case n < 1<<7:
		return []byte{byte(n)}
	case n < 1<<14:
		return binary.BigEndian.AppendUint16(nil, 0x8000|uint16(n))
	}
	return binary.BigEndian.AppendUint32(nil, 0xc0000000|uint32(n))
}

func newAssembly(name string, methods int) *assembly {
	const (
		sha1           = 0x8004
		staticClass    = 0x100180 // internal, abstract, sealed, beforefieldinit
		netstandardKey = "\xcc\x7b\x13\xff\xcd\x2d\xdd\x51"
	)
	a := &assembly{
		methods: methods, strings: []byte{0}, blobs: []byte{0},
		blobIndex: map[string]int{}, references: map[string]int{},
	}
	a.addRow(moduleTable, uint16(0), a.string(name+".dll"), 1, 0, 0)
	a.addRow(assemblyTable, sha1, []uint16{1, 0, 0, 0}, 0, 0, a.string(name), 0)
	a.addRow(assemblyRefTable, []uint16{2, 1, 0, 0}, 0, a.blob([]byte(netstandardKey)), a.string("netstandard"), 0, 0)
	object := uint16(a.typeRef("System", "Object")<<2 | 1)
	a.addRow(typeTable, 0, a.string("<Module>"), 0, uint16(0), uint16(1), a.index(1, 0))
	a.addRow(typeTable, staticClass, a.string(className), 0, object, uint16(1), a.index(1, 0))
	return a
}

// index encodes a column that can refer to a method, and has some bits that select the table.
func (a *assembly) index(value, tagBits int) any {
	if a.methods < 1<<(16-tagBits) {
		return uint16(value)
	}
	return value
}

func (a *assembly) addRow(table int, columns ...any) (row int) {
	a.tables[table] = append(a.tables[table], pack(nil, columns...))
	return len(a.tables[table])
}

func (a *assembly) string(s string) int {
	at := len(a.strings)
	a.strings = pack(a.strings, s, "\x00")
	return at
}

func (a *assembly) blob(b []byte) int {
	if a.blobIndex[string(b)] == 0 {
		a.blobIndex[string(b)] = len(a.blobs)
		a.blobs = pack(a.blobs, compressed(len(b)), b)
	}
	return a.blobIndex[string(b)]
}

func elements(list ...wasm.Type) (b []byte) {
	for _, t := range list {
		b = append(b, types[t].element)
	}
	return b
}

// signature returns the blob for a static method.
func (a *assembly) signature(result wasm.Type, params []wasm.Type) int {
	return a.blob(pack(nil, "\x00", compressed(len(params)), elements(result), elements(params...)))
}

// typeRef returns the row for a class of netstandard.
func (a *assembly) typeRef(namespace, class string) int {
	const netstandard = uint16(1<<2 | 2)
	if a.references[class] == 0 {
		a.references[class] = a.addRow(typeRefTable, netstandard, a.string(class), a.string(namespace))
	}
	return a.references[class]
}

// external returns the token for a static method of netstandard.
func (a *assembly) external(namespace, class, name string, s wasm.Signature) int {
	key := class + "." + name
	if a.references[key] == 0 {
		parent := a.index(a.typeRef(namespace, class)<<3|1, 3)
		a.references[key] = a.addRow(memberRefTable, parent, a.string(name), a.signature(s.Result, s.Params))
	}
	return token(memberRefTable, a.references[key])
}

func (a *assembly) addMethod(name string, m *method) {
	const (
		fatHeader    uint16 = 0x3013 // with locals that start at zero
		publicStatic uint16 = 0x96

		noInlining, aggressiveInlining, aggressiveOptimization uint16 = 0x08, 0x100, 0x200
	)
	options := noInlining
	if m.f.Pure || m.f.Host != "" {
		options = aggressiveInlining
	} else if m.loops { // or .NET would optimize it in the middle of a loop, on the thread that runs it
		options |= aggressiveOptimization
	}
	locals := 0
	if len(m.locals) > 0 {
		blob := a.blob(pack(nil, "\x07", compressed(len(m.locals)), elements(m.locals...)))
		locals = token(signatureTable, a.addRow(signatureTable, blob))
	}
	a.addRow(methodTable, bodiesAddress+len(a.bodies), options, publicStatic, a.string(name),
		a.signature(m.f.Result, m.params), uint16(1))
	a.bodies = pad(pack(a.bodies, fatHeader, uint16(m.maxDepth), len(m.code), locals, m.code), 4)
}

func (a *assembly) addResource(name string, content []byte) {
	const public = 1
	a.addRow(resourceTable, len(a.resources), public, a.string(name), uint16(0))
	a.resources = pad(pack(a.resources, len(content), content), 8)
}

// metadata returns the tables and heaps; see partition II, chapter 24.
func (a *assembly) metadata() []byte {
	const headerSize = 108 // with those of the five streams
	var present uint64
	var counts, rows, streams []byte
	for i, table := range a.tables {
		if table != nil {
			present |= 1 << i
			counts, rows = pack(counts, len(table)), pack(rows, bytes.Join(table, nil))
		}
	}
	id := sha256.Sum256(pack(nil, a.strings, a.blobs, a.bodies, a.resources))
	header := pack(nil, "BSJB", []uint16{1, 1}, 0, 12, "v4.0.30319\x00\x00", []uint16{0, 5})
	stream := func(name string, content []byte) {
		header = pad(pack(header, headerSize+len(streams), roundUp(len(content), 4), name, "\x00"), 4)
		streams = pad(pack(streams, content), 4)
	}
	stream("#~", pack(nil, 0, "\x02\x00\x07\x01", present, uint64(0), counts, rows, 0))
	stream("#Strings", a.strings)
	stream("#US", []byte{0})
	stream("#GUID", id[:16])
	stream("#Blob", a.blobs)
	return append(header, streams...)
}
