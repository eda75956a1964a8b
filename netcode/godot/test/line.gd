extends RefCounted
## Tests waiting in line at a full server.

const Session := preload("../addons/overtime/internal/session.gd")

const FULL := '503 {"type":"full","detail":"no room"}'
const IN_LINE := '503 {"type":"full","line":{"token":"a","position":7,"estimate_s":170,"text":"number 7"}}'
const DOWN := '502 {"detail":"down"}'
const PLACE := '200 {"match_id":"m","place":{"match_id":"m"}}'


static func run(check: Callable) -> void:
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

	for end: Callable in [server.leave_queue, server.join_code.bind("ABC")]:
		session.give([IN_LINE, PLACE])
		server.queue_status_changed.connect(end.unbind(1), CONNECT_ONE_SHOT | CONNECT_DEFERRED)
		check.call((await server.enter()).error.type == "cancelled", "%s ends it" % end.get_method())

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
	game.free()
	session.give([PLACE])
	check.call(not (await server.enter()).error, "the server goes on without the match")


## Gives its answers in turn, and repeats the last. A pause takes one frame.
class Scripted extends Session:
	var paths: Array[String] = []
	var pauses: Array[float] = []

	var _answers: Array[String] = []

	func give(answers: Array[String]) -> void:
		_answers = answers
		paths = []
		pauses = []

	func frames(count: int) -> void:
		for _frame: int in count:
			await tree().process_frame

	func sleep(seconds: float) -> Signal:
		pauses.append(seconds)
		return tree().process_frame

	func _attempt(_method: HTTPClient.Method, path: String, _json: String, _bearer: String) -> Answer:
		var next := _answers[mini(paths.size(), _answers.size() - 1)]
		paths.append(path)
		await tree().process_frame
		var answer := _parse(next.left(3).to_int(), next.substr(4))
		answer.retry_after = 3
		return answer
