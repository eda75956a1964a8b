extends RefCounted
## How a game written with structs stores a value in a field, or in that field and the next. The field's name says so;
## game/structs/layout.go defines the notation.

const ANGLE_STEPS := 4096

## The names from the element to the value, joined by dots.
var path: String
var index: int
## TYPE_BOOL, TYPE_STRING, TYPE_FLOAT for any number, or TYPE_NIL for an encoding of a later release.
var builtin := TYPE_FLOAT
## Of a number that is in one field and not as its bits; otherwise 0.
var scale := 0.0
var is_wide := false
## As in the name; "i" for an integer and "x" for a scaled number.
var code: String


func _init(name: String, field_index: int) -> void:
	var colon := name.rfind(":")
	index = field_index
	path = name.left(colon) if colon >= 0 else name
	code = name.substr(colon + 1) if colon >= 0 else ""
	if code.is_valid_int() and code.to_int() > 0:
		scale = code.to_int()
		code = "x"
		return
	match code:
		"":
			code = "i"
			scale = 1
		"a":
			scale = ANGLE_STEPS / TAU
		"b":
			builtin = TYPE_BOOL
			scale = 1
		"s":
			builtin = TYPE_STRING
		"d", "l", "L", "u", "U":
			is_wide = true
		_:
			builtin = TYPE_FLOAT if code == "f" else TYPE_NIL


## Decodes the fields of a row that starts at a position.
func number(values: PackedFloat64Array, row := 0) -> float:
	var low := values[row + index]
	if scale:
		return low / scale
	if code == "f":
		return PackedInt32Array([int(low)]).to_byte_array().decode_float(0)
	var high := values[row + index + 1]
	if code == "d":
		return PackedInt64Array([int(low) + (int(high) << 32)]).to_byte_array().decode_double(0)
	var signed := high * (1 << 32) + low
	return signed + 2.0 ** 64 if code.to_lower() == "u" and integer(values, row) < 0 else signed


## Like [method number], rounded to the nearest integer, and with all 64 bits.
func integer(values: PackedFloat64Array, row := 0) -> int:
	if code == "i":
		return roundi(values[row + index])
	if is_wide and code != "d":
		return roundi(values[row + index]) + (int(values[row + index + 1]) << 32)
	return roundi(number(values, row))


## Encodes a number, rounded as the server does.
func store(values: PackedFloat64Array, row: int, value: float) -> void:
	if code == "f":
		values[row + index] = PackedFloat32Array([value]).to_byte_array().decode_s32(0)
	elif code == "d":
		_split(values, row, PackedFloat64Array([value]).to_byte_array().decode_s64(0))
	elif is_wide:
		_split(values, row, _round_to_even(value))
	elif code == "a":
		values[row + index] = wrapi(_round_to_even(value * scale), -(ANGLE_STEPS >> 1), ANGLE_STEPS >> 1)
	else:
		values[row + index] = _round_to_even(value * scale)


func store_integer(values: PackedFloat64Array, row: int, value: int) -> void:
	if is_wide and code != "d":
		_split(values, row, value)
	else:
		store(values, row, value)


static func _round_to_even(x: float) -> int:
	var rounded := roundi(x)
	return rounded - signi(rounded) if absf(rounded - x) == 0.5 and rounded & 1 else rounded


func _split(values: PackedFloat64Array, row: int, bits: int) -> void:
	var low := ((bits + 0x80000000) & 0xffffffff) - 0x80000000
	values[row + index] = low
	values[row + index + 1] = (bits - low) >> 32
