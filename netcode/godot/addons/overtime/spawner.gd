class_name OvertimeSpawner
extends Node
## Keeps one instance of a scene for each element of a list or map of the state, and moves it.
##
## A [Node2D] or [Node3D] follows the element's vector [code]position[/code] or [code]pos[/code], or else its numbers
## [code]x[/code], [code]y[/code] and [code]z[/code], and its [code]rotation[/code]. If the scene's script has a
## variable [code]element[/code], it gets the element before [method Node._ready]. The project needs the game's
## generated types.

## An instance has entered the tree.
signal spawned(node: Node, element: OvertimeState)
## An instance is about to be freed.
signal despawned(node: Node, element: OvertimeState)

const _GameTypes := preload("internal/game_types.gd")

## The match. By default it is the first one among this node's ancestors and their children, which includes autoloads.
@export var game: OvertimeMatch
## The list or map, as the generated types name it: [code]players[/code], or [code]world.trees[/code] in a struct.
@export var list := ""
## The scene for each element.
@export var scene: PackedScene
## Replaces [member scene] for the player's own element, such as with one that has a camera.
@export var own_scene: PackedScene
## Gets the instances as its children, so that they follow its transform. By default the spawner itself does.
@export var container: Node
## Further fields to follow, each with a property of the instance: [code]yaw[/code] and [code]:rotation:y[/code], or
## [code]stats.name[/code] and [code]Label:text[/code]. An empty property turns off the default for that field.
@export var properties: Dictionary[String, String] = {}

var _state: OvertimeStateRoot
var _type: OvertimeStateType # of the elements
var _instances: Dictionary[OvertimeState, _Instance] = {}
var _reported := PackedStringArray()


func _ready() -> void:
	var ancestor := get_parent()
	while game == null and ancestor:
		for node: Node in ancestor.get_children():
			game = node as OvertimeMatch if game == null else game
		ancestor = ancestor.get_parent()
	if game == null or (scene == null and own_scene == null):
		_report("it needs a scene, and an OvertimeMatch in its property game")
		return
	game.welcomed.connect(_bind)
	if game.welcome:
		_bind.call_deferred(game.welcome) # an ancestor cannot get children while it is set up


func _notification(what: int) -> void:
	if what == NOTIFICATION_PREDELETE: # those in a container would stay
		for instance: _Instance in _instances.values():
			if is_instance_valid(instance.node):
				instance.node.queue_free()


## Returns the instance of an element, or null.
func node_of(element: OvertimeState) -> Node:
	var instance: _Instance = _instances.get(element)
	return instance.node if instance and is_instance_valid(instance.node) else null


## Binds the first game that has the list. A player may be transferred to that one later.
func _bind(welcome: OvertimeWelcome) -> void:
	if _state:
		return
	var type := _GameTypes.state_class(welcome.game)
	if type == null:
		_report("the project has no types for the game %s; run overtime client godot" % welcome.game)
		return
	var description: OvertimeStateType = type.call(&"_describe")
	var found := _type_at(description, list)
	if found and found._element and found._element._class:
		_state = type.call(&"of", game)
		_type = found._element
		_follow(_state, list.split("."))
	elif not _GameTypes.has_several():
		_report("the state has no list or map of structs \"%s\"; its fields are %s" % [list, _names(description)])


## A struct on the way to the list may be behind a pointer, and come and go.
func _follow(object: OvertimeState, path: PackedStringArray) -> void:
	if object and path.size() == 1:
		object.on_add(object.get(path[0]), _spawn)
	elif object:
		object._listen(path[0], func(inner: OvertimeState) -> void: _follow(inner, path.slice(1)))


func _spawn(element: OvertimeState) -> void:
	var source := own_scene if own_scene and _state._me and _state.get(_state._me) == element else scene
	if source == null or element.is_removed or element in _instances:
		return
	var instance := _Instance.new()
	instance.node = source.instantiate()
	instance.node.set(&"element", element)
	var wanted := _defaults(instance.node).merged(properties, true)
	for field: String in wanted:
		_link(instance, field, str(wanted[field]), source == scene)
	_instances[element] = instance
	element.changed.connect(_move.bind(element))
	element.removed.connect(_despawn.bind(element))
	_move(element)
	(container if container else self).add_child(instance.node)
	spawned.emit(instance.node, element)


func _despawn(element: OvertimeState) -> void:
	var node := node_of(element)
	_instances.erase(element)
	if node:
		despawned.emit(node, element)
		node.queue_free()


func _move(element: OvertimeState) -> void:
	for link: _Link in _instances[element].links if element in _instances else []:
		var value: Variant = element.get_indexed(link.field)
		if value is Quaternion and link.type == TYPE_VECTOR3:
			var rotation: Quaternion = value
			value = rotation.get_euler()
		if value != null and is_instance_valid(link.target):
			link.target.set_indexed(link.property, type_convert(value, link.type) if link.type else value)


## It goes by the declared types, because a hidden field is null.
func _defaults(node: Node) -> Dictionary:
	var found := {}
	for member: Array in _type._members if node is Node2D or node is Node3D else []:
		var field := str(member[1])
		var member_type: OvertimeStateType = member[2]
		if field in ["position", "pos"] and member_type._components():
			found[field] = ":position"
		elif field in ["x", "y"] or (field == "z" and node is Node3D):
			found[field] = ":position:" + field
		elif field == "rotation" and member_type._builtin == TYPE_QUATERNION and node is Node3D:
			found[field] = ":quaternion"
		elif field == "rotation" and member_type._builtin == TYPE_FLOAT:
			found[field] = ":rotation:y" if node is Node3D else ":rotation"
	for axis: String in "xyz" if ":position" in found.values() else "":
		found.erase(axis)
	return found


## The player's own scene may lack the nodes and properties of the other.
func _link(instance: _Instance, field: String, to: String, is_required: bool) -> void:
	if not to:
		return
	var path := NodePath(to if ":" in to else ":" + to)
	var link := _Link.new()
	link.field = NodePath(field.replace(".", ":"))
	link.property = NodePath(path.get_concatenated_subnames())
	link.target = instance.node.get_node_or_null(path) if path.get_name_count() else instance.node
	if _type_at(_type, field) == null:
		_report("the elements of %s have no field \"%s\", but %s" % [list, field, _names(_type)])
	elif link.target and path.get_subname_count() and path.get_subname(0) in link.target:
		link.type = typeof(link.target.get_indexed(link.property))
		instance.links.append(link)
	elif is_required:
		_report("the scene has no property \"%s\"; write it like :rotation:y or Label:text" % to)


## Returns the type of a field, which may be in a struct or a component of a vector, or null.
static func _type_at(type: OvertimeStateType, path: String) -> OvertimeStateType:
	for member: String in path.split("."):
		var index := _names(type).find(member)
		if index < 0 and (member.length() != 1 or member not in type._components()):
			return null
		type = type._members[index][2] if index >= 0 else OvertimeStateType.new(TYPE_FLOAT)
	return type


static func _names(type: OvertimeStateType) -> Array:
	return type._members.map(func(member: Array) -> String: return str(member[1]))


func _report(problem: String) -> void:
	if problem not in _reported:
		_reported.append(problem)
		push_error("overtime: the spawner %s: %s" % [name, problem])


class _Instance:
	var node: Node
	var links: Array[_Link] = []


class _Link:
	var field: NodePath
	var target: Node
	var property: NodePath
	var type: int # of the property
