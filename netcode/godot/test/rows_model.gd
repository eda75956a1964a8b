extends RefCounted
## Computes what an OvertimeRows must have from complete states, row by row, and compares it after every frame.

const RowsModel := preload("rows_model.gd")
const Trace := preload("trace.gd")

const KEPT_STATES := 32

var compared := 0
var mistake := ""

var _game: OvertimeMatch
var _rows: OvertimeRows
var _kind: int
var _latest := {} # the rows of the trace by key
var _known := {} # their last values by key
var _objects: Dictionary[OvertimeRow, bool] = {} # between added and removed
var _wanted := []
var _raised := []
var _listed := false
var _smooth := false
var _predicts := false
var _stepped := -1


func _init(game: OvertimeMatch, kind: int) -> void:
	_game = game
	_kind = kind
	_rows = game.rows("sign" if kind else "thing")
	_rows.added.connect(_on_added)
	_rows.changed.connect(_on_changed)
	_rows.removed.connect(_on_removed)


## Replays a trace with irregular frames, adds a model for each kind on the way, and returns the first difference.
static func check(trace: Trace, models: Array[RowsModel]) -> String:
	var states: Array[Dictionary] = []
	var pause := 0
	for i: int in trace.steps.size():
		var step: Dictionary = trace.steps[i]
		trace.deliver(i)
		if step.tick:
			_push(states, step, trace.game.welcome.ticks_per_frame)
			for model: RowsModel in models:
				model._take(states[-1])
		pause = pause - 1 if pause else [0, 0, 0, 45, 2, 5, 7][randi() % 7] * int(randi() % 12 == 0)
		if models.size() < 2 and not pause and randi() % 10 == 0:
			models.append(RowsModel.new(trace.game, models.size()))
			models[-1]._take(states[-1])
		for frame: int in 0 if pause else randi_range(1, 2):
			var tick := trace.game.tick + randf_range(-12 if randi() % 10 == 0 else -3, 1)
			trace.show(tick, trace.game.tick + 2.5 if randi() % 5 else -INF)
			for model: RowsModel in models:
				model._compare(states, tick)
				model._use()
	trace.game.free()
	return "".join(models.map(func(model: RowsModel) -> String: return model.mistake))


static func _push(states: Array[Dictionary], step: Dictionary, ticks_per_frame: int) -> void:
	var state := {"tick": step.tick, 0: {}, 1: {}}
	for row: Dictionary in step.rows:
		var key: int = row.id + row.rank * (1 << 32)
		var kind: int = row.kind
		state[kind][key] = row
	for rows: Dictionary in [state[0], state[1]]:
		rows.sort()
	if step.held:
		states.append(states[-1].merged({"tick": step.tick - ticks_per_frame}, true))
	if states and step.tick <= states[-1].tick:
		states.clear()
	states.append(state)
	while states.size() > KEPT_STATES:
		states.pop_front()


func _on_added(row: OvertimeRow) -> void:
	_raised.append(["added", _describe(row)])
	_objects[row] = true


func _on_changed(row: OvertimeRow) -> void:
	_raised.append(["changed", _describe(row)])


func _on_removed(row: OvertimeRow) -> void:
	_raised.append(["removed", row.id])
	_equal("the identity of a removed row", true, _objects.erase(row))


func _describe(row: OvertimeRow) -> Array:
	var values := Array(row.values)
	for field: int in row.texts:
		values[field] = row.texts[field]
	return [row.id, values]


## Does what a game may do between frames.
func _use() -> void:
	_listed = _listed or randi() % 100 == 0
	var list := _rows.all() if _listed else _rows.latest()
	if list and randi() % 10 == 0:
		list[randi() % list.size()].set_number(&"big" if _kind else &"aim", -1)
		list.reverse()
	if _kind == 0 and randi() % 60 == 0:
		if _predicts:
			_rows.smooth("aim")
		else:
			_rows.predict(_is_mine, _step)
		_smooth = _predicts
		_predicts = true


func _is_mine(row: OvertimeRow) -> bool:
	return row.get_number(&"n") == _game.player


func _step(row: OvertimeRow, _before: OvertimeRow, _controls: OvertimeControls) -> void:
	_stepped = row.id
	row.set_number(&"x", 1e6)


func _take(state: Dictionary) -> void:
	_latest = state[_kind]
	for key: int in _latest:
		var values: Array = _latest[key].values
		if _known.get(key, []) != values:
			_wanted.append(["changed" if key in _known else "added", [key & 0xffffffff, values]])
		_known[key] = values
	if _kind == 1 and not _listed:
		_sweep({})


func _sweep(on_screen: Dictionary) -> void:
	for key: int in _known.keys():
		if key not in _latest and key not in on_screen:
			_wanted.append(["removed", key & 0xffffffff])
			_known.erase(key)


func _compare(states: Array[Dictionary], tick: float) -> void:
	var at := states.size() - 1
	while at > 0 and states[at].tick > tick:
		at -= 1
	var from: Dictionary = states[at][_kind]
	_sweep(from)
	# The order in which rows are removed together is not specified.
	for is_removal: bool in [false, true]:
		var lists := [_wanted, _raised].map(func(events: Array) -> Array:
			var some := events.filter(func(event: Array) -> bool: return (event[0] == "removed") == is_removal)
			if is_removal:
				some.sort()
			return some)
		_equal("the signals", lists[0], lists[1])
	_wanted.clear()
	_raised.clear()
	var latest := []
	var mine := -1
	for key: int in _latest:
		latest.append([key & 0xffffffff, _latest[key].values])
		if _predicts and _latest[key].values[0] == _game.player and _game._clock.input_tick > 0:
			mine = key & 0xffffffff
	_equal("latest()", latest, _rows.latest().map(_describe))
	if _stepped >= 0 or _game._clock.input_tick - states[-1].tick <= 30:
		_equal("the predicted row", mine, _stepped)
	if _listed:
		_compare_screen(states[at], states[at + 1] if at + 1 < states.size() else {}, tick)
	_stepped = -1
	compared += latest.size()


func _compare_screen(from: Dictionary, to: Dictionary, tick: float) -> void:
	var rows: Dictionary = from[_kind]
	var keys := rows.keys().filter(func(key: int) -> bool: return key in _known)
	var all := _rows.all()
	_equal("the number of rows on screen", keys.size(), all.size())
	for i: int in mini(keys.size(), all.size()):
		var key: int = keys[i]
		var got := _describe(all[i])
		var want := [key & 0xffffffff, _interpolated(key, from, to, tick)]
		for f: int in 0 if _kind else 4:
			if abs(got[1][f] - want[1][f]) < 1e-6 or all[i].id == _stepped:
				got[1][f] = want[1][f]
		_equal("a row on screen", [want, true], [got, all[i] in _objects])
	compared += keys.size()


func _interpolated(key: int, from: Dictionary, to: Dictionary, tick: float) -> Array:
	var kind := _game.welcome.kinds[_kind]
	var row: Dictionary = from[_kind][key]
	var values: Array = row.values
	var passed: float = max(0, tick - from.tick) / float(_game.welcome.ticks_per_frame)
	values = values.duplicate()
	for f: int in [] if _kind else [1, 2, 3] if _smooth else [1, 2]:
		if to.is_empty():
			values[f] += row.displacements[f] * minf(passed, 3)
		elif key in to[_kind]:
			var frames: float = (to.tick - from.tick) / _game.welcome.ticks_per_frame
			var step: float = to[_kind][key].values[f] - values[f]
			step = kind.difference(f, step)
			values[f] += 0.0 if kind.is_teleport(f, step, frames) else step * passed / frames
	return values


func _equal(what: String, want: Variant, got: Variant) -> void:
	if mistake == "" and want != got:
		mistake = "\nat tick %d, %s of kind %d: got %s, want %s" % [_game.tick, what, _kind, got, want]
