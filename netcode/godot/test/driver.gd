extends SceneTree
## The driver with which "overtime conformance" tests the addon; see netcode/conformance/README.md.

const TavernDriver := preload("tavern_driver.gd")

const _DRAWING := ["interpolation", "prediction", "row-events"]

var _game := OvertimeMatch.new()
var _task: Dictionary = JSON.parse_string(OS.get_environment("CONFORMANCE_TASK"))
var _tavern: TavernDriver
var _trigger := 0


func _initialize() -> void:
	Engine.max_fps = _task.get("fps", 60)
	OS.low_processor_usage_mode_sleep_usec = 1000 # which limits the frame rate without a window
	var features := ["state", "large-states", "versions", "tree", "typed-rows", "redundancy", "transfers"]
	features += ["clock", "rejoin", "shots", "lost", "line", "pending", "fallback", "unicode", "last-commands", "refusals"]
	features += ["rename", "large-payloads"]
	_emit("ready", {"features": _DRAWING + features})
	root.add_child(_game)
	_game.controls = func() -> OvertimeControls: return OvertimeControls.new(Vector4i(16384, -32767, 1, -2), 0x8001)
	_game.client_version = _task.get("client_version", 0)
	_game.welcomed.connect(_on_welcomed)
	_game.ticked.connect(func(tick: int) -> void: _emit("frame", {"tick": tick, "rows": _list(&"latest")}))
	_game.status_changed.connect(_on_status)
	_game.roster_changed.connect(_on_roster)
	_game.message_received.connect(_on_message)

	var runners := _game.rows("runner")
	_game.moved.connect(func(match_id: String, game: String) -> void:
		_emit("moved", {"match_id": match_id, "game": game, "rows": [{}] if runners.latest() else []}))
	if _text("feature") in ["row-events", "transfers"]:
		for event: String in ["added", "changed", "removed"]:
			runners.connect(event, func(row: OvertimeRow) -> void: _emit(event, {"id": row.id}))
	if _text("feature") in ["prediction", "clock"]:
		runners.predict(func(row: OvertimeRow) -> bool: return row.get(&"number") == _game.player, _step)
	if _text("feature") == "state":
		for event: Signal in [_game.status_changed, _game.rows("ledger").changed, _game.rows("bag").added]:
			event.connect(_emit_state.unbind(1))
	if _text("feature") == "shots":
		_game.controls = _shoot
	_tavern = TavernDriver.new(_game, _text("feature"), _emit)
	if _text("feature") == "unicode":
		_game.ticked.connect(_tavern.say.bind(_task.texts).unbind(1), CONNECT_ONE_SHOT)
	if _text("ca"):
		var certificate := X509Certificate.new()
		certificate.load(_text("ca"))
		_game.tls_options = TLSOptions.client(certificate)

	await process_frame
	if _text("match_name"):
		var rejoin: Array = _task.get("rejoin", [])
		_game.guest_token = _text("guest")
		_game.enter_named(_text("server"), "drill", _text("match_name"), rejoin)
	elif _text("server"):
		_enter()
	else:
		_game.play(_text("url"), _text("token"))


func _enter() -> void:
	if _text("folder"):
		OvertimeServer._Profiles._instance = 1 # whichever other drivers run
		_game.profile = _text("folder")
	var server := _game.server_at(_text("server"))
	server.wait_to_join = true
	server.queue_status_changed.connect(func(status: OvertimeQueueStatus) -> void:
		_emit("waiting", {"value": status.position})
		if status.position == 99:
			_game.leave())
	var unused: int = _task.get("unused", 0)
	for _place: int in unused:
		await server.enter()
	if _text("match_id"):
		await _game.join(_text("server"), _text("match_id"))
	elif _text("queue"):
		_game.play_at(await server.queue(_text("queue")))
	elif not await _game.enter(_text("server")) and _text("folder"):
		_emit("cancelled", {})
	await _game.welcomed
	if unused:
		await server.enter()
	if _text("feature") == "fallback":
		_tell(await server.report(_game.welcome.match_id, 1, "cheating"))
		_tell(await server.get_replay_link(_game.welcome.match_id))


func _tell(result: OvertimeResult) -> void:
	_emit("answered", {"text": result.error.text if result.error else ""})


func _process(_delta: float) -> bool:
	_tavern.draw()
	if _text("feature") in _DRAWING:
		_emit("draw", {"rows": _list(&"all")})
	if _text("feature") == "clock":
		_emit("time", {"time": _game.server_time})
	if _text("feature") == "state" and Engine.get_process_frames() % 3 == 0:
		_emit_state()
	return false


## The rows are still those of the frame that was drawn last.
func _shoot() -> OvertimeControls:
	var controls := OvertimeControls.new(Vector4i.ZERO, _trigger)
	for row: OvertimeRow in _game.rows("runner").all():
		controls.axes.x = roundi(row.get_number("x")) % 30000
	if _trigger:
		_emit("shot", {"value": controls.axes.x})
	_trigger = 0
	return controls


func _emit_state() -> void:
	_emit("state", {"rows": _list(&"latest")})


func _step(row: OvertimeRow, _before: OvertimeRow, controls: OvertimeControls) -> void:
	row.set(&"x", row.get(&"x") + int(controls.axes.x * 60 / 32767.0))
	if _game.step_time:
		_emit("step", {"value": row.get(&"x"), "time": _game.step_time})


func _on_welcomed(welcome: OvertimeWelcome) -> void:
	_emit("welcome", {"player": welcome.player, "game_version": welcome.game_version, "match_id": welcome.match_id})


func _on_status(status: OvertimeStatus) -> void:
	var phase := str(OvertimeStatus.Phase.find_key(status.phase)).to_lower()
	_emit("status", {"phase": phase, "code": status.code, "text": status.text, "outdated": status.is_outdated})


func _on_roster(roster: Array[OvertimeMember]) -> void:
	var members := []
	for m: OvertimeMember in roster:
		members.append({"number": m.number, "name": m.name, "team": m.team, "online": m.is_online})
	_emit("roster", {"members": members})


func _on_message(kind: OvertimeMatch.MessageKind, data: PackedByteArray, _missed: int) -> void:
	var text := data.get_string_from_utf8()
	_emit("message", {"kind": kind, "text": text, "rows": _list(&"latest") if _text("feature") == "state" else []})
	if text.begins_with("command "):
		_game.command(text.trim_prefix("command ").to_utf8_buffer())
	elif text.begins_with("rename "):
		_game.player_name = text.trim_prefix("rename ")
		_game.enter(_text("server"))
	elif text == "shoot":
		_trigger = 1
	elif text == "leave":
		_game.leave()


## The rows that a method of OvertimeRows returns for each kind.
func _list(method: StringName) -> Array:
	var list := []
	for kind: OvertimeKind in _game.welcome.kinds if _game.welcome else []:
		for row: OvertimeRow in _game.rows(kind.name).call(method):
			var values := Array(row.values)
			for field: int in row.texts:
				values[field] = row.texts[field]
			list.append({"id": row.id, "kind": kind.name, "values": values})
	return list


func _text(key: String) -> String:
	return _task.get(key, "")


func _emit(event: String, fields: Dictionary) -> void:
	print(JSON.stringify({"event": event}.merged(fields), "", false, true))
