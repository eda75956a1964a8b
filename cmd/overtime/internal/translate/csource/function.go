package csource

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/ir"
	"github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"
)

var typeNames = map[wasm.Type]string{
	wasm.None: "void", wasm.I32: "u32", wasm.I64: "u64", wasm.F32: "f32", wasm.F64: "f64",
}

// infix has the binary operators by their verbs, without the suffix for signedness.
var infix = map[string]string{
	"eq": "==", "ne": "!=", "lt": "<", "gt": ">", "le": "<=", "ge": ">=", "add": "+", "sub": "-", "mul": "*",
	"div": "/", "rem": "%", "and": "&", "or": "|", "xor": "^", "shl": "<<", "shr": ">>",
}

// prefix has what is applied to the operand of a unary operation, before the cast to the result's type.
var prefix = map[string]string{
	"eqz": "!", "neg": "-", "sqrt": "__builtin_sqrt", "wrap_i64": "", "demote_f64": "", "promote_f32": "",
	"extend_i32_u": "", "extend_i32_s": "(i32)", "extend8_s": "(i8)", "extend16_s": "(i16)", "extend32_s": "(i32)",
	"trunc_f64_s": "(i64)", "convert_i64_s": "(i64)",
	"reinterpret_f32": "BITS32", "reinterpret_f64": "BITS64",
	"reinterpret_i32": "FLOAT32", "reinterpret_i64": "FLOAT64",
}

// narrow has the types in memory that differ from those of the values.
var narrow = map[string]string{
	"load8_s": "i8", "load8_u": "u8", "load16_s": "i16", "load16_u": "u16", "load32_s": "i32", "load32_u": "u32",
	"store8": "u8", "store16": "u16", "store32": "u32",
}

// writer writes functions. In them, r is the instance and m its memory.
type writer struct {
	*ir.Program
	bytes.Buffer
	err error
}

func (w *writer) printf(format string, args ...any) { fmt.Fprintf(w, format, args...) }

func (w *writer) name(function int) string {
	if host := w.Funcs[function].Host; host != "" {
		return "host_" + host
	}
	return fmt.Sprint("F", function)
}

func (w *writer) head(function int) string {
	f, storage, params := w.Funcs[function], "HIDDEN", []string{"Rules *r"}
	if f.Pure {
		storage, params = "static inline", nil
	}
	for i, t := range f.Params {
		params = append(params, fmt.Sprintf("%s v%d", typeNames[t], i))
	}
	return fmt.Sprintf("%s %s %s(%s)", storage, typeNames[f.Result], w.name(function), strings.Join(params, ","))
}

func (w *writer) function(index int) {
	f := w.Funcs[index]
	w.printf("%s{\nu8 *m;", w.head(index))
	for i := len(f.Params); i < len(f.Vars); i++ {
		w.printf("%s v%d=0;", typeNames[f.Vars[i]], i)
	}
	for _, s := range f.Body {
		w.WriteByte('\n')
		w.statement(s)
	}
	w.printf("\n}\n")
}

func (w *writer) statement(s ir.Stmt) {
	switch s.Kind {
	case ir.Label:
		w.printf("L%d:", s.N)
	case ir.SetVar:
		w.printf("v%d=%s;", s.N, w.expr(s.X))
	case ir.SetGlobal:
		w.printf("r->g%d=%s;", s.N, w.expr(s.X))
	case ir.Store:
		w.printf("%s=%s;", w.place(s.Op, s.Y.Type, s.X, s.N), w.expr(s.Y))
	case ir.Do:
		w.printf("%s;", w.expr(s.X))
	case ir.Jump:
		w.printf("goto L%d;", s.N)
	case ir.JumpIf:
		w.printf("if(%s)goto L%d;", w.condition(s.X), s.N)
	case ir.Switch:
		w.printf("switch(%s){", w.expr(s.X))
		for i, label := range s.Labels {
			if label == s.N {
				continue
			}
			w.printf("case %d:", i)
			if i+1 == len(s.Labels) || s.Labels[i+1] != label {
				w.printf("goto L%d;", label)
			}
		}
		w.printf("default:goto L%d;}", s.N)
	case ir.Return:
		w.printf("return %s;", w.expr(s.X))
	case ir.FindMemory:
		w.printf("m=r->memory;")
	}
}

func (w *writer) place(op *wasm.Op, t wasm.Type, base *ir.Expr, offset int) string {
	address := "m+" + w.expr(base)
	if offset != 0 {
		address += fmt.Sprint("+", offset)
	}
	return fmt.Sprintf("*(any_%s*)(%s)", cmp.Or(narrow[op.Verb], typeNames[t]), address)
}

// condition is expr without the casts that would cost instructions in a build that is not optimized.
func (w *writer) condition(e *ir.Expr) string {
	if e.Is("eqz") {
		return "!" + w.condition(e.Args[0])
	}
	if e.Kind == ir.Operation && len(e.Args) == 2 {
		return w.operation(e)
	}
	return w.expr(e)
}

// expr returns an expression of exactly e's type that binds like a cast, or "" for nil.
func (w *writer) expr(e *ir.Expr) string {
	if e == nil {
		return ""
	}
	switch e.Kind {
	case ir.Const:
		return literal(e)
	case ir.Var:
		return fmt.Sprint("v", e.N)
	case ir.Global:
		return fmt.Sprint("r->g", e.N)
	case ir.Load:
		return "(" + typeNames[e.Type] + ")" + w.place(e.Op, e.Type, e.Args[0], e.N)
	case ir.StackAddress:
		return "STACK_ADDRESS"
	case ir.CallTable:
		return fmt.Sprintf("table[%s](r,%s)", w.expr(e.Args[1]), w.expr(e.Args[0]))
	case ir.Call:
		var args []string
		if !w.Funcs[e.N].Pure {
			args = append(args, "r")
		}
		for _, arg := range e.Args {
			args = append(args, w.expr(arg))
		}
		return w.name(e.N) + "(" + strings.Join(args, ",") + ")"
	}
	return "(" + typeNames[e.Type] + ")" + w.operation(e)
}

func (w *writer) operation(e *ir.Expr) string {
	if operator, found := prefix[e.Op.Verb]; found {
		return operator + "(" + w.expr(e.Args[0]) + ")"
	}
	verb, sign, _ := strings.Cut(e.Op.Verb, "_")
	if infix[verb] == "" {
		w.err = fmt.Errorf("the instruction %s is not supported in C", e.Op.Name)
		return ""
	}
	cast := ""
	if sign == "s" {
		cast = fmt.Sprintf("(i%d)", e.Args[0].Type.Bits())
	}
	return "(" + cast + w.expr(e.Args[0]) + infix[verb] + cast + w.expr(e.Args[1]) + ")"
}

func literal(e *ir.Expr) string {
	f := math.Float64frombits(uint64(e.Bits))
	switch e.Type {
	case wasm.I32:
		return fmt.Sprint(uint32(e.Bits), "u")
	case wasm.I64:
		return fmt.Sprint(uint64(e.Bits), "ull")
	case wasm.F32:
		f = float64(math.Float32frombits(uint32(e.Bits)))
	}
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return fmt.Sprintf("FLOAT%d(%dull)", e.Type.Bits(), uint64(e.Bits))
	}
	return fmt.Sprintf("(%s)%x", typeNames[e.Type], f)
}
