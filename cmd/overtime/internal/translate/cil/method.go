package cil

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

// method compiles one function. Unless that is pure, its first argument is the instance, and its first two locals are
// the memory's address and one whose address is taken.
type method struct {
	*assembly
	funcs      []*ir.Func
	dispatcher int // index of funcs
	f          *ir.Func

	params, locals  []wasm.Type
	code            []byte
	depth, maxDepth int         // upper bounds for the operand stack
	labels          map[int]int // positions in code
	jumps           []jump
	loops           bool
	err             error
}

// jump is a distance in the code that is filled in at the end.
type jump struct{ at, from, label int }

func (m *method) compile() error {
	if !m.f.Pure {
		m.params, m.locals = []wasm.Type{pointer}, []wasm.Type{pointer, wasm.I32}
	}
	m.params, m.locals = slices.Concat(m.params, m.f.Params), slices.Concat(m.locals, m.f.Vars[len(m.f.Params):])
	m.maxDepth = 4
	if m.f.Host != "" {
		m.host()
	}
	for _, s := range m.f.Body {
		m.depth = 1
		m.statement(s)
	}
	for _, j := range m.jumps {
		distance := m.labels[j.label] - j.from
		m.loops = m.loops || distance < 0
		binary.LittleEndian.PutUint32(m.code[j.at:], uint32(distance))
	}
	if max(len(m.locals), m.maxDepth) >= math.MaxUint16 {
		return fmt.Errorf("a function with %d variables and %d operands is too large", len(m.locals), m.maxDepth)
	}
	return m.err
}

// host writes one of the functions that a back end implements.
func (m *method) host() {
	const memory = ldarg0 + ldindI
	switch m.f.Host {
	case "resize": // the client has allocated a first block, and catches OutOfMemoryException
		realloc := m.external("System.Runtime.InteropServices", "Marshal", "ReAllocHGlobal",
			wasm.Signature{Params: []wasm.Type{pointer, pointer}, Result: pointer})
		const failed = ldc0 + ret // IL2CPP returns null instead of throwing
		m.emit(memory+ldarg1+convI+call, realloc, stloc0+ldloc0+brtrue, len(failed), failed)
		m.emit(ldarg0 + ldloc0 + stindI + ldc1)
	case "copy":
		m.emit(memory + ldarg1 + add + memory + ldarg2 + add + ldarg3 + unaligned + cpblk)
	case "fill":
		m.emit(memory + ldarg1 + add + ldarg2 + ldarg3 + unaligned + initblk)
	case "log":
		m.emit(ldarg0+ldarg1+add+ldcI4, ir.LogOffset, add+ldarg2+stindI1)
	}
	m.emit(ret)
}

func (m *method) emit(values ...any) { m.code = pack(m.code, values...) }

func (m *method) statement(s ir.Stmt) {
	switch s.Kind {
	case ir.Label:
		m.labels[s.N] = len(m.code)
	case ir.SetVar:
		m.expr(s.X)
		m.variable(s.N, starg, stloc)
	case ir.SetGlobal:
		m.global(s.N)
		m.expr(s.X)
		m.emit(types[s.X.Type].store)
	case ir.Store:
		m.address(s.X, s.N)
		m.expr(s.Y)
		m.operation(s.Op)
	case ir.Do:
		m.expr(s.X)
	case ir.Jump:
		m.jump(br, s.N)
	case ir.JumpIf:
		ifTrue, _ := m.condition(s.X)
		m.jump(ifTrue, s.N)
	case ir.Switch:
		m.expr(s.X)
		m.jump(string(pack(nil, jumpTable, len(s.Labels))), s.Labels...)
		m.jump(br, s.N)
	case ir.Return:
		if s.X != nil {
			m.expr(s.X)
		}
		m.emit(ret)
	case ir.FindMemory:
		m.emit(ldarg0 + ldindI + stloc0)
	}
}

func (m *method) jump(instruction string, labels ...int) {
	m.emit(instruction)
	from := len(m.code) + 4*len(labels)
	for _, label := range labels {
		m.jumps = append(m.jumps, jump{len(m.code), from, label})
		m.emit(0)
	}
}

// condition writes the operands of a conditional jump, and returns the instructions to choose from.
func (m *method) condition(e *ir.Expr) (ifTrue, ifFalse string) {
	if e.Is("eqz") {
		ifFalse, ifTrue = m.condition(e.Args[0])
		return ifTrue, ifFalse
	}
	if e.Kind == ir.Operation {
		if c, found := comparisons[e.Op.Verb]; found {
			m.exprs(e.Args)
			return c.ifTrue, c.ifFalse
		}
	}
	m.expr(e)
	return brtrue, brfalse
}

func (m *method) variable(n int, argument, local indexed) {
	form, index := local, n+len(m.locals)-len(m.f.Vars)
	if n < len(m.f.Params) {
		form, index = argument, n+len(m.params)-len(m.f.Params)
	}
	if index <= math.MaxUint8 {
		m.emit(form.short, byte(index))
	} else {
		m.emit(form.long, uint16(index))
	}
}

func (m *method) global(n int) {
	m.emit(ldarg0)
	m.offset(ir.GlobalOffset(n))
}

func (m *method) address(base *ir.Expr, offset int) {
	m.emit(ldloc0)
	if base.Kind == ir.Const {
		offset += int(base.Bits)
	} else {
		m.expr(base)
		m.emit(convU + add)
	}
	m.offset(offset)
}

func (m *method) offset(n int) {
	if n != 0 {
		m.integer(n)
		m.emit(add)
	}
}

func (m *method) integer(n int) {
	if n == int(int8(n)) {
		m.emit(ldcI4S, byte(n))
	} else {
		m.emit(ldcI4, n)
	}
}

func (m *method) constant(e *ir.Expr) {
	switch {
	case e.Type == wasm.F32:
		m.emit(ldcR4, uint32(e.Bits))
	case e.Type == wasm.F64:
		m.emit(ldcR8, e.Bits)
	case e.Type == wasm.I32:
		m.integer(int(e.Bits))
	case e.Bits == int64(int32(e.Bits)):
		m.integer(int(e.Bits))
		m.emit(convI8)
	default:
		m.emit(ldcI8, e.Bits)
	}
}

func (m *method) exprs(list []*ir.Expr) {
	for _, e := range list {
		m.expr(e)
	}
}

func (m *method) expr(e *ir.Expr) {
	m.depth++ // for its value, and before that for the address of the instance or the memory
	depth := m.depth
	m.maxDepth = max(m.maxDepth, depth+1)
	switch e.Kind {
	case ir.Const:
		m.constant(e)
	case ir.Var:
		m.variable(e.N, ldarg, ldloc)
	case ir.Global:
		m.global(e.N)
		m.emit(types[e.Type].load)
	case ir.Load:
		m.address(e.Args[0], e.N)
		m.operation(e.Op)
	case ir.StackAddress:
		m.emit(ldloca.short, byte(1), convU+convI4)
	case ir.Call:
		m.call(e.N, e.Args)
	case ir.CallTable:
		m.call(m.dispatcher, e.Args)
	case ir.Operation:
		m.exprs(e.Args)
		m.operation(e.Op)
		if e.Type == wasm.F32 && len(e.Args) == 2 { // a runtime may compute with more precision
			m.emit(convR4)
		}
	}
	m.depth = depth
}

func (m *method) call(function int, args []*ir.Expr) {
	if !m.funcs[function].Pure {
		m.emit(ldarg0)
	}
	m.exprs(args)
	m.emit(call, token(methodTable, function+1))
}

func (m *method) operation(op *wasm.Op) {
	if code := cmp.Or(operations[op.Name], operations[op.Verb], comparisons[op.Verb].value); code != "" {
		m.emit(code)
	} else if name, found := systemMethods[op.Verb]; found {
		m.emit(call, m.external("System", name[0], name[1], op.Signature))
	} else {
		m.err = fmt.Errorf("the instruction %s is not supported in .NET", op.Name)
	}
}
