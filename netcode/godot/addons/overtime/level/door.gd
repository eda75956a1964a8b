class_name OvertimeDoor
extends Node3D
## A door of an [OvertimeLevel] that slides, turns, or both. It consists of the colliders of this node and below it.
##
## Build it closed, with this node at the hinge. The game logic opens it. Call [method set_open] with the state's value.

## How far it slides, in metres along its own axes.
@export var travel := Vector3.ZERO
## How far it turns around its own Y axis, counter-clockwise as seen from above. Scripts give radians.
@export_range(-180, 180, 0.1, "radians_as_degrees") var turn := 0.0
## For opening.
@export_range(0.1, 10, 0.05, "or_greater", "suffix:s") var seconds := 0.4

@onready var _closed := global_transform


## Puts the door where Mover.At has it in Go: 0 is closed, and 1 is open. The node must be ready.
func set_open(fraction: float) -> void:
	global_transform = _motion(clampf(fraction, 0, 1)) * _closed


func _motion(fraction: float) -> Transform3D:
	var turned := Basis(_axis(), turn * fraction)
	var hinge := _closed.origin + _closed.basis.orthonormalized() * travel * fraction
	return Transform3D(turned, hinge - turned * _closed.origin)


## A mirrored door turns the other way.
func _axis() -> Vector3:
	return _closed.basis.y.normalized() * signf(_closed.basis.determinant())
