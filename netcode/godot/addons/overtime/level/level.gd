@tool
class_name OvertimeLevel
extends Node3D
## The root of a level's scene. Saving that scene exports it for the Go package level.
##
## To change the variables that the inspector does not show, extend this class with a tool script, and set them in
## [method Object._init].

const _Door := preload("door.gd")
const _Lift := preload("lift.gd")
const _FAILURE := "The level was not exported. "

## Limits the navigation mesh to a box, such as in a level with a wide landscape around it. It is ignored if empty.
@export var navigation_bounds := AABB()

## Where the level's file goes, from the project's folder. The file has the name of the scene's file, with ".txt".
var export_folder := "../level"
## Of the characters for which the navigation mesh is baked, in metres.
var agent_radius := 0.4
## In metres.
var agent_height := 1.8
## The highest stair, in metres.
var agent_step := 0.35
## The steepest slope, in radians.
var agent_slope := 0.8

var _problems := PackedStringArray()


## Returns the checksum of a scene's last export, which is Level.Checksum in Go. It returns -1 if the project lacks
## the scene, or if that export has failed.
static func checksum_of(scene_path: String) -> int:
	var path := _checksum_path(scene_path)
	if not ResourceLoader.exists(scene_path) or not ResourceLoader.exists(path):
		return -1
	var resource := ResourceLoader.load(path, "", ResourceLoader.CACHE_MODE_IGNORE)
	return resource.get_meta(&"checksum", -1) if resource else -1


## Returns the lifts in the order of Level.Lifts in Go. It searches the scene, so keep the result.
func get_lifts() -> Array[_Lift]:
	var lifts: Array[_Lift] = []
	lifts.assign(find_children("*", "", true, false).filter(is_instance_of.bind(_Lift)))
	return lifts


## Returns the doors in the order of Level.Doors in Go. It searches the scene, so keep the result.
func get_doors() -> Array[_Door]:
	var doors: Array[_Door] = []
	doors.assign(find_children("*", "", true, false).filter(is_instance_of.bind(_Door)))
	return doors


static func _checksum_path(scene_path: String) -> String:
	return scene_path.get_basename() + ".checksum.tres"


func _notification(what: int) -> void:
	if what == NOTIFICATION_EDITOR_POST_SAVE and owner == null: # not as an instance in another scene
		_export()
		update_configuration_warnings()


## Another process exports the saved scene, because the editor runs neither physics nor the scene's scripts.
func _export() -> void:
	var addon: Script = _Door
	var output: Array[String] = []
	var godot := OS.get_executable_path()
	if godot.get_file().begins_with("ld-"): # a wrapper has started Godot through Linux's dynamic loader
		godot = "godot"
	var status := OS.execute(godot, [
		"--headless", "--path", ProjectSettings.globalize_path("res://"),
		"-s", addon.resource_path.get_base_dir().path_join("save.gd"), "--", scene_file_path,
	], output, true)
	_problems.clear()
	for line: String in "".join(output).split("\n"):
		if _FAILURE in line:
			_problems.append(line.get_slice(_FAILURE, 1).strip_edges())
		elif line.begins_with("WARNING: overtime: "):
			push_warning(line.trim_prefix("WARNING: ").strip_edges())
	if status != 0 and _problems.is_empty():
		_problems.append("Godot ended with status %d: %s" % [status, "".join(output)])
	for problem: String in _problems:
		push_error(_FAILURE + problem)


func _get_configuration_warnings() -> PackedStringArray:
	return _problems
