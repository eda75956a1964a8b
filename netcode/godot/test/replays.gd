extends RefCounted
## Plays the replays of cmd/overtime/internal/conformance/traces in virtual time.

const Download := preload("../addons/overtime/internal/download.gd")
const Tavern := preload("tavern.gd")

const FRAME := 1 / 60.0
const LATENCY := 0.1
const SECOND := "whole/player-1/1/61-100"

var _responses: Dictionary[String, PackedByteArray] = {}
var _check: Callable


func _init(folder: String, check: Callable) -> void:
	_check = check
	var encoded: Dictionary = JSON.parse_string(FileAccess.get_file_as_string(folder.path_join("responses.json")))
	for path: String in encoded:
		_responses[path] = Marshalls.base64_to_raw(str(encoded[path]))


func run() -> void:
	_test_smoothness(0.25)
	_test_smoothness(4)
	_test_seeking()
	_test_receivers()
	_test_live_end(1)
	_test_live_end(4)
	_test_lost_host()
	_test_world()
	_test_load()
	_test_damage()
	_fails(Viewer.new(_responses, "renamed"), "has changed too much")
	_fails(Viewer.new(_responses, "later"), "outdated: this replay is of a later version")
	_fails(Viewer.new(_responses, "chess"), "ended: this replay is of another game, chess")
	_fails(Viewer.new(_responses, "absent"), "there is no replay")
	var v := Viewer.new(_responses, "strict")
	v.game.client_version = 2
	_fails(v, "outdated: this version of the game is too old")
	v = Viewer.new(_responses, "whole")
	v.replay.viewpoint = "overview"
	_fails(v, "no viewpoint overview")
	_check.call(OvertimeServer.new("http://one").replay("http://one/index.html").error != null, "a page is no link")


func _test_smoothness(speed: float) -> void:
	var v := Viewer.new(_responses, "whole")
	var props := {}
	var uneven := 0
	v.replay.speed = speed
	v.finish_loading()
	while not v.replay.has_ended and v.now < 100:
		var before := v.game.drawn_tick
		v.poll()
		var tick := v.game.drawn_tick
		if before > 2 and absf(tick - 101) >= 4 and (tick <= 398 or tick >= 465) and tick <= 597: # a release and a gap
			props[v.state.props[0]] = true
			uneven += int(absf(tick - before - speed / 2) > 0.01 or absf(v.state.props[0].x - tick) > 0.01)
	_check.call(uneven == 0 and absf(v.now - 18 / speed) < 0.5,
			"a replay at speed %s takes %.1f s, with %d uneven frames" % [speed, v.now, uneven])
	_check.call(props.size() == 2 and v.state.moves == 600 and str(v.game.status) == "playing",
			"only a release replaces its elements, and the last state stays: %s" % v.game.status)
	var is_fetched_once := v.fetched.all(func(path: String) -> bool: return v.fetched.count(path) == 1)
	_check.call(v.toasts == range(10, 401, 10) + range(470, 601, 10) and is_fetched_once,
			"each message and each segment comes once")


func _test_seeking() -> void:
	var v := Viewer.new(_responses, "https://page.example/#replay=whole")
	v.replay.paused = true
	v.finish_loading()
	var positions: Dictionary[int, float] = {270: 9.0, 600: 99.0, 462: 14.0, 2: -1.0, 182: 181 / 30.0, 90: 3.0}
	for tick: int in positions:
		v.fetched.clear()
		v.replay.seek(positions[tick])
		v.finish_loading()
		_check.call(v.game.tick == tick and absf(v.state.props[0].x - tick) < 2.01 and v.fetched.size() <= 2,
				"a paused seek to %.2f s shows tick %d, with %s" % [positions[tick], v.game.tick, v.fetched])
	_check.call(v.toasts == [270, 90], "a seek skips the messages before its tick")
	_check.call(v.state.moves == 0 and v.state.corner.is_empty(), "what an earlier version lacks is empty")
	v.replay.viewpoint = v.replay.viewpoints[1].id
	v.finish_loading()
	_check.call([v.state.me.number, v.game.viewpoint.player, v.game.tick] == [2, 2, 90], "the viewpoint changes")
	_check.call(not v.game.command([1]), "a replay takes no commands")


func _test_receivers() -> void:
	var v := Viewer.new(_responses, "whole")
	var game := v.game
	v.replay.speed = 16
	v.calls.toast_received.connect(func(toast: Tavern.ToastValue) -> void:
		game.replay.paused = toast.text == "310"
		if toast.text == "20":
			game.replay.seek(10)
		elif toast.text == "320":
			game.play("ws://127.0.0.1:1/v1/play", "token"))
	v.poll_until(3)
	_check.call(v.toasts == [10, 20, 300, 310] and game.tick == 310, "a receiver can seek and pause")
	v.replay.paused = false
	v.poll_until(4)
	_check.call(game.replay == null and str(game.status) == "connecting" and game.tick == 320, "or go elsewhere")


func _test_live_end(speed: float) -> void:
	var v := Viewer.new(_responses, "live")
	var stops := 0
	var was_moving := false
	v.replay.speed = speed
	while not v.replay.has_ended and v.now < 100:
		var recorded := v.now - clampf(v.now - 20, 0, 10) # the server stalls for 10 s
		v.responses["live"] = _responses["live@%d" % minf(19, recorded / 2)]
		var before := v.game.drawn_tick
		v.poll()
		var moves := v.game.drawn_tick > before and before > 0
		stops += int(was_moving and not moves)
		was_moving = moves
	_check.call(stops == 1 and v.toasts.size() == 111 and v.fetched.count("live") < v.now,
			"a live replay at speed %s stops only with the server: %d stops" % [speed, stops])


func _test_lost_host() -> void:
	var v := Viewer.new(_responses, "http://one/v1/replays/whole")
	v.finish_loading()
	v.down = ["one", "two"]
	v.poll_until(6)
	_check.call(v.game.status.phase == OvertimeStatus.Phase.RECONNECTING, "a replay waits: %s" % v.game.status)
	v.down = ["one"]
	v.poll_until(40)
	_check.call(v.replay.has_ended and str(v.game.status) == "playing", "and continues on another node")


func _test_world() -> void:
	var v := Viewer.new(_responses, "world")
	v.poll_until(3)
	_check.call(v.toasts == [10, 20, 30, 40, 30] and v.replay.has_ended, "a restored world repeats ticks")
	v.replay.seek(99)
	v.finish_loading()
	_check.call(v.replay.has_ended and v.state.moves == 30, "a span without a state keeps the last: %s" % v.game.status)


func _test_load() -> void:
	var v := Viewer.new(_responses, "whole")
	v.busy = "http://one/v1/replays/" + SECOND
	v.poll_until(9)
	_check.call(v.game.tick == 60 and v.fetched.size() < 12, "a viewer waits for a busy host")
	v.poll_until(25)
	_check.call(v.game.tick > 60, "but not for ever")
	v = Viewer.new(_responses, "whole")
	v.responses["whole"] = _responses["live@1"]
	v.replay.viewpoint = "overview"
	v.poll_until(60)
	_check.call(v.game.status.phase != OvertimeStatus.Phase.ENDED and v.fetched.size() < 40,
			"it polls slowly for a later viewpoint")


func _test_damage() -> void:
	var body := _responses[SECOND]
	var wrong_sum := body.duplicate()
	wrong_sum[-8] ^= 1
	var zeroed := body.slice(0, 200)
	zeroed.resize(400)
	Engine.print_error_messages = false # Godot reports a failure to inflate
	for bytes: PackedByteArray in [
		PackedByteArray(), body.slice(0, -1), body.slice(0, -8), body.slice(0, 200),
		body.slice(0, 200) + body.slice(-8), zeroed, wrong_sum, _responses["whole/player-1/1/1-60"],
	]:
		var v := Viewer.new(_responses, "whole")
		v.responses[SECOND] = bytes
		_fails(v, "segment player-1/1/61-100 is damaged", 60)
	Engine.print_error_messages = true


func _fails(v: Viewer, text: String, tick := 0) -> void:
	v.poll_until(3)
	var has_failed := v.game.status.phase == OvertimeStatus.Phase.ENDED and text in str(v.game.status)
	_check.call(has_failed and v.game.tick == tick, "at tick %d, %s" % [v.game.tick, v.game.status])


class Viewer:
	var game := OvertimeMatch.new()
	var state := Tavern.State.of(game)
	var calls := Tavern.Calls.new(game)
	var replay: OvertimeReplay
	var responses: Dictionary[String, PackedByteArray]
	var toasts := []
	var fetched: Array[String] = []
	var down: Array[String] = [] # hosts
	var busy := "" # a URL
	var now := 0.0

	var _open: Dictionary[Download, Array] = {} # when each is due, and its URL

	func _init(all: Dictionary[String, PackedByteArray], link: String) -> void:
		responses = all.duplicate()
		calls.toast_received.connect(_on_toast)
		game.play_at(OvertimeServer.new("http://one").replay(link))
		replay = game.replay
		replay._source.download = _download

	func _notification(what: int) -> void:
		if what == NOTIFICATION_PREDELETE:
			game.free()

	func poll() -> void:
		now += FRAME
		for download: Download in _open.keys():
			if _open[download][0] <= now:
				_answer(download, str(_open[download][1]))
		var feed := game._seating.feed
		if feed:
			feed.poll(now)

	func poll_until(time: float) -> void:
		while now < time:
			poll()

	## Polls until there is a picture, and for as long as any further request would take.
	func finish_loading() -> void:
		while (replay.is_loading or _open) and now < 100:
			poll()

	func _on_toast(toast: Tavern.ToastValue) -> void:
		toasts.append(toast.text.to_int())

	func _download(url: String) -> Download:
		var download := Download.new()
		_open[download] = [now + LATENCY, url]
		fetched.append(url.get_slice("/v1/replays/", 1))
		return download

	func _answer(download: Download, url: String) -> void:
		var path := url.get_slice("/v1/replays/", 1)
		var result := HTTPRequest.RESULT_CANT_CONNECT if url.get_slice("/", 2) in down else HTTPRequest.RESULT_SUCCESS
		var body: PackedByteArray = responses.get(path, '{"detail": "there is no replay"}'.to_utf8_buffer())
		if url == busy:
			download._on_completed(result, 503, [], '{"type": "busy"}'.to_utf8_buffer())
		else:
			download._on_completed(result, 200 if path in responses else 404, [], body)
		_open.erase(download)
