class_name OvertimeKind
extends RefCounted
## The field table of one kind of row.

## Bits of [member flags].
enum { SIGNED = 1, WRAPS = 2, LINEAR = 4, TEXT = 8 }

const _Column := preload("internal/column.gd")

## The name that the game gives the kind.
var name := ""
## The names of the fields.
var fields := PackedStringArray()
## By field: the width of its values, from 1 to 32.
var bits := PackedInt32Array()
## By field: [constant SIGNED], [constant WRAPS], [constant LINEAR] and [constant TEXT].
var flags := PackedInt32Array()
## By field: a larger step is a teleport and is not interpolated; 0 means no limit.
var jumps := PackedInt32Array()
## The indexes of the linear fields.
var linear := PackedInt32Array()
## The index of each field by its name.
var index: Dictionary[StringName, int] = {}
## Selects the key of an element from the id of its row, in a game written with structs.
var key_mask := (1 << 26) - 1

## By field: differences are reduced to the range from -half to half - 1.
var half := PackedInt64Array()
## By field: the lowest value, to which values are reduced likewise.
var lowest := PackedInt64Array()

var _stand_ins: Dictionary[StringName, Array] = {}


## Appends a field.
func add_field(field: String, field_bits: int, field_flags: int, jump: int) -> void:
	var width := field_bits if field_flags & WRAPS else 32
	if field_flags & LINEAR:
		linear.append(fields.size())
	index[StringName(field)] = fields.size()
	fields.append(field)
	bits.append(field_bits)
	flags.append(field_flags)
	jumps.append(jump)
	half.append(1 << (width - 1))
	lowest.append(-half[-1] if field_flags & SIGNED or width == 32 else 0)


## Reduces a difference of two values of a field: the short way round if it wraps.
func difference(field: int, d: float) -> float:
	return fposmod(d + half[field], 2.0 * half[field]) - half[field]


## Whether a step of a field over a number of state frames is a teleport.
func is_teleport(field: int, step: float, frames := 1.0) -> bool:
	return jumps[field] != 0 and absf(step) > jumps[field] * frames


static func _is_of_structs(kind_name: String) -> bool:
	return kind_name.get_slice("/", 0).get_slice("~", 0) == "state"


## For a number that this kind has with another scale or type than a name says, returns the column as in the name, and
## the actual one. Otherwise the array is empty.
func _stand_in(field: StringName) -> Array:
	if field not in _stand_ins:
		_stand_ins[field] = []
		var wanted := _Column.new(field, 0)
		for f: int in fields.size() if field and wanted.builtin == TYPE_FLOAT and _is_of_structs(name) else 0:
			var actual := _Column.new(fields[f], f)
			if actual.path == wanted.path and actual.builtin == TYPE_FLOAT and f + int(actual.is_wide) < fields.size():
				_stand_ins[field] = [wanted, actual]
	return _stand_ins[field]
