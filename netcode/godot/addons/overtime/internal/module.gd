extends RefCounted
## One instance of a game's prediction module, from the extension that "overtime client godot" builds.

## Why it could not start, or has ended; empty while it lives.
var error := ""

var _instance: RefCounted


static func class_of(game: String) -> String:
	return "OvertimeRules_" + game.replace("-", "_")


func start(game: String) -> void:
	var type := class_of(game)
	if ClassDB.class_exists(type):
		_instance = ClassDB.instantiate(type)
	else:
		error = "the project has no extension for %s on this platform: run overtime client godot" % game


func is_ready() -> bool:
	return error.is_empty()


## Returns nothing if the module has ended.
func exchange(request: PackedInt32Array) -> PackedInt32Array:
	var answer: PackedInt32Array = _instance.call(&"exchange", request)
	if answer.is_empty():
		error = _instance.call(&"failure")
	return answer
