extends RefCounted
## Turns collision shapes into faces: three corners for each triangle, clockwise as everywhere in Godot.

const CONVEX: PackedStringArray = [
	"BoxShape3D", "SphereShape3D", "CapsuleShape3D", "CylinderShape3D", "ConvexPolygonShape3D",
]
const CONCAVE: PackedStringArray = ["ConcavePolygonShape3D", "HeightMapShape3D"]
const SAG := 0.01 # metres between a circle and its segments

var _known: Dictionary[Array, PackedVector3Array] = {}


## Rounds to millimetres, as the file does. Leaves out triangles without an area, and the holes of a height map.
func faces(shape: Shape3D, at: Transform3D) -> PackedVector3Array:
	var size := at.basis.get_scale().abs()
	var scale := snappedf(size[size.max_axis_index()], 0.001)
	if [shape, scale] not in _known:
		_known[[shape, scale]] = _local_faces(shape, scale)
	var corners := at * _known[[shape, scale]]
	if at.basis.determinant() < 0:
		corners.reverse()
	var kept := PackedVector3Array()
	for i: int in range(0, corners.size(), 3):
		var a := corners[i].snappedf(0.001)
		var b := corners[i + 1].snappedf(0.001)
		var c := corners[i + 2].snappedf(0.001)
		if (a + b + c).is_finite() and (b - a).cross(c - a) != Vector3.ZERO:
			kept.append_array([a, b, c])
	return kept


static func bounds(points: PackedVector3Array) -> AABB:
	var box := AABB(points[0], Vector3.ZERO)
	for point: Vector3 in points:
		box = box.expand(point)
	return box


static func _local_faces(shape: Shape3D, scale: float) -> PackedVector3Array:
	if shape is ConcavePolygonShape3D:
		return (shape as ConcavePolygonShape3D).get_faces()
	if shape is HeightMapShape3D:
		return _terrain(shape as HeightMapShape3D)
	return _round(shape, scale) if &"radius" in shape else _hull(shape)


static func _terrain(map: HeightMapShape3D) -> PackedVector3Array:
	var heights := map.map_data
	var center := Vector3(map.map_width - 1, 0, map.map_depth - 1) / 2
	var corners := PackedVector3Array()
	for z: int in map.map_depth - 1:
		for x: int in map.map_width - 1:
			for corner: int in [0, 1, 2, 1, 3, 2]:
				var at := Vector2i(x + (corner & 1), z + (corner >> 1))
				corners.append(Vector3(at.x, heights[at.y * map.map_width + at.x], at.y) - center)
	return corners


## Turns the outline of a sphere, capsule or cylinder around the Y axis.
static func _round(shape: Shape3D, scale: float) -> PackedVector3Array:
	var radius: float = shape.get(&"radius")
	var top: float = radius if shape is SphereShape3D else shape.get(&"height") / 2
	var quarter := maxi(2, ceili(PI / 4 / acos(1 - SAG / maxf(radius * scale, SAG)))) # segments
	var outline := PackedVector3Array([Vector3(0, top, 0)])
	if shape is CylinderShape3D:
		outline.append(Vector3(radius, top, 0))
	else:
		for i: int in quarter:
			var angle := PI / 2 * (i + 1) / quarter
			outline.append(Vector3(radius * sin(angle), top - radius + radius * cos(angle), 0))
	for i: int in range(outline.size() - 1, -1, -1):
		outline.append(outline[i] * Vector3(1, -1, 1))
	var corners := PackedVector3Array()
	var before := outline
	for segment: int in range(4 * quarter - 1, -1, -1):
		var next := Transform3D(Basis(Vector3.UP, PI / 2 * segment / quarter)) * outline
		for i: int in outline.size() - 1:
			corners.append_array([before[i], before[i + 1], next[i], next[i], before[i + 1], next[i + 1]])
		before = next
	return corners


## Only the navigation server gives scripts the faces of a convex shape, and only for a body in the tree.
static func _hull(shape: Shape3D) -> PackedVector3Array:
	var body := StaticBody3D.new()
	body.shape_owner_add_shape(body.create_shape_owner(body), shape)
	(Engine.get_main_loop() as SceneTree).root.add_child(body)
	var filter := NavigationMesh.new()
	filter.geometry_parsed_geometry_type = NavigationMesh.PARSED_GEOMETRY_STATIC_COLLIDERS
	var found := NavigationMeshSourceGeometryData3D.new()
	NavigationServer3D.parse_source_geometry_data(filter, found, body)
	body.free()
	var numbers := found.get_vertices()
	var corners := PackedVector3Array()
	for i: int in found.get_indices():
		corners.append(Vector3(numbers[3 * i], numbers[3 * i + 1], numbers[3 * i + 2]))
	corners.reverse()
	return corners
