extends RefCounted
## What a running level has for the server, and the nodes that cannot be exported.

const Door := preload("../door.gd")
const Level := preload("../level.gd")
const Lift := preload("../lift.gd")
const Shapes := preload("shapes.gd")

const MAX_DISTANCE := 100_000.0 # metres; Godot's coordinates have lost the millimetres long before

var level: Level
var solids: Array[Solid] = []
var volumes: Array[Solid] = [] # the shapes of areas
var movers: Array[Node3D] = []
var areas: Array[Node3D] = []
var markers: Array[Node3D] = []
var walkable := PackedVector3Array() # the faces of the navigation mesh
var problems := PackedStringArray()
var warnings := PackedStringArray()

var _shapes := Shapes.new()
var _places: Dictionary[NodePath, Transform3D] = {}
var _failed: Dictionary[Node, bool] = {}


func _init(root: Level) -> void:
	level = root
	if not level.transform.is_equal_approx(Transform3D.IDENTITY):
		fail(level, "reset the root's transform, and move its children instead")
	_visit(level, null)
	if problems.is_empty() and faces_of(null).is_empty():
		fail(level, "the level has no collider; add a StaticBody3D, or turn on Use Collision")


## Records the first problem of each node.
func fail(node: Node, problem: String) -> void:
	if node not in _failed:
		_failed[node] = true
		problems.append("%s: %s" % [path_of(node), problem])


func path_of(node: Node) -> String:
	return str(level.name) if node == level else str(level.get_path_to(node))


## Returns the faces of a lift or a door, or with null those that never move.
func faces_of(mover: Node3D) -> PackedVector3Array:
	var faces := PackedVector3Array()
	for solid: Solid in solids:
		if solid.holder == mover:
			faces.append_array(solid.faces)
	return faces


## Returns the node whose solids have the largest sum by a measure.
func largest(measure: Callable) -> Node:
	var sums: Dictionary[Node, float] = {}
	for solid: Solid in solids:
		sums[solid.node] = sums.get(solid.node, 0.0) + measure.call(solid)
	return sums.find_key(sums.values().max())


## Call it some frames after the level was read.
func check_at_rest() -> void:
	for path: NodePath in _places:
		var node := level.get_node_or_null(path) as Node3D
		if node == null or not node.global_transform.is_equal_approx(_places[path]):
			problems.append("%s: a script or an animation moves it; let the game logic move a lift or a door" % path)


## Compares the solids with their faces in another run of the scene.
func check_same(other: Array[PackedVector3Array]) -> void:
	for i: int in maxi(solids.size(), other.size()):
		if i >= mini(solids.size(), other.size()) or solids[i].faces != other[i]:
			fail(solids[i].node if i < solids.size() else level,
					"it differs each time the scene runs; give random numbers a fixed seed")
			return


## Sorted, and without those of Godot itself.
static func groups_of(node: Node) -> PackedStringArray:
	var groups := PackedStringArray()
	for group: String in node.get_groups():
		if not group.begins_with("_"):
			groups.append(group.strip_edges())
	groups.sort()
	return groups


func _visit(node: Node, mover: Node3D) -> void:
	var before := Vector2i(solids.size(), problems.size())
	if node is Lift or node is Door:
		_check_mover(node, mover)
		mover = node
		movers.append(mover)
	elif node.get_script() and "LevelLift" == _class_of(node):
		fail(node, "let the script LevelLift extend OvertimeLift")
	if node is InstancePlaceholder:
		fail(node, "it is not loaded; turn off Load as Placeholder")
	elif node is Node3D:
		_read(node as Node3D, mover)
	for child: Node in node.get_children(true):
		_visit(child, mover)
	if node == mover and before == Vector2i(solids.size(), problems.size()):
		fail(node, "a lift or a door needs a collider, such as a CSGBox3D with Use Collision below it")


static func _class_of(node: Node) -> String:
	var script: Script = node.get_script()
	return script.get_global_name()


func _check_mover(node: Node, outer: Node3D) -> void:
	if outer:
		fail(node, "a lift or a door cannot be a part of another one")
	elif node.get(&"seconds") < 0.001:
		fail(node, "its seconds must be above 0")
	elif node is Door and not node.get(&"travel") and not node.get(&"turn"):
		fail(node, "it would never open; set its travel or its turn")


func _read(node: Node3D, mover: Node3D) -> void:
	if node is Area3D or node is Marker3D:
		_read_place(node, mover)
	elif node is CollisionShape3D or node is CollisionPolygon3D:
		var is_empty: bool = not (node.get(&"shape") or node.get(&"polygon"))
		if not node.get(&"disabled") and (is_empty or node.get_parent() is not CollisionObject3D):
			fail(node, "it needs a shape, and a StaticBody3D or an Area3D as its parent")
	elif node.get(&"collision_layer") == 0:
		pass
	elif node is StaticBody3D and (mover or node is not AnimatableBody3D):
		_read_shapes(node as StaticBody3D, mover, solids)
	elif node is PhysicsBody3D or node is SoftBody3D:
		fail(node, "the server cannot move this %s; use a StaticBody3D, a lift or a door" % node.get_class())
	elif node is GridMap:
		_read_grid(node as GridMap, mover)
	elif node is CSGShape3D and (node as CSGShape3D).is_root_shape():
		if node.get(&"use_collision"):
			_add(node, (node as CSGShape3D).bake_collision_shape(), node.global_transform, mover, solids)
		else:
			_warn(node, "players walk through it, because its Use Collision is off")


func _read_place(node: Node3D, mover: Node3D) -> void:
	if groups_of(node).is_empty():
		_warn(node, "it is in no group, so the server does not get it")
	elif mover:
		fail(node, "a marker or an area cannot move with a lift or a door; put it beside that node")
	elif node is Marker3D:
		markers.append(node)
		_places[level.get_path_to(node)] = node.global_transform
	else:
		areas.append(node)
		if _read_shapes(node as Area3D, node, volumes) == 0:
			fail(node, "an area needs a shape")


## Returns how many there are.
func _read_shapes(body: CollisionObject3D, holder: Node3D, to: Array[Solid]) -> int:
	var count := 0
	for id: int in body.get_shape_owners():
		var node := body.shape_owner_get_owner(id) as Node3D
		var at := body.global_transform * body.shape_owner_get_transform(id)
		for i: int in 0 if body.is_shape_owner_disabled(id) else body.shape_owner_get_shape_count(id):
			_add(node if node else body, body.shape_owner_get_shape(id, i), at, holder, to)
			count += 1
	return count


func _read_grid(grid: GridMap, mover: Node3D) -> void:
	var items := grid.mesh_library.get_item_list() if grid.mesh_library else PackedInt32Array()
	var cells := grid.get_used_cells()
	var shapeless: Dictionary[String, bool] = {}
	var before := solids.size()
	cells.sort()
	for cell: Vector3i in cells:
		var item := grid.get_cell_item(cell)
		var shapes := grid.mesh_library.get_item_shapes(item) if item in items else []
		var at := Transform3D(grid.get_cell_item_basis(cell) * grid.cell_scale, grid.map_to_local(cell))
		if shapes.is_empty():
			shapeless["%d (%s)" % [item, grid.mesh_library.get_item_name(item) if item in items else "missing"]] = true
		for i: int in range(0, shapes.size(), 2):
			var shape: Shape3D = shapes[i]
			var local: Transform3D = shapes[i + 1]
			_add(grid, shape, grid.global_transform * at * local, mover, solids)
	if shapeless and solids.size() == before:
		fail(grid, "none of its tiles has a collision shape; if it is decoration, clear its collision layers")
	elif shapeless:
		_warn(grid, "players walk through these tiles, which have no shape: %s" % [shapeless.keys()])


func _add(node: Node3D, shape: Shape3D, at: Transform3D, holder: Node3D, to: Array[Solid]) -> void:
	var allowed := Shapes.CONVEX if holder is Area3D else Shapes.CONVEX + Shapes.CONCAVE
	if shape and shape.get_class() not in allowed:
		fail(node, "a %s cannot be exported here; use one of %s" % [shape.get_class(), ", ".join(allowed)])
		return
	var solid := Solid.new()
	solid.faces = _shapes.faces(shape, at) if shape else PackedVector3Array()
	if solid.faces.is_empty():
		fail(node, "its collider has no triangles")
		return
	solid.node = node
	solid.holder = holder
	solid.bounds = Shapes.bounds(solid.faces)
	if maxf(solid.bounds.position.length(), solid.bounds.end.length()) > MAX_DISTANCE:
		fail(node, "it reaches more than %d m from the origin" % MAX_DISTANCE)
	to.append(solid)
	_places[level.get_path_to(node)] = node.global_transform


func _warn(node: Node, text: String) -> void:
	warnings.append("%s: %s" % [path_of(node), text])


## One shape, in the level's coordinates.
class Solid:
	var node: Node3D
	var holder: Node3D # its lift, door or area, or null
	var faces: PackedVector3Array
	var bounds: AABB
