package ir

import (
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

// This file recognizes how Go's compiler uses WebAssembly, which makes the result faster to compile and to run. Safety
// does not depend on it: where an assumption is wrong, the program traps.
//
// A Go function takes the number of the basic block to start at, and begins with a table of all its blocks. It jumps by
// setting that parameter and returning to the table. To switch goroutines, all functions return 1, and each is later
// called again with the block after its call.

var goSignature = wasm.Signature{Params: []wasm.Type{wasm.I32}, Result: wasm.I32}

const (
	stackPointer = 0 // the global
	blockVar     = 0 // the parameter
	stackVar     = 1 // a copy of stackPointer
	unwinding    = 1 // the result
)

// resumeTable is the table at the start of a Go function.
type resumeTable struct {
	labels []int // nil if there is none
	at     int   // the index of its Switch
	loop   int   // the label before it, or 0

	afterCalls []int // the labels that end a block with a call
}

func (w *lowerer) noteResumeTable(index *Expr, labels []int) {
	if w.resume.labels != nil || !w.f.Equal(goSignature) || index.Kind != Var || index.N != blockVar {
		return
	}
	if n := len(w.f.Body); n > 0 && w.f.Body[n-1].Kind == Label {
		w.resume.loop = w.f.Body[n-1].N
	}
	w.emit(Stmt{Kind: JumpIf, X: operation("eqz", index), N: labels[0]}) // an ordinary call
	w.resume.labels, w.resume.at = labels, len(w.f.Body)
}

func startsWith(code []wasm.Instruction, names ...string) bool {
	return len(code) >= len(names) &&
		slices.EqualFunc(code[:len(names)], names, func(in wasm.Instruction, s string) bool { return in.Name == s })
}

// goJump translates a jump through the table into a direct one, if one starts with this instruction.
func (w *lowerer) goJump(in wasm.Instruction) bool {
	if in.Name != "i32.const" || !startsWith(w.code, "local.set", "br") || w.code[0].Arg != blockVar ||
		w.outer(w.code[1].Arg).label != w.resume.loop {
		return false
	}
	w.leave(Stmt{Kind: Jump, N: w.resume.labels[min(uint32(in.Arg), uint32(len(w.resume.labels)-1))]})
	return true
}

// goCall translates a call whose caller unwinds if the callee does. A trap looks the same, so it needs no other test.
func (w *lowerer) goCall(call *Expr) bool {
	if !w.f.Equal(goSignature) || call.Type != wasm.I32 || !startsWith(w.code, "global.get", "local.set", "br_if") {
		return false
	}
	tail := w.code[len(w.code)-3:]
	if w.code[2].Arg != int64(len(w.blocks)-2) || !startsWith(tail, "end", "i32.const") || tail[1].Arg != unwinding {
		return false
	}
	w.emit(Stmt{Kind: JumpIf, X: call, N: abort})
	w.code[2] = wasm.Instruction{Op: wasm.Ops["nop"]}
	if w.outer(0).kind == "if" { // it grows the stack, or panics for a nil pointer; both only unwind
		w.leave(Stmt{Kind: Jump, N: int(unreachable)})
	}
	return true
}

// pruneResumeTable removes the blocks that expect values in variables. Unwinding loses those, so no function resumes
// there. Most inner loops then have a single entry, which compilers need to optimize them.
//
// The blocks after calls always stay: a call that never returns seems to continue with whatever follows it.
func (w *lowerer) pruneResumeTable() {
	repeats := func(s Stmt) bool { return slices.Contains(s.targets(), w.resume.loop) }
	if w.resume.labels == nil || w.resume.loop != 0 && slices.ContainsFunc(w.f.Body, repeats) {
		return
	}
	live, table, first := liveAtLabels(w.f.Body, w.labels), &w.f.Body[w.resume.at], w.resume.labels[0]
	table.Labels = w.resume.labels
	for i, label := range table.Labels {
		if label != first && live[label]&^(only(blockVar)|only(stackVar)) != 0 &&
			!slices.Contains(w.resume.afterCalls, label) {
			table.Labels[i] = int(unreachable)
		}
	}
	table.N = table.Labels[len(table.Labels)-1]
}
