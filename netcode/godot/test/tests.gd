extends SceneTree
## What "overtime conformance" cannot see from outside. It reads test data from the rest of the repository.
## Its argument is a folder with the folders random, bench, trees and replay from "traces".

const Line := preload("line.gd")
const Loss := preload("loss.gd")
const Movement := preload("movement.gd")
const Outbox := preload("../addons/overtime/internal/outbox.gd")
const Reader := preload("../addons/overtime/internal/reader.gd")
const Regions := preload("regions.gd")
const Replays := preload("replays.gd")
const RowsModel := preload("rows_model.gd")
const Session := preload("../addons/overtime/internal/session.gd")
const Socket := preload("../addons/overtime/internal/socket.gd")
const State := preload("../addons/overtime/internal/state.gd")
const Timeline := preload("../addons/overtime/internal/timeline.gd")
const Timing := preload("timing.gd")
const Trace := preload("trace.gd")
const TreeTests := preload("tree.gd")
const Versions := preload("versions.gd")

var _failures := 0


func _initialize() -> void:
	await process_frame
	_test_damaged_frames()
	_test_command_pacing()
	_test_timeline_after_a_stall()
	_test_timeline_after_a_slow_start()
	Loss.run(_check)
	_test_rows_equal_the_plain_model()
	_test_resting_rows_are_left_alone()
	_test_failed_calls()
	_test_outdated_text()
	await _test_waits_end_with_the_match()
	_test_step_functions()
	Versions.test_versions(_check)
	Versions.test_contracts(_read("netcode/conformance/testdata/contracts.json"), _check)
	_test_generated_types()
	_test_reserved_names()
	_test_state_example()
	TreeTests.test_other_game(OS.get_cmdline_user_args()[0].path_join("trees"), _check)
	TreeTests.test_match(OS.get_cmdline_user_args()[0].path_join("trees"), _check)
	Replays.new(OS.get_cmdline_user_args()[0].path_join("replay"), _check).run()
	await _test_bad_addresses()
	await _test_queue_outlasts_failures()
	await _test_rate_limits()
	await Line.run(_check)
	await Regions.run(_check)
	Timing.test_clock(_read("netcode/conformance/testdata/clock.json"), _check)
	Timing.test_silence(_read("netcode/conformance/testdata/silence.json"), _check)
	await Timing.test_regions(_read("netcode/conformance/testdata/regions.json"), _check)
	_test_late_receivers()
	_test_prediction_ends()
	_test_steps_run_only_for_new_ticks()
	_test_silent_server_is_reported()
	_test_lost_seats()
	await _test_inflated_responses()
	await _test_timeouts()
	await _test_close_keeps_unread_messages()
	_test_new_lists()
	_test_unheld_calls()
	_test_printing()
	_test_exports()
	quit(mini(_failures, 1))


func _check(ok: bool, what: String) -> void:
	_failures += int(not ok)
	print("ok    " if ok else "FAIL  ", what)


func _read(path: String) -> String:
	return FileAccess.get_file_as_string(ProjectSettings.globalize_path("res://").path_join("../..").path_join(path))


func _compile(source: String) -> GDScript:
	var script := GDScript.new()
	script.source_code = source
	return script if script.reload() == OK else null


## An access outside a message makes the engine print an error, which fails the run.
func _test_damaged_frames() -> void:
	var vectors: Dictionary = JSON.parse_string(_read("netcode/delta/testdata/mistakes.json"))
	var kinds: Array[OvertimeKind] = []
	for table: Dictionary in vectors.kinds:
		kinds.append(OvertimeKind.new())
		for f: Dictionary in table.fields:
			var flags := (1 if f.signed else 0) | (2 if f.wraps else 0) | (4 if f.linear else 0)
			kinds[-1].callv(&"add_field", [f.name, f.bits, flags, f.jump])
	var state := State.new(kinds, 2)
	var results := [0, 0, 0, 0]
	seed(1)
	for i: int in 200:
		for step: Dictionary in vectors.steps:
			var bytes := str(step.frame).hex_decode()
			if randi() % 10 == 0:
				bytes.resize(randi_range(1, bytes.size()))
			if randi() % 3 == 0:
				bytes[randi() % bytes.size()] = randi() % 256
			var frame := Reader.new(bytes)
			if frame.field(frame.root, Reader.HEAD, 2):
				results[state.apply(frame)] += 1
	var both: bool = results[State.Applied.TICK] > 1000 and results[State.Applied.MALFORMED] > 1000
	_check(both, "damaged frames are refused as malformed %s" % [results])


func _test_command_pacing() -> void:
	var outbox := Outbox.new()
	var sent := 0
	for frame: int in 2400:
		outbox.add_command([1])
		while outbox.is_command_due(frame / 240.0):
			outbox.take_command(frame / 240.0)
			sent += 1
		outbox.acknowledge(0, sent)
	_check(sent > 500 and sent < 560, "of one command per frame at 240 Hz, %d are sent in 10 s" % sent)


func _welcome() -> OvertimeWelcome:
	var welcome := OvertimeWelcome.new(Reader.new([]), 0)
	welcome.ticks_per_second = 30
	welcome.ticks_per_frame = 1
	welcome.kinds.append(OvertimeKind.new())
	welcome.kinds[0].name = "bag"
	return welcome


func _test_rows_equal_the_plain_model() -> void:
	var folder := OS.get_cmdline_user_args()[0].path_join("random")
	for file: String in DirAccess.get_files_at(folder):
		seed(file.hash())
		var models: Array[RowsModel] = []
		var mistake := RowsModel.check(Trace.new(folder.path_join(file)), models)
		var compared := models[0].compared + models[-1].compared
		_check(mistake == "" and compared > 1000,
				"%d rows of %s equal the plain computation %s" % [compared, file, mistake])


func _test_resting_rows_are_left_alone() -> void:
	var trace := Trace.new(OS.get_cmdline_user_args()[0].path_join("bench/2-100-moving-2000-resting.json"))
	var things := trace.game.rows("thing")
	var asked: Array[int] = [0]
	var is_mine := func(row: OvertimeRow) -> bool:
		asked[0] += 1
		return row.get_number(&"n") == 255
	things.predict(is_mine, func(_row: OvertimeRow, _before: OvertimeRow, _controls: OvertimeControls) -> void: pass)
	trace.play(0, 5)
	var resting := things.all()[0]
	var copy := things.latest()[0]
	resting.values[1] = -1 # unlike set_number, this is not noticed
	trace.play(5, 20)
	_check(things.all()[0] == resting and resting.values[1] == -1 and things.latest()[0] == copy,
			"a resting row keeps its objects, and is not written again")
	_check(asked[0] <= 2100 + 20 * 101, "%d rows are tested for the player's in 20 ticks" % asked[0])
	trace.game.free()


func _small_match() -> Trace:
	return Trace.new(OS.get_cmdline_user_args()[0].path_join("bench/1-16-moving.json"))


## Starts a call, whose command the server acknowledges at once.
func _call(calls: OvertimeCalls, argument: Variant = null) -> OvertimeCalls.Reply:
	var reply := OvertimeCalls.Reply.new()
	calls.call(&"_send", "buy", argument, reply)
	calls._game._outbox.acknowledge(0, calls._game._outbox.added_commands)
	return reply


func _test_outdated_text() -> void:
	for advice: String in ["update the game or reload the page", "reload the page"]:
		var text := OvertimeError.new("too old: " + advice, 403, "outdated").text
		_check(text == "too old: update the game", "a player without a page reads: " + text)


func _test_failed_calls() -> void:
	var game := OvertimeMatch.new()
	game.welcome = _welcome()
	game.status = OvertimeStatus.new(OvertimeStatus.Phase.PLAYING, OvertimeStatus.Next.PLAY)
	var calls := OvertimeCalls.new(game)
	var lost := _call(calls)
	game.ticked.emit(100)
	game.ticked.emit(400)
	_check(lost.error == null, "a call waits for the next round")
	game._running = true
	game.ticked.emit(401)
	game.welcomed.emit(game.welcome)
	game.ticked.emit(700)
	_check(lost.error == null, "a call waits for the messages that follow the first state after an outage")
	game.message_received.emit(OvertimeMatch.MessageKind.OPERATOR, "after a gap".to_utf8_buffer(), 2)
	var unanswered := _call(calls)
	game.ticked.emit(701)
	game.ticked.emit(1000)
	_check(lost.error.type == "ended" and unanswered.error.type == "dropped",
			"a call whose reply may have been lost is not reported as dropped")
	for bad: Array in [[{"prices": [1.0, INF]}, "prices is inf"], [NAN, "value is nan"], ["x".repeat(2000), "1024"]]:
		var error := _call(calls, bad[0]).error
		_check(error.type == "refused" and str(bad[1]) in error.text, "a call says: " + error.text)
	game.free()


func _test_waits_end_with_the_match() -> void:
	var game := OvertimeMatch.new()
	game.status = OvertimeStatus.new(OvertimeStatus.Phase.PLAYING, OvertimeStatus.Next.PLAY)
	var calls := OvertimeCalls.new(game)
	var outcomes: Array[String] = []
	var buy := func() -> void:
		var reply := await calls._send("buy", null, OvertimeCalls.Reply.new())
		outcomes.append(reply.error.type)
	var confirm := func() -> void:
		outcomes.append("confirmed" if await calls.confirmed() else "withdrawn")
	buy.call()
	game.prediction._messages.add(1, "{}".to_utf8_buffer())
	game.prediction._messages.emit()
	calls._predicted = game.prediction._messages.open[1] # as in the message's handler
	confirm.call()
	game.free()
	_check(outcomes.is_empty(), "no script is resumed while its scene may be half freed")
	await process_frame
	_check(outcomes == ["ended", "withdrawn"], "waits end after the match is freed: %s" % [outcomes])


func _test_step_functions() -> void:
	var steps := _read("netcode/conformance/testdata/starter-steps.json")
	var mistake := Mygame.State.check_steps(steps, Movement.step)
	_check(mistake == "", "the sample moves as the starter game does " + mistake)
	mistake = OvertimeStepVectors.check(steps, _step_without_walls, Mygame.PlayersRow)
	_check(mistake.begins_with("step"), "a step function without walls is found out: " + mistake)


func _step_without_walls(player: Mygame.PlayersRow, _before: OvertimeRow, controls: OvertimeControls) -> void:
	player.x += controls.axes.x / 32767.0 * 10
	player.y += controls.axes.y / 32767.0 * 10


func _test_generated_types() -> void:
	const FOLDER := "cluster/internal/tools/rowtypes/testdata/"
	const STEP := """
static func step(s: ShipsRow, _before: ShipsRow, c: OvertimeControls) -> void:
	s.x += c.axes.x / 32767.0 / 4
	s.aim = 1
	s.alive = c.buttons & 2
	s.mass = -s.mass
	s.fuel *= -1.25
	s.gold += 1 << 31
	s.seed += 1 << 31
"""
	_check(_compile(_read(FOLDER + "time.gd")) != null, "types with awkward names compile")
	var fleet := _compile(_read(FOLDER + "fleet.gd") + STEP)
	var ships: GDScript = fleet.get(&"ShipsRow")
	var mistake := OvertimeStepVectors.check(_read(FOLDER + "fleet.json"), Callable(fleet, &"step"), ships)
	_check(mistake == "", "generated types read and write every encoding of a structs game " + mistake)
	var input := _named_input(fleet, {"slot": 3, "lock": true, "aim": PI / 2, "thrust": -1.0})
	_check(input.axes == Vector4i(-32767, 16384, 3, 0) and input.buttons == 2, "generated input is encoded")
	fleet = _compile(_read(FOLDER + "fleet.gd") + TreeTests.FLEET_STEP)
	TreeTests.test_types(fleet, _read(FOLDER + "fleet.json"), _check)
	const DRONE_STEP := """
static func check(json: String) -> String:
	return _State.check_steps(json, func(d: _DroneState, _before: _DroneState, stick: _PlayerInput) -> void:
		d.position = Vector3(d.position.z + stick.drift.x, d.rotation.y * d.rotation.y, stick.look.z)
		d.rotation = stick.look
		d.goal = stick.goal)
"""
	var drones := _compile(_read(FOLDER + "drones.gd") + DRONE_STEP)
	mistake = drones.call(&"check", _read(FOLDER + "drones.json"))
	_check(mistake == "", "an element reads and writes vectors and rotations " + mistake)
	input = _named_input(drones, {"drift": Vector3.ZERO, "look": Quaternion.IDENTITY, "goal": Vector2.UP})
	_check(Array(input.extra) == [0, 0, 32767, 0, -32767], "vectors and rotations are input")
	_check(_named_input(drones, {"goal": Vector2.UP})._equals(input), "a rotation that is not set is the identity")


func _named_input(types: GDScript, fields: Dictionary[String, Variant]) -> OvertimeControls:
	var type: GDScript = types.get(&"_PlayerInput")
	var input: Object = type.new()
	for field: String in fields:
		input.set(field, fields[field])
	return input.call(&"to_controls")


func _test_reserved_names() -> void:
	var reserved := _read("cluster/internal/tools/rowtypes/godot-classes.txt").replace("\n", " ").split(" ")
	var missing := Array(ClassDB.get_class_list()).filter(func(name: String) -> bool: return name not in reserved)
	_check(missing.is_empty(), "the generator knows all native classes %s" % [missing])
	# The name of a global class of this project, for an enum of each kind.
	for name: String in ["Phase", "Mood"]:
		var source := RegEx.create_from_string("(?<![A-Za-z])%s(?![A-Za-z])" % name).sub(
				_read("netcode/godot/test/tavern.gd"), "Mygame", true)
		var type: GDScript = _compile(source).get(&"_State")
		var state: Object = type.new()
		state.set(&"phase", 2)
		_check(is_same(state.get(&"phase"), 2), "the enum %s can have the name of a global class" % name)
	const Shown := preload("tavern.gd").Constants
	var values := [Shown.WIDTH, Shown.HUGE, Shown.LEAST, Shown.MOST, Shown.SIGN, Shown.OS_]
	_check(values == [24.0, 1e21, 1 << 63, -1, "the \"Größe\"\n", 1], "constants have their values: %s" % [values])


## A handler that outlives its scene makes the engine print an error, which fails the run.
func _test_state_example() -> void:
	var scene: Node = _compile(_read("netcode/godot/test/quick_start.gd")).new()
	var player := Mygame.PlayerState.new()
	var events := OvertimeState._Events.new()
	scene.call(&"spawn", player)
	var label: Label = scene.get_child(0)
	for points: int in [1, 2]:
		player._put(&"points", points, events)
		events.end_update()
		events.emit()
		if points == 1:
			_check(label.text == "1", "the manual's example shows a change")
			scene.free()
	_check(not player.changed.has_connections(), "its handlers end with its scene")


func _test_bad_addresses() -> void:
	var game := OvertimeMatch.new()
	root.add_child(game)
	var entered := await game.enter("localhost:8080")
	_check(not entered and game.status.text.contains("not an address"), "enter says: %s" % game.status)
	game.play("play.example.com", "token")
	_check(game.status.phase == OvertimeStatus.Phase.ENDED and game.status.text != "", "play says: %s" % game.status)
	game.free()


func _test_queue_outlasts_failures() -> void:
	var session := ScriptedSession.new()
	session.guest = "guest"
	session.answers = [
		OvertimeError.new("timeout"),
		{"ticket_id": "t", "state": "waiting"},
		OvertimeError.new("bad gateway", 502),
		{"ticket_id": "t", "state": "expired", "text": "too late"},
		{},
	]
	var server := OvertimeServer.new("")
	server._session = session
	var place := await server.queue("duel")
	_check(place.error.type == "ticket-expired" and place.error.text == "too late" and session.answers.is_empty(),
			"a queue outlasts failures until its ticket expires")


func _test_rate_limits() -> void:
	var session := ScriptedSession.new()
	session.answers = [OvertimeError.new("too many", 429), {"guests": true}]
	var server := OvertimeServer.new("")
	server._session = session
	_check((await server.get_features()).guests, "a call waits out status 429")


func _test_late_receivers() -> void:
	var trace := _small_match()
	var things := trace.game.rows("thing")
	var first: Array[OvertimeRow] = []
	var second: Array[OvertimeRow] = []
	var once: Array[OvertimeRow] = []
	things.added.connect(func(row: OvertimeRow) -> void: first.append(row))
	trace.play(0, 5)
	things.added.connect(func(row: OvertimeRow) -> void: second.append(row))
	things.added.connect(func(row: OvertimeRow) -> void: once.append(row), CONNECT_ONE_SHOT)
	trace.play(5, 10)
	_check(first.size() == 16 and second == first and once == [first[0]], "a late receiver gets existing rows once")
	trace.game.free()


func _test_steps_run_only_for_new_ticks() -> void:
	var trace := _small_match()
	var steps: Array[int] = [0]
	var is_mine := func(row: OvertimeRow) -> bool: return row.get_number(&"n") != 0
	var step := func(_row: OvertimeRow, _before: OvertimeRow, _controls: OvertimeControls) -> void: steps[0] += 1
	trace.game.rows("thing").predict(is_mine, step)
	trace.play(0, 5)
	steps[0] = 0
	for frame: int in range(1, 21):
		trace.show(trace.game.tick - 1, trace.game.tick + 3.5 + frame * 0.25)
	_check(steps[0] == 20 + 5, "20 frames with 5 new ticks take %d steps" % steps[0])
	trace.game.free()


func _test_silent_server_is_reported() -> void:
	# As an inner class, it would make the engine leak scripts at exit.
	var shipped := _compile("extends OvertimePrediction\nfunc _is_shipped() -> bool:\n\treturn true\n")
	for case: String in ["shipped", "turned off", "not shipped"]:
		var trace := _small_match()
		if case != "not shipped":
			trace.game.prediction = shipped.new(trace.game)
		trace.game.prediction.enabled = case != "turned off"
		trace.play(0, 5)
		var warnings := trace.game.prediction._warned_games.size()
		_check(warnings == int(case == "shipped"),
				"a server without prediction causes %d warnings if the logic is %s" % [warnings, case])
		trace.game.free()


func _test_prediction_ends() -> void:
	for is_freed: bool in [true, false]:
		var trace := _small_match()
		var things := trace.game.rows("thing")
		var level := Level.new()
		things.predict(level.is_mine, level.step)
		trace.play(0, 5)
		var was_predicted := things.all()[-1].get_number(&"x") > 1000
		if not is_freed:
			things.stop_predicting()
		else:
			level.free()
		trace.play(5, 10)
		_check(was_predicted and things.all()[-1].get_number(&"x") < 1000,
				"prediction ends " + ("with its scene" if is_freed else "on request"))
		if not is_freed:
			level.free()
		trace.game.free()


func _test_lost_seats() -> void:
	var game := OvertimeMatch.new()
	var lost: Array[int] = []
	game.seat_lost.connect(func() -> void: lost.append(game.player))
	for player: int in [1, 1, 3, 3]:
		var welcome := _welcome()
		welcome.player = player
		game._on_welcomed(welcome)
	_check(lost == [3], "a lost seat is announced, and a kept one is not")
	game.free()


func _test_inflated_responses() -> void:
	var listener := TCPServer.new()
	listener.listen(0, "127.0.0.1")
	var server := OvertimeServer.new("http://127.0.0.1:%d" % listener.get_local_port())
	var results: Array[OvertimeFeatures] = []
	var ask := func() -> void: results.append(await server.get_features())
	ask.call()
	var peer: StreamPeerTCP = null
	while results.is_empty():
		await process_frame
		peer = listener.take_connection() if listener.is_connection_available() else peer
		if peer and peer.get_available_bytes() > 0:
			peer.get_data(peer.get_available_bytes())
			var head := "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 15\r\n\r\n"
			peer.put_data((head + '{"guests":true}').to_utf8_buffer()) # as a browser passes it on
	_check(results[0].guests, "a response that the browser has inflated is read")


func _test_timeouts() -> void:
	var listener := TCPServer.new() # never answers
	listener.listen(0, "127.0.0.1")
	var server := OvertimeServer.new("http://127.0.0.1:%d" % listener.get_local_port())
	var results: Array[OvertimeFeatures] = []
	var ask := func() -> void: results.append(await server.get_features())
	ask.call()
	await process_frame
	await process_frame
	var request: Session.Request = root.get_children(true)[-1]
	request.count_frame(60)
	_check(results.is_empty(), "a request outlasts a long frame")
	for frame: int in 100:
		request.count_frame(0.1)
	_check(results.size() == 1 and "not responding" in results[0].error.text and "timeout" in Session.Code._last_hint,
			"it times out after ten seconds of short ones")


## A server that repeats a bye sends it right after the welcome, and closes while the game still handles the welcome.
func _test_close_keeps_unread_messages() -> void:
	var listener := TCPServer.new()
	listener.listen(0, "127.0.0.1")
	var socket := Socket.new("ws://127.0.0.1:%d" % listener.get_local_port(), null)
	var server := WebSocketPeer.new()
	server.supported_protocols = ["overtime.v1"]
	while not socket.is_open() and not socket.is_closed():
		await process_frame
		if listener.is_connection_available():
			server.accept_stream(listener.take_connection())
		server.poll()
		socket.poll()
	server.send("the welcome".to_utf8_buffer())
	server.send("the last bye".to_utf8_buffer())
	OS.delay_msec(50)
	var received: Array[String] = []
	while not socket.is_closed():
		socket.poll()
		var message := socket.receive()
		if message:
			received.append(message.bytes.get_string_from_utf8())
			server.close(4014)
		server.poll()
		OS.delay_msec(50)
	_check(received == ["the welcome", "the last bye"], "a close frame discards no message of an earlier poll")
	_check(socket.close_code() == 4014, "the close frame is read afterwards")


func _test_new_lists() -> void:
	var trace := _small_match()
	trace.play(0, 5)
	var things := trace.game.rows("thing")
	var first := things.all()
	var added: Array[OvertimeRow] = []
	things.added.connect(func(row: OvertimeRow) -> void: added.append(row))
	trace.play(5, 6)
	_check(first.size() == 16 and added == first, "a new list has its rows at once, and reports them in the next frame")
	trace.game.free()


func _test_unheld_calls() -> void:
	var game := OvertimeMatch.new()
	var results: Array[Variant] = []
	var listen := func() -> void:
		ResultCalls.new(game).result_received.connect(func(json: Variant) -> void: results.append(json))
	listen.call()
	var held := ResultCalls.new(game)
	for i: int in 10:
		ResultCalls.new(game)
	game.message_received.emit(OvertimeMatch.MessageKind.RESULT, "7".to_utf8_buffer(), 0)
	_check(results.size() == 1 and held in game._calls and game._calls.size() <= 4,
			"a match keeps the calls that are in use, and %d in all" % game._calls.size())
	game.free()


func _test_exports() -> void:
	var session := Session.new()
	var offline := session._unanswered(HTTPRequest.RESULT_CANT_RESOLVE, "Android")
	_check("INTERNET" in Session.Code._last_hint and "INTERNET" not in offline.error.text,
			"on Android, the log names the permission, and the player's error does not")


func _test_printing() -> void:
	var trace := _small_match()
	trace.play(0, 1)
	var row := str(trace.game.rows("thing").latest()[-1])
	_check('"n": 77' in row, "a row prints as " + row)
	var player := Mygame.PlayersRow.new()
	player.kind = OvertimeKind.new()
	player.kind.add_field("x:10", 32, 0, 0)
	player.values = [15]
	_check('"x": 1.5' in str(player), "a generated row prints as %s" % player)
	var place := str(OvertimePlace.new(Session.Answer.new({"code": "ABCD", "token": "secret"}), null))
	_check("ABCD" in place and "secret" not in place, "a place prints as " + place)
	var hail: GDScript = _compile(_read("cluster/internal/tools/rowtypes/testdata/fleet.gd")).get(&"HailValue")
	_check('"text"' in str(hail.new()).to_lower(), "a generated struct prints as %s" % hail.new())
	trace.game.free()


class ScriptedSession extends Session:
	var answers := []

	func _attempt(_method: HTTPClient.Method, _path: String, _json: String, _bearer: String, _abort: Signal) -> Answer:
		await tree().process_frame
		return Answer.new(answers.pop_front())


class ResultCalls extends OvertimeCalls:
	signal result_received(json: Variant)

	func _on_result(json: Variant) -> void:
		result_received.emit(json)


class Level extends Node:
	func is_mine(row: OvertimeRow) -> bool:
		return row.get_number(&"n") != 0

	func step(row: OvertimeRow, _before: OvertimeRow, _controls: OvertimeControls) -> void:
		row.set_number(&"x", 5000)


func _test_timeline_after_a_stall() -> void:
	var limits: Dictionary[int, int] = {4: 3, 10: 5, 16: 5}
	for held: int in limits:
		var lag := _lag_after_a_stall(held)
		_check(lag < limits[held],
				"after a stall that holds %d frames, the screen is at most %.1f ticks behind" % [held, lag])
	_check(_ticks_until_behind_slower_frames() <= 10, "the screen goes back when frames keep coming later")
	var behind := _lag_after_a_server_stall()
	_check(behind > 0 and behind < 2.5, "the screen follows at once a server that has lost 3 s")


func _lag_after_a_server_stall() -> float:
	var history := Timeline.History.new([])
	history.scenes.append(history.newest)
	var timeline := Timeline.new(history, 10, 1)
	for tick: int in range(1, 52):
		var now := tick / 10.0 + (3 if tick > 50 else 0)
		history.newest.tick = tick
		timeline.arrived(now)
		timeline.advance(now)
	return 51 - timeline.tick


## Some frames are held up for half a second, and the server leaves out the following ones.
func _lag_after_a_stall(held: int) -> float:
	var history := Timeline.History.new([])
	history.scenes.append(history.newest)
	var timeline := Timeline.new(history, 30, 1)
	var lag := 0.0
	for tick: int in range(1, 300):
		var sent := tick if tick < 100 or tick > 118 else 99 + held if tick > 115 else 0
		if tick == 119:
			history.newest.tick = 118
		while history.newest.tick < sent:
			history.newest.tick += 1
			timeline.arrived(tick / 30.0)
		timeline.advance(tick / 30.0)
		if tick > 118:
			lag = maxf(lag, tick - timeline.tick)
	return lag


## From the tick 100 on, each frame takes seven ticks longer.
func _ticks_until_behind_slower_frames() -> int:
	var history := Timeline.History.new([])
	history.scenes.append(history.newest)
	var timeline := Timeline.new(history, 30, 1)
	var tick := 1
	while tick < 107 or timeline.tick > tick - 7:
		if tick < 100 or tick >= 107:
			history.newest.tick += 1
			timeline.arrived(tick / 30.0)
		timeline.advance(tick / 30.0)
		tick += 1
	return tick - 107


func _test_timeline_after_a_slow_start() -> void:
	var loading := _lag_after_a_slow_start(false, 1)
	var stalled := _lag_after_a_slow_start(true, 5)
	_check(loading < 2.5, "at 10 Hz, the screen is at most %.1f ticks behind after a long frame" % loading)
	_check(stalled < 2.5, "at 10 Hz, the screen is at most %.1f ticks behind 4 s after a stall" % stalled)


## No state is read from 0.3 to 0.9 s, because of the program or the network. Returns the most from a second on.
func _lag_after_a_slow_start(is_drawn: bool, from: int) -> float:
	var history := Timeline.History.new([])
	history.scenes.append(history.newest)
	var timeline := Timeline.new(history, 10, 1)
	var lag := 0.0
	for frame: int in range(6, 600):
		var is_held := frame >= 18 and frame < 54
		while not is_held and (history.newest.tick + 1) * 6 <= frame:
			history.newest.tick += 1
			timeline.arrived(frame / 60.0)
		if is_drawn or not is_held:
			timeline.advance(frame / 60.0)
		if frame >= from * 60:
			lag = maxf(lag, frame / 6.0 - timeline.tick)
	return lag
