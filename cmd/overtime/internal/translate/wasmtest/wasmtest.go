// Package wasmtest makes small modules with the exports of a prediction module, for tests.
package wasmtest

import (
	_ "embed"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

var (
	//go:embed base.wat
	base string
	//go:embed cases.wat
	cases string
)

// Module returns base.wat with more functions, as text for [wasm.Module.Extend]. All functions are exported, and are in
// the table in the same order.
func Module(functions string) ([]byte, error) {
	var m wasm.Module
	if err := m.Extend(base + functions); err != nil {
		return nil, err
	}
	types := []string{"\x60\x01\x7f\x01\x7f"} // for call_indirect
	var imports, declarations, exports, table, bodies []string
	for i, f := range m.Funcs {
		result := list(nil)
		if f.Result != wasm.None {
			result = sized(string([]wasm.Type{f.Result}))
		}
		types = append(types, "\x60"+sized(string(f.Params))+result)
		if f.Code == nil {
			imports = append(imports, sized("wasi_snapshot_preview1")+sized(f.Name)+"\x00"+number(i+1))
			continue
		}
		var locals []string
		for _, t := range f.Locals {
			locals = append(locals, string([]wasm.Type{1, t}))
		}
		declarations, table = append(declarations, number(i+1)), append(table, number(i))
		exports = append(exports, sized(f.Name)+"\x00"+number(i))
		bodies = append(bodies, sized(list(locals)+string(f.Code)))
	}
	const zero = "\x41\x00\x0b"
	file := []byte(wasm.Header)
	for id, entries := range [][]string{
		1: types, 2: imports, 3: declarations, 4: {"\x70\x00" + number(len(table))}, 5: {"\x00\x04"},
		6: slices.Repeat([]string{"\x7f\x01" + zero}, len(m.Globals)), 7: append(exports, sized("memory")+"\x02\x00"),
		9: {"\x00" + zero + list(table)}, 10: bodies,
	} {
		if entries != nil {
			file = append(append(file, byte(id)), sized(list(entries))...)
		}
	}
	return file, nil
}

func number(n int) string        { return string(binary.AppendUvarint(nil, uint64(n))) }
func sized(s string) string      { return number(len(s)) + s }
func list(items []string) string { return number(len(items)) + strings.Join(items, "") }

// Probe returns a module with cases.wat, and with a function for each numeric instruction, load and store.
func Probe() ([]byte, error) {
	names := map[wasm.Type]string{wasm.I32: "i32", wasm.I64: "i64", wasm.F32: "f32", wasm.F64: "f64"}
	text := []byte(cases)
	for _, name := range slices.Sorted(maps.Keys(wasm.Ops)) {
		op := wasm.Ops[name]
		if len(op.Params) == 0 || strings.HasPrefix(op.Verb, "trunc_f") {
			continue
		}
		code, t := name, names[op.Result]
		for i, param := range op.Params {
			code += fmt.Sprintf(" (%s.load offset=%d $p)", names[param], 8*i)
		}
		if op.Result == wasm.I32 { // conditions are translated in other ways than values
			text = fmt.Appendf(text, `(func $%s/if (param $p i32) (result i32)
				(block (br_if 0 (%s)) (i32.store offset=12 $p 7)) (if (%[2]s) (i32.store $p 9)) 0)`, name, code)
		}
		switch {
		case op.Result.IsFloat(): // WebAssembly leaves the bits of a NaN open
			code = fmt.Sprintf("%s.store $p (select (%s) (%[1]s.const 123) (%[1]s.eq (%[2]s) (%[2]s)))", t, code)
		case op.Result != wasm.None:
			code = fmt.Sprintf("%s.store $p (%s)", t, code)
		}
		text = fmt.Appendf(text, "(func $%s (param $p i32) (result i32) (%s) 0)\n", name, code)
	}
	return Module(string(text))
}
