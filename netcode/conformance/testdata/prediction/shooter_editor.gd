extends SceneTree
## Changes the shooter's level in the editor, and saves it twice: with a shape that cannot be exported, and then from
## another tab, with all players on a new, mirrored platform.


func _initialize() -> void:
	await create_timer(1).timeout
	while EditorInterface.get_resource_filesystem().is_scanning():
		await process_frame
	while edited_scene_root == null or edited_scene_root.name != &"Level":
		EditorInterface.open_scene_from_path("res://level/level.tscn")
		await create_timer(1).timeout
	var level := edited_scene_root
	var body := StaticBody3D.new()
	var collider := CollisionShape3D.new()
	body.name = "Platform"
	body.position.y = 20
	body.scale.x = -1
	collider.name = "Shape"
	collider.shape = WorldBoundaryShape3D.new()
	body.add_child(collider)
	level.add_child(body)
	body.owner = level
	collider.owner = level
	EditorInterface.save_scene_as(level.scene_file_path, false)

	var box := BoxShape3D.new()
	box.size = Vector3(90, 1, 90)
	collider.shape = box
	for marker: Marker3D in level.find_children("*", "Marker3D"):
		marker.position = Vector3(marker.position.x / 2, 20.5, 5)
		marker.rotation.y = PI # so that grenades fly away from the other team
	EditorInterface.mark_scene_as_unsaved()
	EditorInterface.open_scene_from_path("res://play/grenade.tscn")
	await create_timer(1).timeout
	EditorInterface.save_all_scenes()
	quit()
