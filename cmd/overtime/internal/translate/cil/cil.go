// Package cil writes a program as a .NET library, as ECMA-335 defines it. The library refers only to netstandard, and
// has no static state, generics or exceptions, so it can be compiled ahead of time.
//
// RulesLibrary.cs in the C# client loads it. It has the resources "image" and "traps", and one internal class, whose
// method Enter is the program's entry function.
package cil

import (
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

// className has the version of what the client expects of the class.
const className = "OvertimeRules1"

// Library returns the file of an assembly with a name.
func Library(p *ir.Program, name string) ([]byte, error) {
	funcs := slices.Concat(p.Funcs, dispatchers(p))
	a := newAssembly(name, len(funcs))
	for i, f := range funcs {
		m := &method{assembly: a, funcs: funcs, f: f, dispatcher: len(p.Funcs), labels: map[int]int{}}
		if err := m.compile(); err != nil {
			return nil, err
		}
		methodName := fmt.Sprint("F", i)
		if i == p.Entry {
			methodName = "Enter"
		}
		a.addMethod(methodName, m)
	}
	a.addResource("image", p.Image)
	a.addResource("traps", []byte(strings.Join(ir.Traps[:], "\n")))
	return a.file(), nil
}

// dispatchers returns functions to append to the program's, of which the first implements ir.CallTable. Two levels of
// switches work in every runtime, unlike function pointers.
func dispatchers(p *ir.Program) []*ir.Func {
	const groupBits = 6
	types := []wasm.Type{wasm.I32, wasm.I32}
	params := []*ir.Expr{{Kind: ir.Var, Type: wasm.I32}, {Kind: ir.Var, Type: wasm.I32, N: 1}}
	dispatcher := func(op string, operand int64, callees []int, args []*ir.Expr) *ir.Func {
		index := &ir.Expr{Kind: ir.Operation, Type: wasm.I32, Op: wasm.Ops[op]}
		index.Args = []*ir.Expr{params[1], {Kind: ir.Const, Type: wasm.I32, Bits: operand}}
		body := []ir.Stmt{{Kind: ir.Switch, X: index}}
		for i, callee := range callees {
			body[0].Labels = append(body[0].Labels, i)
			body = append(body, ir.Stmt{Kind: ir.Label, N: i},
				ir.Stmt{Kind: ir.Return, X: &ir.Expr{Kind: ir.Call, Type: wasm.I32, N: callee, Args: args}})
		}
		return &ir.Func{Signature: wasm.Signature{Params: types, Result: wasm.I32}, Vars: types, Body: body}
	}
	funcs := []*ir.Func{nil}
	var groups []int
	for group := range slices.Chunk(p.Table, 1<<groupBits) {
		groups = append(groups, len(p.Funcs)+len(funcs))
		funcs = append(funcs, dispatcher("i32.and", 1<<groupBits-1, group, params[:1]))
	}
	funcs[0] = dispatcher("i32.shr_u", groupBits, groups, params)
	return funcs
}
