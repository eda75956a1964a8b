extends RefCounted
## How a game written with structs stores a value in a field, or in that field and the next. The field's name says so;
## game/structs/layout.go defines the notation.

const ANGLE_STEPS := 4096
const ROTATION_STEPS := 8192

## The names from the element to the value, joined by dots.
var path: String
var index: int
## TYPE_BOOL, TYPE_STRING, TYPE_QUATERNION, TYPE_FLOAT for any number, or TYPE_NIL for an encoding of a later release.
var builtin := TYPE_FLOAT
## Of a number that is in one field and not as its bits; otherwise 0.
var scale := 0.0
var is_wide := false
## The number of its fields.
var width := 1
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
			width = 2
		"q":
			builtin = TYPE_QUATERNION
			width = 6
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


## Decodes a rotation; see game/structs/rotation.go.
func rotation(values: PackedFloat64Array, row: int) -> Quaternion:
	var at := row + index
	var x := Vector3(values[at], values[at + 1], values[at + 2]).normalized()
	var z := x.cross(Vector3(values[at + 3], values[at + 4], values[at + 5])).normalized()
	var q := Basis(x, z.cross(x), z).get_rotation_quaternion() if z else Quaternion.IDENTITY
	return -q if q.w < 0 else q


## Normalizes a quaternion, and rounds it to whole steps as the server does.
static func rotation_steps(value: Vector4) -> Vector4i:
	for candidate: Vector4 in [value, value.normalized()]:
		var q := Vector4i()
		var last_sign := 0
		for i: int in 4:
			q[i] = _round_to_even(candidate[i] * ROTATION_STEPS)
			last_sign = signi(q[i]) if q[i] else last_sign
		if absf(q.length() - ROTATION_STEPS) < 1.01:
			return q * last_sign
	return Vector4i(0, 0, 0, ROTATION_STEPS)


func store_rotation(values: PackedFloat64Array, row: int, value: Quaternion) -> void:
	var q := rotation_steps(Vector4(value.x, value.y, value.z, value.w))
	var square := q * q
	var basis := PackedFloat64Array([
		square.w + square.x - square.y - square.z, 2 * (q.x * q.y + q.z * q.w), 2 * (q.x * q.z - q.y * q.w),
		2 * (q.x * q.y - q.z * q.w), square.w - square.x + square.y - square.z, 2 * (q.y * q.z + q.x * q.w),
	])
	for i: int in width:
		values[row + index + i] = int(basis[i] * 8 / ROTATION_STEPS)


static func _round_to_even(x: float) -> int:
	var rounded := roundi(x)
	return rounded - signi(rounded) if absf(rounded - x) == 0.5 and rounded & 1 else rounded


func _split(values: PackedFloat64Array, row: int, bits: int) -> void:
	var low := ((bits + 0x80000000) & 0xffffffff) - 0x80000000
	values[row + index] = low
	values[row + index + 1] = (bits - low) >> 32
