extends SceneTree
## Plays the shooter template through its own scene and input actions, and reports twice a second. The arguments are
## the server's address, the menu's method, the frame rate, and any of these: "runs", "shoots", "waits" for a failover
## after the first point, and "returns" as the player of the last run. "code=CODE" types a room's code, and
## "BUTTON@N" presses a button of the room once it lists N names in red; those come in order. "replays" watches the
## replay once that is offered and the project has a file "watch". "reports" reports the other player
## once the match is over.

var _args := OS.get_cmdline_user_args()
var _main: Node
var _game: OvertimeMatch
var _view: Camera3D
var _state: Mygame.State
var _counts := {"shots": 0, "heads": 0, "blasts": 0, "early": 0, "misplaced": 0}
var _reported := 0
var _first_epoch := 0
var _replayed := {} # what the replay has shown
var _presses: Array[String] = []


func _initialize() -> void:
	Engine.max_fps = _args[2].to_int()
	var scene: PackedScene = load("res://play/main.tscn")
	_main = scene.instantiate()
	_game = _main.get_node("Match")
	_view = _main.get_node("View")
	_game.profile = "test" if "returns" in _args else ""
	root.add_child(_main)
	await process_frame
	_state = Mygame.State.of(_game)
	_game.message_received.connect(_on_message)
	var grenades: OvertimeSpawner = _main.get_node("Grenades")
	grenades.spawned.connect(func(_node: Node, grenade: Mygame.GrenadeState) -> void:
		_counts.early += int(grenade.owner == _game.player and Mygame.State.latest(_game).grenades.is_empty()))
	process_frame.connect(_on_frame) # before any node, as input events are
	for arg: String in _args:
		if arg.begins_with("code="):
			_main.get_node("%Code").set(&"text", arg.trim_prefix("code="))
		elif "@" in arg:
			_presses.append(arg)
	if _args[1] != "none":
		_main.call(_args[1])
	if "replays" in _args:
		_watch_replay()
	if "reports" in _args:
		_report_other()


func _until(holds: Callable) -> void:
	await process_frame
	while not holds.call():
		await process_frame


func _report_other() -> void:
	var button: Button = _main.get_node("Menu/Items/Seat/Report")
	await _until(func() -> bool: return not button.disabled and _game.status.phase == OvertimeStatus.Phase.ENDED)
	button.button_pressed = true
	var send: Button = _main.get_node("Report/%Send")
	await _until(send.is_visible_in_tree)
	_main.get_node("Report/%Words").set(&"text", "only \"heads\"")
	send.pressed.emit()


func _watch_replay() -> void:
	var offer: Button = _main.get_node("WatchReplay")
	await _until(func() -> bool: return offer.visible and FileAccess.file_exists("res://watch"))
	var seen := {"epochs": []}
	_game.welcomed.connect(func(welcome: OvertimeWelcome) -> void: seen.epochs.append(welcome.epoch))
	offer.pressed.emit()
	var bar: Control = _main.get_node("ReplayBar")
	await _until(func() -> bool: return bar.visible)
	var replay := _game.replay
	replay.speed = 16
	await _until(func() -> bool: return replay.has_ended)
	seen.points = _state.points.max()
	bar.get_node("%Pause").emit_signal(&"pressed") # starts again
	bar.get_node("%Pause").emit_signal(&"pressed")
	await _until(func() -> bool: return not replay.is_loading)
	seen.rewound = replay.paused and _state.points.max() == 0
	var ids := replay.viewpoints.map(func(viewpoint: OvertimeReplayViewpoint) -> String: return viewpoint.id)
	bar.get_node("%Viewpoint").emit_signal(&"item_selected", ids.find("overview"))
	await _until(func() -> bool: return not replay.is_loading)
	seen.overview = _game.viewpoint.is_overview and _view.position.y > 10
	bar.get_node("%Leave").emit_signal(&"pressed")
	_replayed = seen


func _on_message(kind: int, data: PackedByteArray, _missed: int) -> void:
	if kind == OvertimeMatch.MessageKind.OPERATOR:
		return
	var message: Dictionary = JSON.parse_string(data.get_string_from_utf8())
	_counts.shots += int(message.get("type") == "shot" and message.value.player == _game.player)
	if message.get("type") == "hurt" and message.value.attacker == _game.player:
		_counts.heads += int(message.value.head)
	_counts.blasts += int(message.get("type") == "blast")


func _on_frame() -> void:
	var now := Time.get_ticks_msec()
	_hold(&"left", "runs" in _args and now % 1400 < 700)
	_hold(&"right", "runs" in _args and now % 1400 >= 700)
	_hold(&"jump", "runs" in _args and now % 3000 < 100)
	_hold(&"throw", "shoots" not in _args and _game.prediction.is_active and now % 800 < 200)
	_first_epoch = _first_epoch if _state.points.max() or not _game.welcome else _game.welcome.epoch
	var waits: bool = "waits" in _args and _state.points.max() and _game.welcome.epoch == _first_epoch
	_hold(&"fire", "shoots" in _args and not waits and _state.me != null and not _game.replay and _aim())
	if now > _reported + 500:
		_reported = now
		_report()
		_press_next()


func _press_next() -> void:
	if _presses and _listed("Red").size() == _presses[0].get_slice("@", 1).to_int():
		var button: Button = _main.get_node("Room").find_child(_presses[0].get_slice("@", 0))
		if button.is_visible_in_tree():
			button.pressed.emit()
			_presses.remove_at(0)


## Returns the names that the room shows for a team.
func _listed(team: String) -> PackedStringArray:
	var list: Label = _main.get_node("Room/%" + team)
	return list.text.split("\n", false) if list.is_visible_in_tree() else PackedStringArray()


## Aims at the nearest head as it was drawn, and returns whether that is in the open.
func _aim() -> bool:
	var spawner: OvertimeSpawner = _main.get_node("Soldiers")
	var target := Vector3.INF
	for soldier: Mygame.SoldierState in _state.soldiers:
		if soldier.team == _state.me.team:
			continue
		var head: Node3D = spawner.node_of(soldier).get_node("Head")
		var at := head.global_position
		_counts.misplaced += int(at.distance_to(soldier.position + Vector3.UP * Mygame.Constants.EYE_HEIGHT) > 0.001)
		if at.distance_to(_view.position) < target.distance_to(_view.position):
			target = at
	if not target.is_finite() or target.distance_to(_view.position) < 2:
		return false
	_view.look_at(target)
	var ray := PhysicsRayQueryParameters3D.create(_view.position, target)
	return _view.get_world_3d().direct_space_state.intersect_ray(ray).is_empty()


static func _hold(action: StringName, is_down: bool) -> void:
	if is_down:
		Input.action_press(action)
	else:
		Input.action_release(action)


func _report() -> void:
	var corrections := 0
	for list: OvertimeCorrections in _game.prediction.get_corrections():
		corrections += list.count if list.list == "soldiers" else 0
	var stage := _main.get_node("Stage")
	var level: OvertimeLevel = stage.get_child(0) if stage.get_child_count() else null
	var announcement: Label = _main.get_node("Announcement")
	print(JSON.stringify(_counts.merged({
		"announcement": announcement.text if announcement.visible else "",
		"level": level.name if level else &"", "problem": stage.get(&"problem"),
		"door": level.get_doors()[0].rotation_degrees.y if level and level.get_doors() else 0.0,
		"match": _game.welcome.match_id if _game.welcome else "", "epoch": _game.welcome.epoch if _game.welcome else 0,
		"points": _state.points.max(), "corrections": corrections, "fps": Engine.get_frames_per_second(),
		"lead": _game.predicted_tick - _game.drawn_tick, "notice": _main.get_node("%Notice").get(&"text"),
		"code": _main.get_node("%Code").get(&"text"), "red": _listed("Red"), "blue": _listed("Blue"),
		"menu": _main.get_node("%Menu").get(&"visible"), "begun": _state.begun,
		"reported": _main.get_node("Report/%Outcome").get(&"text"),
		"replayed": _replayed, "follows": _game.viewpoint.player != 0 and _view.get(&"soldier") != null,
		"bots": _game.roster.filter(func(member: OvertimeMember) -> bool: return member.is_bot).size(),
	})))
