class_name OvertimePrediction
extends RefCounted
## Predicts a match with the game's own logic; see [member OvertimeMatch.prediction].
##
## It runs the game's extension, or in a web export the module that the server serves. If that is missing or does not
## fit the server, the client warns once and interpolates.

enum _Mode { RELEASE, HIDE, SHOW, MOVE } # of a row in an update
enum _Event { CONFIRMED = 1, PREDICTED, WITHDRAWN, WARNING }
enum _Update { BUTTONS = 1, NUMBERS = 3, ROWS, EVENTS, BODY } # positions

const _Answer := preload("internal/module_answer.gd")
const _Download := preload("internal/download.gd")
const _Messages := preload("internal/predicted_messages.gd")
const _Module := preload("internal/module.gd")
const _Outbox := preload("internal/outbox.gd")
const _Overrides := preload("internal/overrides.gd")
const _Reader := preload("internal/reader.gd")
const _Request := preload("internal/module_request.gd")
const _RowStore := preload("internal/row_store.gd")
const _StateTree := preload("internal/state_tree.gd")
const _WebModule := preload("internal/web_module.gd")
const _MODE_MASK := 3
const _MAX_SETTINGS := 4 << 20

## Set it to false to interpolate everything. If it is false from the start, the module is not started. A step function
## also turns the module off.
var enabled := true
## Whether the module runs and is turned on.
var is_active := false

var _game: OvertimeMatch
var _messages := _Messages.new()
var _warned_games := PackedStringArray()
var _module: _Module
var _module_hash := ""
var _map: _Download
var _map_hash := ""
var _is_bound := false # the module has been set up with the present field tables
var _is_release_due := false
var _unsettled: Array[_Overrides] = []
var _roster: Array[OvertimeMember] = []
var _roster_words := PackedInt32Array([0])

# Of the current connection.
var _settings: PackedByteArray
var _has_rules := false
var _is_set_up := false
var _has_failed := false
var _has_state := false
var _has_sent_rows := false


func _init(game: OvertimeMatch) -> void:
	_game = game


## Returns the figures of each list that has been corrected; none unless the module runs.
func get_corrections() -> Array[OvertimeCorrections]:
	var all: Array[OvertimeCorrections] = []
	var words := _ask([_Request.FIGURES]) if _is_bound else PackedInt32Array()
	var answer := _Answer.new(words)
	for i: int in answer.unsigned() if words else 0:
		all.append(OvertimeCorrections.new(answer))
	return all


## Begins a connection. The module draws on from the last state if the tables are the same.
func _welcomed(same_layout: bool) -> void:
	_has_rules = false
	_is_set_up = false
	_has_failed = false
	_has_state = false
	_is_bound = _is_bound and same_layout
	if _module and not _module.is_ready():
		_stop() # its download may be from a node that is gone
	if _map_hash != _game.welcome.map_hash or not (_map and _map.is_ready):
		_map_hash = _game.welcome.map_hash
		_map = null


func _take_rules(message: _Reader, rules: int) -> void:
	if _WebModule.bridge and _module_hash != message.text(rules, 0):
		_stop()
		_module_hash = message.text(rules, 0)
		_has_failed = false
	_settings = message.data(rules, 1, _MAX_SETTINGS)
	_has_rules = not message.malformed and not _game.welcome.is_spectator
	_prepare()


## Takes a complete tick, before the history does.
func _take_state(was_quiet: bool) -> void:
	# A server sends the settings before the first state, or later if it is still loading its modules.
	if not (_has_state or _has_rules or _has_failed or _game.welcome.is_spectator or _is_off()) and _is_shipped():
		_warn_off("the server does not offer it for this game, or has not loaded its module yet")
	_has_state = true
	var state := _game._state
	var tick := state.tick() if _is_set_up else 0
	if tick == 0:
		return
	var texts := _ask(_Request.rows(state, not _has_sent_rows or state.has_restarted or _game._history.texts.are_stale))
	_has_sent_rows = true
	if not is_same(_roster, _game.roster):
		_roster = _game.roster
		_roster_words = _Request.roster(_roster)
	if texts:
		_update(_Request.state(_game, tick, was_quiet, _roster_words, texts.slice(2)))


func _take_sample(tick: int, number: int, input: OvertimeControls) -> void:
	if _is_bound:
		_ask(_Request.sample(tick, number, _game._outbox.for_server(input)))


## Takes a reliable message, and notes whether prediction has delivered it already.
func _take_message(is_of_game: bool, data: PackedByteArray) -> void:
	var answer := _ask(_Request.message(data)) if is_of_game and _messages.open else PackedInt32Array()
	_messages.is_repeated = not answer.is_empty() and _messages.settle(_Answer.new(answer).unsigned(), true)


## Brings the overrides to this frame. They change nowhere else.
func _draw() -> void:
	for overrides: _Overrides in _unsettled:
		overrides.settle()
	_unsettled.clear()
	if not _is_set_up:
		_prepare()
	if _is_release_due:
		_release_all()
	is_active = _is_bound and (_is_set_up or not _has_state) and not _is_off()
	if _is_bound:
		_update(_Request.frame(_game, not is_active))
	elif _game._outbox.buttons:
		_report_buttons(0)
	if _messages.open and _has_state and not _is_set_up:
		_messages.withdraw_all() # the module sees no state that would settle them


## Ends the module, until the next connection.
func _stop() -> void:
	_module = null
	_has_rules = false
	_is_bound = false
	_is_set_up = false
	_is_release_due = true
	is_active = false
	_messages.withdraw_all()


func _is_shipped() -> bool:
	return ClassDB.class_exists(_Module.class_of(_game.welcome.game))


func _is_off() -> bool:
	return not enabled or _has_step_function()


func _has_step_function() -> bool:
	for tree: _StateTree in _game._views.trees.values():
		if tree.has_step_function():
			return true
	for list: OvertimeRows in _game._views.rows.values():
		if list._store and list._is_predicting():
			return true
	return false


## Sets the module up for this connection, as soon as all that it needs is there.
func _prepare() -> void:
	if not _has_rules or _is_set_up or _has_failed or _is_off() or not _load():
		return
	var answer := _ask(_Request.setup(_game.welcome, _map.bytes if _map else PackedByteArray(), _settings))
	if answer.is_empty():
		return
	_is_release_due = _is_release_due or answer[1] == 0
	_game._clock.input_delay = answer[2]
	_is_bound = true
	_is_set_up = true
	_has_sent_rows = false
	for sample: _Outbox.Sample in [_game._outbox.last_answered] + _game._outbox.samples:
		if sample:
			_take_sample(sample.tick, sample.number, sample.controls)
	if _has_state:
		_take_state(false) # a quiet match may send none for a while


## Starts the module and the download of the map. Returns whether both are ready.
func _load() -> bool:
	if _module == null and _WebModule.bridge:
		_module = _WebModule.new()
		_module.start(_url("rules", _module_hash) if _module_hash else "")
	elif _module == null:
		_module = _Module.new()
		_module.start(_game.welcome.game)
	var is_ready := _module.is_ready()
	if _module.error:
		_fail(_module.error)
	elif _map_hash and _map == null:
		_map = _Download.new().start(_game, _url("maps", _map_hash), _game._connection.tls)
	elif _map and _map.error:
		_fail("cannot fetch the map: " + _map.error)
	return is_ready and (_map == null or _map.is_ready)


## Returns an address beside /v1/play.
func _url(folder: String, file: String) -> String:
	var play := _game._connection.url.get_slice("?", 0)
	return "http%s/%s/%s" % [play.left(play.rfind("/")).trim_prefix("ws"), folder, file.uri_encode()]


## Returns nothing after a failure.
func _ask(request: PackedInt32Array) -> PackedInt32Array:
	var answer := _module.exchange(request)
	if answer and answer[0] == 0:
		return answer
	_fail(_Answer.new(answer).text() if answer else _module.error)
	return []


func _fail(reason: String) -> void:
	_stop()
	_has_failed = true
	_warn_off(reason)


func _warn_off(reason: String) -> void:
	if _game.welcome.game not in _warned_games:
		_warned_games.append(_game.welcome.game)
		push_warning("overtime: client-side prediction is off: " + reason)


func _release_all() -> void:
	_is_release_due = false
	for store: _RowStore in _game._history.stores:
		_unsettled.append(store.overrides)
		for id: int in store.overrides.values.keys():
			store.overrides.release(id)


## Sets the buttons with which all further samples tell the server of prediction.
func _report_buttons(buttons: int) -> void:
	_game._outbox.buttons = buttons
	_game._quiet.stop_repeating()


func _update(request: PackedInt32Array) -> void:
	var words := _ask(request)
	if words.is_empty():
		return
	if words[_Update.BUTTONS] != _game._outbox.buttons:
		_report_buttons(words[_Update.BUTTONS])
	var rows := _Update.BODY + 2 * words[_Update.NUMBERS]
	var events := rows + 3 * words[_Update.ROWS]
	if events > rows:
		_override(words.slice(rows, events), words.slice(_Update.BODY, rows).to_byte_array().to_float64_array())
	if words[_Update.EVENTS]:
		var answer := _Answer.new(words, events)
		for i: int in words[_Update.EVENTS]:
			_take_event(answer.unsigned(), answer.unsigned(), answer.unsigned(), answer.unsigned(), answer.bytes())


func _override(rows: PackedInt32Array, numbers: PackedFloat64Array) -> void:
	var kind := -1
	var overrides: _Overrides = null
	var width := 0
	var next := 0
	for at: int in range(0, rows.size(), 3):
		if rows[at] != kind:
			kind = rows[at]
			var store := _game._history.stores[kind]
			overrides = store.overrides
			width = store.kind.fields.size()
			_unsettled.append(overrides)
		var id := rows[at + 1] & 0xffffffff
		var mode := rows[at + 2] & _MODE_MASK
		if mode == _Mode.MOVE:
			overrides.values[id] = numbers.slice(next, next + width)
			overrides.moved[id] = true
			next += width
		elif mode == _Mode.SHOW:
			overrides.put(id, numbers.slice(next, next + width))
			next += width
		elif mode == _Mode.HIDE:
			overrides.put(id, PackedFloat64Array())
		else:
			overrides.release(id)


func _take_event(type: int, a: int, b: int, c: int, data: PackedByteArray) -> void:
	match type:
		_Event.CONFIRMED:
			_confirm(_game._history.stores[a], b, c)
		_Event.PREDICTED:
			_messages.add(a, data)
		_Event.WITHDRAWN:
			_messages.settle(a, false)
		_Event.WARNING:
			push_warning("overtime: " + data.get_string_from_utf8())


## Has a new row of the server continue one that prediction has created.
func _confirm(store: _RowStore, provisional: int, id: int) -> void:
	for tree: _StateTree in _game._views.trees.values():
		tree.confirm(store.kind, provisional, id)
	for list: OvertimeRows in _game._views.rows.values():
		if list._store == store:
			list._confirm(provisional, id)
