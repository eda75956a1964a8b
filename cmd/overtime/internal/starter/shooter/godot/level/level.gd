@tool
extends "res://addons/overtime/level/level.gd"
## The root of each level: an OvertimeLevel whose navigation mesh fits this game's soldiers.

const Types := preload("res://mygame.gd")


func _init() -> void:
	agent_radius = Types.Constants.BODY_RADIUS
	agent_height = Types.Constants.BODY_HEIGHT
	agent_step = Types.Constants.STEP_HEIGHT
	agent_slope = Types.Constants.MAX_SLOPE
