class_name OvertimeControls
extends RefCounted
## The player's input for one tick: four axes and sixteen buttons, whose meaning the game defines.

const MAX_AXIS := 32767

## The exact values that the game logic receives, from -32768 to 32767.
var axes: Vector4i
## One bit per button.
var buttons: int


func _init(exact_axes := Vector4i.ZERO, pressed := 0) -> void:
	axes = exact_axes.clampi(-MAX_AXIS - 1, MAX_AXIS)
	buttons = pressed & 0xffff


## Creates input from a stick whose axes go from -1 to 1, as [method Input.get_vector] returns it.
static func stick(direction: Vector2, pressed := 0) -> OvertimeControls:
	return OvertimeControls.new(Vector4i(axis(direction.x), axis(direction.y), 0, 0), pressed)


## Converts a number from -1 to 1 into an axis.
static func axis(value: float) -> int:
	return 0 if is_nan(value) else roundi(clampf(value, -1, 1) * MAX_AXIS)


## Converts an angle in radians into an axis, whose 65536 values make a full turn.
static func angle(radians: float) -> int:
	return wrapi(roundi(radians * 32768 / PI), -32768, 32768)
