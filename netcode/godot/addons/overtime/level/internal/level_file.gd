extends RefCounted
## The text that the Go package level reads. The documentation of that package describes the format.

const Contents := preload("contents.gd")
const Door := preload("../door.gd")

const SOURCE := "# To change this file, save the scene "
const FORMAT_1 := "# Generated from godot/level/level.tscn."

## Of all kinds, once it is encoded.
var triangles := 0

var _lines := PackedStringArray(["overtime-level 2"])
var _vertices: Dictionary[Vector3i, int] = {}


## Returns the scene from which a file was exported, or "".
static func scene_of(path: String) -> String:
	var text := FileAccess.get_file_as_string(path) if FileAccess.file_exists(path) else ""
	if SOURCE in text: # not always in the second line, as after a merge conflict
		return text.get_slice(SOURCE, 1).get_slice("\n", 0).get_slice("\r", 0).strip_edges()
	return "res://level/level.tscn" if FORMAT_1 in text else ""


## Returns the CRC-32. Godot has no function for it, but gzip's trailer begins with it.
static func checksum(bytes: PackedByteArray) -> int:
	var packed := bytes.compress(FileAccess.COMPRESSION_GZIP)
	return packed.decode_u32(packed.size() - 8)


func encode(contents: Contents) -> PackedByteArray:
	_lines.append(SOURCE + contents.level.scene_file_path)
	for marker: Node3D in contents.markers:
		var back := marker.global_basis.z
		for group: String in Contents.groups_of(marker):
			_add("marker", [marker.global_position], " %d %s" % [roundi(atan2(back.x, back.z) * 1000), group])
	for area: Node3D in contents.areas:
		_add_area(area, contents)
	for mover: Node3D in contents.movers:
		_add_mover(mover, contents)
	_add_faces("solid", contents.faces_of(null))
	_add_faces("walk", contents.walkable)
	return ("\n".join(_lines) + "\nend\n").to_utf8_buffer()


func _add_area(area: Node3D, contents: Contents) -> void:
	var shapes: Array[Contents.Solid] = contents.volumes.filter(
			func(shape: Contents.Solid) -> bool: return shape.holder == area)
	for group: String in Contents.groups_of(area):
		for shape: Contents.Solid in shapes:
			_add_faces("face", shape.faces)
			_lines.append("shape")
		_add("area", [shapes[0].bounds.get_center()], " %s:%s" % [contents.path_of(area), group])


func _add_mover(mover: Node3D, contents: Contents) -> void:
	var door := mover as Door
	var start := mover.global_position.snappedf(0.001)
	var travel: Vector3 = mover.global_basis.orthonormalized() * mover.get(&"travel")
	var seconds: float = mover.get(&"seconds")
	_add_faces("face", Transform3D(Basis.IDENTITY, -start) * contents.faces_of(mover))
	_add("door" if door else "lift", [start, travel, door._axis() * door.turn if door else Vector3.ZERO],
			" %d %s" % [roundi(seconds * 1000), contents.path_of(mover)])


func _add_faces(word: String, faces: PackedVector3Array) -> void:
	for i: int in range(0, faces.size(), 3):
		triangles += 1
		_add(word, [faces[i], faces[i + 2], faces[i + 1]]) # counter-clockwise


func _add(line: String, points: PackedVector3Array, rest := "") -> void:
	for point: Vector3 in points:
		var v := Vector3i((point * 1000).round())
		if v not in _vertices:
			_vertices[v] = _vertices.size()
			_lines.append("v %d %d %d" % [v.x, v.y, v.z])
		line += " %d" % _vertices[v]
	_lines.append((line + rest).strip_edges())
