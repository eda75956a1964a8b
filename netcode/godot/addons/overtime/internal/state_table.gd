extends RefCounted
## Keeps the elements of one container, in all its parents, equal to its rows. It visits only the rows that have
## changed. Parents are updated before their children.

const Binding := preload("binding.gd")
const BoundValue := preload("bound_value.gd")
const Branch := preload("branch.gd")
const Collection := preload("collection.gd")
const Column := preload("column.gd")
const Events := preload("state_events.gd")
const History := preload("history.gd")
const Layout := preload("layout.gd")
const Table := preload("state_table.gd")

const ROOT_KEY := 1
const RANK_BITS := 4 # a rank tells apart the rows of different channels that have the same id
const KEY_BITS := 31 # with the rank
const PROVISIONAL_BIT := 26 # in a key; in an id, it is the highest of 32

var binding: Binding
var events: Events
var parts: Array[OvertimeRows] = []
var children: Array[Table] = []
## The player's own element, if this table has those.
var mine: Element
## Until the next update: the predicted elements that new rows continue, by their key.
var confirmed: Dictionary[int, Element] = {}

var _sets: Dictionary[int, RowSet] = {}
var _sets_by_row: Array[Dictionary] = [] # by part, then by the key of a row that exists
var _groups: Dictionary[int, RowGroup] = {} # by the key of the parent
var _touched: Dictionary[RowSet, bool] = {} # during an update
var _unsettled: Array[Branch] = []
var _key_mask: int
var _parent: Column
var _position: Column
var _position_part: int
var _player := 0


func _init(of_binding: Binding, welcome: OvertimeWelcome, history: History, is_latest: bool, queue: Events) -> void:
	binding = of_binding
	events = queue
	var layout := binding.layout
	for kind: OvertimeKind in layout.parts:
		parts.append(OvertimeRows.new(kind.name, null))
		parts[-1]._bind(welcome, history)
		parts[-1]._follow(is_latest)
		_sets_by_row.append({})
	_key_mask = layout.parts[0].key_mask
	_parent = layout.columns.get("$in") if layout.part_of.get("$in") == 0 else null
	_position = layout.columns.get("$end" if binding.packed else "$at")
	_position_part = layout.part_of.get("$end" if binding.packed else "$at", 0)
	for child: Binding in binding.children:
		children.append(Table.new(child, welcome, history, is_latest, events))


## Returns this table and all below it.
func all() -> Array[Table]:
	var tables: Array[Table] = [self]
	for child: Table in children:
		tables.append_array(child.all())
	return tables


func update(player: int) -> void:
	for part: int in parts.size():
		if parts[part]._touched or parts[part]._moved:
			_take(part)
	for row_set: RowSet in _touched:
		_place(row_set)
	_touched.clear()
	if _player != player and binding.type._is_mine:
		_player = player
		mine = null
		for row_set: RowSet in _sets.values():
			_consider(row_set.element)
	for branch: Branch in _unsettled:
		branch.settle()
	_unsettled.clear()
	confirmed.clear()
	for child: Table in children:
		child.update(player)
	if binding.type._owner and not _is_owned(mine): # the children have its variant
		mine = _find_owned()


## Has a new row of the server continue the element of one that prediction has created.
func confirm(kind: OvertimeKind, provisional: int, id: int) -> void:
	for child: Table in children:
		child.confirm(kind, provisional, id)
	var row_set: RowSet = _sets.get(_key_of(provisional))
	if row_set and row_set.element and binding.layout.parts[0].name == kind.name:
		confirmed[_key_of(id)] = row_set.element


## Has a branch show the rows that have a parent.
func attach(branch: Branch, parent_key: int) -> void:
	var group := _group_of(parent_key)
	if group.branch == null: # two channels can use one key; the first element then has the children
		group.branch = branch
		branch.group = group
	branch.is_new = true
	_unsettle(branch)


func detach(branch: Branch) -> void:
	if branch.group:
		branch.group.branch = null
		_prune(branch.group)
		branch.group = null
	for element: Element in branch.elements:
		_release(element)


## Links an element with its rows, and gives it their values.
func fill(element: Element, row_set: RowSet) -> void:
	element.row_set = row_set
	element.order = row_set.order
	element.id = row_set.id
	element.key = row_set.entry
	row_set.element = element
	_load(element, row_set)
	for branch: Branch in element.branches:
		branch.table.attach(branch, row_set.key >> RANK_BITS)
	_consider(element)


## Reports that an element has left the state, with all in it. [param around] is the nearest object around it.
func drop(element: Element, around: OvertimeState) -> void:
	if mine == element:
		mine = null
	for branch: Branch in element.branches:
		for inner: Element in branch.elements:
			branch.table.drop(inner, branch.around)
	for node: Variant in element.nodes:
		if node is OvertimeState and not node.is_removed:
			var object: OvertimeState = node
			object.is_removed = true
			for collection: Collection in object._collections:
				collection.report_all_removed(events)
			events.last.append(object.removed)
			events.releases.append(object._release)
			events.gone.append(object)
	if element.nodes and element.nodes[0] is Collection:
		var collection: Collection = element.nodes[0]
		collection.report_all_removed(events)
		around._collections.erase(collection)


func read(value: BoundValue, row_set: RowSet) -> Variant:
	var row := row_set.rows[value.part]
	return value.read(row) if row else value.type._create()


## Ends the cycles of references within this table.
func dispose() -> void:
	for row_set: RowSet in _sets.values():
		row_set.element = null
		row_set.group = null
	for group: RowGroup in _groups.values():
		group.branch = null
	_unsettled.clear()
	confirmed.clear()
	mine = null


## Cuts the links between an element, with all in it, and its rows.
func _release(element: Element) -> void:
	if element.row_set:
		element.row_set.element = null
		element.row_set = null
		for branch: Branch in element.branches:
			branch.table.detach(branch)


## Returns the key of a row set, with its rank, for that of a row.
func _key_of(row_key: int) -> int:
	return (row_key & _key_mask | (row_key >> 31 & 1) << PROVISIONAL_BIT) << RANK_BITS | row_key >> 32


func _is_owned(element: Element) -> bool:
	var object: OvertimeState = element.value if element else null
	if object == null or _player == 0 or object.get(binding.type._owner) != _player:
		return false
	for variant: StringName in binding.type._own_variants:
		if object.get(variant):
			return true
	return false


func _find_owned() -> Element:
	for row_set: RowSet in _sets.values():
		if _is_owned(row_set.element):
			return row_set.element
	return null


func _consider(element: Element) -> void:
	var type := binding.type
	if type._owner:
		return
	if element and type._is_mine and is_same(_player, element.key if type._is_mine_by_key else element.id):
		mine = element


func _take(part: int) -> void:
	var list := parts[part]
	var rows := list._followed
	var linear := binding.linear[part]
	if binding.plain or binding.packed:
		list._touched.merge(list._moved)
	var known := _sets_by_row[part]
	var loaded := list._touched
	for row_key: int in list._moved if linear else {}:
		var row_set: RowSet = known.get(row_key)
		if row_set and row_set.element and row_key not in loaded:
			binding.load_values(row_set.element.nodes, linear, rows[row_key], 0, events)
	for row_key: int in loaded:
		var row: OvertimeRow = rows.get(row_key)
		var row_set: RowSet = known.get(row_key)
		if row == null:
			if not known.erase(row_key):
				continue
		elif row_set == null:
			row_set = _set_of(_key_of(row_key))
			known[row_key] = row_set
		row_set.rows[part] = row
		_touched[row_set] = true
	list._touched.clear()
	list._moved.clear()


func _set_of(key: int) -> RowSet:
	if key not in _sets:
		_sets[key] = RowSet.new()
		_sets[key].key = key
		_sets[key].rows.resize(parts.size())
	return _sets[key]


func _place(row_set: RowSet) -> void:
	var first := row_set.rows[0]
	if first == null:
		_leave(row_set)
		if not row_set.rows.any(is_instance_valid):
			_sets.erase(row_set.key)
		return
	var parent_key := _key_of(int(first.values[_parent.index])) >> RANK_BITS if _parent else ROOT_KEY
	var ranked := row_set.rows[_position_part]
	var at := int(ranked.values[_position.index]) if _position and ranked else 0
	var order := at << KEY_BITS | row_set.key
	var shape := binding.layout.shape
	var entry: Variant = read(binding.key, row_set) if binding.key else at if shape == Layout.Shape.ARRAY else 0
	var id: Variant = read(binding.id, row_set) if binding.id else row_set.key if shape == Layout.Shape.SLICE else 0
	var group := row_set.group
	if group and group.parent == parent_key and row_set.order == order and row_set.id == id and row_set.entry == entry:
		if row_set.element and not binding.plain:
			_load(row_set.element, row_set)
		elif group.branch:
			group.branch.refresh(row_set)
		return
	_leave(row_set)
	group = _group_of(parent_key)
	group.members[row_set] = true
	row_set.group = group
	row_set.order = order
	row_set.id = id
	row_set.entry = entry
	if group.branch:
		group.branch.came.append(row_set)
		_unsettle(group.branch)


func _leave(row_set: RowSet) -> void:
	var group := row_set.group
	if group == null:
		return
	group.members.erase(row_set)
	row_set.group = null
	if row_set.element:
		group.branch.gone.append(row_set.element)
		_release(row_set.element)
	if group.branch:
		_unsettle(group.branch)
	_prune(group)


func _load(element: Element, row_set: RowSet) -> void:
	for part: int in parts.size() if element.nodes else 0:
		if row_set.rows[part]:
			binding.load_part(element.nodes, part, row_set.rows[part], 0, events)
		else:
			binding.hide_part(element.nodes, part, events)


func _unsettle(branch: Branch) -> void:
	if not branch.is_unsettled:
		branch.is_unsettled = true
		_unsettled.append(branch)


func _group_of(parent_key: int) -> RowGroup:
	if parent_key not in _groups:
		_groups[parent_key] = RowGroup.new()
		_groups[parent_key].parent = parent_key
	return _groups[parent_key]


func _prune(group: RowGroup) -> void:
	if group.branch == null and group.members.is_empty():
		_groups.erase(group.parent)


## The rows with one key, one for each part, and their place in the tree.
class RowSet:
	var key: int
	var rows: Array[OvertimeRow] = [] # by part; null without a row
	var group: RowGroup # null without a row of the first part
	var order: int
	var id: Variant
	var entry: Variant # a map's key or an array's index
	var element: Element


## The row sets that have one parent.
class RowGroup:
	var parent: int
	var members := {}
	var branch: Branch


## An element as the game sees it. It outlives its rows if others have the same id and key.
class Element:
	var value: Variant
	var nodes: Array
	var branches: Array
	var order: int
	var id: Variant
	var key: Variant
	var row_set: RowSet
	var is_kept := false
