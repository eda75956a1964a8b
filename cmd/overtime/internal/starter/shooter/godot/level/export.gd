@tool
extends RefCounted
## Writes a level's colliders, markers, lifts and navigation mesh into the file that the Go package level reads.

const Types := preload("res://mygame.gd")

const SCENE := "res://level/level.tscn"
const FILE := "../level/level.txt" # from the project's folder
const SHAPES: PackedStringArray = [
	"BoxShape3D", "SphereShape3D", "CapsuleShape3D", "CylinderShape3D", "ConvexPolygonShape3D",
	"ConcavePolygonShape3D", "HeightMapShape3D",
]
const CELL := Vector2(0.25, 0.05) # of the navigation mesh: its width and height in metres
const GROUPS: Dictionary[bool, StringName] = {false: &"_export", true: &"_export_mirrored"}

var _lines := PackedStringArray(["# Generated from godot/level/level.tscn. Save that scene to change it."])
var _vertices: Dictionary[Vector3i, int] = {}


## Returns and prints what keeps the level from being exported. The file then stays as it is.
func write(level: Node3D) -> PackedStringArray:
	var copy: Node3D = level.duplicate() # a scene in another tab of the editor is not in the tree
	var tree: SceneTree = Engine.get_main_loop()
	tree.root.add_child(copy)
	var problems := _write(copy)
	copy.free()
	for problem: String in problems:
		push_error("The level was not exported. " + problem)
	return problems


func _write(level: Node3D) -> PackedStringArray:
	var problems := PackedStringArray()
	for node: Node in level.find_children("*", "Node3D", true, false):
		var problem := _check(node as Node3D)
		if problem:
			problems.append("%s: %s" % [level.get_path_to(node), problem])
		else:
			_add(node as Node3D)
	if level.scene_file_path != SCENE:
		problems.append("%s: the game plays only %s" % [level.scene_file_path, SCENE])
	if not level.transform.is_equal_approx(Transform3D.IDENTITY):
		problems.append("%s: reset the root's transform, and move its children instead" % level.name)
	if problems.is_empty():
		_add_geometry(level)
		var error := _store(ProjectSettings.globalize_path("res://").path_join(FILE))
		if error:
			problems.append("cannot write %s: %s" % [FILE, error_string(error)])
	return problems


static func _check(node: Node3D) -> String:
	if node is AnimatableBody3D or (node is PhysicsBody3D and node is not StaticBody3D) or node is SoftBody3D:
		return "the server cannot move a %s; use a StaticBody3D or a LevelLift" % node.get_class()
	if (node is StaticBody3D or node is CSGShape3D or node is GridMap) and _is_on_lift(node):
		return "it would not move with the lift; a lift is one box"
	if (node is CollisionShape3D or node is CollisionPolygon3D) and not node.get(&"disabled"):
		return _check_collider(node)
	var lift := node as LevelLift
	var unit := Transform3D(node.global_basis.orthonormalized()) * AABB(Vector3.ZERO, Vector3.ONE)
	if lift and (lift.mesh is not BoxMesh or unit.get_volume() > 1.001):
		return "a lift needs a BoxMesh, and can be rotated only by right angles"
	var csg := node as CSGShape3D
	if csg and csg.is_root_shape() and not csg.use_collision:
		push_warning("Players walk through %s, because its Use Collision is off." % node.name)
	return ""


static func _check_collider(node: Node3D) -> String:
	var collider := node as CollisionShape3D
	if node.get_parent() is Area3D:
		return ""
	if node.get_parent() is not CollisionObject3D or (collider and collider.shape == null):
		return "it needs a shape, and a StaticBody3D as its parent"
	if collider and collider.shape.get_class() not in SHAPES:
		return "a %s has no triangles; use one of %s" % [collider.shape.get_class(), ", ".join(SHAPES)]
	return "a shape cannot be mirrored; mirror its body instead" if node.basis.determinant() < 0 else ""


static func _is_on_lift(node: Node) -> bool:
	return node != null and (node is LevelLift or _is_on_lift(node.get_parent()))


func _add(node: Node3D) -> void:
	var lift := node as LevelLift
	var basis := node.global_basis.orthonormalized()
	if lift:
		var box := node.global_transform * lift.get_aabb()
		_add_line("lift", [box.get_center(), box.size, basis * lift.travel], " %d" % roundi(lift.seconds * 1000))
	for group: StringName in node.get_groups():
		if node is Marker3D and not group.begins_with("_"):
			_add_line("marker", [node.global_position], " %d %s" % [roundi(atan2(basis.z.x, basis.z.z) * 1000), group])
	if node is CSGShape3D:
		node.call(&"_update_shape") # or its mesh would be built only at the end of the frame
	node.add_to_group(GROUPS[basis.determinant() < 0])


## Godot turns every static collider into triangles for navigation, also those of CSG nodes and grid maps. Those of
## mirrored nodes come inside out, and the holes of a height map as NaN.
func _add_solids(level: Node3D, is_mirrored: bool, to: NavigationMeshSourceGeometryData3D) -> void:
	var filter := NavigationMesh.new()
	filter.geometry_parsed_geometry_type = NavigationMesh.PARSED_GEOMETRY_STATIC_COLLIDERS
	filter.geometry_source_geometry_mode = NavigationMesh.SOURCE_GEOMETRY_GROUPS_EXPLICIT
	filter.geometry_source_group_name = GROUPS[is_mirrored]
	var found := NavigationMeshSourceGeometryData3D.new()
	NavigationServer3D.parse_source_geometry_data(filter, found, level)
	var numbers := found.get_vertices()
	var indexes := found.get_indices()
	var faces := PackedVector3Array()
	if is_mirrored:
		indexes.reverse()
	for first: int in range(0, indexes.size(), 3):
		var corners := PackedVector3Array()
		for i: int in indexes.slice(first, first + 3):
			corners.append(Vector3(numbers[3 * i], numbers[3 * i + 1], numbers[3 * i + 2]))
		if (corners[0] + corners[1] + corners[2]).is_finite():
			_add_line("solid", corners)
			faces.append_array([corners[0], corners[2], corners[1]]) # Godot's faces go clockwise
	if faces:
		to.add_faces(faces, Transform3D.IDENTITY)


func _add_geometry(level: Node3D) -> void:
	var mesh := NavigationMesh.new()
	mesh.cell_size = CELL.x
	mesh.cell_height = CELL.y
	mesh.agent_radius = ceilf(Types.Constants.BODY_RADIUS / CELL.x) * CELL.x
	mesh.agent_height = snappedf(Types.Constants.BODY_HEIGHT, CELL.y)
	mesh.agent_max_climb = snappedf(Types.Constants.STEP_HEIGHT, CELL.y)
	mesh.agent_max_slope = rad_to_deg(Types.Constants.MAX_SLOPE)
	mesh.edge_max_length = 4
	var source := NavigationMeshSourceGeometryData3D.new()
	_add_solids(level, false, source)
	_add_solids(level, true, source)
	NavigationServer3D.bake_from_source_geometry_data(mesh, source)
	var points := mesh.get_vertices()
	for index: int in mesh.get_polygon_count():
		var polygon := mesh.get_polygon(index)
		for i: int in range(2, polygon.size()):
			_add_line("walk", [points[polygon[0]], points[polygon[i]], points[polygon[i - 1]]])


func _add_line(line: String, points: PackedVector3Array, rest := "") -> void:
	for point: Vector3 in points:
		var v := Vector3i((point * 1000).round())
		if v not in _vertices:
			_vertices[v] = _vertices.size()
			_lines.append("v %d %d %d" % [v.x, v.y, v.z])
		line += " %d" % _vertices[v]
	_lines.append(line + rest)


## Replaces the file in one step, because overtime dev may read it at any time.
func _store(path: String) -> Error:
	var text := "\n".join(_lines) + "\n"
	if FileAccess.get_file_as_string(path) == text:
		return OK
	var file := FileAccess.open(path + "~", FileAccess.WRITE)
	if file == null or not file.store_string(text):
		return file.get_error() if file else FileAccess.get_open_error()
	file.close()
	return DirAccess.rename_absolute(path + "~", path)
