extends SceneTree
## Exports the level without the editor: godot --headless -s level/save.gd

const Export := preload("export.gd")


func _initialize() -> void:
	var scene: PackedScene = load("res://level/level.tscn")
	var level: Node3D = scene.instantiate()
	root.add_child(level)
	await process_frame # CSG nodes build their meshes late
	quit(1 if Export.new().write(level) else 0)
