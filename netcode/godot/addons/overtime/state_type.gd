class_name OvertimeStateType
extends RefCounted
## Describes a value of the state as a build expects it. It is for generated code.

var _builtin: int # a Variant.Type
var _class: GDScript # of a struct
var _id := "" # the member that identifies an element
var _members: Array[Array] = [] # the name on the wire, the property and the type of each
var _key: OvertimeStateType
var _element: OvertimeStateType
var _is_optional := false
var _is_mine := false
var _is_mine_by_key := false
var _mine_rank := 0
var _owner := &"" # the property with the owner, of elements that are not known by their id or key
var _own_variants: Array[StringName] = []


func _init(builtin: int) -> void:
	_builtin = builtin


## An object whose member with the name [param id], if any, identifies it.
static func of_struct(type: GDScript, id: String, members: Array[Array]) -> OvertimeStateType:
	var struct := OvertimeStateType.new(TYPE_OBJECT)
	struct._class = type
	struct._id = id
	struct._members = members
	return struct


## A slice or an array.
static func of_list(element: OvertimeStateType) -> OvertimeStateType:
	var list := OvertimeStateType.new(TYPE_ARRAY)
	list._element = element
	return list


## A map.
static func of_map(key: OvertimeStateType, element: OvertimeStateType) -> OvertimeStateType:
	var map := OvertimeStateType.new(TYPE_DICTIONARY)
	map._key = key
	map._element = element
	return map


## Marks elements among which the player may have their own, by its id or by its key in a map. Those with a higher rank
## are searched first, and only those with the highest are predicted.
func as_mine(by_key: bool, rank: int) -> OvertimeStateType:
	_is_mine = true
	_is_mine_by_key = by_key
	_mine_rank = rank
	return self


## Like [method as_mine], for the element that the player owns, and that has one of some variants.
func as_owned(rank: int, owner: String, variants: Array[String]) -> OvertimeStateType:
	for member: Array in _members:
		if member[0] == owner:
			_owner = member[1]
		elif member[0] in variants:
			_own_variants.append(member[1])
	return as_mine(false, rank)


## Marks a value that may be absent.
func or_null() -> OvertimeStateType:
	_is_optional = true
	return self


func _is_plain() -> bool:
	return _class == null and _element == null


## Names the components of a vector.
func _components() -> String:
	return "xy" if _builtin == TYPE_VECTOR2 else "xyz" if _builtin == TYPE_VECTOR3 else ""


## Returns the value before the server has sent one.
func _zero() -> Variant:
	return null if _is_optional else _create()


func _create() -> Variant:
	if _class:
		return _class.new()
	if _element == null:
		return "" if _builtin == TYPE_STRING else type_convert(null, _builtin)
	var builtin := TYPE_NIL if _element._is_optional and _element._class == null else _element._builtin
	var base := &"RefCounted" if _element._class else &""
	if _key:
		return Dictionary({}, _key._builtin, &"", null, builtin, base, _element._class)
	return Array([], builtin, base, _element._class) if builtin != TYPE_NIL else []
