extends SceneTree
## Does what Player.cs does. With "web" and the path of bridge.mjs after the address, it predicts as a web export.

const WebModule := preload("res://addons/overtime/internal/web_module.gd")

var _game := OvertimeMatch.new()
var _state := Gallery.State.of(_game)
var _latest := Gallery.State.latest(_game)
var _calls := Gallery.Calls.new(_game)
var _rows := _game.rows("state/shots[]")
var _runs := false
var _press := ""
var _since_press := 0


func _initialize() -> void:
	var args := OS.get_cmdline_user_args()
	if "web" in args:
		WebModule.bridge = Bridge.new(OS.execute_with_pipe("node", [args[2]]))
	Engine.max_fps = 30
	root.add_child(_game)
	_game.controls = _read_input
	_game.message_received.connect(_on_message)
	_calls.fired_received.connect(_on_fired)
	_state.on_add(_state.shots, _on_shot)
	_rows.added.connect(_print_row.bind("added"))
	_rows.removed.connect(_print_row.bind("removed"))
	await process_frame
	if "watch" in args:
		_game.play_at(await _game.server_at(args[0]).watch(args[2]))
	elif "tag" in args:
		_play_tag(args[0])
	else:
		_game.enter_named(args[0], "gallery", "hall")


func _process(_delta: float) -> bool:
	var me := _followed(_state)
	var newest := _followed(_latest)
	if me and newest:
		var corrections := 0.0
		for figures: OvertimeCorrections in _game.prediction.get_corrections():
			corrections += figures.total if figures.list == "players" else 0.0
		print(JSON.stringify({
			"active": _game.prediction.is_active, "lead": me.x - newest.x, "title": me.title,
			"sincePress": _since_press, "drawn": me.x, "hasShot": _has_shot(_state), "reports": newest.reports,
			"ticks": [_game.predicted_tick - _game.tick, _game.drawn_tick - _game.tick],
			"drones": _leads(_state.drones, _latest.drones, "age"), "buoys": _leads(_state.buoys, _latest.buoys, "x"),
			"x": newest.x, "quiet": _game._quiet.is_repeating(),
			"shots": _state.shots.size() + _rows.all().size(), "corrections": corrections,
			"match": _game.welcome.match_id, "version": _game.welcome.game_version, "url": _game._connection.url,
		}))
	return false


func _followed(state: Gallery.State) -> Gallery.PlayerState:
	return state.players[0] if state.players and _game.welcome and _game.welcome.is_spectator else state.me


func _leads(drawn: Array, newest: Array, field: String) -> Array:
	return range(mini(drawn.size(), newest.size())).map(func(i: int) -> float:
		return drawn[i][field] - newest[i][field])


func _play_tag(url: String) -> void:
	var game := OvertimeMatch.new()
	var runners := game.rows("player")
	var input := OvertimeControls.stick(Vector2.RIGHT)
	var is_mine := func(row: OvertimeRow) -> bool: return row.get_number(&"number") == game.player
	root.add_child(game)
	game.controls = func() -> OvertimeControls: return input
	game.enter(url, "tag")
	while true:
		await process_frame
		for drawn: OvertimeRow in runners.all().filter(is_mine):
			var x: float = runners.latest().filter(is_mine)[0].get_number(&"x")
			if x < 100 or x > 700:
				input.axes.x = OvertimeControls.axis(400 - x)
			print(JSON.stringify({"active": game.prediction.is_active, "lead": drawn.get_number(&"x") - x, "x": x}))


func _read_input() -> OvertimeControls:
	var p := _press
	_press = ""
	_since_press = 0 if p else _since_press + 1
	var input := Gallery.PlayerInput.new()
	input.run = _runs
	input.fire = p == "fire"
	input.dud = p == "dud"
	input.slip = p == "slip"
	input.trap = p == "trap"
	input.win = p == "win"
	input.pace = Vector2(0, -1)
	return input.to_controls()


func _on_message(kind: OvertimeMatch.MessageKind, data: PackedByteArray, _missed: int) -> void:
	if kind != OvertimeMatch.MessageKind.OPERATOR:
		return
	_press = data.get_string_from_utf8()
	match _press:
		"run", "stop":
			_runs = _press == "run"
		"on", "off":
			_game.prediction.enabled = _press == "on"
		"step":
			_state.predict(func(me: Gallery.PlayerState, _before: Object, _input: Object) -> void: me.x -= 100)
		"module":
			_state.stop_predicting()
		"travel":
			_calls.send_travel()


func _on_fired(fired: Gallery.FiredValue) -> void:
	if fired.player == _game.player:
		print("message: ", "late" if _has_shot() else "early")
		print("message: ", "confirmed" if await _calls.confirmed() else "withdrawn")


func _on_shot(shot: Gallery.ShotState) -> void:
	if shot.owner != _game.player:
		return
	print("shot: added ", _origin(shot.id))
	shot.removed.connect(func() -> void: print("shot: removed ", _origin(shot.id), " early" if _has_shot() else ""))
	shot.on_add(shot.sparks, func() -> void: print("spark: added"))
	shot.on_remove(shot.sparks, func() -> void: print("spark: removed"))


func _has_shot(state: Gallery.State = _latest) -> bool:
	return state.shots.any(func(shot: Gallery.ShotState) -> bool: return shot.owner == _game.player)


func _origin(id: int) -> String:
	return "provisional" if id >= 1 << 31 else "real"


func _print_row(row: OvertimeRow, what: String) -> void:
	if row.get_number(&"owner") == _game.player:
		prints("row:", what, _origin(row.id), _origin(_rows.server_id(row.id)))


## Stands in for JavaScriptBridge and its objects, by evaluating JavaScript in Node.
class Bridge:
	var _pipes: Dictionary

	func _init(pipes: Dictionary) -> void:
		_pipes = pipes

	func eval(code: String, _is_global := true) -> Variant:
		var pipe: FileAccess = _pipes.stdio
		pipe.store_line(JSON.stringify(code))
		return JSON.parse_string(pipe.get_line())

	func get_interface(name: String) -> Bridge:
		return self if eval("!!(loader = globalThis.%s)" % name) else null

	func start(url: String) -> Bridge:
		eval("void (host = loader.start('%s'))" % url)
		return self

	func isReady() -> bool:
		return eval("host.isReady()")

	func failure() -> String:
		return eval("host.failure()")

	func exchange(request: String) -> String:
		return eval("host.exchange('%s')" % request)
