package wasm

import "strings"

// Op is a kind of instruction.
type Op struct {
	Name      string // as in the text format, such as i64.shr_u
	Verb      string // the name without its type, such as shr_u; "" if it has no type
	Signature        // if it has a Verb

	code      string
	immediate immediate
	zeros     int // the number of memory and table indexes after the immediate
}

type immediate byte

const (
	nothing immediate = iota
	index
	blockType
	labels
	offset
	integer
	float
)

const (
	firstPrefix = 0xfb // of opcodes with a second part
	emptyBlock  = 0x40
)

// IsAccess reports whether o is a load or a store.
func (o *Op) IsAccess() bool { return o.immediate == offset }

// Ops has the known operations by name: those of WebAssembly 1, sign extension, saturating conversions, memory.copy and
// memory.fill. It must not be changed.
var Ops = map[string]*Op{}

var opsByCode = map[string]*Op{}

func init() {
	const (
		intTests   = "eqz eq ne lt_s lt_u gt_s gt_u le_s le_u ge_s ge_u"
		floatTests = "eq ne lt gt le ge"
		intMath    = "clz ctz popcnt add sub mul div_s div_u rem_s rem_u and or xor shl shr_s shr_u rotl rotr"
		floatMath  = "abs neg ceil floor trunc nearest sqrt add sub mul div min max copysign"
		truncate   = " trunc_f32_s trunc_f32_u trunc_f64_s trunc_f64_u"
		saturate   = "trunc_sat_f32_s trunc_sat_f32_u trunc_sat_f64_s trunc_sat_f64_u"
		convert    = "convert_i32_s convert_i32_u convert_i64_s convert_i64_u"
		narrow     = "load8_s load8_u load16_s load16_u"
	)
	define("\x00", nothing, "unreachable nop")
	define("\x02", blockType, "block loop if")
	define("\x05", nothing, "else")
	define("\x0b", nothing, "end")
	define("\x0c", index, "br br_if")
	define("\x0e", labels, "br_table")
	define("\x0f", nothing, "return")
	define("\x10", index, "call call_indirect")
	define("\x1a", nothing, "drop select")
	define("\x20", index, "local.get local.set local.tee global.get global.set")
	define("\x28", offset, each("i32 i64 f32 f64", "load"), each("i32 i64", narrow), "i64.load32_s i64.load32_u",
		each("i32 i64 f32 f64", "store"), each("i32 i64", "store8 store16"), "i64.store32")
	define("\x3f", nothing, "memory.size memory.grow")
	define("\x41", integer, "i32.const i64.const")
	define("\x43", float, "f32.const f64.const")
	for _, op := range define("\x45", nothing, each("i32 i64", intTests), each("f32 f64", floatTests)) {
		op.Result = I32
	}
	define("\x67", nothing, each("i32 i64", intMath), each("f32 f64", floatMath),
		each("i32", "wrap_i64"+truncate), each("i64", "extend_i32_s extend_i32_u"+truncate),
		each("f32", convert+" demote_f64"), each("f64", convert+" promote_f32"),
		"i32.reinterpret_f32 i64.reinterpret_f64 f32.reinterpret_i32 f64.reinterpret_i64",
		each("i32 i64", "extend8_s extend16_s"), "i64.extend32_s")
	define("\xfc\x00", nothing, each("i32 i64", saturate))
	define("\xfc\x0a", nothing, "memory.copy memory.fill")
	for _, name := range []string{"call_indirect", "memory.size", "memory.grow", "memory.fill"} {
		Ops[name].zeros = 1
	}
	Ops["memory.copy"].zeros = 2
}

// each returns the names of all verbs for each type.
func each(types, verbs string) string {
	var names []string
	for t := range strings.FieldsSeq(types) {
		for verb := range strings.FieldsSeq(verbs) {
			names = append(names, t+"."+verb)
		}
	}
	return strings.Join(names, " ")
}

// define adds operations with consecutive opcodes.
func define(first string, im immediate, names ...string) (ops []*Op) {
	code := []byte(first)
	for name := range strings.FieldsSeq(strings.Join(names, " ")) {
		op := &Op{Name: name, code: string(code), immediate: im}
		if prefix, verb, _ := strings.Cut(name, "."); typesByName[prefix] != None {
			op.Verb, op.Signature = verb, signatureOf(typesByName[prefix], verb)
		}
		Ops[name], opsByCode[op.code], ops = op, op, append(ops, op)
		code[len(code)-1]++
	}
	return ops
}

func signatureOf(t Type, verb string) Signature {
	for part := range strings.SplitSeq(verb, "_") {
		if from := typesByName[part]; from != None {
			return Signature{[]Type{from}, t}
		}
	}
	stem, _, _ := strings.Cut(verb, "_")
	switch strings.TrimRight(stem, "0123456789") {
	case "const":
		return Signature{nil, t}
	case "load":
		return Signature{[]Type{I32}, t}
	case "store":
		return Signature{[]Type{I32, t}, None}
	case "eqz", "clz", "ctz", "popcnt", "abs", "neg", "ceil", "floor", "trunc", "nearest", "sqrt", "extend":
		return Signature{[]Type{t}, t}
	}
	return Signature{[]Type{t, t}, t}
}
