extends SceneTree
## Exports the level without the editor: godot --headless -s level/save.gd

const Export := preload("export.gd")


func _initialize() -> void:
	var scene: PackedScene = load(Export.SCENE)
	var level: Node3D = scene.instantiate()
	await process_frame
	quit(1 if Export.new().write(level) else 0)
	level.free()
