extends RefCounted
## What the generated types of this program were made from, and how they are bound to a server's game by name.

const AXES := 4

static var _versions: Dictionary[String, int] = {} # by game
static var _inputs: Dictionary[String, String] = {} # fields, as in "x:f fire:b"


static func register(game: String, version: int, input: String) -> void:
	_versions[game] = version
	_inputs[game] = input


## The version that clients state by default: the lowest of this program's types, or 0.
static func default_version() -> int:
	return _versions.values().min() if _versions else 0


## The text of the status of a client whose types do not fit the server.
static func misfit_text(welcome: OvertimeWelcome, reason: String) -> String:
	if _versions.get(welcome.game, 0) > welcome.game_version and welcome.game_version > 0:
		return "the server has an older version of the game: try again later (%s)" % reason
	return "this version of the game does not fit the server: update the game (%s)" % reason


## Returns the input that this program has for a game. A program's only types also serve its variants with other names.
static func input_for(game: String) -> String:
	return _inputs.values()[0] if _inputs.size() == 1 else _inputs.get(game, "")


static func has(game: String) -> bool:
	return game in _inputs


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
			mapped.axes[_axes[i]] = controls.axes[i]
		for i: int in _buttons.size():
			mapped.buttons |= (controls.buttons >> i & 1) << _buttons[i]
		return mapped
