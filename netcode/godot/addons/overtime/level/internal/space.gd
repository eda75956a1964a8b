extends RefCounted
## A physics space that has only the exported triangles, as the server will. It ends with the level's parent.

const Contents := preload("contents.gd")

const FIXED := 1 # the collision layer of all but lifts and doors
const MOVING := 2

var _viewport := SubViewport.new()


func _init(level: Node3D, solids: Array[Contents.Solid]) -> void:
	var nodes: Dictionary[Node3D, StaticBody3D] = {}
	var faces: Dictionary[StaticBody3D, PackedVector3Array] = {}
	for solid: Contents.Solid in solids:
		if solid.node not in nodes: # Jolt limits the number of bodies, so tiles share one
			nodes[solid.node] = StaticBody3D.new()
			nodes[solid.node].collision_layer = MOVING if solid.holder else FIXED
			faces[nodes[solid.node]] = PackedVector3Array()
		faces[nodes[solid.node]].append_array(solid.faces)
	for body: StaticBody3D in faces:
		var shape := ConcavePolygonShape3D.new()
		shape.backface_collision = true
		shape.set_faces(faces[body])
		body.shape_owner_add_shape(body.create_shape_owner(body), shape)
		_viewport.add_child(body)
	_viewport.own_world_3d = true
	level.add_sibling(_viewport)


func state() -> PhysicsDirectSpaceState3D:
	return _viewport.find_world_3d().direct_space_state


## As World.Encloses in Go: most rays from the point hit the back of a triangle first.
func encloses(point: Vector3) -> bool:
	var votes := 0
	for way: Vector3 in [Vector3.UP, Vector3.LEFT, Vector3.RIGHT, Vector3.FORWARD, Vector3.BACK]:
		var ray := PhysicsRayQueryParameters3D.create(point, point + way * 1000, FIXED)
		var hit := state().intersect_ray(ray)
		if hit: # if a front lies in the same place, the ray back finds the face that it has come through
			var at: Vector3 = hit.position
			ray.from = at + way * 0.003
			ray.to = point
			ray.hit_back_faces = false
			votes += int(not state().intersect_ray(ray).is_empty())
	return votes >= 3
