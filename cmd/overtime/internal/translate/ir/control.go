package ir

import "github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"

// block is an open block, loop or if.
type block struct {
	kind      string
	label     int   // where a branch to it goes
	otherwise int   // the label of an else that is still to come, or 0
	result    *Expr // a variable, or nil
	depth     int   // of the stack at its start
	left      bool  // its end is not reached from the instruction before
}

func (w *lowerer) newLabel() int {
	w.labels++
	return w.labels
}

func (w *lowerer) outer(n int64) *block {
	if !w.inRange(n, len(w.blocks)) {
		n = 0
	}
	return w.blocks[len(w.blocks)-1-int(n)]
}

func (w *lowerer) open(kind string, result wasm.Type) *block {
	w.spill(func(e *Expr) bool { return readsInstance(e) || e.Kind == Var && e.N < w.locals })
	b := &block{kind: kind, label: w.newLabel(), depth: len(w.stack)}
	if result != wasm.None {
		b.result = w.newVariable(result)
	}
	w.blocks = append(w.blocks, b)
	return b
}

// target returns the label for a branch to a block, after it has passed on the block's result.
func (w *lowerer) target(b *block) int {
	if b.result != nil && b.kind != "loop" {
		value := w.pop(b.result.Type)
		w.emit(Stmt{Kind: SetVar, N: b.result.N, X: value})
		w.push(value)
	}
	return b.label
}

// leave adds a statement that does not continue, and skips the rest of the block.
func (w *lowerer) leave(s Stmt) {
	w.emit(s)
	w.outer(0).left = true
	for depth := 0; len(w.code) > 0; w.code = w.code[1:] {
		switch name := w.code[0].Name; {
		case depth == 0 && (name == "end" || name == "else"):
			return
		case name == "end":
			depth--
		case name == "block" || name == "loop" || name == "if":
			depth++
		}
	}
}

// endArm ends the instructions of a block, or one arm of an if.
func (w *lowerer) endArm() *block {
	b := w.outer(0)
	if b.result != nil && !b.left {
		w.emit(Stmt{Kind: SetVar, N: b.result.N, X: w.pop(b.result.Type)})
	}
	if b.otherwise != 0 {
		w.emit(Stmt{Kind: Jump, N: b.label}, Stmt{Kind: Label, N: b.otherwise})
	}
	w.stack, b.otherwise, b.left = w.stack[:b.depth], 0, false
	return b
}

func (w *lowerer) control(in wasm.Instruction) {
	switch in.Name {
	case "nop":
	case "unreachable":
		w.leave(Stmt{Kind: Jump, N: int(unreachable)})
	case "block":
		w.open(in.Name, wasm.Type(in.Arg))
	case "loop":
		w.emit(Stmt{Kind: Label, N: w.open(in.Name, wasm.Type(in.Arg)).label})
	case "if":
		condition, b := w.pop(wasm.I32), w.open(in.Name, wasm.Type(in.Arg))
		b.otherwise = w.newLabel()
		w.emit(Stmt{Kind: JumpIf, X: operation("eqz", condition), N: b.otherwise})
	case "else":
		w.endArm()
	case "end":
		b := w.endArm()
		w.blocks = w.blocks[:len(w.blocks)-1]
		if b.kind != "loop" {
			w.emit(Stmt{Kind: Label, N: b.label})
		}
		if b.result != nil {
			w.push(b.result)
		}
	case "br":
		w.leave(Stmt{Kind: Jump, N: w.target(w.outer(in.Arg))})
	case "br_if":
		w.emit(Stmt{Kind: JumpIf, X: w.pop(wasm.I32), N: w.target(w.outer(in.Arg))})
	case "br_table":
		w.branchTable(in.Labels)
	case "return":
		w.leave(Stmt{Kind: Return, X: w.pop(w.f.Result)})
	case "call":
		if w.index >= w.firstNumeric || w.inRange(in.Arg, w.firstNumeric) {
			w.call(int(in.Arg))
		}
	case "call_indirect":
		w.callIndirect(in.Arg)
	case "drop":
		w.popAny()
	case "select":
		condition, no := w.pop(wasm.I32), w.popAny()
		w.push(w.choose(condition, w.pop(no.Type), no))
	default:
		w.fail("the instruction %s is not supported", in.Name)
	}
}

func (w *lowerer) choose(condition, yes, no *Expr) *Expr {
	v, done := w.save(yes), w.newLabel()
	w.emit(Stmt{Kind: JumpIf, X: condition, N: done}, Stmt{Kind: SetVar, N: v.N, X: no}, Stmt{Kind: Label, N: done})
	return v
}

func (w *lowerer) branchTable(depths []int64) {
	index, labels := w.pop(wasm.I32), make([]int, len(depths))
	for i, depth := range depths {
		labels[i] = w.target(w.outer(depth))
	}
	w.noteResumeTable(index, labels)
	w.leave(Stmt{Kind: Switch, X: index, Labels: labels[:len(labels)-1], N: labels[len(labels)-1]})
}

func (w *lowerer) call(function int) {
	callee := &w.Funcs[function]
	e := &Expr{Kind: Call, Type: callee.Result, N: function, Args: w.popAll(callee.Params)}
	if w.isPure(function) {
		w.push(e)
	} else {
		w.invoke(e)
	}
}

func (w *lowerer) callIndirect(signature int64) {
	if w.inRange(signature, len(w.Types)) && !w.Types[signature].Equal(goSignature) {
		w.fail("call_indirect is supported only for Go functions")
	}
	index := w.save(operation("sub", w.pop(wasm.I32), i32(w.firstInTable)))
	w.trapIf(operation("ge_u", index, i32(len(w.program.Table))), badCall)
	w.invoke(&Expr{Kind: CallTable, Type: wasm.I32, Args: []*Expr{w.pop(wasm.I32), index}})
}

// invoke adds a call that may change the instance, or trap.
func (w *lowerer) invoke(call *Expr) {
	w.spill(readsInstance)
	w.resume.afterCalls = append(w.resume.afterCalls, w.outer(0).label)
	switch {
	case w.goCall(call):
		return
	case call.Type == wasm.None:
		w.emit(Stmt{Kind: Do, X: call})
	default:
		w.push(w.save(call))
	}
	w.emit(Stmt{Kind: JumpIf, X: w.named("trap"), N: abort})
}
