extends RefCounted
## The rows of one kind in all scenes of the history: their newest versions, and an undo log with the version before
## each change. Whatever is derived from rows follows [method changes].
##
## A row's key is its id, also across keyframes and when it moves to another channel. A row that does not exist is an
## empty array.

const Channel := preload("channel.gd")
const Overrides := preload("overrides.gd")
const Texts := preload("texts.gd")

## Added to the key of a row for each lower channel that has the same kind and id.
const DUPLICATE := 1 << 32
const KEPT_SCENES := 32

var kind: OvertimeKind
## The indexes of the kind's text fields.
var text_fields := PackedInt32Array()
## The newest rows by key.
var rows: Dictionary[int, PackedInt32Array] = {}
## Their texts by key and field, if the kind has any. The inner dictionaries never change.
var texts: Dictionary[int, Dictionary] = {}
var overrides := Overrides.new()

var _table: Texts
var _row_log: Dictionary[int, Dictionary] = {} # by scene, then by key
var _text_log: Dictionary[int, Dictionary] = {}
var _scene := 0 # of the last change
var _undo := {} # its entry in _row_log
var _numbers := PackedInt32Array() # the indexes of the other fields


func _init(of_kind: OvertimeKind, table: Texts) -> void:
	kind = of_kind
	_table = table
	for f: int in kind.fields.size():
		(text_fields if kind.flags[f] & OvertimeKind.TEXT else _numbers).append(f)


## Returns the keys of the rows that the kept scenes from first to last have added, changed or removed, with each row as
## it was before. A row with a displacement counts as changed. Do not modify the result.
func changes(first: int, last: int) -> Dictionary:
	return _merged(_row_log, first, last)


## Like [method changes], for the texts of those rows whose texts have changed.
func text_changes(first: int, last: int) -> Dictionary:
	return _merged(_text_log, first, last)


## Stores or removes a row in a scene, which must be the newest.
func put(key: int, row: PackedInt32Array, scene: int) -> void:
	var old: PackedInt32Array = rows.get(key, Channel.ABSENT)
	if old == row and not _has_displacement(row):
		return
	if scene != _scene:
		_begin(scene)
	_undo.get_or_add(key, old)
	if row:
		rows[key] = row
	else:
		rows.erase(key)
	if text_fields:
		_replace_texts(key, old, row)


## Looks up the texts of all rows again.
func resolve_texts(scene: int) -> void:
	for key: int in texts:
		var resolved := _resolved(rows[key])
		if resolved != texts[key]:
			if scene != _scene:
				_begin(scene)
			_undo.get_or_add(key, rows[key])
			_set_texts(key, resolved)


## Returns a new object of a type for the newest version of a row, or else for its override.
func create(key: int, type: GDScript) -> OvertimeRow:
	var row: OvertimeRow = type.new()
	row.id = key % DUPLICATE
	row.kind = kind
	if key not in rows:
		fill_override(row, key)
		return row
	row.values.resize(kind.fields.size())
	fill(row, rows[key])
	if text_fields:
		row.texts = texts[key]
	return row


## Sets the numbers of an object.
func fill(row: OvertimeRow, source: PackedInt32Array) -> void:
	var values := row.values
	for f: int in _numbers:
		var value := source[Channel.VALUES + f]
		if value < 0 and not kind.flags[f] & OvertimeKind.SIGNED and kind.bits[f] == 32:
			value &= Channel.U32
		values[f] = value


## Sets an object to an override, with the server's texts.
func fill_override(row: OvertimeRow, key: int) -> void:
	row.values = overrides.values[key].duplicate()
	for f: int in text_fields:
		row.values[f] = 0
	if key in texts:
		row.texts = texts[key]


## Whether the newest version of a row differs from another. Texts count by content: their ids differ between nodes.
func differs(key: int, old: PackedInt32Array, old_texts: Variant) -> bool:
	var row := rows[key]
	for f: int in _numbers:
		if row[Channel.VALUES + f] != old[Channel.VALUES + f]:
			return true
	return old_texts != null and old_texts != texts[key]


static func _merged(by_scene: Dictionary[int, Dictionary], first: int, last: int) -> Dictionary:
	if first == last:
		return by_scene.get(first, {})
	var all := {}
	for scene: int in range(first, last + 1):
		if scene in by_scene:
			all.merge(by_scene[scene])
	return all


func _has_displacement(row: PackedInt32Array) -> bool:
	return row.slice(Channel.VALUES + kind.fields.size()).count(0) < kind.linear.size() and not row.is_empty()


func _begin(scene: int) -> void:
	for old: int in range(_scene - KEPT_SCENES + 1, mini(_scene, scene - KEPT_SCENES) + 1):
		_row_log.erase(old)
		_text_log.erase(old)
	_scene = scene
	_undo = {}
	_row_log[scene] = _undo


func _replace_texts(key: int, old: PackedInt32Array, row: PackedInt32Array) -> void:
	var same := true
	for f: int in text_fields:
		var at := Channel.VALUES + f
		if old and row and old[at] == row[at]:
			continue
		same = false
		if old:
			_table.count(old[at], -1)
		if row:
			_table.count(row[at], 1)
	if not same:
		_set_texts(key, _resolved(row) if row else {})


func _set_texts(key: int, resolved: Dictionary) -> void:
	var undo: Dictionary = _text_log.get_or_add(_scene, {})
	undo.get_or_add(key, texts.get(key))
	if resolved:
		texts[key] = resolved
	else:
		texts.erase(key)


func _resolved(row: PackedInt32Array) -> Dictionary:
	var resolved: Dictionary[int, String] = {}
	for f: int in text_fields:
		resolved[f] = _table.find(row[Channel.VALUES + f])
	return resolved
