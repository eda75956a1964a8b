extends RefCounted
## Compares the exported triangles with the scene in Godot's physics: each must have a surface where a ray hits the
## other. The rays are the same in every export.

const Contents := preload("contents.gd")
const Space := preload("space.gd")

const TOLERANCE := 0.05 # metres; round shapes become polygons, and Jolt rounds off corners
const RAYS_PER_LEVEL := 4000
const RAYS_PER_NODE := 8
const FACES_PER_SHAPE := 6 # at least; in a level with few shapes, they share RAYS_PER_LEVEL

var _contents: Contents
var _scene: PhysicsDirectSpaceState3D
var _exported: PhysicsDirectSpaceState3D
var _random := RandomNumberGenerator.new()
var _ball := PhysicsShapeQueryParameters3D.new()


func _init(contents: Contents, space: Space) -> void:
	_contents = contents
	_scene = contents.level.get_world_3d().direct_space_state
	_exported = space.state()
	_random.seed = 1
	var sphere := SphereShape3D.new()
	sphere.radius = TOLERANCE
	_ball.shape = sphere


func run() -> void:
	var bounds := _contents.solids[0].bounds
	var share := maxi(FACES_PER_SHAPE, ceili(float(RAYS_PER_LEVEL) / _contents.solids.size()))
	for solid: Contents.Solid in _contents.solids:
		bounds = bounds.merge(solid.bounds)
		for first: int in range(0, solid.faces.size(), 3 * ceili(solid.faces.size() / 3.0 / share)):
			_check_face(solid.node, solid.faces[first], solid.faces[first + 1], solid.faces[first + 2])
	# The other rays look for bodies of which the exporter knows nothing, such as those of a terrain plugin.
	for node: Node3D in _contents.level.find_children("*", "Node3D", true, false):
		for _i: int in RAYS_PER_NODE:
			_check_ray(_point_in(AABB(node.global_position, Vector3.ZERO).grow(10)), node.global_position)
	for _i: int in RAYS_PER_LEVEL:
		_check_ray(_point_in(bounds.grow(10)), _point_in(bounds.grow(10)))


func _check_face(node: Node, a: Vector3, b: Vector3, c: Vector3) -> void:
	var center := (a + b + c) / 3
	var normal := Plane(a, b, c).normal
	if not _has_surface(_scene, center, normal):
		_contents.fail(node, "Godot's physics has nothing at %v, unlike the export; is it disabled, or scaled unevenly?"
				% center)
	_check_ray(center + normal, center - normal)


func _check_ray(from: Vector3, to: Vector3) -> void:
	var hit := _scene.intersect_ray(PhysicsRayQueryParameters3D.create(from, to))
	if hit.is_empty():
		return
	var point: Vector3 = hit.position
	var normal: Vector3 = hit.normal
	if not _has_surface(_exported, point, normal):
		var node: Node = hit.collider if hit.collider is Node else _contents.level
		_contents.fail(node, "Godot's physics has a surface at %v that the export lacks; " % point
				+ "use a StaticBody3D with evenly scaled shapes")


## A ray is exact on large triangles, but can pass by an edge, which the ball then finds.
func _has_surface(space: PhysicsDirectSpaceState3D, point: Vector3, normal: Vector3) -> bool:
	if space.intersect_ray(PhysicsRayQueryParameters3D.create(point + normal * TOLERANCE, point - normal * TOLERANCE)):
		return true
	_ball.transform = Transform3D(Basis.IDENTITY, point + normal * TOLERANCE / 10)
	return not space.intersect_shape(_ball, 1).is_empty()


func _point_in(box: AABB) -> Vector3:
	return box.position + box.size * Vector3(_random.randf(), _random.randf(), _random.randf())
