extends SceneTree
## Builds small levels, and tests the addon's exporter on them. It leaves the level "yard" in the project, and beside
## its file what Godot's physics says about it, which shooter_levels_test.go compares with package level.

const Export := preload("res://addons/overtime/level/internal/export.gd")

const SCENE := "res://level/yard.tscn"
const SERVER_BODY := """extends Node3D
var body: RID
var shape := BoxShape3D.new()
func _ready() -> void:
	body = PhysicsServer3D.body_create()
	PhysicsServer3D.body_set_mode(body, PhysicsServer3D.BODY_MODE_STATIC)
	PhysicsServer3D.body_add_shape(body, shape.get_rid(), global_transform)
	PhysicsServer3D.body_attach_object_instance_id(body, get_instance_id())
	PhysicsServer3D.body_set_space(body, get_world_3d().space)
func _exit_tree() -> void:
	PhysicsServer3D.free_rid(body)
"""

var _file := ProjectSettings.globalize_path("res://").path_join("../level/yard.txt")
var _level: OvertimeLevel


func _initialize() -> void:
	await process_frame
	_begin()
	await _expect("")
	await _test_failures()
	_build_doorways()
	await _expect("")
	DirAccess.copy_absolute(_file, _file.get_base_dir().path_join("doorways.level"))
	_build_yard()
	await _expect("")
	await _write_probes()
	_level.free()
	print("all levels were tried")
	quit()


func _test_failures() -> void:
	_body(WorldBoundaryShape3D.new())
	await _expect("It/Shape: a WorldBoundaryShape3D")
	_body(null)
	await _expect("It/Shape: it needs a shape")
	_body(_box(1, 1, 1), {}, RigidBody3D.new())
	await _expect("It: the server cannot move")
	_body(_box(1, 1, 1), {position = Vector3(0, 3, 0), process_mode = Node.PROCESS_MODE_DISABLED})
	await _expect("It/Shape: Godot's physics has nothing")
	_add(Node3D.new(), {position = Vector3(3, 2, 1), script = _script(SERVER_BODY)})
	await _expect("It: Godot's physics has a surface")
	_body(_box(1, 1, 1), {script = _script("extends Node3D\nfunc _process(_d: float) -> void: position.x += 0.01")})
	await _expect("It/Shape: a script or an animation")
	_body(_box(1, 1, 1), {script = _script("extends Node3D\nfunc _ready() -> void: position.x = randf() * 900")})
	await _expect("It/Shape: it differs each time")
	FileAccess.open(_file, FileAccess.WRITE).store_string("overtime-level 2\n# from another editor\n")
	await _expect("yard.txt is not the export")
	FileAccess.open(_file, FileAccess.WRITE).close()
	await _expect("")
	_grid([])
	await _expect("It: none of its tiles")
	_add(OvertimeLift.new())
	await _expect("It: a lift or a door needs a collider")
	_add(CSGBox3D.new(), {use_collision = true}, _add(OvertimeDoor.new()))
	await _expect("It: it would never open")
	_body(BoxMesh.new().create_trimesh_shape(), {}, Area3D.new()).add_to_group(&"site", true)
	await _expect("It/Shape: a ConcavePolygonShape3D")
	_level.get_node("Floor").free()
	await _expect("Yard: the level has no collider")
	_level.navigation_bounds = AABB(Vector3(90, 0, 0), Vector3.ONE * 9)
	await _expect("Yard: Godot has baked no navigation mesh")
	_level.position.x = 1
	await _expect("Yard: reset")
	_body(_box(2000, 1, 2000))
	await _expect("It/Shape: it makes the level")
	_body(_box(2000, 1, 2000))
	_level.navigation_bounds = AABB().grow(20)
	await _expect("")


## Builds closed cells at many angles and offsets, each with a doorway of 1 m and a marker inside.
func _build_doorways() -> void:
	for i: int in 16:
		var at := Vector3(i % 4 * 7.013 - 10.5, 0, (i >> 2) * 7.021 - 10.5)
		var cell := _add(CSGBox3D.new(), {use_collision = true, size = Vector3(3.6, 6, 3.6), position = at})
		cell.rotation.y = maxi(0, i - 3) * PI / 16
		var cut := CSGShape3D.OPERATION_SUBTRACTION
		_add(CSGBox3D.new(), {operation = cut, size = Vector3(3, 5, 3)}, cell)
		_add(CSGBox3D.new(), {operation = cut, size = Vector3(1, 5, 1), position = Vector3(0.4, 0, 1.7)}, cell)
		_add(Marker3D.new(), {position = at}).add_to_group(&"cell", true)


func _build_yard() -> void:
	var hill := HeightMapShape3D.new()
	hill.map_width = 3
	hill.map_depth = 3
	hill.map_data = [0, 1, 0, 0.5, 0, 1, 1, 0.2, NAN]
	var wedge := PrismMesh.new()
	var x := -14
	for shape: Shape3D in [SphereShape3D.new(), CapsuleShape3D.new(), CylinderShape3D.new(), hill,
			wedge.create_convex_shape(), wedge.create_trimesh_shape()]:
		x += 4
		_body(shape, {position = Vector3(x, 1, -12), rotation = Vector3(0.2, x, 0), scale = Vector3.ONE * 2})
	_body(_box(2, 2, 3), {position = Vector3(12, 1, 0), scale = Vector3(-1, 1, 1)})
	_body(_box(9, 9, 9), {collision_layer = 0})
	_add(CSGBox3D.new(), {position = Vector3(0, 2, -5), size = Vector3.ONE * 4, use_collision = true})
	_body(_box(8, 3, 8), {position = Vector3(0, 1, -5), rotation = Vector3(0, 0.5, 0)}, Area3D.new()) \
			.add_to_group(&"bomb site", true)
	_grid([wedge.create_convex_shape(), Transform3D(Basis.IDENTITY, Vector3(0.2, 0, 0.1))])
	var leaf := {position = Vector3(1.5, 1.5, 0), size = Vector3(3, 3, 0.3), use_collision = true}
	for door: Dictionary in [
		{position = Vector3(-8, 0, 12), turn = PI / 2},
		{position = Vector3(0, 0, 12), turn = 2.0, scale = Vector3(-1, 1, 1), rotation = Vector3(0.4, 0, 0)},
		{position = Vector3(6, 0, 12), travel = Vector3(3, 0, 0), rotation = Vector3(0, 0.3, 0)},
	]:
		_add(CSGBox3D.new(), leaf, _add(OvertimeDoor.new(), door))
	_add(CSGBox3D.new(), leaf, _add(OvertimeLift.new(), {position = Vector3(7, 0, -5)}))
	_add(Marker3D.new(), {position = Vector3(-7, 0, 10)}).add_to_group(&"red_spawn", true)
	_add(Marker3D.new(), {position = Vector3(7, 0, 10)}).add_to_group(&"blue_spawn", true)


func _write_probes() -> void:
	var scene: PackedScene = ResourceLoader.load(SCENE, "", ResourceLoader.CACHE_MODE_IGNORE)
	var level: OvertimeLevel = scene.instantiate()
	root.add_child(level)
	for door: OvertimeDoor in level.get_doors():
		door.set_open(0.7)
	await Export._settle(level)
	var space := level.get_world_3d().direct_space_state
	var probes: Array[Dictionary] = []
	seed(1)
	for _i: int in 10_000:
		var point := PhysicsPointQueryParameters3D.new()
		point.position = Vector3(randf_range(-14, 14), -0.1, randf_range(-14, 14))
		point.collide_with_areas = true
		point.collide_with_bodies = false
		var ray := PhysicsRayQueryParameters3D.create(point.position + Vector3(3, 9, 4), point.position)
		var hit: Vector3 = space.intersect_ray(ray).get("position", ray.to)
		probes.append({to = _vec(ray.to), hit = _vec(hit), inside = not space.intersect_point(point).is_empty()})
	FileAccess.open(_file.get_basename() + ".json", FileAccess.WRITE).store_string(
			JSON.stringify({checksum = OvertimeLevel.checksum_of(SCENE), probes = probes}))
	level.free()


## Exports the level, which must fail with only this problem, or succeed. Then it begins the next level.
func _expect(problem: String) -> void:
	var scene := PackedScene.new()
	scene.pack(_level)
	ResourceSaver.save(scene, SCENE)
	_level.free()
	var before := FileAccess.get_file_as_string(_file)
	var job := Export.new()
	await job.run(SCENE, root)
	var is_right := job.is_done and OvertimeLevel.checksum_of(SCENE) >= 0
	if problem:
		is_right = (not job.is_done and job.problems.size() == 1 and job.problems[0].begins_with(problem)
				and FileAccess.get_file_as_string(_file) == before and OvertimeLevel.checksum_of(SCENE) == -1)
	if not is_right:
		push_error("got %s, want \"%s\"" % [job.problems, problem])
	_begin()


func _begin() -> void:
	_level = OvertimeLevel.new()
	_level.name = "Yard"
	_body(_box(30, 1, 30), {name = "Floor", position = Vector3(0, -0.5, 0)})


func _add(node: Node3D, properties := {}, parent: Node = _level) -> Node3D:
	node.name = "It"
	for property: StringName in properties:
		node.set(property, properties[property])
	parent.add_child(node, true)
	node.owner = _level
	return node


func _body(shape: Shape3D, properties := {}, body: Node3D = StaticBody3D.new()) -> Node3D:
	_add(CollisionShape3D.new(), {name = "Shape", shape = shape}, _add(body, properties))
	return body


func _grid(shapes: Array) -> void:
	var tiles := MeshLibrary.new()
	tiles.create_item(0)
	tiles.set_item_shapes(0, shapes)
	var grid: GridMap = _add(GridMap.new(), {mesh_library = tiles, cell_scale = 1.5, position = Vector3(-12, 0, -6)})
	for i: int in 6:
		grid.set_cell_item(Vector3i(0, 0, i), 0, 3 * i)


static func _box(x: float, y: float, z: float) -> BoxShape3D:
	var box := BoxShape3D.new()
	box.size = Vector3(x, y, z)
	return box


static func _script(source: String) -> GDScript:
	var path := "res://script_%d.gd" % source.hash()
	FileAccess.open(path, FileAccess.WRITE).store_string(source)
	return load(path)


static func _vec(v: Vector3) -> Dictionary:
	return {x = v.x, y = v.y, z = v.z}
