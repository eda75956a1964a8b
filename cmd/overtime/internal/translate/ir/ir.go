// Package ir turns a prediction module into a self-contained program of simple statements. All checks, traps and system
// calls are part of that program, so a back end only writes it down.
//
// # Safety
//
// The memory is followed by a margin that also belongs to the instance. An access is a base plus a constant offset that
// fits the margin, and traps unless the base is inside the memory. So one check covers all fields of a struct, and it
// stays valid because memory never shrinks. Bulk operations and the addresses that hosts get are checked exactly. A
// trap sets a global, and all functions return; no signal or exception is involved.
//
// # Hosts
//
// An instance is 2,560 zeroed bytes: the memory's address, the globals at [GlobalOffset], and the log at [LogOffset].
// The first globals are the trap, the length of the log, and the address of the answer. A host calls the entry function
// with a step and a number, and looks at the trap after each call:
//
//	0  allocates the memory, into which the host then copies the image
//	1  initializes the module
//	2  returns the address for a request of that number of words
//	3  returns the number of words in the answer
package ir

import "github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"

// The log of an instance has what the module printed during the last call. Both numbers are bytes.
const (
	LogOffset = 512
	LogSize   = 2048
)

// GlobalOffset returns where an instance has a global, in bytes.
func GlobalOffset(global int) int { return 8 + 8*global }

const (
	margin    = 1 << 16   // bytes after the memory
	stackSize = 256 << 10 // bytes of native stack for a call; the threads of phones have twice that or more
)

type trap int

const (
	outOfBounds trap = iota + 1
	outOfMemory
	stackOverflow
	badDivision
	badCall
	unreachable
	exited
	badRequest
)

// Traps describes the values of an instance's trap.
var Traps = [...]string{
	outOfBounds:   "memory access out of bounds",
	outOfMemory:   "out of memory",
	stackOverflow: "calls are nested too deeply",
	badDivision:   "division by zero or with overflow",
	badCall:       "invalid indirect call",
	unreachable:   "unreachable code was reached",
	exited:        "the module exited",
	badRequest:    "the module has no room for a request of this size",
}

// Program is a module with its runtime.
type Program struct {
	Funcs   []*Func
	Entry   int // index of Funcs
	Globals []wasm.Type
	Table   []int  // indexes of Funcs that take and return an I32; not empty
	Image   []byte // the start of the memory
}

// Func is a function. Unless it is pure, it also takes the instance.
type Func struct {
	wasm.Signature
	Host string      // resize, copy, fill or log if the back end implements it; see runtime.wat
	Pure bool        // it is small, and depends only on its parameters
	Vars []wasm.Type // the parameters, and then variables that start at zero
	Body []Stmt      // does not run past its end
}

// ExprKind says what an expression is.
type ExprKind byte

// The kinds of expressions.
const (
	Const        ExprKind = iota // Bits; those of an I32 are sign-extended
	Var                          // variable N
	Global                       // global N
	Operation                    // Op of Args, for which it is defined in every back end
	Load                         // Op at the address Args[0] + N
	StackAddress                 // the lower 32 bits of an address in the function's native frame
	Call                         // function N with Args
	CallTable                    // the function Table[Args[1]] with Args[0]
)

// Expr is an immutable expression. A call of a function that is not pure occurs only as the X of a statement.
type Expr struct {
	Kind ExprKind
	Type wasm.Type
	Op   *wasm.Op
	N    int
	Bits int64
	Args []*Expr
}

// Is reports whether e is an operation with a verb.
func (e *Expr) Is(verb string) bool { return e.Kind == Operation && e.Op.Verb == verb }

// contains reports whether match holds for a part of e, which may be nil.
func (e *Expr) contains(match func(*Expr) bool) bool {
	if e == nil {
		return false
	}
	for _, arg := range e.Args {
		if arg.contains(match) {
			return true
		}
	}
	return match(e)
}

// StmtKind says what a statement does.
type StmtKind byte

// The kinds of statements.
const (
	Label      StmtKind = iota // is label N
	SetVar                     // sets variable N to X
	SetGlobal                  // sets global N to X
	Store                      // stores Y with Op at the address X + N
	Do                         // evaluates X, which has no value
	Jump                       // to label N
	JumpIf                     // to label N if X is not zero
	Switch                     // jumps to Labels[X], or else to label N
	Return                     // returns X, which may be nil
	FindMemory                 // reads the memory's address from the instance, for the loads and stores that follow

	check // jumps to label N unless X is an address in the memory; no Program has it
)

// Stmt is a statement.
type Stmt struct {
	Kind   StmtKind
	N      int
	Op     *wasm.Op
	X, Y   *Expr
	Labels []int
}

func constant(t wasm.Type, bits int64) *Expr {
	if t == wasm.I32 {
		bits = int64(int32(bits))
	}
	return &Expr{Kind: Const, Type: t, Bits: bits}
}

func i32(v int) *Expr { return constant(wasm.I32, int64(v)) }

// operation applies an integer operation, whose type is that of its first operand.
func operation(verb string, args ...*Expr) *Expr {
	if args[0].Type == wasm.I32 {
		return apply(wasm.Ops["i32."+verb], args...)
	}
	return apply(wasm.Ops["i64."+verb], args...)
}

// apply returns an operation. It removes the detours through 64 bits that Go takes for addresses and conditions.
func apply(op *wasm.Op, args ...*Expr) *Expr {
	switch a := args[0]; {
	case op.Verb == "wrap_i64" && a.Kind == Const:
		return constant(wasm.I32, a.Bits)
	case op.Verb == "wrap_i64" && a.Is("extend_i32_u"):
		return a.Args[0]
	case op.Verb == "wrap_i64" && a.Is("add") && a.Args[1].Kind == Const:
		return operation("add", apply(op, a.Args[0]), apply(op, a.Args[1]))
	case op.Verb == "eqz" && a.Is("extend_i32_u"):
		return operation("eqz", a.Args[0])
	case op.Verb == "and" && a.Kind == Const && args[1].Kind == Const:
		return constant(a.Type, a.Bits&args[1].Bits)
	}
	return &Expr{Kind: Operation, Type: op.Result, Op: op, Args: args}
}
