package ir

import (
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

// lowerer turns the instructions of one function into statements. Operands stay expressions until a statement would
// change their value.
type lowerer struct {
	*linker
	f      *Func
	index  int
	locals int                // the number of variables that the code itself has
	code   []wasm.Instruction // those that are left
	err    error

	stack  []*Expr
	blocks []*block
	labels int // the last one. Label 0 leaves the function after a trap, and each trap is the label of its value.

	temps map[wasm.Type][]*Expr
	inUse map[wasm.Type]int // of temps

	resume resumeTable
}

const abort = 0 // see lowerer.labels

func lower(l *linker, index int, f *Func) error {
	w := &lowerer{
		linker: l, f: f, index: index, locals: len(f.Vars), labels: len(Traps),
		temps: map[wasm.Type][]*Expr{}, inUse: map[wasm.Type]int{},
	}
	if w.code, w.err = wasm.Instructions(l.Funcs[index].Code); w.err != nil {
		return w.err
	}
	w.limitStack()
	w.open("block", f.Result)
	for len(w.blocks) > 0 && len(w.code) > 0 && w.err == nil {
		if len(w.stack) == 0 {
			clear(w.inUse)
		}
		in := w.code[0]
		w.code = w.code[1:]
		w.instruction(in)
	}
	if len(w.blocks) > 0 || len(w.code) > 0 {
		w.fail("its blocks are not balanced")
	}
	if w.err != nil {
		return w.err
	}
	w.emit(Stmt{Kind: Return, X: w.pop(f.Result)})
	w.addTraps()
	w.pruneResumeTable()
	f.Body = tidy(w.placeChecks(tidy(f.Body)))
	return w.err
}

func (w *lowerer) fail(format string, args ...any) {
	if w.err == nil {
		w.err = fmt.Errorf(format, args...)
	}
}

// inRange reports whether an instruction's index is below a limit, and fails otherwise.
func (w *lowerer) inRange(index int64, limit int) bool {
	if index >= int64(limit) {
		w.fail("index %d is out of range", index)
	}
	return w.err == nil
}

func (w *lowerer) emit(s ...Stmt) { w.f.Body = append(w.f.Body, s...) }
func (w *lowerer) push(e *Expr)   { w.stack = append(w.stack, e) }

// pop takes an operand of a type. For None it returns nil.
func (w *lowerer) pop(t wasm.Type) *Expr {
	if t == wasm.None {
		return nil
	}
	e := w.popAny()
	if e.Type != t {
		w.fail("an operand has the wrong type")
		return constant(t, 0)
	}
	return e
}

func (w *lowerer) popAny() *Expr {
	n := len(w.stack) - 1
	if n < 0 || len(w.blocks) > 0 && n < w.outer(0).depth {
		w.fail("an operand is missing")
		return i32(0)
	}
	e := w.stack[n]
	w.stack = w.stack[:n]
	return e
}

func (w *lowerer) popAll(types []wasm.Type) []*Expr {
	args := make([]*Expr, len(types))
	for i, t := range slices.Backward(types) {
		args[i] = w.pop(t)
	}
	return args
}

func (w *lowerer) variable(n int) *Expr { return &Expr{Kind: Var, Type: w.f.Vars[n], N: n} }

func (w *lowerer) newVariable(t wasm.Type) *Expr {
	w.f.Vars = append(w.f.Vars, t)
	return w.variable(len(w.f.Vars) - 1)
}

// save evaluates e now, into a variable that is not used again until the stack is empty.
func (w *lowerer) save(e *Expr) *Expr {
	if w.inUse[e.Type] == len(w.temps[e.Type]) {
		w.temps[e.Type] = append(w.temps[e.Type], w.newVariable(e.Type))
	}
	v := w.temps[e.Type][w.inUse[e.Type]]
	w.inUse[e.Type]++
	w.emit(Stmt{Kind: SetVar, N: v.N, X: e})
	return v
}

// simple returns e in a form that is cheap to evaluate again.
func (w *lowerer) simple(e *Expr) *Expr {
	if e.Kind == Const || e.Kind == Var || e.Is("wrap_i64") && e.Args[0].Kind == Var {
		return e
	}
	return w.save(e)
}

// spill evaluates the waiting operands that contain something which is about to change.
func (w *lowerer) spill(changes func(*Expr) bool) {
	for i, e := range w.stack {
		if e.contains(changes) {
			w.stack[i] = w.save(e)
		}
	}
}

func readsInstance(e *Expr) bool { return e.Kind == Load || e.Kind == Global }

func (w *lowerer) instruction(in wasm.Instruction) {
	replacement, replaced := w.added[in.Name]
	switch {
	case w.goJump(in), w.shortBulk(in):
	case replaced:
		w.call(replacement)
	case in.Verb == "const":
		w.push(constant(in.Result, in.Arg))
	case in.IsAccess():
		w.access(in)
	case in.Verb != "":
		w.compute(in.Op)
	case strings.HasPrefix(in.Name, "local."):
		w.accessLocal(in)
	case strings.HasPrefix(in.Name, "global."):
		w.accessGlobal(in)
	default:
		w.control(in)
	}
}

func (w *lowerer) accessLocal(in wasm.Instruction) {
	if !w.inRange(in.Arg, w.locals) {
		return
	}
	v := w.variable(int(in.Arg))
	if in.Name != "local.get" {
		value := w.pop(v.Type)
		w.spill(func(e *Expr) bool { return e.Kind == Var && e.N == v.N })
		w.emit(Stmt{Kind: SetVar, N: v.N, X: value})
	}
	if in.Name != "local.set" {
		w.push(v)
	}
}

func (w *lowerer) accessGlobal(in wasm.Instruction) {
	if w.index < w.firstNumeric && !w.inRange(in.Arg, w.ownGlobals) {
		return
	}
	g := w.global(int(in.Arg))
	if in.Name == "global.get" {
		w.push(g)
		return
	}
	value := w.pop(g.Type)
	if in.Arg == stackPointer { // so that it needs no check where it is used
		value = w.checked(value)
	}
	w.spill(readsInstance)
	w.emit(Stmt{Kind: SetGlobal, N: g.N, X: value})
}

// compute translates a numeric instruction, and rules out the operands for which C or .NET leave it undefined.
func (w *lowerer) compute(op *wasm.Op) {
	args, t := w.popAll(op.Params), op.Result
	switch op.Verb {
	case "trunc_f32_s", "trunc_f32_u", "trunc_f64_s", "trunc_f64_u": // Go uses the saturating ones
		if !w.f.Pure {
			w.fail("the instruction %s is not supported", op.Name)
		}
	case "shl", "shr_s", "shr_u":
		args[1] = operation("and", args[1], constant(t, int64(t.Bits()-1)))
	case "div_s", "div_u", "rem_s", "rem_u":
		if args[1].Kind == Const && args[1].Bits > 0 {
			break
		}
		args[0], args[1] = w.simple(args[0]), w.save(args[1])
		w.trapIf(operation("eqz", args[1]), badDivision)
		byMinusOne := operation("eq", args[1], constant(t, -1))
		switch op.Verb {
		case "div_s":
			w.trapIf(operation("and", byMinusOne, operation("eq", args[0], constant(t, -1<<(t.Bits()-1)))), badDivision)
		case "rem_s":
			args[1] = w.choose(byMinusOne, constant(t, 1), args[1])
		}
	}
	w.push(apply(op, args...))
}

func (w *lowerer) trapIf(condition *Expr, t trap) {
	w.emit(Stmt{Kind: JumpIf, X: condition, N: int(t)})
}

// addTraps adds the statements that traps jump to.
func (w *lowerer) addTraps() {
	for t := 1; t < len(Traps); t++ {
		w.emit(Stmt{Kind: Label, N: t}, Stmt{Kind: SetGlobal, N: w.named("trap").N, X: i32(t)})
		w.emit(Stmt{Kind: Jump, N: abort})
	}
	leave := Stmt{Kind: Return}
	if w.f.Result != wasm.None {
		leave.X = constant(w.f.Result, unwinding)
	}
	w.emit(Stmt{Kind: Label, N: abort}, leave)
}

// limitStack bounds the distance from the entry function's frame. Some interpreters' stacks grow upwards.
func (w *lowerer) limitStack() {
	here, lowest := &Expr{Kind: StackAddress, Type: wasm.I32}, w.named("stack")
	calls := func(in wasm.Instruction) bool { return in.Name == "call" || in.Name == "call_indirect" }
	if w.index == w.program.Entry {
		w.emit(Stmt{Kind: SetGlobal, N: lowest.N, X: operation("sub", here, i32(stackSize))})
	} else if w.index < w.firstNumeric && slices.ContainsFunc(w.code, calls) {
		w.trapIf(operation("gt_u", operation("sub", here, lowest), i32(2*stackSize)), stackOverflow)
	}
}
