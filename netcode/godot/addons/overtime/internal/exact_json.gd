extends RefCounted
## JSON with exact 64-bit integers. The engine's parser reads every number as a float.

const _EXACT_FLOAT := 9007199254740992.0 # 2^53

static var _long_number := RegEx.create_from_string(r"\d{16}")
static var _number := RegEx.create_from_string(r'"[^"\\]*(?:\\.[^"\\]*)*"(*SKIP)(*FAIL)|-?\d[\d.eE+-]*')


## Returns null for invalid JSON. An integer that a float would round is an int, or from 2^63 on a String of digits.
static func parse(text: String) -> Variant:
	var parser := JSON.new()
	if parser.parse(text) != OK:
		return null
	if not _long_number.search(text):
		return parser.data
	return _restore(parser.data, JSON.parse_string(_number.sub(text, '"$0"', true)))


## Returns the low 64 bits of an integer in decimal.
static func bits_of(digits: String) -> int:
	var bits := 0
	for digit: String in digits.trim_prefix("-"):
		bits = bits * 10 + digit.to_int()
	return -bits if digits.begins_with("-") else bits


## Writes an [Unsigned] as digits. All numbers must be finite.
static func stringify(value: Variant) -> String:
	var items := PackedStringArray()
	if value is Array:
		for item: Variant in value:
			items.append(stringify(item))
		return "[%s]" % ",".join(items)
	if value is Dictionary:
		for key: Variant in value:
			items.append("%s:%s" % [JSON.stringify(str(key)), stringify(value[key])])
		return "{%s}" % ",".join(items)
	if value is Unsigned:
		return str(value)
	return JSON.stringify(value, "", true, true)


## Corrects the output of JSON.stringify, which writes \v and other control characters in ways that JSON does not allow.
static func escape_controls(json: String) -> String:
	var parts := json.split("\\\\")
	for i in parts.size():
		parts[i] = parts[i].replace("\\v", "\\u000b")
	json = "\\\\".join(parts)
	for code in range(1, 32):
		json = json.replace(char(code), "\\u%04x" % code)
	return json


# literal is the same value with each number as a String.
static func _restore(value: Variant, literal: Variant) -> Variant:
	if value is Array:
		var items: Array = value
		for i: int in items.size():
			items[i] = _restore(items[i], literal[i])
	elif value is Dictionary:
		for key: Variant in value:
			value[key] = _restore(value[key], literal[key])
	elif value is float and (value >= _EXACT_FLOAT or value <= -_EXACT_FLOAT):
		var digits: String = literal
		var bits := bits_of(digits)
		if str(bits) == digits:
			return bits
		if String.num_uint64(bits) == digits:
			return digits
	return value


## An int whose bits stand for an unsigned number.
class Unsigned:
	var _bits: int

	func _init(bits: int) -> void:
		_bits = bits

	func _to_string() -> String:
		return String.num_uint64(_bits)
