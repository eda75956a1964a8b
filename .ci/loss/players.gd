extends SceneTree
## Plays the seats of run.json that are for the Godot client, and writes what each screen had to godot.json. The
## argument is their folder.

var _folder := OS.get_cmdline_user_args()[0]
var _run: Dictionary = JSON.parse_string(FileAccess.get_file_as_string(_folder.path_join("run.json")))
var _results: Dictionary[OvertimeMatch, Dictionary] = {}


func _initialize() -> void:
	Engine.max_fps = 61 # not in step with the server
	await process_frame
	for seat: Dictionary in _run.seats:
		if seat.client != "godot":
			continue
		var game := OvertimeMatch.new()
		var counts := {"frames": 0, "reconnects": 0}
		_results[game] = {"path": seat.path, "last": counts, "screens": []}
		game.prediction.enabled = false
		root.add_child(game)
		game.controls = func() -> OvertimeControls: return OvertimeControls.new(Vector4i(_axis(0), _axis(2), 0, 0))
		game.ticked.connect(func(_tick: int) -> void: counts.frames += int(_now() >= 0))
		game.welcomed.connect(func(_welcome: OvertimeWelcome) -> void: counts.reconnects += int(_now() >= 0))
		game.play(str(seat.url).replace("127.0.0.1", str(seat.host)), str(seat.token))


func _process(_delta: float) -> bool:
	if _now() >= _run.to - _run.from:
		var file := FileAccess.open(_folder.path_join("godot.json"), FileAccess.WRITE)
		file.store_string(JSON.stringify(_results.values()))
		return true
	if _now() >= 0:
		_note_screens.call_deferred() # after the matches have processed this frame
	return false


func _note_screens() -> void:
	for game: OvertimeMatch in _results:
		var screens: Array = _results[game].screens
		screens.append([_now(), game.tick, game.drawn_tick])


func _now() -> float:
	return Time.get_unix_time_from_system() * 1000 - _run.from


func _axis(phase: float) -> int:
	return int(32767 * sin(floorf(_now() / 400) + phase))
