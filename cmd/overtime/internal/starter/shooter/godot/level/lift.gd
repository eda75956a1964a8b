@tool
class_name LevelLift
extends MeshInstance3D
## A box that moves back and forth, and carries players. Its mesh sets the size. In a match, play/lift.tscn replaces it.

## From here to its other stop, in metres along its own axes.
@export var travel := Vector3(0, 3, 0)
## For a round trip, including the stops.
@export_range(1, 60, 0.1, "or_greater", "suffix:s") var seconds := 8.0


func _ready() -> void:
	if not Engine.is_editor_hint():
		hide()
