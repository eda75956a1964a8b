class_name OvertimeTypes
extends RefCounted
## The base of a file that [code]overtime types --lang gdscript[/code] generates. The client finds all such global
## classes by itself, and states their versions to the server.

const _GameTypes := preload("internal/game_types.gd")


## Generated types call this when they are loaded.
static func _register(game: String, version: int, input: String, values: Dictionary) -> void:
	_GameTypes.register(game, version, input, values)
