class_name OvertimeRows
extends RefCounted
## The rows of one kind; see [method OvertimeMatch.rows].
##
## For each id the signals are [signal added], any number of [signal changed], and [signal removed], also across a
## failover. Between the first and the last, one [OvertimeRow] stands for the row and always has its values on screen.

## A row has appeared. In the next frame, a new receiver is also called for the rows that exist already.
signal added(row: OvertimeRow)
## The server has changed a row. The argument is a copy from the newest state.
signal changed(latest: OvertimeRow)
## A row has left the newest state. If the kind is interpolated or [method all] is used, it has also left the screen.
signal removed(row: OvertimeRow)

const _Channel := preload("internal/channel.gd")
const _GameTypes := preload("internal/game_types.gd")
const _History := preload("internal/history.gd")
const _Interpolator := preload("internal/interpolator.gd")
const _MatchTime := preload("internal/match_time.gd")
const _Outbox := preload("internal/outbox.gd")
const _Predictor := preload("internal/predictor.gd")
const _RowStore := preload("internal/row_store.gd")
const _SortedRows := preload("internal/sorted_rows.gd")
const _Timeline := preload("internal/timeline.gd")
const _MAX_SEARCHED := 64 # rows of a list that is searched whole for the player's row in every tick

var _name: String
var _type: GDScript
var _ticks_per_frame := 1.0
var _smoothed := PackedStringArray()
var _predictor: _Predictor
var _mine := -1 # the key of the predicted row
var _searched := false # all rows have been tested for the predictor
var _history: _History
var _store: _RowStore # null if the match has no such kind
var _screen: _Interpolator
var _updated := 0 # the scene whose signals have been emitted
var _known: Dictionary[int, OvertimeRow] = {} # between added and removed
var _gone: Dictionary[int, Tracked] = {} # known, but not in the newest state
var _aliases: Dictionary[int, int] = {} # by key: the provisional ids that confirmed rows keep
var _has_overrides := false # it has taken those that the store had before
var _receivers: Array = [] # the connections of added that have been told of the known rows
var _listed := false # the game has called all()
var _all: Array[OvertimeRow] = [] # what it gets during this frame; empty until it asks
var _copies := _SortedRows.new() # for latest()
var _copied := 0 # the scene that they are of
var _edited_copies: Dictionary[int, bool] = {}

var _game_name := "" # that the generated class was made from
var _fields := PackedStringArray() # that it reads
var _misfit := "" # why it does not fit the server's game

# For a tree of the state that owns this list: its rows, and the keys of those that have changed or only moved.
var _followed: Dictionary[int, OvertimeRow]
var _touched: Dictionary
var _moved: Dictionary
var _is_followed := false


func _init(kind_name: String, type: GDScript) -> void:
	_name = kind_name
	_type = type if type else OvertimeRow
	var row: OvertimeRow = _type.new()
	var origin := row._origin()
	if origin:
		_game_name = origin[0]
		_fields = origin.slice(1)


## Returns the rows on screen, ascending by id. Linear fields are interpolated, slightly behind the newest state.
func all() -> Array[OvertimeRow]:
	_listed = true
	if _all.is_empty() and _store:
		_all = _screen.shown.list()
	return _all


## Returns copies of the rows of the newest state, ascending by id, neither interpolated nor predicted. In every signal,
## all kinds are of the same tick. For a message, reply or result, that is its own tick or a later one.
## A row that has not changed since the previous call is the same copy again, unless the game has set a field of it.
func latest() -> Array[OvertimeRow]:
	if _store and _copied != _history.newest.number:
		_copy_changes()
	for key: int in _edited_copies:
		_copy(key)
	_edited_copies.clear()
	return _copies.list()


## Also interpolates a field that is not linear, such as an angle.
func smooth(field: String) -> void:
	_smoothed.append(field)
	if _store:
		_screen.smooth(_smoothed)


## Returns the id by which the server knows a row, for a command. It differs only for a row that prediction has created
## and the server has confirmed, which keeps its provisional id until it is removed.
func server_id(id: int) -> int:
	var key: Variant = _aliases.find_key(id)
	return id if key == null else key


## Predicts the player's own row, which [code]is_mine(row)[/code] recognizes, in place of the game's module.
## [code]step(row, before, controls)[/code] must change the row exactly as the game logic does in one tick;
## [code]before[/code] is the row one tick earlier. Check it with [OvertimeStepVectors].
func predict(is_mine: Callable, step: Callable) -> void:
	_predictor = _Predictor.new()
	_predictor.is_mine = is_mine
	_predictor.step = step
	_mine = -1
	_searched = false


## Drops the step function. That also happens when the object of one of its callables is freed.
func stop_predicting() -> void:
	_predictor = null
	_mine = -1


## Starts over with a welcome's field tables.
func _bind(welcome: OvertimeWelcome, history: _History) -> void:
	var index := _GameTypes.find_kind(welcome, _name, _fields)
	_misfit = _GameTypes.check_fields(welcome.kinds[index], _fields) if index >= 0 else "the game has no kind " + _name
	if index < 0 and not _game_name:
		_misfit += ", only " + ", ".join(welcome.kinds.map(func(k: OvertimeKind) -> String: return k.name))
	_history = history
	_store = history.stores[index] if index >= 0 and not (_misfit and _game_name == welcome.game) else null
	_ticks_per_frame = welcome.ticks_per_frame
	_restart()


## Empties the list until it is bound again.
func _unbind() -> void:
	_store = null
	_misfit = ""
	_restart()


func _restart() -> void:
	var gone := _known.values()
	_mine = -1
	_searched = false
	_updated = 0
	_known = {}
	_gone = {}
	_aliases = {}
	_all = []
	_copies = _SortedRows.new()
	_copied = 0
	_edited_copies = {}
	if _store:
		_screen = _Interpolator.new(_history, _store, _known)
		_screen.smooth(_smoothed)
	for row: OvertimeRow in gone:
		removed.emit(row)


## Hands the bound list to a tree, which follows the newest rows or those on screen.
func _follow(is_latest: bool) -> void:
	_is_followed = true
	_followed = _copies.rows if is_latest else _screen.shown.rows
	_screen.is_followed = true
	_touched = _screen.loaded
	_moved = _screen.moved


## Shows the newest state until the next frame. The list must be new: its receivers learn of these rows by the replay.
func _start() -> void:
	_update()
	for key: int in _known:
		_screen.shown.put(key, _known[key])


## Emits the signals of the newest state, unless that has been done.
func _update() -> void:
	_replay()
	if _store == null:
		return
	if _updated == _history.newest.number:
		if _updated and not _searched and _is_predicting():
			_reconcile([]) # a quiet match may send no state for a while
		return
	var rows := _store.rows
	var before: Dictionary = _store.changes(_updated + 1, _history.newest.number) if _updated else rows
	var texts := _store.text_changes(_updated + 1, _history.newest.number) if _updated else {}
	var has_changed_listener := changed.has_connections()
	var keys := before.keys()
	keys.sort()
	_updated = _history.newest.number
	for key: int in keys:
		if key not in rows:
			if key in _known and key not in _gone:
				var last: PackedInt32Array = before[key]
				_gone[key] = Tracked.new()
				_gone[key].row = _known[key]
				_gone[key].remember(last, texts.get(key))
		elif key not in _known:
			_replay() # a receiver may have connected another
			added.emit(_track(key))
		elif has_changed_listener or key in _gone:
			var old: PackedInt32Array = _gone[key].source if key in _gone else before[key]
			var old_texts: Variant = _gone[key].texts if key in _gone else texts.get(key)
			var differs := old.is_empty() or _store.differs(key, old, old_texts) # empty if it was predicted
			_gone.erase(key)
			if differs:
				changed.emit(_create(key))
	if _is_predicting():
		_reconcile(keys)
	if _gone and not _listed and _screen.blended.is_empty():
		for key: int in _gone:
			if key not in _store.overrides.values:
				_screen.shown.erase(key)
		_sweep()


## Has a new row of the server continue one that prediction has created.
func _confirm(provisional: int, id: int) -> void:
	if provisional not in _known or id in _known:
		return
	_known[id] = _known[provisional]
	_known[id]._key = id
	_known.erase(provisional)
	_gone.erase(provisional)
	_aliases[id] = provisional
	_screen.invalid[id] = true


## Emits added for the rows that prediction has created in this frame.
func _add_predicted() -> void:
	if _store == null or (_has_overrides and _store.overrides.changed.is_empty()):
		return
	var overrides := _store.overrides
	var keys := overrides.changed.keys() if _has_overrides else overrides.values.keys()
	_has_overrides = true
	for key: int in keys:
		if key not in _known and overrides.values.get(key):
			_replay()
			_gone[key] = Tracked.new() # so it lasts while it is on screen
			_gone[key].row = _track(key)
			added.emit(_known[key])


## Calls the new receivers of added for the known rows.
func _replay() -> void:
	var connections := added.get_connections()
	if connections == _receivers:
		return
	var told := _receivers
	_receivers = connections
	var keys := _known.keys()
	keys.sort()
	for connection: Dictionary in connections:
		var receiver: Callable = connection.callable
		for key: int in keys if connection not in told else []:
			if not receiver.is_valid() or not added.is_connected(receiver):
				break
			if connection.flags & CONNECT_ONE_SHOT:
				added.disconnect(receiver)
			if connection.flags & CONNECT_DEFERRED:
				receiver.call_deferred(_known[key])
			else:
				receiver.call(_known[key])


## Computes the rows on screen.
func _show(timeline: _Timeline) -> void:
	if _store:
		_screen.show(timeline)
	if _all:
		_all = []


## Removes the rows that are neither in the newest state nor on screen.
func _sweep() -> void:
	if _gone.is_empty():
		return
	for key: int in _gone.keys():
		if key not in _screen.shown.rows:
			var row := _gone[key].row
			_gone.erase(key)
			_known.erase(key)
			removed.emit(row)
			_aliases.erase(key)


func _show_prediction(tick: float, outbox: _Outbox, input: OvertimeControls, now: float, time: _MatchTime) -> void:
	if _is_predicting() and _mine in _known:
		_screen.invalid[_mine] = true
		_predictor.show(_known[_mine], tick, outbox, input, now, time)


func _is_predicting() -> bool:
	if _predictor and not (_predictor.is_mine.is_valid() and _predictor.step.is_valid()):
		stop_predicting()
	return _predictor != null


func _rest(tick: int) -> void:
	if _predictor:
		_predictor.rest(tick)


func _create(key: int) -> OvertimeRow:
	var row := _store.create(key, _type)
	row.id = _aliases.get(key, row.id)
	return row


## Creates the object that stands for a row until it is removed.
func _track(key: int) -> OvertimeRow:
	var row := _store.create(key, _type)
	row._edits = _screen.invalid
	row._key = key
	_known[key] = row
	_screen.invalid[key] = true
	return row


## Finds the player's row. A long list is searched whole only at first and when the player has lost their row;
## otherwise only a row that has changed can become theirs.
func _reconcile(changed_keys: Array) -> void:
	var mine := _find_mine([_mine]) # most likely it is the same row as before
	if mine == null:
		var is_partial := _searched and _mine < 0 and _store.rows.size() > _MAX_SEARCHED
		mine = _find_mine(changed_keys if is_partial else _store.rows.keys())
	_searched = true
	_mine = mine._key if mine else -1
	var velocities := PackedFloat64Array()
	if mine:
		for displacement: int in _store.rows[_mine].slice(_Channel.VALUES + mine.values.size()):
			velocities.append(displacement / _ticks_per_frame)
	_predictor.reconcile(mine, velocities, _history.newest.tick)


func _find_mine(keys: Array) -> OvertimeRow:
	for key: int in keys:
		if key in _store.rows:
			var row := _store.create(key, _type)
			row._key = key
			if _predictor.is_mine.call(row):
				return row
	return null


## Brings the copies of latest() to the newest state.
func _copy_changes() -> void:
	var newest := _history.newest.number
	if _history.reaches(_copied):
		for key: int in _store.changes(_copied + 1, newest):
			_copy(key)
	else:
		var keys := {}
		keys.merge(_copies.rows)
		keys.merge(_store.rows)
		for key: int in keys:
			_copy(key)
	_copied = newest


func _copy(key: int) -> void:
	if _is_followed:
		_touched[key] = true
	if key not in _store.rows:
		_copies.erase(key)
		return
	var row := _create(key)
	var old: OvertimeRow = _copies.rows.get(key)
	if old == null or key in _edited_copies or old.values != row.values or old.texts != row.texts:
		row._edits = _edited_copies
		row._key = key
		_copies.put(key, row)


## A row that has left the newest state but is not removed yet, with its last version. It is for the addon itself.
class Tracked:
	var row: OvertimeRow
	var source: PackedInt32Array
	var texts: Variant # a Dictionary, or null if the kind has no texts

	func remember(last: PackedInt32Array, last_texts: Variant) -> void:
		source = last
		texts = last_texts
