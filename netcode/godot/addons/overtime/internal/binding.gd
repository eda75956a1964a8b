extends RefCounted
## Binds the type that a build has for the elements of a container to the server's layout, by name. The nodes of an
## element are numbered: it is 0, and the structs and short arrays that share its rows follow. A node is an
## OvertimeState or a Collection.

const Binding := preload("binding.gd")
const BoundValue := preload("bound_value.gd")
const Collection := preload("collection.gd")
const Column := preload("column.gd")
const Events := preload("state_events.gd")
const Layout := preload("layout.gd")

var layout: Layout
var type: OvertimeStateType
## By part: the BoundValues of the element's nodes, and those of them that are interpolated.
var values: Array[Array] = []
var linear: Array[Array] = []
## The containers in the element, and where each belongs.
var children: Array[Binding] = []
var child_cells: Array[BoundValue] = []
## The element itself, if it is a plain value.
var plain: BoundValue
## The values in each row of a list of plain values; empty for other containers.
var packed: Array[BoundValue] = []
var key: BoundValue
var id: BoundValue

var _misfits: Array[String]
var _is_partial: bool
var _inner: Array[BoundValue] = [] # the places of the nodes from 1 on
var _optionals: Dictionary[int, int] = {} # by node: the part with which a struct exists
var _added: Array[BoundValue] = [] # members that a replay lacks


## It appends to [param misfits] what the layout lacks or has with another type. A partial binding leaves that out.
func _init(to_layout: Layout, of_type: OvertimeStateType, key_type: OvertimeStateType, misfits: Array[String],
		is_partial := false) -> void:
	layout = to_layout
	type = of_type
	_misfits = misfits
	_is_partial = is_partial
	for kind: OvertimeKind in layout.parts:
		values.append([])
		linear.append([])
	if key_type:
		key = _find("$key", BoundValue.new(key_type, 0))
	if "$end" in layout.columns:
		while packed.is_empty() or str(packed.size()) in layout.columns:
			packed.append(_find(str(packed.size()), BoundValue.new(type, 0)))
	elif type._is_plain():
		plain = _find("", BoundValue.new(type, 0))
	else:
		_bind_node("", BoundValue.new(type, -1), null)


## Returns the nodes of an element. [param around] is the nearest object around it, if it is part of a tree.
func open(element: Variant, around: OvertimeState, is_live: bool) -> Array:
	var nodes := [element]
	if type._class == null:
		nodes[0] = around._adopt(element)
	elif is_live:
		var object: OvertimeState = element
		object._parent = around
	for cell: BoundValue in _inner:
		var parent: OvertimeState = nodes[cell.node]
		var node: Variant = parent.get(cell.property)
		if cell.type._class == null:
			var collection := parent._member(node)
			collection.is_fixed = true
			nodes.append(collection)
			continue
		var object: OvertimeState = node if node else cell.type._create()
		object._parent = parent if is_live else null
		nodes.append(object)
	return nodes


## Sets the values of a part from a row, in which the part starts at a field.
func load_part(nodes: Array, part: int, row: OvertimeRow, offset: int, events: Events) -> void:
	load_values(nodes, values[part], row, offset, events)
	for cell: BoundValue in _added: # the root may have their values from a later part of the replay
		var object: OvertimeState = nodes[cell.node]
		if cell.type._is_plain() or cell.type._is_optional:
			object._put(cell.property, cell.type._zero(), events)
		elif object.get(cell.property):
			object._member(object.get(cell.property)).truncate(0, events)
	for node: int in _optionals:
		if _optionals[node] == part:
			var parent: OvertimeState = nodes[_inner[node - 1].node]
			parent._put(_inner[node - 1].property, nodes[node], events)


## This runs for every moving value in every frame, and calls are slow. So it sets a property directly once the object
## is known to have changed, unless a callable listens.
func load_values(nodes: Array, list: Array, row: OvertimeRow, offset: int, events: Events) -> void:
	var numbers := row.values
	var object: OvertimeState = null
	var node := -1
	var is_direct := false
	for v: BoundValue in list:
		var divisor := v.divisor
		var property := v.property
		var value: Variant = numbers[offset + v.field] / divisor if divisor else v.read(row, offset)
		if not property:
			var collection: Collection = nodes[v.node]
			collection.put(v.index, value, events)
			continue
		if v.node != node:
			node = v.node
			object = nodes[node]
			is_direct = events == null
		if is_direct:
			object.set(property, value)
		elif not is_same(object.get(property), value):
			is_direct = object._listeners.is_empty()
			if is_direct:
				object.set(property, value)
				object._touch(events)
			else:
				object._put(property, value, events)


## Clears the values of a part that the player does not receive.
func hide_part(nodes: Array, part: int, events: Events) -> void:
	for v: BoundValue in values[part]:
		if not v.property:
			var collection: Collection = nodes[v.node]
			collection.truncate(0, events)
		elif v.type._is_optional:
			var object: OvertimeState = nodes[v.node]
			object._put(v.property, null, events)
	for node: int in _optionals:
		if _optionals[node] == part:
			var parent: OvertimeState = nodes[_inner[node - 1].node]
			parent._put(_inner[node - 1].property, null, events)


static func _join(path: String, name: String) -> String:
	return path + "." + name if path else name


## Names the columns of a plain value.
static func _paths(path: String, of_type: OvertimeStateType) -> PackedStringArray:
	var paths := PackedStringArray()
	for component: String in of_type._components():
		paths.append(_join(path, component))
	return paths if paths else PackedStringArray([path])


## [param scope] is an array that collects the parts of the optional struct around the member; it is null without one.
func _bind_member(path: String, cell: BoundValue, scope: Variant) -> void:
	var child: Layout = layout.children.get(path)
	if child and child.is_single():
		var may_lack: bool = child.shape == Layout.Shape.POINTER or (0 in child.restricted and scope == null)
		if may_lack and not cell.type._is_optional:
			_misfit(path, "has become optional")
		_add_child(cell, Binding.new(child, cell.type, null, _misfits))
	elif not cell.type._is_plain():
		_bind_node(path, cell, scope)
	elif not _is_partial or _paths(path, cell.type)[0] in layout.columns:
		_add_value(path, cell, null if cell.type._is_optional else scope)
		if scope == null and not cell.type._is_optional and cell.part in layout.restricted:
			_misfit(path, "has become hidden")


func _bind_node(path: String, cell: BoundValue, outer_scope: Variant) -> void:
	var node_type := cell.type
	var is_optional := node_type._is_optional and cell.node >= 0
	var child: Layout = layout.children.get(path)
	if child:
		var wanted := TYPE_DICTIONARY if child.shape == Layout.Shape.MAP else TYPE_ARRAY
		if child.is_single() or is_optional or node_type._builtin != wanted:
			_misfit(path, "has another type")
		else:
			_add_child(cell, Binding.new(child, node_type._element, node_type._key, _misfits))
		return
	if node_type._key or (node_type._element and _join(path, "0") not in layout.columns):
		_misfit(path, "is missing")
		return
	if cell.node >= 0:
		_inner.append(cell)
	var node := _inner.size() if cell.node >= 0 else 0
	var parts := []
	var scope: Variant = parts if is_optional else outer_scope
	var lacking := _lacking(path, node_type)
	for member: Array in node_type._members:
		var name: String = member[0]
		var property: StringName = member[1]
		var member_type: OvertimeStateType = member[2]
		if name in lacking and (member_type._class == null or member_type._is_optional):
			_added.append(BoundValue.new(member_type, node, property))
		elif name != "$me":
			_bind_member(_join(path, name), BoundValue.new(member_type, node, property), scope)
	var i := 0
	while node_type._element and _join(path, str(i)) in layout.columns:
		_add_value(_join(path, str(i)), BoundValue.new(node_type._element, node, &"", i), scope)
		i += 1
	if is_optional:
		_optionals[node] = parts[0] if parts else 0


## Returns the members of a struct that a replay lacks, unless it has other ones: those may have been renamed.
func _lacking(path: String, struct: OvertimeStateType) -> Array:
	if not layout.is_earlier or path in layout.columns:
		return []
	var recorded := layout.members(_join(path, ""))
	var built := struct._members.map(func(member: Array) -> String: return member[0])
	if recorded.any(func(name: String) -> bool: return name not in built):
		return []
	return built.filter(func(name: String) -> bool: return name not in recorded and name != "$me")


func _add_child(cell: BoundValue, child: Binding) -> void:
	child_cells.append(cell)
	children.append(child)


func _add_value(path: String, cell: BoundValue, scope: Variant) -> void:
	if _find(path, cell).column == null:
		return
	values[cell.part].append(cell)
	if cell.column.index in layout.parts[cell.part].linear:
		linear[cell.part].append(cell)
	if path == type._id:
		id = cell
	if scope != null:
		var parts: Array = scope
		parts.append(cell.part)


func _find(path: String, cell: BoundValue) -> BoundValue:
	var paths := _paths(path, cell.type)
	var builtin: int = TYPE_FLOAT if cell.type._builtin == TYPE_INT or paths.size() > 1 else cell.type._builtin
	var columns: Array[Column] = []
	for name: String in paths:
		if name not in layout.columns:
			_misfit(name, "is missing")
			return cell
		if layout.columns[name].builtin != builtin or layout.part_of[name] != layout.part_of[paths[0]]:
			_misfit(path, "has another type")
			return cell
		columns.append(layout.columns[name])
	cell.bind(layout.part_of[paths[0]], columns)
	return cell


func _misfit(path: String, problem: String) -> void:
	_misfits.append("%s %s %s" % [path + " in" if path else "an element of", layout.name, problem])
