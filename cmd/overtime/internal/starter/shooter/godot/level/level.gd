@tool
extends Node3D
## The root of the level. Saving its scene exports it for the server.

const Export := preload("export.gd")

var _problems := PackedStringArray()


func _notification(what: int) -> void:
	if what == NOTIFICATION_EDITOR_POST_SAVE and owner == null: # not as an instance in another scene
		_problems = Export.new().write(self)
		update_configuration_warnings()


func _get_configuration_warnings() -> PackedStringArray:
	return _problems
