class_name OvertimeKind
extends RefCounted
## The field table of one kind of row.

## Bits of [member flags].
enum { SIGNED = 1, WRAPS = 2, LINEAR = 4, TEXT = 8 }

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

## By field: differences are reduced to the range from -half to half - 1.
var half := PackedInt64Array()
## By field: the lowest value, to which values are reduced likewise.
var lowest := PackedInt64Array()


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
