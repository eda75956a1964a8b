extends SceneTree
## Does what Football.cs does. With an addon that has no modules, it predicts with a step function.

var _game := OvertimeMatch.new()
var _state := Mygame.State.of(_game)
var _prediction: Variant = _game.get(&"prediction")
var _input := OvertimeControls.new()
var _timed := Timed.new()
var _tick := 0


func _initialize() -> void:
	Engine.max_fps = 60
	root.add_child(_game)
	_game.controls = func() -> OvertimeControls: return _input
	if _prediction == null:
		_state.predict(_step)
	await process_frame
	_game.set_process(false)
	_game.enter(OS.get_cmdline_user_args()[0])


func _process(delta: float) -> bool:
	_timed.spent = 0
	var start := Time.get_ticks_usec()
	_game._process(delta)
	var cost := Time.get_ticks_usec() - start
	if _state.me == null or (_prediction and not _prediction.is_active):
		return false
	if _prediction and _timed.instance == null:
		_timed.instance = _prediction._module._instance
		_prediction._module._instance = _timed
	if randi() % 15 == 0:
		var keys := Mygame.PlayerInput.new()
		keys.x = signf(randf() * 24 - _state.me.x)
		keys.y = signf(randf() * 36 - _state.me.y)
		keys.kick = true
		_input = keys.to_controls()
	var report := {"at": start / 1e3, "cost": cost / 1e3, "script": (cost - _timed.spent) / 1e3, "corrections": []}
	report.merge({"player": _game.player, "tick": _game.tick, "pitch": _state.to_dictionary()})
	if _tick != _game.tick:
		report.latest = {"ball": _newest("state/ball!")[0], "players": _newest("state/players[]")}
	_tick = _game.tick
	for figures: Variant in _prediction.get_corrections() if _prediction else []:
		report.corrections.append({"list": figures.list, "others": figures.is_of_others, "total": figures.total})
	print(JSON.stringify(report))
	return false


## A second tree would add to the measured time.
func _newest(kind: String) -> Array:
	var store := _game._history.stores[_game.welcome.find_kind(kind)]
	return store.rows.keys().map(func(key: int) -> Dictionary:
		var row := store.create(key, OvertimeRow)
		var disc := {"number": row.get_number(&"number")}
		for field: String in ["x", "y", "vx", "vy"]:
			disc[field] = row.get_number(field + ":1000") / 1000
		return disc)


## Running, without any collision.
func _step(me: Mygame.PlayerState, _before: Mygame.PlayerState, input: Mygame.PlayerInput) -> void:
	var velocity := (Vector2(me.vx, me.vy) + Vector2(input.x, input.y).limit_length() * 90 / PI / 30) / (1 + 2.5 / 30)
	me.vx = velocity.x
	me.vy = velocity.y
	me.x = clampf(me.x + me.vx / 30, 1, 23)
	me.y = clampf(me.y + me.vy / 30, 1, 35)


## Adds up the microseconds in the extension.
class Timed:
	var instance: RefCounted
	var spent := 0

	func exchange(request: PackedInt32Array) -> PackedInt32Array:
		spent -= Time.get_ticks_usec()
		var answer: PackedInt32Array = instance.call(&"exchange", request)
		spent += Time.get_ticks_usec()
		return answer
