extends SceneTree
## Exports levels without the editor. After "--" come scenes or folders; the default is the folder res://level.
## The exit status is 1 if any level was not exported.
## [codeblock lang=text]
## godot --headless -s addons/overtime/level/save.gd
## [/codeblock]

const Export := preload("internal/export.gd")
const Level := preload("level.gd")

var _is_finished := false
var _scene := "" # that is being exported


func _initialize() -> void:
	await process_frame
	var paths := OS.get_cmdline_user_args()
	var status := 0
	for path: String in paths if paths else PackedStringArray(["res://level"]):
		var scenes := _scenes(ProjectSettings.localize_path(path))
		if scenes.is_empty():
			push_error(Level._FAILURE + path + ": no scene in this folder has an OvertimeLevel as its root")
			status = 1
		for scene: String in scenes:
			var job := Export.new()
			_scene = scene
			await job.run(scene, root)
			for problem: String in job.problems:
				push_error("%s%s (in %s)" % [Level._FAILURE, problem, scene])
			status = status if job.is_done else 1
	_is_finished = true
	quit(status)


func _finalize() -> void:
	if not _is_finished:
		push_error("%sa script has quit Godot (in %s)" % [Level._FAILURE, _scene if _scene else "an autoload"])
		Export.remove_checksum(_scene)
		quit(1)


## A scene that does not load may be a level, so it is included, and fails.
func _scenes(path: String) -> PackedStringArray:
	if not DirAccess.dir_exists_absolute(path):
		return [path]
	var found := PackedStringArray()
	for file: String in DirAccess.get_files_at(path):
		if file.get_extension() in ["tscn", "scn"]:
			var node := Export.new().instantiate(path.path_join(file))
			if node == null or node is Level:
				found.append(path.path_join(file))
			if node:
				node.free()
	for folder: String in DirAccess.get_directories_at(path):
		if not FileAccess.file_exists(path.path_join(folder).path_join(".gdignore")):
			found.append_array(_scenes(path.path_join(folder)))
	return found
