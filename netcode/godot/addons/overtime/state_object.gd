class_name OvertimeState
extends RefCounted
## A struct of the state; [code]overtime types --lang gdscript[/code] generates the subclasses.
##
## It is the same object for as long as its element exists, and so are its arrays and dictionaries. Only the server
## changes them: do not set, sort or append anything, except in a step function.
## [br]
## A callable may leave out the last of its arguments. It is dropped when its object is freed, so pass a method of a
## node. A lambda that uses no member of its node belongs to the script, and outlives the node.

## Something in it has changed, at any depth. It follows the other events of the same update.
signal changed
## It has left the state, alone or with an element around it. It keeps its last values.
signal removed

const _Collection := preload("internal/collection.gd")
const _Describe := preload("internal/describe.gd")
const _Events := preload("internal/state_events.gd")
const _Type := preload("state_type.gd")

## Whether [signal removed] has been emitted or is about to be.
var is_removed := false

var _parent: OvertimeState
var _stamp := 0 # the last update in which it or something in it has changed
var _listeners: Dictionary # arrays of callables by property; an array is replaced, never changed
var _collections: Dictionary # its keys are those of the arrays and dictionaries in this object, however nested


## Calls [code]f(element, key)[/code] for each element that enters an array or a dictionary of this object, and at once
## for those that it has. In an array, the key is the index.
func on_add(collection: Variant, f: Callable) -> void:
	var found := _collection(collection)
	if found:
		found.added = _Events.with(found.added, f)
		found.replay(f)


## Calls [code]f(element, key)[/code] for each element that leaves an array or a dictionary of this object. In one
## update, removals come first, from the last index down.
func on_remove(collection: Variant, f: Callable) -> void:
	var found := _collection(collection)
	if found:
		found.removed = _Events.with(found.removed, f)


## Calls [code]f(value, old, key)[/code] when an index or a key has another plain value.
func on_change(collection: Variant, f: Callable) -> void:
	var found := _collection(collection)
	if found:
		found.replaced = _Events.with(found.replaced, f)


## Stops all calls of a callable that was passed to a method of this object.
func off(f: Callable) -> void:
	for property: StringName in _listeners:
		var callables: Array = _listeners[property]
		_listeners[property] = _Events.without(callables, f)
	for collection: _Collection in _collections:
		collection.off(f)


## Returns a deep copy of the values, as dictionaries and arrays.
func to_dictionary() -> Dictionary:
	var fields := _fields()
	for name: String in fields:
		fields[name] = _plain(fields[name])
	return fields


func _to_string() -> String:
	return str(to_dictionary())


func _fields() -> Dictionary:
	return _Describe.fields(self, ["is_removed"])


static func _plain(value: Variant) -> Variant:
	if value is OvertimeState:
		var object: OvertimeState = value
		return object.to_dictionary()
	if value is Array:
		var list: Array = value
		return list.map(_plain)
	if value is Dictionary:
		var map := {}
		for key: Variant in value:
			map[key] = _plain(value[key])
		return map
	return value


func _listen(property: StringName, f: Callable) -> void:
	var callables: Array = _listeners.get(property, [])
	_listeners[property] = _Events.with(callables, f)
	_Events.invoke(f, [get(property), get(property)])


func _put(property: StringName, value: Variant, events: _Events) -> void:
	var old: Variant = get(property)
	if is_same(old, value):
		return
	set(property, value)
	if events == null:
		return
	if _stamp != events.stamp:
		_touch(events)
	if property in _listeners:
		var callables: Array = _listeners[property]
		events.add(callables, [value, old])


## Notes a change in this object, and so in all around it.
func _touch(events: _Events) -> void:
	var object := self
	var stamp := events.stamp
	while object and object._stamp != stamp:
		object._stamp = stamp
		if object.changed.has_connections():
			events.last.append(object.changed)
		object = object._parent


## Returns what follows an array or a dictionary of this object.
func _collection(value: Variant) -> _Collection:
	for known: _Collection in _collections:
		if is_same(known.value, value):
			return known
	if (value is Array or value is Dictionary) and _fields().values().any(func(field: Variant) -> bool:
			return is_same(field, value)):
		return _adopt(value)
	if not is_removed:
		push_error("overtime: pass an array or a dictionary of this object, as in state.on_add(state.players, f)")
	return null


## Like [method _collection], for a value that is known to be in this object.
func _member(value: Variant) -> _Collection:
	for known: _Collection in _collections:
		if is_same(known.value, value):
			return known
	return _adopt(value)


func _adopt(value: Variant) -> _Collection:
	var collection := _Collection.new(value)
	collection.touch = _touch
	_collections[collection] = true
	return collection


## Ends all references that could keep the object alive after it has left the state.
func _release() -> void:
	_parent = null
	_listeners.clear()
	_collections.clear()
	for event: Signal in [changed, removed]:
		for connection: Dictionary in event.get_connections():
			var receiver: Callable = connection.callable
			event.disconnect(receiver)
