extends RefCounted
## Exports one level: runs its scene, reads and checks its colliders, bakes the navigation mesh, and writes the files.

const Contents := preload("contents.gd")
const Level := preload("../level.gd")
const LevelFile := preload("level_file.gd")
const Navigation := preload("navigation.gd")
const RayCheck := preload("ray_check.gd")
const Space := preload("space.gd")

const MAX_BYTES := 15 << 20 # as in the Go package
const CHECKSUM := "[gd_resource type=\"Resource\" format=3]\n\n[resource]\nmetadata/checksum = %d\n"

## What has kept the level from being exported. Its file then stays as it is.
var problems := PackedStringArray()
var is_done := false

var _dependencies: Dictionary[String, bool] = {}


func run(scene_path: String, parent: Node) -> void:
	var node := instantiate(scene_path)
	if node is Level:
		var viewport := SubViewport.new()
		viewport.own_world_3d = true # without the bodies of autoloads
		viewport.add_child(node)
		parent.add_child(viewport)
		await _export(node as Level)
		viewport.free()
	elif node:
		problems.append("%s: the root must be an OvertimeLevel" % node.name)
		node.free()
	if not is_done and FileAccess.file_exists(Level._checksum_path(scene_path)):
		DirAccess.remove_absolute(Level._checksum_path(scene_path)) # the scene is no longer what the server has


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


func _export(level: Level) -> void:
	await _settle(level)
	var contents := Contents.new(level)
	var space := Space.new(level, contents.solids)
	await _settle(level)
	contents.check_at_rest()
	if contents.problems.is_empty():
		RayCheck.new(contents, space).run()
	if contents.problems.is_empty():
		Navigation.new(contents, space).bake()
	problems = contents.problems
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
	var bytes := LevelFile.new().encode(contents)
	var other := LevelFile.scene_of(path)
	if "," in name:
		problems.append("a level's name cannot have a comma; rename the scene's file")
	elif other and other.nocasecmp_to(scene) != 0 and ResourceLoader.exists(other):
		problems.append("%s.txt belongs to %s; rename one of the scenes" % [name, other])
	elif bytes.size() > MAX_BYTES:
		var node := contents.largest(func(solid: Contents.Solid) -> float: return solid.faces.size())
		contents.fail(node, "the level has more than %d MiB, and this node has the most triangles" % (MAX_BYTES >> 20))
	elif _store(path.simplify_path(), bytes):
		is_done = _store(Level._checksum_path(scene), (CHECKSUM % LevelFile.checksum(bytes)).to_utf8_buffer())


## Replaces a file in one step, because overtime dev may read it at any time.
func _store(path: String, bytes: PackedByteArray) -> bool:
	if FileAccess.file_exists(path) and FileAccess.get_file_as_bytes(path) == bytes:
		return true
	var file := FileAccess.open(path + "~", FileAccess.WRITE)
	var error := FileAccess.get_open_error()
	if file:
		file.store_buffer(bytes)
		file.close()
		var is_whole := FileAccess.get_file_as_bytes(path + "~") == bytes # close() does not report a full disk
		error = DirAccess.rename_absolute(path + "~", path) if is_whole else ERR_FILE_CANT_WRITE
	if error:
		problems.append("cannot write %s: %s" % [path, error_string(error)])
	return error == OK
