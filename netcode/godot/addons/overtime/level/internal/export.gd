extends RefCounted
## Exports one level: runs its scene, reads and checks its colliders, bakes the navigation mesh, and writes the files.

const Contents := preload("contents.gd")
const Level := preload("../level.gd")
const LevelFile := preload("level_file.gd")
const Navigation := preload("navigation.gd")
const RayCheck := preload("ray_check.gd")
const Space := preload("space.gd")

const MAX_BYTES := 15 << 20 # as in the Go package
const MAX_PREDICTED := 400_000 # triangles, likewise
const CHECKSUM := "[gd_resource type=\"Resource\" format=3]\n\n[resource]\nmetadata/checksum = %d\n"
const NAME := r"^(?![ .])[\p{L}0-9 !#$&()+.=@\[\]^_{}~-]+(?<! )$" # fits go:embed, and the setting "level"
# As text, because Godot 4.4 has no Logger, and would report a script file that extends it.
const LOGGER := """extends Logger
signal failed(text: String)
func _log_error(_function: String, file: String, line: int, code: String, _rationale: String, _notify: bool,
		type: int, _traces: Array[ScriptBacktrace]) -> void:
	if type == ERROR_TYPE_SCRIPT:
		failed.emit("%s:%d: %s" % [file, line, code])
"""

## What has kept the level from being exported. Its file then stays as it is.
var problems := PackedStringArray()
var is_done := false

var _dependencies: Dictionary[String, bool] = {}
var _first_run: Array[PackedVector3Array] = [] # the faces of each solid


## Runs the scene twice, because every client must get the same colliders from its scripts.
func run(scene_path: String, parent: Node) -> void:
	var logger := _watch_scripts()
	await _play(scene_path, parent, _remember)
	if problems.is_empty():
		await _play(scene_path, parent, _export)
	if logger:
		OS.call(&"remove_logger", logger)
	if not is_done:
		remove_checksum(scene_path)


## After a failure, the scene is no longer what the server has.
static func remove_checksum(scene_path: String) -> void:
	if FileAccess.file_exists(Level._checksum_path(scene_path)):
		DirAccess.remove_absolute(Level._checksum_path(scene_path))


## A script that stops with an error may not have built its colliders.
func _watch_scripts() -> RefCounted:
	if not ClassDB.class_exists(&"Logger"):
		return null
	var script := GDScript.new()
	script.source_code = LOGGER
	script.reload()
	var logger: RefCounted = script.new()
	logger.connect(&"failed", _on_script_failed, CONNECT_DEFERRED | CONNECT_ONE_SHOT) # any thread may log
	OS.call(&"add_logger", logger)
	return logger


func _on_script_failed(text: String) -> void:
	problems.append("a script must also work when the level runs alone: " + text)


func _play(scene_path: String, parent: Node, read: Callable) -> void:
	var node := instantiate(scene_path)
	if node is Level:
		var viewport := SubViewport.new()
		viewport.own_world_3d = true # without the bodies of autoloads
		viewport.add_child(node)
		parent.add_child(viewport)
		await _settle(node as Level)
		await read.call(node)
		viewport.free()
	elif node:
		problems.append("%s: the root must be an OvertimeLevel" % node.name)
		node.free()


## Returns null if a part of the scene does not load. Godot itself would go on without a broken script.
func instantiate(scene_path: String) -> Node:
	var scene := load(scene_path) as PackedScene if ResourceLoader.exists(scene_path) else null
	_check_dependencies(scene_path)
	var node := scene.instantiate() if scene and problems.is_empty() else null
	if node == null and problems.is_empty():
		problems.append("the scene does not load; run godot --headless --import, and read its errors")
	return node


func _check_dependencies(path: String) -> void:
	if path in _dependencies:
		return
	_dependencies[path] = true
	var resource := load(path) if ResourceLoader.exists(path) else null
	if resource == null or (resource is Script and not (resource as Script).can_instantiate()):
		problems.append("%s: it is missing, has errors, or needs godot --headless --import" % path)
	if path.get_extension() in ["tscn", "scn"] and FileAccess.file_exists(path):
		for entry: String in ResourceLoader.get_dependencies(path):
			var parts := entry.split("::") # a path, or a UID with the last known path at the end
			var id := ResourceUID.text_to_id(parts[0])
			_check_dependencies(ResourceUID.get_id_path(id) if ResourceUID.has_id(id) else parts[-1])


func _remember(level: Level) -> void:
	var contents := Contents.new(level)
	await _settle(level)
	contents.check_at_rest()
	problems.append_array(contents.problems)
	for warning: String in contents.warnings:
		push_warning("overtime: " + warning)
	for solid: Contents.Solid in contents.solids:
		_first_run.append(solid.faces)


func _export(level: Level) -> void:
	var contents := Contents.new(level)
	contents.check_same(_first_run)
	var space := Space.new(level, contents.solids)
	await _settle(level)
	if contents.problems.is_empty():
		RayCheck.new(contents, space).run()
	if contents.problems.is_empty():
		Navigation.new(contents, space).bake()
	problems.append_array(contents.problems)
	if problems.is_empty() and contents.walkable:
		_write(contents)


## Grid maps and CSG nodes get their bodies some frames after they enter the tree. Rays need a physics frame.
static func _settle(level: Level) -> void:
	for _i: int in 3:
		await level.get_tree().process_frame
		await level.get_tree().physics_frame


func _write(contents: Contents) -> void:
	var scene := contents.level.scene_file_path
	var name := scene.get_file().get_basename()
	var folder := ProjectSettings.globalize_path("res://").path_join(contents.level.export_folder)
	var path := folder.path_join(name + ".txt")
	var file := LevelFile.new()
	var bytes := file.encode(contents)
	var other := LevelFile.scene_of(path)
	if not RegEx.create_from_string(NAME).search(name):
		problems.append("the server cannot use this name; name the scene's file with letters, digits, - and _")
	elif not other and FileAccess.file_exists(path) and FileAccess.get_file_as_bytes(path):
		problems.append("%s.txt is not the export of a scene; delete that file, or rename the scene" % name)
	elif other and other.nocasecmp_to(scene) != 0 and ResourceLoader.exists(other):
		problems.append("%s.txt belongs to %s; rename one of the scenes" % [name, other])
	elif bytes.size() > MAX_BYTES:
		problems.append("%s: the level has more than %d MiB, and this node has the most triangles"
				% [_most_detailed(contents), MAX_BYTES >> 20])
	elif _store(path.simplify_path(), bytes):
		is_done = _store(Level._checksum_path(scene), (CHECKSUM % LevelFile.checksum(bytes)).to_utf8_buffer())
		_warn_of_orphans(folder)
		if file.triangles > MAX_PREDICTED:
			push_warning("overtime: %s: the level has %d triangles, and this node has the most; " % [
					_most_detailed(contents), file.triangles] + "above %d, clients cannot predict" % MAX_PREDICTED)


static func _most_detailed(contents: Contents) -> String:
	return contents.path_of(contents.largest(func(solid: Contents.Solid) -> float: return solid.faces.size()))


static func _warn_of_orphans(folder: String) -> void:
	for file: String in DirAccess.get_files_at(folder):
		var scene := LevelFile.scene_of(folder.path_join(file)) if file.get_extension() == "txt" else ""
		if scene and not ResourceLoader.exists(scene):
			push_warning("overtime: the server still plays %s, but %s is gone; delete that file too" % [file, scene])


## Replaces a file in one step, because overtime dev may read it at any time.
func _store(path: String, bytes: PackedByteArray) -> bool:
	if FileAccess.file_exists(path) and FileAccess.get_file_as_bytes(path) == bytes:
		return true
	DirAccess.make_dir_recursive_absolute(path.get_base_dir())
	var file := FileAccess.open(path + "~", FileAccess.WRITE)
	var error := FileAccess.get_open_error()
	if file:
		file.store_buffer(bytes)
		file.close()
		var is_whole := FileAccess.get_file_as_bytes(path + "~") == bytes # close() does not report a full disk
		error = DirAccess.rename_absolute(path + "~", path) if is_whole else ERR_FILE_CANT_WRITE
	if error:
		DirAccess.remove_absolute(path + "~")
		problems.append("cannot write %s: %s" % [path, error_string(error)])
	return error == OK
