extends RefCounted
## One instance of a game's prediction module, from the extension that "overtime client godot" builds.

## Why it could not start, or has ended; empty while it lives.
var error := ""

var _instance: RefCounted


static func _static_init() -> void:
	if OS.has_feature("editor"):
		return
	for type: String in ClassDB.get_class_list():
		if type.begins_with(class_of("")) and ClassDB.class_has_integer_constant(type, &"UNOPTIMIZED"):
			push_warning("overtime: this export has the unoptimized extension %s, so prediction is slow: " % type
					+ "run overtime client godot with --platforms, and export again")


static func class_of(game: String) -> String:
	return "OvertimeRules_" + game.replace("-", "_")


func start(game: String) -> void:
	var type := class_of(game)
	if ClassDB.class_exists(type):
		_instance = ClassDB.instantiate(type)
	else:
		error = ("the project has no extension for %s on this platform: run overtime client godot, " % game
				+ "or give a game in TypeScript a step function")


func is_ready() -> bool:
	return error.is_empty()


## Returns nothing if the module has ended.
func exchange(request: PackedInt32Array) -> PackedInt32Array:
	var answer: PackedInt32Array = _instance.call(&"exchange", request)
	if answer.is_empty():
		error = _instance.call(&"failure")
	return answer
