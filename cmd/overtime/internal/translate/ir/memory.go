package ir

import (
	"slices"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

const (
	maxShortBulk = 64   // bytes that are copied or cleared without a call
	nilPage      = 4096 // Go has nothing below this address
)

// checked returns an address, after a statement that traps unless it is in the memory.
func (w *lowerer) checked(address *Expr) *Expr {
	address = w.simple(address)
	w.emit(Stmt{Kind: check, X: address, N: int(outOfBounds)})
	return address
}

// locate splits the address of up to maxShortBulk bytes into a checked base and an offset that fits the margin.
func (w *lowerer) locate(address *Expr, offset int64) (*Expr, int) {
	// If such a sum wrapped around, it would point into the nil page.
	if offset == 0 && address.Is("add") && address.Args[1].Kind == Const && uint64(address.Args[1].Bits) < nilPage {
		address, offset = address.Args[0], address.Args[1].Bits
	}
	base := w.checked(address)
	if offset <= margin-maxShortBulk {
		return base, int(offset)
	}
	return w.checked(operation("add", base, i32(int(min(offset, wasm.MaxPages*wasm.PageSize))))), 0
}

func load(op *wasm.Op, base *Expr, offset int) *Expr {
	return &Expr{Kind: Load, Type: op.Result, Op: op, N: offset, Args: []*Expr{base}}
}

// access translates a load or a store.
func (w *lowerer) access(in wasm.Instruction) {
	args := w.popAll(in.Params)
	base, offset := w.locate(args[0], in.Arg)
	if in.Result != wasm.None {
		w.push(load(in.Op, base, offset))
		return
	}
	w.spill(readsInstance)
	w.emit(Stmt{Kind: Store, Op: in.Op, X: base, N: offset, Y: args[1]})
}

// shortBulk translates an instruction that copies or clears a few words, as Go does for structs, into plain stores.
func (w *lowerer) shortBulk(in wasm.Instruction) bool {
	copies := in.Name == "memory.copy"
	if !copies && in.Name != "memory.fill" || len(w.stack) < 3 {
		return false
	}
	source, size := w.stack[len(w.stack)-2], w.stack[len(w.stack)-1]
	if size.Kind != Const || size.Bits <= 0 || size.Bits > maxShortBulk || size.Bits%8 != 0 ||
		!copies && (source.Kind != Const || source.Bits != 0) {
		return false
	}
	args := w.popAll([]wasm.Type{wasm.I32, wasm.I32, wasm.I32})
	w.spill(readsInstance)
	words := slices.Repeat([]*Expr{constant(wasm.I64, 0)}, int(size.Bits/8))
	to, toOffset := w.locate(args[0], 0)
	if copies {
		from, offset := w.locate(args[1], 0)
		for i := range words {
			words[i] = w.save(load(wasm.Ops["i64.load"], from, offset+8*i))
		}
	}
	for i, word := range words {
		w.emit(Stmt{Kind: Store, Op: wasm.Ops["i64.store"], X: to, N: toOffset + 8*i, Y: word})
	}
	return true
}

// facts are what holds on every path to a statement: the variables whose lower 32 bits are an address in the memory,
// and memoryFound.
type facts = varSet

// memoryFound says that FindMemory has run since the last call that may have moved the memory.
const memoryFound facts = 1 << maxTracked

// placeChecks turns the checks that are not redundant into jumps, and adds FindMemory where it is needed.
func (w *lowerer) placeChecks(body []Stmt) (placed []Stmt) {
	const all = ^facts(0)
	atLabel, size := slices.Repeat([]facts{all}, w.labels+1), w.named("size")
	for changed := true; changed; { // only the last pass counts
		changed, placed = false, placed[:0]
		var known facts
		for _, s := range body {
			if known&memoryFound == 0 && (s.Kind == Store || s.contains(func(e *Expr) bool { return e.Kind == Load })) {
				placed, known = append(placed, Stmt{Kind: FindMemory}), known|memoryFound
			}
			if s.Kind != check {
				placed = append(placed, s)
			} else if !w.isInside(s.X, known) {
				placed = append(placed, Stmt{Kind: JumpIf, X: operation("ge_u", s.X, size), N: s.N})
			}
			if s.contains(w.movesMemory) {
				known &^= memoryFound
			}
			for _, label := range s.targets() {
				changed = changed || atLabel[label]&^known != 0
				atLabel[label] &= known
			}
			switch {
			case !s.continues():
				known = all
			case s.Kind == Label:
				known &= atLabel[s.N]
			case s.Kind == check && lowerHalf(s.X).Kind == Var:
				known |= only(lowerHalf(s.X).N)
			case s.Kind == SetVar && w.isInside(s.X, known):
				known |= only(s.N)
			case s.Kind == SetVar:
				known &^= only(s.N)
			}
		}
	}
	return placed
}

func (w *lowerer) movesMemory(e *Expr) bool {
	return e.Kind == CallTable || e.Kind == Call && !w.isPure(e.N)
}

// lowerHalf returns e without the conversions that keep its lower 32 bits.
func lowerHalf(e *Expr) *Expr {
	for e.Is("wrap_i64") || e.Is("extend_i32_u") {
		e = e.Args[0]
	}
	return e
}

// isInside reports whether the lower 32 bits of e are known to be an address in the memory.
func (w *lowerer) isInside(e *Expr, known facts) bool {
	switch e = lowerHalf(e); e.Kind {
	case Const:
		return uint32(e.Bits) < uint32(w.Pages*wasm.PageSize)
	case Var:
		return known&only(e.N) != 0
	case Global:
		return e.N == w.global(stackPointer).N
	}
	return false
}
