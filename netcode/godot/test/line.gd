extends RefCounted
## Tests waiting in line at a full server.

const Profiles := preload("../addons/overtime/internal/profiles.gd")
const Session := preload("../addons/overtime/internal/session.gd")

const FULL := '503 {"type":"full","detail":"no room"}'
const IN_LINE := '503 {"type":"full","line":{"token":"a","position":7,"estimate_s":170,"text":"number 7"}}'
const TICKET := '200 {"ticket_id":"t","reason":"capacity"}'
const DOWN := '502 {"detail":"down"}'
const PLACE := '200 {"match_id":"m","place":{"match_id":"m"}}'


static func run(check: Callable) -> void:
	_test_released_place(check)
	await _test_giving_up(check)
	var game := OvertimeMatch.new()
	Session.tree().root.add_child(game)
	game.guest_token = "guest"
	var session := Scripted.new()
	session.url = "http://one"
	session.guest = "guest"
	var server := game.server_at(session.url)
	server._session = session
	var seen: Array[String] = []
	server.queue_status_changed.connect(func(s: OvertimeQueueStatus) -> void:
		seen.append("%s %d %s" % [s.reason, s.position, s.summary]))

	for ask: Callable in [server.enter, server.enter_named.bind("", "north"), server.create_room]:
		session.line_token = ""
		session.give([FULL, IN_LINE, FULL, "429 {}", DOWN, DOWN, DOWN, PLACE])
		var place: OvertimePlace = await ask.call()
		var want := ["capacity 0 no room", "capacity 7 number 7 (about 3 min)", "capacity 0 down"]
		check.call(place.match_id == "m" and seen == want, "a wait in line outlasts failures: %s" % [seen])
		check.call("?line=new" in session.paths[1] and "?line=a&wait=3s" in session.paths[7], "it keeps its token")
		var pauses := session.pauses
		check.call(pauses[0] >= 3 and pauses[1] <= 1 and pauses[4] != pauses[5], "it pauses: %s" % [pauses])
		seen.clear()

	session.give(['200 {"ticket_id":"t","reason":"capacity","position":4,"estimate_s":8.2,"text":"full"}', FULL, PLACE])
	var found := await server.queue("q")
	check.call(not found.error and seen == ["capacity 4 full (about 9 s)"], "a ticket has its position")

	session.give([IN_LINE, '500 {"type":"start-failed"}'])
	check.call((await server.enter()).error.type == "start-failed", "a game that cannot start ends the wait")

	session.give([FULL, PLACE])
	check.call((await server.join("m")).error.type == "full", "by default, a join does not wait")

	session.line_token = ""
	session.give([DOWN, PLACE])
	check.call((await server.enter()).error != null, "a player who has never been in line learns of an outage at once")

	for end: Callable in [server.leave_queue, server.join_code.bind("ABC")]:
		session.give([IN_LINE, PLACE])
		server.queue_status_changed.connect(end.unbind(1), CONNECT_ONE_SHOT | CONNECT_DEFERRED)
		check.call((await server.enter()).error.type == "cancelled", "%s ends it" % end.get_method())
		check.call((session.line_token == "") == (end == server.leave_queue), "only cancelling gives up the place")

	for ask: Callable in [server.enter, server.queue.bind("q")]:
		var placed := IN_LINE if ask == server.enter else TICKET
		for first: String in [FULL, placed]:
			var answers: Array[String] = [first]
			for _refusal: int in 50:
				answers.append("429 {}")
			answers.append(PLACE)
			session.line_token = ""
			session.give(answers)
			seen.clear()
			await ask.call()
			var longest: float = session.pauses.max()
			var is_paced := (longest > 15 and longest <= 33) if first == FULL else longest <= 7
			check.call(is_paced and seen.size() == (51 if first == FULL else 47),
					"%s reports %d statuses, and pauses for up to %d s" % [ask.get_method(), seen.size(), longest])
		for end: Callable in [server.sign_out, server.delete_profile]:
			session.account = "account"
			session.give([placed, PLACE])
			server.queue_status_changed.connect(end.unbind(1), CONNECT_ONE_SHOT | CONNECT_DEFERRED)
			var place: OvertimePlace = await ask.call()
			await session.frames(5)
			check.call(place.error and place.error.type == "cancelled" and "guest" not in session.bearers,
					"%s ends %s" % [end.get_method(), ask.get_method()])
		await _test_held_request(session, ask, placed, server.leave_queue, check)

	# The match is only told that it is freed: the engine leaks the nested coroutines of an object that really is.
	for end: Callable in [game.leave, game._notification.bind(NOTIFICATION_PREDELETE)]:
		await session.frames(5)
		session.give([IN_LINE])
		game.enter(session.url)
		await session.frames(5)
		check.call(game.status.text == "number 7 (about 3 min)", "a match shows the wait: %s" % game.status)
		end.call()
		await session.frames(2)
		var asked := session.paths.size()
		await session.frames(9)
		check.call(session.paths.size() == asked, "%s of the match ends it" % end.get_method())
		check.call((session.line_token == "") == (end == game.leave), "a match that is freed keeps the place")
	game.free()
	session.give([PLACE])
	check.call(not (await server.enter()).error, "the server goes on without the match")


## The client of v0.8.0 wrote the profile. Only its minute is renewed here.
static func _test_released_place(check: Callable) -> void:
	var path := Profiles.file("http://one", "released")
	var samples := ProjectSettings.globalize_path("res://").path_join("../conformance/testdata/40fc204c")
	var profile := FileAccess.get_file_as_string(samples.path_join(path.get_file().get_slice("-", 0) + "-1.cfg"))
	DirAccess.make_dir_recursive_absolute(Profiles.FOLDER)
	var file := FileAccess.open(path, FileAccess.WRITE)
	file.store_string(profile.replace("29985004", str(floori(Time.get_unix_time_from_system() / 60))))
	file.close()
	check.call(Profiles.session("http://one", "released").line_token == "a", "it has the place of v0.8.0")
	DirAccess.remove_absolute(path)


static func _test_giving_up(check: Callable) -> void:
	var game := OvertimeMatch.new()
	Session.tree().root.add_child(game)
	game.guest_token = "guest"
	var session := Scripted.new()
	session.url = "http://one"
	session.guest = "guest"
	check.call(session.blind_wait == 15, "a wait that nobody sees has a limit")
	session.blind_wait = 0.05
	var server := game.server_at(session.url)
	server._session = session

	for ask: Callable in [server.enter, server.enter_named.bind("", "north"), server.create_room]:
		session.give([IN_LINE])
		var place: OvertimePlace = await ask.call()
		var asked := session.paths.size()
		await session.frames(9)
		check.call(place.error.type == "full" and session.paths.size() == asked, "%s gives up" % ask.get_method())
	check.call(not await game.enter(session.url), "a match gives up: %s" % game.status)

	var show := func(_status: Object) -> void: pass
	for status: Signal in [game.status_changed, server.queue_status_changed]:
		status.connect(show)
		game.enter(session.url)
		await Session.tree().create_timer(0.3).timeout
		await session.frames(5)
		check.call(game.status.text == "number 7 (about 3 min)", "with %s, a match waits on" % status.get_name())
		game.leave()
		status.disconnect(show)
		await session.frames(5)
	game.status_changed.connect(show)
	check.call((await server.enter()).error.type == "full", "a match does not show the server's own calls")
	await session.frames(5)

	server.queue_status_changed.connect(show)
	session.give([DOWN])
	var failed := await server.enter()
	check.call(failed.error.status == 502 and session.line_token == "a", "a stored place outlasts a short outage only")
	for age: int in [29, 31]:
		session.dated_line = "%d a" % (Session.minute() - age)
		check.call(session.line_token == ("a" if age == 29 else ""), "a place is kept for half an hour: %d" % age)
	var refusal := session._parse_own(409, '{"sold":true}').error.text
	check.call(refusal == "http://one responded with HTTP 409", "an own route is no proxy: %s" % refusal)
	game.free()


static func _test_held_request(session: Scripted, ask: Callable, placed: String, end: Callable,
		check: Callable) -> void:
	var listener := TCPServer.new() # never answers
	listener.listen(0, "127.0.0.1")
	var url := session.url
	session.url = "http://127.0.0.1:%d" % listener.get_local_port()
	session.give([placed, placed, "", "204 "])
	var wait := func() -> void: await ask.call()
	wait.call()
	await session.frames(8)
	var request: Session.Request = Session.tree().root.get_children(true)[-1]
	request._waited = 12
	request.count_frame(0.1)
	request.set_process(false)
	check.call(not request.is_queued_for_deletion(), "a held request has more time")
	Session.Code._last_hint = ""
	await end.call()
	await session.frames(3)
	check.call(Session.Code._last_hint == "", "cancelling is no failure: %s" % Session.Code._last_hint)
	check.call(not is_instance_valid(request), "cancelling %s aborts it" % ask.get_method())
	session.url = url


## Gives its answers in turn, and repeats the last. An empty one is a real request. A pause takes one frame.
class Scripted extends Session:
	var paths: Array[String] = []
	var bearers: Array[String] = []
	var pauses: Array[float] = []

	var _answers: Array[String] = []

	func give(answers: Array[String]) -> void:
		_answers = answers
		paths = []
		bearers = []
		pauses = []

	func frames(count: int) -> void:
		for _frame: int in count:
			await tree().process_frame

	func sleep(seconds: float) -> Signal:
		pauses.append(seconds)
		return tree().process_frame

	func _attempt(method: HTTPClient.Method, path: String, json: String, bearer: String, abort: Signal) -> Answer:
		var next := _answers[mini(paths.size(), _answers.size() - 1)]
		paths.append(path)
		bearers.append(bearer)
		if not next:
			return await super(method, path, json, bearer, abort)
		await tree().process_frame
		var answer := _parse(next.left(3).to_int(), next.substr(4))
		answer.retry_after = 3
		return answer
