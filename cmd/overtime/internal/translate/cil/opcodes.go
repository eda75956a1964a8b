package cil

import "github.com/overtime-server/overtime/cmd/overtime/internal/translate/wasm"

// Instructions; see ECMA-335, partition III.
const (
	ldarg0, ldarg1, ldarg2, ldarg3, ldloc0, stloc0       = "\x02", "\x03", "\x04", "\x05", "\x06", "\x0a"
	ldc0, ldc1, ldcI4S, ldcI4, ldcI8, ldcR4, ldcR8       = "\x16", "\x17", "\x1f", "\x20", "\x21", "\x22", "\x23"
	call, ret, br, brfalse, brtrue, jumpTable            = "\x28", "\x2a", "\x38", "\x39", "\x3a", "\x45"
	beq, bge, bgt, ble, blt                              = "\x3b", "\x3c", "\x3d", "\x3e", "\x3f"
	bneUn, bgeUn, bgtUn, bleUn, bltUn                    = "\x40", "\x41", "\x42", "\x43", "\x44"
	ldindI1, ldindU1, ldindI2, ldindU2, ldindI4, ldindU4 = "\x46", "\x47", "\x48", "\x49", "\x4a", "\x4b"
	ldindI8, ldindI, ldindR4, ldindR8                    = "\x4c", "\x4d", "\x4e", "\x4f"
	stindI1, stindI2, stindI4, stindI8, stindR4, stindR8 = "\x52", "\x53", "\x54", "\x55", "\x56", "\x57"
	add, sub, mul, div, divUn, rem, remUn                = "\x58", "\x59", "\x5a", "\x5b", "\x5c", "\x5d", "\x5e"
	and, or, xor, shl, shr, shrUn, neg                   = "\x5f", "\x60", "\x61", "\x62", "\x63", "\x64", "\x65"
	convI1, convI2, convI4, convI8, convR4, convR8       = "\x67", "\x68", "\x69", "\x6a", "\x6b", "\x6c"
	convU8, convI, stindI, convU                         = "\x6e", "\xd3", "\xdf", "\xe0"
	ceq, cgt, cgtUn, clt, cltUn                          = "\xfe\x01", "\xfe\x02", "\xfe\x03", "\xfe\x04", "\xfe\x05"
	unaligned, cpblk, initblk                            = "\xfe\x12\x01", "\xfe\x17", "\xfe\x18"

	not = ldc0 + ceq
)

// indexed is an instruction with forms for an index of one byte and of two.
type indexed struct{ short, long string }

var (
	ldarg, starg = indexed{"\x0e", "\xfe\x09"}, indexed{"\x10", "\xfe\x0b"}
	ldloc, stloc = indexed{"\x11", "\xfe\x0c"}, indexed{"\x13", "\xfe\x0e"}
	ldloca       = indexed{"\x12", "\xfe\x0d"}
)

// comparisons has, by verb, the code for the value, and the jumps for when it is true and false.
var comparisons = map[string]struct{ value, ifTrue, ifFalse string }{
	"eq": {ceq, beq, bneUn}, "ne": {ceq + not, bneUn, beq},
	"lt_s": {clt, blt, bge}, "lt_u": {cltUn, bltUn, bgeUn}, "lt": {clt, blt, bgeUn},
	"gt_s": {cgt, bgt, ble}, "gt_u": {cgtUn, bgtUn, bleUn}, "gt": {cgt, bgt, bleUn},
	"le_s": {cgt + not, ble, bgt}, "le_u": {cgtUn + not, bleUn, bgtUn}, "le": {cgtUn + not, ble, bgtUn},
	"ge_s": {clt + not, bge, blt}, "ge_u": {cltUn + not, bgeUn, bltUn}, "ge": {cltUn + not, bge, bltUn},
}

// operations has the code of other operations, by name or else by verb.
var operations = map[string]string{
	"add": add, "sub": sub, "mul": mul, "div": div, "div_s": div, "div_u": divUn, "rem_s": rem, "rem_u": remUn,
	"and": and, "or": or, "xor": xor, "shl": convI4 + shl, "shr_s": convI4 + shr, "shr_u": convI4 + shrUn, "neg": neg,
	"i32.eqz": not, "i64.eqz": ldc0 + convI8 + ceq,

	"wrap_i64": convI4, "extend_i32_s": convI8, "extend_i32_u": convU8, "trunc_f64_s": convI8,
	"convert_i64_s": convR8, "promote_f32": convR8, "demote_f64": convR4,
	"i32.extend8_s": convI1, "i32.extend16_s": convI2,
	"i64.extend8_s": convI1 + convI8, "i64.extend16_s": convI2 + convI8, "i64.extend32_s": convI4 + convI8,

	"i32.load": ldindI4, "i64.load": ldindI8, "f32.load": ldindR4, "f64.load": ldindR8,
	"i32.load8_s": ldindI1, "i32.load8_u": ldindU1, "i32.load16_s": ldindI2, "i32.load16_u": ldindU2,
	"i64.load8_s": ldindI1 + convI8, "i64.load16_s": ldindI2 + convI8, "i64.load32_s": ldindI4 + convI8,
	"i64.load8_u": ldindU1 + convU8, "i64.load16_u": ldindU2 + convU8, "i64.load32_u": ldindU4 + convU8,

	"i32.store": stindI4, "i64.store": stindI8, "f32.store": stindR4, "f64.store": stindR8,
	"i32.store8": stindI1, "i32.store16": stindI2,
	"i64.store8": convI4 + stindI1, "i64.store16": convI4 + stindI2, "i64.store32": convI4 + stindI4,
}

// systemMethods has the class and method for operations that have no instruction, by verb.
var systemMethods = map[string][2]string{
	"sqrt":            {"Math", "Sqrt"},
	"reinterpret_f32": {"BitConverter", "SingleToInt32Bits"},
	"reinterpret_f64": {"BitConverter", "DoubleToInt64Bits"},
	"reinterpret_i32": {"BitConverter", "Int32BitsToSingle"},
	"reinterpret_i64": {"BitConverter", "Int64BitsToDouble"},
}

// pointer is the type of native addresses.
const pointer wasm.Type = 1

// types has the code of each type in signatures, and its instructions for memory.
var types = map[wasm.Type]struct {
	element     byte
	load, store string
}{
	wasm.None: {element: 0x01}, pointer: {element: 0x18},
	wasm.I32: {0x08, ldindI4, stindI4}, wasm.I64: {0x0a, ldindI8, stindI8},
	wasm.F32: {0x0c, ldindR4, stindR4}, wasm.F64: {0x0d, ldindR8, stindR8},
}
