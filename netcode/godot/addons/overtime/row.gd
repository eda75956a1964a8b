class_name OvertimeRow
extends RefCounted
## One replicated entity. Its fields are properties: [code]row.x[/code] is a float, and a text field is a String.
##
## [code]overtime types --lang gdscript[/code] generates subclasses with typed properties.

const _Column := preload("internal/column.gd")
const _Describe := preload("internal/describe.gd")

## Identifies the row within its kind for as long as it exists.
var id := 0
## The row's field table.
var kind: OvertimeKind
## The numbers, in the order of the kind's fields.
var values := PackedFloat64Array()
## The texts, by the index of their fields.
var texts: Dictionary[int, String] = {}

# A list that keeps this object between frames learns from these that the game has overwritten it.
var _edits: Variant # a Dictionary of keys, or null
var _key := 0


## Returns a number by the name of its field; 0 if the kind has no such field. If the name has another scale than the
## server's, the number is converted.
func get_number(field: StringName) -> float:
	if field in kind.index:
		return values[kind.index[field]]
	var actual := _converted(field)
	if actual == null:
		return 0.0
	var wanted: _Column = kind._stand_in(field)[0]
	var number := actual.number(values) * wanted.scale
	return roundf(number) if wanted.code == "i" and actual.index not in kind.linear else number


## Sets a number. This is for step functions: the client overwrites the rows on screen.
func set_number(field: StringName, value: float) -> void:
	if field in kind.index:
		values[kind.index[field]] = value
	elif _converted(field):
		var wanted: _Column = kind._stand_in(field)[0]
		_converted(field).store(values, 0, value / wanted.scale)
	_note_edit()


## Returns a text by the name of its field; empty if the kind has no such field.
func get_text(field: StringName) -> String:
	return texts.get(kind.index.get(field, -1), "")


## Returns a 64-bit integer that a game written with structs has split into two fields.
func get_wide(low: StringName, high: StringName) -> int:
	if _converted(low):
		return _converted(low).integer(values)
	return int(get_number(low)) + (int(get_number(high)) << 32)


## The inverse of [method get_wide].
func set_wide(low: StringName, high: StringName, value: int) -> void:
	if _converted(low):
		_converted(low).store_integer(values, 0, value)
		_note_edit()
		return
	var lower := ((value + 0x80000000) & 0xffffffff) - 0x80000000
	set_number(low, lower)
	set_number(high, (value - lower) >> 32)


## Returns a float that is sent as its bits: in one field if [param high] is empty, else split into two.
func get_float(low: StringName, high: StringName) -> float:
	if _converted(low):
		return _converted(low).number(values)
	var bytes := PackedInt64Array([get_wide(low, high)]).to_byte_array()
	return bytes.decode_double(0) if high else bytes.decode_float(0)


## The inverse of [method get_float].
func set_float(low: StringName, high: StringName, value: float) -> void:
	if _converted(low):
		_converted(low).store(values, 0, value)
		_note_edit()
		return
	var bytes := PackedFloat64Array([value]).to_byte_array() if high else PackedFloat32Array([value, 0]).to_byte_array()
	set_wide(low, high, bytes.decode_s64(0))


## Returns a copy that keeps its values.
func copy() -> OvertimeRow:
	var type: GDScript = get_script()
	var other: OvertimeRow = type.new()
	other.id = id
	other.kind = kind
	other.values = values.duplicate()
	other.texts = texts
	return other


## A generated class returns the name of its game, and of the fields that it reads.
func _origin() -> PackedStringArray:
	return []


## Returns the column that has the number of a field in another encoding, or null.
func _converted(field: StringName) -> _Column:
	return kind._stand_in(field)[1] if field not in kind.index and kind._stand_in(field) else null


func _note_edit() -> void:
	if _edits != null:
		_edits[_key] = true


func _to_string() -> String:
	if kind == null:
		return "{ }"
	var fields := _Describe.fields(self)
	for field: String in kind.fields if get_script() == OvertimeRow else PackedStringArray():
		fields[field] = _get(field)
	return str(fields)


func _get(property: StringName) -> Variant:
	if kind == null or property not in kind.index:
		return null
	if kind.flags[kind.index[property]] & OvertimeKind.TEXT:
		return get_text(property)
	return get_number(property)


func _set(property: StringName, value: Variant) -> bool:
	if kind == null or property not in kind.index:
		return false
	var number: float = value
	set_number(property, number)
	return true
