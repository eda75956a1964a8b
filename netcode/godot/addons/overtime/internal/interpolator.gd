extends RefCounted
## The rows of one kind that are on screen. When the screen reaches another scene, it loads the rows that differ. In
## between, it writes only the fields that move.

const Channel := preload("channel.gd")
const History := preload("history.gd")
const RowStore := preload("row_store.gd")
const SortedRows := preload("sorted_rows.gd")
const Timeline := preload("timeline.gd")

var shown := SortedRows.new()
## The keys of rows that the next [method show] loads, because they have become known or were overwritten.
var invalid: Dictionary[int, bool] = {}
## The fields that are interpolated.
var blended := PackedInt32Array()
## For a tree, all rows of a scene are shown, known or not, in objects that the interpolator creates.
var is_followed := false
## These two then collect the keys of the rows that were loaded, and of those that have moved.
var loaded := {}
var moved := {}

var _history: History
var _store: RowStore
var _known: Dictionary[int, OvertimeRow]
var _scene := 0 # that the rows were loaded from
var _newest := 0
var _past := {} # by key: the rows of _scene that differ in _newest
var _past_texts := {}
var _has_past := false # these two are up to date; rows with an override do not need them
var _is_blending := false # the motions lead to the next scene; otherwise they extrapolate
var _is_planned := false
var _moving := {} # the keys of the rows with a motion, if they are followed

# By motion.
var _rows: Array[PackedFloat64Array] = [] # the values of row objects, which are shared by reference
var _fields := PackedInt32Array()
var _starts := PackedFloat64Array()
var _steps := PackedFloat64Array()


## Only rows in [param known] are shown. The caller keeps that dictionary up to date.
func _init(history: History, store: RowStore, known: Dictionary[int, OvertimeRow]) -> void:
	_history = history
	_store = store
	_known = known


## Interpolates some fields in addition to the linear ones.
func smooth(names: PackedStringArray) -> void:
	_is_planned = false
	blended.clear()
	for f: int in _store.kind.fields.size():
		var flags := _store.kind.flags[f]
		if flags & OvertimeKind.LINEAR or (_store.kind.fields[f] in names and not flags & OvertimeKind.TEXT):
			blended.append(f)


func show(timeline: Timeline) -> void:
	var scene := timeline.from.number
	var overrides := _store.overrides
	var is_unchanged := _store._scene < _scene and _scene <= scene
	if is_unchanged and not (_rows or invalid or overrides.values or overrides.changed):
		_scene = scene # the kind is at rest
		_newest = 0
		_is_planned = false
		return
	if overrides.changed:
		invalid.merge(overrides.changed)
		_is_planned = _is_planned and not overrides.has_new_ids
	if scene != _scene or _is_blending != (timeline.to != null) or not _is_planned or invalid:
		_reload(timeline)
	if _rows:
		_move(timeline.fraction() if _is_blending else timeline.progress())
	if overrides.moved:
		_move_overridden()


func _reload(timeline: Timeline) -> void:
	var scene := timeline.from.number
	var outdated := {}
	if scene != _scene or _history.newest.number != _newest:
		_newest = _history.newest.number
		_has_past = false
	if scene != _scene:
		if _history.reaches(_scene):
			outdated = _store.changes(mini(scene, _scene) + 1, maxi(scene, _scene))
		else:
			_find_past(scene)
			outdated = _all()
	if scene != _scene or _is_blending != (timeline.to != null) or not _is_planned:
		_stop()
	_scene = scene
	_is_blending = timeline.to != null
	if outdated:
		_load(outdated, true)
	if invalid:
		_load(invalid, false)
		invalid.clear()
	if not _is_planned:
		_stop()
		_plan(timeline.frames())


func _find_past(scene: int) -> void:
	_has_past = true
	_past = _store.changes(scene + 1, _newest)
	if _store.text_fields:
		_past_texts = _store.text_changes(scene + 1, _newest)


## Returns a dictionary with the keys of all rows that may be on screen.
func _all() -> Dictionary:
	if not is_followed:
		return _known
	return {}.merged(shown.rows).merged(_store.rows).merged(_past).merged(_store.overrides.values)


func _create(key: int) -> OvertimeRow:
	var row := OvertimeRow.new()
	row.kind = _store.kind
	row.values.resize(row.kind.fields.size())
	row._key = key
	return row


func _load(keys: Dictionary, keeps_overridden: bool) -> void:
	var newest := _store.rows
	var has_texts := not _store.text_fields.is_empty()
	var overridden := _store.overrides.values
	var on_screen := shown.rows
	for key: int in keys:
		if key in overridden:
			if not is_followed or has_texts or key not in on_screen or overridden[key].is_empty():
				_load_override(key)
			elif not keeps_overridden:
				on_screen[key].values = overridden[key]
				loaded[key] = true
			continue
		if is_followed:
			loaded[key] = true
		if not _has_past:
			_find_past(_scene)
		var source: PackedInt32Array = _past[key] if key in _past else newest.get(key, Channel.ABSENT)
		if source.is_empty() or not (is_followed or key in _known):
			shown.erase(key)
			continue
		var row := _known[key] if not is_followed else shown.rows[key] if key in shown.rows else _create(key)
		_store.fill(row, source)
		if has_texts:
			row.texts = _past_texts[key] if key in _past_texts else _store.texts[key]
		if key not in shown.rows:
			shown.put(key, row)
			_is_planned = false


func _load_override(key: int) -> void:
	if is_followed:
		loaded[key] = true
	if _store.overrides.values[key].is_empty() or not (is_followed or key in _known):
		shown.erase(key)
		return
	if key not in shown.rows:
		shown.put(key, _create(key) if is_followed else _known[key])
	_store.fill_override(shown.rows[key], key)


func _move_overridden() -> void:
	var on_screen := shown.rows
	var overrides := _store.overrides
	var values := overrides.values
	if is_followed:
		moved.merge(overrides.moved)
	for key: int in overrides.moved:
		var row: OvertimeRow = on_screen.get(key)
		if row and is_followed:
			row.values = values[key] # only the tree reads them, so they need no copy
		elif row:
			_store.fill_override(row, key)


## Finds the fields that move. Only rows that the next or the newest scene has changed have any.
func _plan(frames: float) -> void:
	_is_planned = true
	if blended.is_empty():
		return
	var next := _scene + int(_is_blending)
	var before := _store.changes(next, next)
	var overridden := _store.overrides.values
	if overridden.size() >= before.size() and overridden.has_all(before.keys()):
		return
	var kind := _store.kind
	var halves := kind.half
	var jumps := kind.jumps
	var fields := blended if _is_blending else kind.linear
	var first_displacement := Channel.VALUES + kind.fields.size()
	var on_screen := shown.rows
	var newest := _store.rows
	var later := _store.changes(next + 1, _newest)
	for key: int in before:
		if key in overridden:
			continue
		var to: PackedInt32Array = later[key] if key in later else newest.get(key, Channel.ABSENT)
		if to.is_empty() or key not in on_screen:
			continue
		var values := on_screen[key].values
		var from: PackedInt32Array = before[key]
		var displacement := first_displacement
		for f: int in fields:
			var step: int = to[Channel.VALUES + f] - from[Channel.VALUES + f] if _is_blending else to[displacement]
			displacement += 1
			if _is_blending and step:
				var half := halves[f]
				step = ((step + half) & (2 * half - 1)) - half
				if jumps[f] and kind.is_teleport(f, step, frames):
					continue
			if step:
				_rows.append(values)
				_fields.append(f)
				_starts.append(values[f])
				_steps.append(step)
				if is_followed:
					_moving[key] = true


## Ends all motions, with their fields back at the start.
func _stop() -> void:
	_is_planned = false
	if _rows.is_empty():
		return
	_move(0.0)
	_moving.clear()
	_rows.clear()
	_fields.clear()
	_starts.clear()
	_steps.clear()


func _move(progress: float) -> void:
	moved.merge(_moving)
	for i: int in _rows.size():
		var values := _rows[i]
		values[_fields[i]] = _starts[i] + _steps[i] * progress
