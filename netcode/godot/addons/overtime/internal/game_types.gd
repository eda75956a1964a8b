extends RefCounted
## What the generated types of this program were made from, and how they are bound to a server's game by name.

const Contract := preload("contract.gd")

const AXES := 12

static var _versions: Dictionary[String, int] = {} # by game
static var _inputs: Dictionary[String, String] = {} # fields, as in "x:f fire:b"
static var _values: Dictionary[String, Dictionary] = {} # types by path
static var _is_complete := false


static func register(game: String, version: int, input: String, values: Dictionary) -> void:
	_versions[game] = version
	_inputs[game] = input
	_values[game] = values


## The version to state in a request: that of the game, else the highest, or 0. The match checks it again.
static func version_for_request(game: String) -> int:
	_load_all()
	return _versions.get(game, _versions.values().max()) if _versions else 0


## The version to state to a match: that of its game, else the lowest of the games in use or of all, or 0.
static func version_for_match(game: String, used: Array) -> int:
	_load_all()
	var known := ([game] if game in _versions else used).filter(has)
	var versions := known.map(func(name: String) -> int: return _versions[name]) if known else _versions.values()
	return versions.min() if versions else 0


## Whether the server runs an earlier version of its game than this program's types were made from.
static func is_newer(welcome: OvertimeWelcome) -> bool:
	return _versions.get(welcome.game, 0) > welcome.game_version and welcome.game_version > 0


## Whether the server runs a later one.
static func is_older(welcome: OvertimeWelcome) -> bool:
	return _versions.get(welcome.game, welcome.game_version) < welcome.game_version


## Returns why the types of the welcome's game do not fit within the roots, such as "messages", or an empty string.
static func check_values(welcome: OvertimeWelcome, roots: Array[String], is_earlier_replay := false) -> String:
	if welcome.game not in _values or welcome._description.get("types") is not Dictionary:
		return ""
	var served: Dictionary = welcome._description.types
	var built := _values[welcome.game]
	return Contract.misfit(Contract.without_added(built, served) if is_earlier_replay else built, served, roots)


## Returns the input that this program has for a game. A program's only types also serve its variants with other names.
static func input_for(game: String) -> String:
	return _inputs.values()[0] if _inputs.size() == 1 else _inputs.get(game, "")


static func has(game: String) -> bool:
	return game in _inputs


static func has_several() -> bool:
	return _inputs.size() > 1


## Returns the index of the kind that a generated row type stands for, or -1.
static func find_kind(welcome: OvertimeWelcome, name: String, fields: PackedStringArray) -> int:
	var exact := welcome.find_kind(name)
	if fields.is_empty() or not OvertimeKind._is_of_structs(name):
		return exact
	# Arrays may have other lengths, and the further parts of an element may have other numbers.
	var numbers := RegEx.create_from_string("(?<=\\[)\\d+(?=\\])")
	var table := numbers.sub(name.get_slice("~", 0), "#", true)
	var fits := func(kind: OvertimeKind) -> bool:
		return (numbers.sub(kind.name.get_slice("~", 0), "#", true) == table and ("~" in name or "~" not in kind.name)
				and check_fields(kind, fields) == "")
	var found := exact if exact >= 0 and fits.call(welcome.kinds[exact]) else welcome.kinds.find_custom(fits)
	return found if found >= 0 else exact


## Returns why a generated row type would misread a kind, or an empty string.
static func check_fields(kind: OvertimeKind, fields: PackedStringArray) -> String:
	for field: String in fields:
		if field in kind.fields or kind._stand_in(field):
			continue
		var is_optional := field in ["$none", "$at"] or field.begins_with("$input") or field.begins_with("$high ")
		if not (is_optional and OvertimeKind._is_of_structs(kind.name)):
			return "%s has no field %s" % [kind.name, field]
	var width := _count_values(kind.fields)
	if "$end" in fields and width != _count_values(fields) and not kind.name.ends_with("[%d]" % width):
		return "the rows of %s have another width" % kind.name
	return ""


## Returns the generated class of a game's state, or null. A program's only types also serve its variants.
static func state_class(game: String) -> GDScript:
	for types: GDScript in _scripts():
		var constants := types.get_script_constant_map()
		if constants.get("GAME_NAME") == game or not has_several():
			return constants.get("State")
	return null


## Has the project's generated types register themselves, also those that no scene has needed yet.
static func _load_all() -> void:
	if _is_complete:
		return
	_is_complete = true
	_scripts()


static func _scripts() -> Array[GDScript]:
	var all: Array[GDScript] = []
	for global: Dictionary in ProjectSettings.get_global_class_list():
		if global.base == &"OvertimeTypes":
			all.append(load(str(global.path)))
	return all


static func _count_values(fields: PackedStringArray) -> int:
	return Array(fields).filter(func(field: String) -> bool: return not field.begins_with("$")).size()


## Moves axes and buttons from where a build has them to where the server expects them.
class InputBinding:
	## Why the input cannot be bound; empty if it can.
	var misfit := ""

	var _axes := PackedInt32Array() # the server's indexes by the build's
	var _buttons := PackedInt32Array()

	func _init(built: String, served: String) -> void:
		var axes := PackedStringArray()
		var buttons := PackedStringArray()
		for field: String in served.split(" ", false):
			(buttons if field.ends_with(":b") else axes).append(field)
		for field: String in built.split(" ", false):
			var index := (buttons if field.ends_with(":b") else axes.slice(0, AXES)).find(field)
			(_buttons if field.ends_with(":b") else _axes).append(index)
			if index < 0:
				misfit = "the input has no field " + field

	func apply(controls: OvertimeControls) -> OvertimeControls:
		var mapped := OvertimeControls.new()
		for i: int in _axes.size():
			if _axes[i] < 4:
				mapped.axes[_axes[i]] = controls.get_axis(i)
			else:
				mapped.extra.resize(OvertimeControls.EXTRA_AXES)
				mapped.extra[_axes[i] - 4] = controls.get_axis(i)
		for i: int in _buttons.size():
			mapped.buttons |= (controls.buttons >> i & 1) << _buttons[i]
		return mapped
