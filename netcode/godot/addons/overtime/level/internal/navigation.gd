extends RefCounted
## Bakes the navigation mesh of a level, with its doors open and without its lifts.

const Contents := preload("contents.gd")
const Door := preload("../door.gd")
const Space := preload("space.gd")

# The baker works on a grid. An opening loses up to three of its cells, if the wall runs diagonally.
const FINE_CELL := 0.067 # metres
const COARSE_CELL := 0.25
const CELL_HEIGHT := 0.05
const MAX_FINE_CELLS := 10_000_000 # which bounds the time of an export; a larger level gets larger cells
const MAX_AREA := 1_000_000.0 # square metres; Godot refuses to bake about twice as much
const MAX_HEIGHT := 400.0 # metres; the baker counts the cells of a column in 13 bits
const VOTES := 50 # triangles that decide whether an island is inside a solid

var _contents: Contents
var _space: Space


func _init(contents: Contents, space: Space) -> void:
	_contents = contents
	_space = space


## Sets the contents' walkable faces, or adds a problem.
func bake() -> void:
	var level := _contents.level
	var source := NavigationMeshSourceGeometryData3D.new()
	source.add_faces(_contents.faces_of(null), Transform3D.IDENTITY)
	for door: Door in level.get_doors():
		source.add_faces(_contents.faces_of(door), door._motion(1))
	var limits := level.navigation_bounds.abs()
	var bounds := limits if limits.has_volume() else source.get_bounds()
	if not _fits(bounds):
		return
	var cell := _cell_for(bounds.size.x * bounds.size.z)
	var triangles := _bake(source, cell)
	while triangles.is_empty() and cell < COARSE_CELL: # the baker gives up if outlines have too many corners
		cell = _cell_for(MAX_FINE_CELLS * cell * cell * 1.01) # the next larger one
		triangles = _bake(source, cell)
		if triangles:
			var opening := (2 * ceilf(level.agent_radius / cell - 1e-6) + 3) * cell
			push_warning("overtime: %s: the level is too detailed for a fine navigation mesh, " % level.name
					+ "so bots may not pass openings below %.1f m; simplify its colliders" % opening)
	for island: PackedVector3Array in _islands(triangles):
		if not _is_enclosed(island):
			_contents.walkable.append_array(island)
	if _contents.walkable.is_empty():
		_contents.fail(level, "Godot has baked no navigation mesh; add a floor that faces up, in Navigation Bounds")


## Returns the smallest cell that an area allows. The baker rounds the radius up to whole cells, so it divides that.
func _cell_for(area: float) -> float:
	var radius := _contents.level.agent_radius
	for parts: int in range(ceili(radius / FINE_CELL), 0, -1):
		var cell := radius / parts
		if cell < COARSE_CELL and area <= MAX_FINE_CELLS * cell * cell:
			return cell
	return COARSE_CELL


func _bake(source: NavigationMeshSourceGeometryData3D, cell: float) -> Array[PackedVector3Array]:
	const SLACK := 1e-6 # keeps a whole number of cells from being rounded to the next one
	var level := _contents.level
	var mesh := NavigationMesh.new()
	mesh.cell_size = cell
	mesh.cell_height = CELL_HEIGHT
	mesh.agent_radius = ceilf(level.agent_radius / cell * (1 - SLACK)) * cell * (1 - SLACK)
	mesh.agent_height = snappedf(level.agent_height, CELL_HEIGHT)
	mesh.agent_max_climb = snappedf(level.agent_step, CELL_HEIGHT)
	mesh.agent_max_slope = rad_to_deg(level.agent_slope)
	mesh.edge_max_length = snappedf(4, cell) * (1 + SLACK)
	mesh.region_min_size = roundf(0.5 / cell) # these three count cells
	mesh.region_merge_size = roundf(5 / cell)
	mesh.detail_sample_distance = 1.5 / cell
	mesh.filter_walkable_low_height_spans = true
	mesh.filter_baking_aabb = level.navigation_bounds.abs()
	NavigationServer3D.bake_from_source_geometry_data(mesh, source)
	return _triangles(mesh)


func _fits(bounds: AABB) -> bool:
	if bounds.size.x * bounds.size.z <= MAX_AREA and bounds.size.y <= MAX_HEIGHT:
		return true
	var node: Node = _contents.level
	var farthest := 0.0
	for solid: Contents.Solid in [] if _contents.level.navigation_bounds.abs().has_volume() else _contents.solids:
		var distance := solid.bounds.position.abs().max(solid.bounds.end.abs()).length()
		if distance > farthest:
			farthest = distance
			node = solid.node
	_contents.fail(node, "it makes the level %.0v m large, but navigation covers at most 1 km² and %d m of height; "
			% [bounds.size, MAX_HEIGHT] + "set the root's Navigation Bounds to where bots should go")
	return false


static func _triangles(mesh: NavigationMesh) -> Array[PackedVector3Array]:
	var points := mesh.get_vertices()
	var triangles: Array[PackedVector3Array] = []
	for index: int in mesh.get_polygon_count():
		var polygon := mesh.get_polygon(index)
		for i: int in range(2, polygon.size()):
			triangles.append(PackedVector3Array([points[polygon[0]], points[polygon[i - 1]], points[polygon[i]]]))
	return triangles


## Returns the faces of each group of triangles that share corners.
static func _islands(triangles: Array[PackedVector3Array]) -> Array[PackedVector3Array]:
	var around: Dictionary[Vector3, PackedInt32Array] = {}
	for i: int in triangles.size():
		for corner: Vector3 in triangles[i]:
			around[corner] = around.get(corner, PackedInt32Array()) + PackedInt32Array([i])
	var islands: Array[PackedVector3Array] = []
	var seen: Dictionary[int, bool] = {}
	for first: int in triangles.size():
		var island := PackedVector3Array()
		var open: Array[int] = [first]
		while open:
			var i: int = open.pop_back()
			if i not in seen:
				seen[i] = true
				island.append_array(triangles[i])
				for corner: Vector3 in triangles[i]:
					open.append_array(around[corner])
		if island:
			islands.append(island)
	return islands


## The baker knows only surfaces, so it takes the floor inside a pillar for a room.
func _is_enclosed(island: PackedVector3Array) -> bool:
	var lead := 0
	for i: int in range(0, island.size(), 3 * ceili(island.size() / 3.0 / VOTES)):
		var center := (island[i] + island[i + 1] + island[i + 2]) / 3
		lead += 1 if _space.encloses(center + Vector3.UP * _contents.level.agent_height / 2) else -1
	return lead >= 0
