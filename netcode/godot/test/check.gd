extends SceneTree
## Compiles every script of the project, with the warnings of project.godot as errors.


func _initialize() -> void:
	quit(mini(_failures("res://"), 1))


func _failures(folder: String) -> int:
	var count := 0
	for file: String in DirAccess.get_files_at(folder):
		if file.ends_with(".gd"):
			var script: GDScript = load(folder.path_join(file))
			count += int(script == null or not script.can_instantiate())
	for child: String in DirAccess.get_directories_at(folder):
		count += _failures(folder.path_join(child))
	return count
