class_name OvertimeLift
extends Node3D
## A platform of an [OvertimeLevel] that moves back and forth. It consists of the colliders of this node and below it.
##
## The game logic moves it. Set its [member Node3D.global_position] from the state.

## From here to its other stop, in metres along its own axes.
@export var travel := Vector3(0, 3, 0)
## For a round trip, including the stops.
@export_range(1, 60, 0.1, "or_greater", "suffix:s") var seconds := 8.0
