class_name OvertimeControls
extends RefCounted
## The player's input for one tick: twelve axes and sixteen buttons, whose meaning the game defines.

const MAX_AXIS := 32767
const EXTRA_AXES := 8

const _Column := preload("internal/column.gd")

## The exact values that the game logic receives, from -32768 to 32767.
var axes: Vector4i
## One bit per button.
var buttons: int
## Up to eight axes that follow [member axes]. Those that are missing are 0.
var extra: PackedInt32Array


func _init(exact_axes := Vector4i.ZERO, pressed := 0, extra_axes := PackedInt32Array()) -> void:
	axes = exact_axes.clampi(-MAX_AXIS - 1, MAX_AXIS)
	buttons = pressed & 0xffff
	for i: int in mini(extra_axes.size(), EXTRA_AXES):
		extra.append(clampi(extra_axes[i], -MAX_AXIS - 1, MAX_AXIS))


## Returns an axis from 0 to 11.
func get_axis(index: int) -> int:
	return axes[index] if index < 4 else extra[index - 4] if index - 4 < extra.size() else 0


## Reads four axes as the game logic reads a rotation.
func _rotation(first: int) -> Quaternion:
	var given := Vector4(get_axis(first), get_axis(first + 1), get_axis(first + 2), get_axis(first + 3))
	var q := _Column.rotation_steps(given / MAX_AXIS)
	return Quaternion(q.x, q.y, q.z, q.w) / _Column.ROTATION_STEPS


func _equals(other: OvertimeControls) -> bool:
	return axes == other.axes and buttons == other.buttons and extra == other.extra


func _with_buttons(pressed: int) -> OvertimeControls:
	return OvertimeControls.new(axes, pressed, extra)


## Creates input from a stick whose axes go from -1 to 1, as [method Input.get_vector] returns it.
static func stick(direction: Vector2, pressed := 0) -> OvertimeControls:
	return OvertimeControls.new(Vector4i(axis(direction.x), axis(direction.y), 0, 0), pressed)


## Converts a number from -1 to 1 into an axis.
static func axis(value: float) -> int:
	return 0 if is_nan(value) else roundi(clampf(value, -1, 1) * MAX_AXIS)


## Converts an angle in radians into an axis, whose 65536 values make a full turn.
static func angle(radians: float) -> int:
	return wrapi(roundi(radians * 32768 / PI), -32768, 32768)
