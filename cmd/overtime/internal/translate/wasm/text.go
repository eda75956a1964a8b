package wasm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var token = regexp.MustCompile(`;;.*|[()]|[^\s()]+`)

// Extend adds globals and functions in a subset of the text format. Instructions are folded, labels are numbers, and a
// name must be declared before it is used. Globals start at zero, and a function without instructions is an import:
//
//	(global $total i32)
//	(func $add (param $n i32) (global.set $total (i32.add $total $n)))
//
// As an operand, a variable's name stands for its value, and a number for a constant of the type that is needed.
func (m *Module) Extend(text string) error {
	p := &parser{Module: m}
	p.tokens = slices.DeleteFunc(token.FindAllString(text, -1), func(t string) bool { return t[0] == ';' })
	for len(p.tokens) > 0 {
		switch {
		case p.open("global"):
			m.Globals = append(m.Globals, Global{Name: p.name(), Type: p.valueType()})
		case p.open("func"):
			p.function()
		}
		p.close()
	}
	return p.err
}

// parser assembles the text format. After the first error it sees only closing parentheses.
type parser struct {
	*Module
	tokens []string
	err    error
	f      *Function
	locals []string
}

func (p *parser) check(ok bool, token string) {
	if !ok && p.err == nil {
		p.err = fmt.Errorf("unexpected %q before %q", token, p.tokens[:min(len(p.tokens), 8)])
		p.tokens = nil
	}
}

func (p *parser) peek() string {
	if len(p.tokens) == 0 {
		p.check(false, "end")
		return ")"
	}
	return p.tokens[0]
}

func (p *parser) next() string {
	t := p.peek()
	p.tokens = p.tokens[min(1, len(p.tokens)):]
	return t
}

func (p *parser) name() string { return strings.TrimPrefix(p.next(), "$") }

func (p *parser) open(keyword string) bool {
	if len(p.tokens) < 2 || p.tokens[0] != "(" || p.tokens[1] != keyword {
		return false
	}
	p.tokens = p.tokens[2:]
	return true
}

func (p *parser) close() {
	t := p.next()
	p.check(t == ")", t)
}

func (p *parser) valueType() Type {
	t := p.next()
	p.check(typesByName[t] != None, t)
	return typesByName[t]
}

func (p *parser) variables(keyword string) (types []Type) {
	for ; p.open(keyword); p.close() {
		p.locals, types = append(p.locals, p.name()), append(types, p.valueType())
	}
	return types
}

func (p *parser) function() {
	p.Funcs = append(p.Funcs, Function{Name: p.name()})
	p.f, p.locals = &p.Funcs[len(p.Funcs)-1], nil
	p.f.Params = p.variables("param")
	if p.open("result") {
		p.f.Result = p.valueType()
		p.close()
	}
	p.f.Locals = p.variables("local")
	if p.peek() != ")" {
		p.operands(nil)
		p.emit(Ops["end"], 0)
	}
}

// operands assembles all up to the closing parenthesis. Numbers beyond the given types are I32.
func (p *parser) operands(types []Type) {
	for i := 0; p.peek() != ")"; i++ {
		if i < len(types) {
			p.operand(types[i])
		} else {
			p.operand(I32)
		}
	}
}

func (p *parser) operand(t Type) {
	op := Ops[map[Type]string{I32: "i32.const", I64: "i64.const", F32: "f32.const", F64: "f64.const"}[t]]
	switch first := p.peek(); {
	case first == "(":
		p.next()
		p.instruction()
		p.close()
		return
	case first[0] == '$' && slices.Contains(p.locals, first[1:]):
		op = Ops["local.get"]
	case first[0] == '$':
		op = Ops["global.get"]
	}
	p.emit(op, p.argument(op))
}

func (p *parser) instruction() {
	name := p.next()
	op := Ops[name]
	switch {
	case op == nil || op.immediate == labels:
		p.check(false, name)
	case op.immediate == blockType: // an if has a condition and a body, without "then"
		if name == "if" {
			p.operand(I32)
		}
		p.emit(op, emptyBlock)
		p.operands(nil)
		p.emit(Ops["end"], 0)
	default:
		arg, types := p.argument(op), op.Params
		if name == "call" && p.err == nil {
			types = p.Funcs[arg].Params
		} else if name == "return" {
			types = []Type{p.f.Result}
		}
		p.operands(types)
		p.emit(op, arg)
	}
}

// argument reads the immediate argument of an operation, if it has one.
func (p *parser) argument(op *Op) int64 {
	if op.immediate == nothing || op.immediate == offset && !strings.HasPrefix(p.peek(), "offset=") {
		return 0
	}
	t, i := strings.TrimPrefix(p.name(), "offset="), 0
	switch kind, _, _ := strings.Cut(op.Name, "."); kind {
	case "local":
		i = slices.Index(p.locals, t)
	case "global":
		i = p.Global(t)
	case "call":
		i = p.Func(t)
	default:
		v, err := parseNumber(op, t)
		p.check(err == nil, t)
		return v
	}
	p.check(i >= 0, t)
	return int64(i)
}

func parseNumber(op *Op, text string) (int64, error) {
	if op.immediate != float {
		v, err := strconv.ParseInt(text, 0, 64)
		if op.Name == "i32.const" && v != int64(int32(v)) {
			err = errors.New("out of range")
		}
		return v, err
	}
	f, err := strconv.ParseFloat(text, 64)
	if op.Result == F32 {
		return int64(math.Float32bits(float32(f))), err
	}
	return int64(math.Float64bits(f)), err
}

func (p *parser) emit(op *Op, arg int64) {
	code := []byte(op.code)
	switch op.immediate {
	case index, blockType:
		code = binary.AppendUvarint(code, uint64(arg))
	case offset:
		code = binary.AppendUvarint(append(code, 0), uint64(arg))
	case integer:
		for ; arg < -64 || arg > 63; arg >>= 7 {
			code = append(code, byte(arg)|0x80)
		}
		code = append(code, byte(arg)&0x7f)
	case float:
		code = binary.LittleEndian.AppendUint64(code, uint64(arg))[:1+op.Result.Bits()/8]
	}
	p.f.Code = append(append(p.f.Code, code...), make([]byte, op.zeros)...)
}
