extends RefCounted
## Changes an array or a dictionary of the state, and reports that to the game's callables.

const Events := preload("state_events.gd")
const ListDiff := preload("list_diff.gd")

## What the game sees.
var value: Variant
## The same, if it is an array.
var list: Array
## Whether it is a Go array, whose values are identified by their indexes too.
var is_fixed := false
## Takes the events, and notes a change in the object around it. It does not keep that object alive.
var touch: Callable
## The game's callables. Each array is replaced, never changed.
var added := []
var removed := []
var replaced := []

var _former: Dictionary # by index: the values that this update has overwritten or dropped
var _former_size := -1 # -1 if this update has not edited the list, or nobody listens


func _init(of_value: Variant) -> void:
	value = of_value
	if value is Array:
		list = value


func off(f: Callable) -> void:
	added = Events.without(added, f)
	removed = Events.without(removed, f)
	replaced = Events.without(replaced, f)


func replay(f: Callable) -> void:
	for key: Variant in list.size() if value is Array else value:
		if value[key] != null:
			Events.invoke(f, [value[key], key])


## Sets a plain value of a list.
func put(index: int, item: Variant, events: Events) -> void:
	if index < list.size() and is_same(list[index], item):
		return
	_edit(index, events)
	if index >= list.size():
		list.resize(index + 1)
	list[index] = item


## Drops the plain values from an index on.
func truncate(size: int, events: Events) -> void:
	if size < list.size():
		for i: int in range(size, list.size()):
			_edit(i, events)
		list.resize(size)


## Reports another plain value at a key. Such values have no identity.
func report_replaced(key: Variant, item: Variant, old: Variant, events: Events) -> void:
	events.add(removed, [old, key])
	events.add(added, [item, key])
	events.add(replaced, [item, old, key])


## Reports each element as removed, because the collection leaves the state. It keeps them.
func report_all_removed(events: Events) -> void:
	if removed.is_empty():
		return
	for key: Variant in range(list.size() - 1, -1, -1) if value is Array else value:
		if value[key] != null:
			events.add(removed, [value[key], key])


func _edit(index: int, events: Events) -> void:
	if events == null:
		return
	touch.call(events)
	if not (added or removed or replaced):
		return
	if _former_size < 0:
		_former_size = list.size()
		events.finishers.append(_report_edits.bind(events))
	if index < mini(_former_size, list.size()) and index not in _former:
		_former[index] = list[index]


func _report_edits(events: Events) -> void:
	var edited := _former.keys().filter(func(i: int) -> bool:
		return i < list.size() and not is_same(_former[i], list[i]))
	edited.sort()
	var diff := ListDiff.new()
	if is_fixed or not (added or removed):
		diff.removed = PackedInt32Array(edited + range(list.size(), _former_size))
		diff.added = PackedInt32Array(edited + range(_former_size, list.size()))
	else:
		diff.compare(range(_former_size).map(_before), list)
	diff.removed.reverse()
	for i: int in diff.removed:
		events.add(removed, [_before(i), i])
	for i: int in diff.added:
		events.add(added, [list[i], i])
	for i: int in edited:
		events.add(replaced, [list[i], _former[i], i])
	_former.clear()
	_former_size = -1


func _before(index: int) -> Variant:
	return _former[index] if index in _former else list[index]
