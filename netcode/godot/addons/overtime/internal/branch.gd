extends RefCounted
## A container in one element: it turns the changes of a group of rows into those of an array, a dictionary or a
## property.

const BoundValue := preload("bound_value.gd")
const Branch := preload("branch.gd")
const Collection := preload("collection.gd")
const Layout := preload("layout.gd")
const Table := preload("state_table.gd")

var table: Table
## The nearest object around the elements; null for the root.
var around: OvertimeState
## Sorted by their order.
var elements: Array[Table.Element] = []
var gone: Array[Table.Element] = []
var came: Array[Table.RowSet] = []
var group: Table.RowGroup
var is_unsettled := false
## All rows of the group count as new.
var is_new := false

var _shape: Layout.Shape
var _orders := PackedInt64Array() # parallel to elements
var _collection: Collection # null for a pointer or a struct
var _property: StringName
var _permanent: OvertimeState # a struct that always exists


## [param outer] is the nearest object around the element that has the nodes.
func _init(of_table: Table, nodes: Array, cell: BoundValue, outer: OvertimeState) -> void:
	table = of_table
	around = outer if cell.node < 0 else nodes[cell.node]
	_shape = table.binding.layout.shape
	_property = cell.property
	if not table.binding.layout.is_single():
		_collection = nodes[0] if cell.node < 0 else around._member(around.get(_property))
		_collection.is_fixed = _shape == Layout.Shape.ARRAY
	elif not cell.type._is_optional:
		_permanent = nodes[0] if cell.node < 0 else around.get(_property)


## Takes the plain values of rows that have changed in their place.
func refresh(row_set: Table.RowSet) -> void:
	if table.binding.plain and row_set.element:
		_replace(row_set.element, row_set)
	elif table.binding.packed and not is_new and _end(row_set) <= _collection.list.size():
		_unpack(row_set)


## Removes all elements, because another layout takes over.
func clear() -> void:
	table.detach(self)
	is_new = true
	settle()
	if _shape == Layout.Shape.ARRAY and not table.binding.packed:
		_collection.list.clear()


## Applies the rows that have come and gone. An element whose identity is among both is kept.
func settle() -> void:
	if table.binding.packed:
		_settle_packed()
	else:
		if is_new:
			gone = elements.duplicate()
			came.assign(group.members.keys() if group else [])
		_settle_elements()
	gone.clear()
	came.clear()
	is_new = false
	is_unsettled = false


## Sorting numbers is much quicker than sorting with a callable.
static func _by_order(items: Array) -> Array:
	var sorted := {}
	for item: Variant in items:
		sorted[item.order] = item
	sorted.sort()
	return sorted.values()


static func _end(row_set: Table.RowSet) -> int:
	return row_set.order >> Table.KEY_BITS


func _start(row_set: Table.RowSet) -> int:
	var last := maxi(0, _end(row_set) - 1)
	return last - last % table.binding.packed.size()


func _settle_packed() -> void:
	var length := 0
	var known := 0 if is_new else _collection.list.size()
	for row_set: Table.RowSet in _by_order(group.members.keys()) if group else []:
		if _start(row_set) != length: # the list ends at a gap: a slow connection has left out a row
			continue
		length = _end(row_set)
		if length > known or row_set in came:
			_unpack(row_set)
	_collection.truncate(length, table.events)


func _unpack(row_set: Table.RowSet) -> void:
	var start := _start(row_set)
	for i: int in range(start, _end(row_set)):
		_collection.put(i, table.read(table.binding.packed[i - start], row_set), table.events)


func _settle_elements() -> void:
	var arrivals := _by_order(came)
	if _shape == Layout.Shape.ARRAY:
		var length := table.binding.layout.length
		while _collection.list.size() < length:
			_collection.list.append(table.binding.type._zero())
		arrivals = arrivals.filter(func(row_set: Table.RowSet) -> bool: return row_set.entry < length)
	elif _collection == null:
		arrivals = arrivals.slice(0, 1)
	if gone.is_empty() and arrivals.is_empty():
		return
	if _collection:
		around._touch(table.events)
	if gone:
		_find_kept(arrivals)
		var leaving := _by_order(gone)
		leaving.reverse()
		for element: Table.Element in leaving:
			_remove(element)
	for row_set: Table.RowSet in arrivals:
		_insert(row_set)
	if _collection == null and _permanent == null:
		around._put(_property, elements[0].value if elements else null, table.events)


func _find_kept(arrivals: Array) -> void:
	var candidates: Dictionary[Array, Table.Element] = {}
	for element: Table.Element in gone:
		candidates[[] if _permanent else [element.id, element.key]] = element
	for row_set: Table.RowSet in arrivals:
		var identity := [] if _permanent else [row_set.id, row_set.entry]
		if identity and row_set.key in table.confirmed and identity not in candidates:
			identity[0] = table.confirmed[row_set.key].id
		if identity in candidates:
			row_set.element = candidates[identity]
			row_set.element.is_kept = true
			candidates.erase(identity)


func _remove(element: Table.Element) -> void:
	var at := _orders.bsearch(element.order)
	_orders.remove_at(at)
	elements.remove_at(at)
	if _shape == Layout.Shape.SLICE:
		_collection.list.remove_at(at)
	if element.is_kept:
		return
	if _permanent:
		for branch: Branch in element.branches:
			branch.clear()
		return
	if _shape == Layout.Shape.ARRAY:
		_collection.list[element.key] = table.binding.type._zero()
	elif _shape == Layout.Shape.MAP:
		var map: Dictionary = _collection.value
		map.erase(element.key)
	table.drop(element, around)
	if _collection:
		table.events.add(_collection.removed, [element.value, _key_of(element, at)])


func _insert(row_set: Table.RowSet) -> void:
	var element := row_set.element if row_set.element else _create(row_set)
	table.fill(element, row_set)
	var at := _orders.bsearch(element.order)
	_orders.insert(at, element.order)
	elements.insert(at, element)
	if _shape == Layout.Shape.SLICE:
		_collection.list.insert(at, element.value)
	if element.is_kept:
		element.is_kept = false
		if table.binding.plain:
			_replace(element, row_set)
	elif _collection:
		if _shape != Layout.Shape.SLICE:
			_collection.value[element.key] = element.value
		if _collection.added:
			table.events.add(_collection.added, [element.value, _key_of(element, at)])


func _create(row_set: Table.RowSet) -> Table.Element:
	var binding := table.binding
	var element := Table.Element.new()
	if binding.plain:
		element.value = table.read(binding.plain, row_set)
		return element
	element.value = _permanent if _permanent else binding.type._create()
	element.nodes = binding.open(element.value, around, true)
	for i: int in table.children.size():
		element.branches.append(Branch.new(table.children[i], element.nodes, binding.child_cells[i], around))
	return element


func _replace(element: Table.Element, row_set: Table.RowSet) -> void:
	var old: Variant = element.value
	element.value = table.read(table.binding.plain, row_set)
	if is_same(old, element.value):
		return
	if _collection == null:
		around._put(_property, element.value, table.events)
		return
	var key: Variant = _key_of(element, _orders.bsearch(element.order))
	_collection.value[key] = element.value
	_collection.report_replaced(key, element.value, old, table.events)
	around._touch(table.events)


func _key_of(element: Table.Element, at: int) -> Variant:
	return at if _shape == Layout.Shape.SLICE else element.key
