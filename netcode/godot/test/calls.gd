extends SceneTree
## Tests the calls of OvertimeServer on a new conformance/testdata/playernode. Arguments: its address and its file
## id-token.

const Profiles := preload("../addons/overtime/internal/profiles.gd")
const Types := preload("echo.gd")

var _url := OS.get_cmdline_user_args()[0]
var _id_token := FileAccess.get_file_as_string(OS.get_cmdline_user_args()[1])
var _ann := OvertimeServer.new(_url)
var _bo := OvertimeServer.new(_url)
var _failures := 0


func _initialize() -> void:
	await process_frame
	paused = true # menus often pause the tree
	_ann.player_name = "Ann \"é\""
	_bo.player_name = "Bo"
	await _test_guests()
	await _test_own_routes()
	await _test_queues(await _test_rooms())
	await _test_progress()
	await _test_ranked()
	await _test_sign_in()
	await _test_shortcuts()
	await _test_generated_calls()
	await _test_scene_changes()
	await _test_restart()
	await _test_profiles()
	await _test_switches("town")
	await _test_switches("channel")
	await _test_options()
	quit(mini(_failures, 1))


func _check(ok: bool, what: String) -> void:
	_failures += int(not ok)
	print("ok    " if ok else "FAIL  ", what)


func _refused(result: OvertimeResult, status: int, type: String) -> void:
	var e := result.error
	_check(e != null and e.status == status and e.type == type and not e.is_transient, "%d %s: %s" % [status, type, e])


func _until(done: Callable, what: String) -> void:
	var end := Time.get_ticks_msec() + 30_000
	while not await done.call() and Time.get_ticks_msec() < end:
		await create_timer(0.05).timeout
	_check(Time.get_ticks_msec() < end, what)


## Runs a call without waiting for it, and appends its result.
func _begin(action: Callable, results: Array) -> void:
	results.append(await action.call())


func _play(place: OvertimePlace) -> OvertimeMatch:
	var game := OvertimeMatch.new()
	root.add_child(game)
	game.play_at(place)
	await _until(func() -> bool: return game.status.phase == OvertimeStatus.Phase.PLAYING, "the place is good")
	return game


## Enters a match with a new node, below a node that stands for its scene.
func _enter_scene(profile := "") -> OvertimeMatch:
	var game := OvertimeMatch.new()
	var scene := Node.new()
	game.profile = profile
	scene.add_child(game)
	root.add_child(scene)
	await game.enter(_url)
	await _until(func() -> bool: return game.welcome != null, "a scene enters a match")
	return game


func _test_scene_changes() -> void:
	var lobby := await _enter_scene()
	var other := await _enter_scene()
	var seat: Array[Variant] = [lobby.welcome.player_id, lobby.welcome.match_id, lobby.player]
	_check(other.welcome.player_id != str(seat[0]), "two nodes are two players")
	lobby.get_parent().queue_free()
	var level := await _enter_scene()
	_check([level.welcome.player_id, level.welcome.match_id, level.player] == seat, "the next scene keeps the seat")
	level.player_name = "Cy"
	level.play_at(await level.server_at(_url).create_room())
	await _until(func() -> bool: return level.welcome.match_id != seat[1], "the node plays in a room")
	_check(level.welcome.player_id == str(seat[0]) and level.welcome.name == "Cy", "as the same player, with its name")
	level.get_parent().free()
	other.get_parent().free()


func _test_restart() -> void:
	var place := await OvertimeServer.new(_url).create_room()
	var first := await _play(place)
	var resume := first.resume_token
	var other := await _play(place)
	var tick := other.tick
	await _until(func() -> bool: return other.tick > tick + 15, "another device takes the seat")
	first.play(place.url, place.token, resume)
	await _until(func() -> bool: return other.status.code == 4005, "a restarted client takes it back")
	await _until(func() -> bool: return first.status.phase == OvertimeStatus.Phase.PLAYING, "and plays")
	first.leave()
	first.free()
	other.free()


func _test_profiles() -> void:
	var server := OvertimeServer.new(_url + "/", "one")
	var game := await _enter_scene("one")
	var guest := game.guest_token
	_check(guest != "" and server.guest_token == guest, "a node and a server with the same profile are one player")
	game.get_parent().free()
	Profiles._sessions.clear() # as after a restart
	_check(OvertimeServer.new(_url, "one").guest_token == guest, "a profile is stored")
	_check(OvertimeServer.new(_url, "two").guest_token == "", "another profile is another player")
	_check(Profiles.claim_instance(PacketPeerUDP.new()) != Profiles._instance, "another instance has other profiles")
	DirAccess.remove_absolute(Profiles.file(_url, "one"))


func _test_switches(game_name: String) -> void:
	var game := OvertimeMatch.new()
	root.add_child(game)
	var newcomer := OvertimeServer.new(_url)
	await newcomer.get_profile()
	game.guest_token = newcomer.guest_token # that of a freed node still has seats
	var is_playing := func() -> bool: return game.status.phase == OvertimeStatus.Phase.PLAYING
	await game.enter_named(_url, game_name, "a")
	await _until(is_playing, "a name is entered")
	var server := game.server_at(_url)
	var place := await server.enter_named(game_name, "d")
	_check(place.stable_id != "" and place.stable_id == (await server.get_profile()).stable_id, "stable id")
	var refusals: Array[String] = []
	game.entry_refused.connect(func(error: OvertimeError) -> void: refusals.append(error.type))
	_check(not await game.enter_named(_url, game_name, "vault"), "a door refuses")
	_check(not await game.enter_named(_url, game_name, "nowhere", [], true), "a name does not exist")
	_check(refusals == ["refused", "not-found"] and game.status.phase == OvertimeStatus.Phase.PLAYING,
			"the player stays, and learns why: %s" % [refusals])
	var seat := [game.welcome.match_id, game.player]
	var late := await server.enter_named(game_name, "cell")
	var occupant := OvertimeMatch.new()
	root.add_child(occupant)
	occupant.play_at(await OvertimeServer.new(_url).enter_named(game_name, "cell"))
	await _until(func() -> bool: return occupant.status.phase == OvertimeStatus.Phase.PLAYING, "the cell is taken")
	game.play_at(late)
	await _until(func() -> bool: return refusals.size() == 3 and is_playing.call(), "a door refuses a hello")
	_check([game.welcome.match_id, game.player] == seat, "the player still has their seat")
	occupant.leave()
	occupant.free()
	await game.enter_named(_url, game_name, "b")
	_check(not await game.enter_named(_url, game_name, "vault"), "a door refuses during a switch")
	await _until(func() -> bool: return refusals.size() == 4 and is_playing.call(), "the player learns why")
	_check([game.welcome.match_id, game.player] == seat, "the player is back in their seat")
	for match_name: String in ["b", "c", "a"]:
		game.enter_named(_url, game_name, match_name)
		game.play_at(await server.enter_named(game_name, match_name))
		while not game._connection.is_greeted() and game.status.phase == OvertimeStatus.Phase.CONNECTING:
			await process_frame
	var results: Array[bool] = []
	_begin(game.enter_named.bind(_url, game_name, "b"), results)
	_check(await game.enter_named(_url, game_name, "d") and results == [false], "a later call overrides an earlier one")
	await _until(func() -> bool:
		var seats := (await server.list_matches()).matches
		return is_playing.call() and seats.size() == 1 and seats[0].match_id == place.match_id,
		"in a %s, the last call wins and no other seat stays" % game_name)
	_check(game.status.text == "", "its status is %s" % game.status)
	game.leave()
	game.free()


func _test_guests() -> void:
	var features := await _ann.get_features()
	_check(features.guests and features.rooms and features.progress and "duel" in features.queues
			and "test" in features.providers, "features")
	var board := await _ann.get_board("names")
	_check(not board.error and board.entries.is_empty() and _ann.guest_token == "", "reading creates no guest")
	var both: Array[OvertimeProfile] = []
	_begin(_ann.get_profile, both)
	_begin(_ann.get_profile, both)
	await _until(func() -> bool: return both.size() == 2, "concurrent calls return")
	_check(both[0].player_id == both[1].player_id and both[0].name == _ann.player_name, "and share a guest")
	var saved: Array[String] = []
	_bo.guest_token = "expired"
	_bo.tokens_changed.connect(func(guest: String, _account: String) -> void: saved.append(guest))
	_check((await _bo.get_profile()).name == "Bo" and saved == [_bo.guest_token], "an expired guest is replaced")


func _test_own_routes() -> void:
	var cy := OvertimeServer.new(_url)
	cy.guest_token = "expired"
	var got := await cy.fetch("own/who", {"n": 0})
	var id := (await cy.get_profile()).player_id
	var token := cy.guest_token
	_check(str(got.value) == str([id, "POST", {"n": 0.0}]), "a route knows who calls: %s" % got)
	_check(str((await cy.fetch("/own/who")).value) == str([id, "GET", null]), "a route is read")
	got = await cy.fetch("own/empty")
	_check(not got.error and got.value == null, "a route answers with nothing")
	_refused(await cy.fetch("own/refuse"), 403, "refused")
	got = await cy.fetch("own/plain")
	_check(got.error.text == "wrong password" and cy.guest_token == token, "a route's own status 401 keeps the guest")
	got = await cy.fetch("own/away")
	_check(got.error != null and got.error.status == 302, "the token does not follow a redirect: %s" % got)


func _test_rooms() -> String:
	_refused(await _ann.create_room(false, 0, {"map": "lava"}), 400, "invalid")
	_refused(await _bo.join_code("222222"), 404, "not-found")
	var place := await _ann.create_room(true, 3, {"map": "dunes"})
	await _play(place)
	await _until(func() -> bool: return (await _bo.list_rooms("names")).rooms.size() == 1, "a public room is listed")
	var room := (await _bo.list_rooms()).rooms[0]
	_check(room.code == place.code and room.host == _ann.player_name and room.game == "names" and room.players == 1
			and room.seats == 3 and str(room.settings) == str({"map": "dunes"}), "with its code, host and settings")
	_bo.player_name = "Bob"
	var game := await _play(await _bo.join_code(" %s " % place.code.to_lower()))
	_check(game.welcome.match_id == place.match_id, "a code leads to the room")
	_check((await _bo.get_profile()).name == "Bob", "a place renews the guest's token")
	var own := (await _bo.list_matches()).matches[0]
	_check(own.match_id == place.match_id and own.code == place.code and own.seats == 3, "the player's matches")
	var fan := OvertimeServer.new(_url)
	_check((await fan.watch(place.match_id)).match_id == place.match_id, "a match is watched by its id")
	var view := await fan.watch_code(place.code)
	view.token = "expired"
	_check((await _play(view)).welcome.is_spectator, "and by its code, also with a renewed token")
	return place.code


func _bringing(options: Dictionary) -> OvertimeServer:
	var server := OvertimeServer.new(_url)
	server.player_options = options
	return server


func _test_options() -> void:
	var host := _bringing({"color": 1, "password": "owl"})
	var room := await host.create_room(true, 0, {"mode": "a & b", "password": "owl"}, "club")
	await _play(room)
	var cy := _bringing({"hat": 1})
	_refused(await cy.join_code(room.code), 400, "invalid")
	cy.player_options = {}
	_refused(await cy.join_code(room.code), 403, "refused")
	_refused(await cy.watch_code(room.code), 403, "refused")
	cy.player_options = {"color": 2, "password": "owl"}
	await _play(await _bringing(cy.player_options).watch(room.match_id))
	var expired := await cy.join_code(room.code)
	expired.token = "expired"
	cy.player_options.clear() # the place has its own
	await _play(expired)
	await _until(func() -> bool:
		var rooms := (await cy.list_rooms("club", "", 20, {"colors": 3}, {"mode": "a & b"})).rooms
		return rooms.size() == 1 and rooms[0].listing == {"colors": 3.0},
		"options reach the game, also with a renewed token, and a filter finds its listing")
	var others := await cy.list_rooms("club", "", 20, {}, {"mode": "other"})
	_check(not others.error and others.rooms.is_empty(), "a filter leaves out other rooms")

	var found: Array[String] = []
	for mode: String in ["ctf", "koth"]:
		found.append((await OvertimeServer.new(_url).enter("club", [], {"mode": mode})).match_id)
	var game := OvertimeMatch.new()
	root.add_child(game)
	await game.enter(_url, "club", [], {"mode": "ctf"})
	await _until(func() -> bool: return game.welcome != null, "a node enters with settings")
	_check(game.welcome.match_id == found[0] and found[0] != found[1], "quickplay joins those with the same settings")

	var rivals: Array[OvertimeServer] = [_bringing({"color": 10}), _bringing({"color": 20})]
	var places: Array[OvertimePlace] = []
	for rival: OvertimeServer in rivals:
		_begin(rival.queue.bind("club"), places)
	await _until(func() -> bool: return places.size() == 2, "players with options get places from a queue")
	await _play(places[0])
	game.play_at(places[1])
	await _until(func() -> bool:
		var results := (await rivals[0].list_results()).results
		return results.size() == 1 and str(results[0].result) == "30.0", "options follow a ticket")


## Begins to wait in a queue, and returns once the status says something.
func _wait(player: OvertimeServer, party: String, text: String, places: Array[OvertimePlace]) -> void:
	_begin(player.queue.bind("duel", party), places)
	var status: OvertimeQueueStatus = await player.queue_status_changed
	while status.text != text:
		status = await player.queue_status_changed
	_check(status.is_gathering == (party != ""), "status: " + text)
	await process_frame


func _cancel(player: OvertimeServer, party: String, text: String) -> void:
	var places: Array[OvertimePlace] = []
	await _wait(player, party, text, places)
	await player.leave_queue()
	await process_frame
	_refused(places[0], 0, "cancelled")


func _test_queues(code: String) -> void:
	_refused(await _ann.queue("nowhere"), 404, "no-such-queue")
	_refused(await _ann.queue("members"), 403, "account-required")
	_refused(await _ann.queue("duel", "", {"eu": 1e6}), 400, "invalid")
	# Each second call would find the first player if cancelling had not removed them.
	await _cancel(_ann, "", "waiting for 1 more player")
	await _cancel(_bo, "", "waiting for 1 more player")
	await _cancel(_ann, code, "waiting for Bob to get ready")
	await _cancel(_bo, code, "waiting for %s to get ready" % _ann.player_name)
	var places: Array[OvertimePlace] = []
	await _wait(_ann, "", "waiting for 1 more player", places)
	await _wait(_ann, code, "waiting for Bob to get ready", places)
	_check(places[0].error.type == "cancelled", "a second wait ends the first")
	_begin(_bo.queue.bind("duel", code), places)
	await _until(func() -> bool: return places.size() == 3, "a party gets places")
	_check(places[1].match_id == places[2].match_id and places[1].code == "", "in one match")
	await _play(places[1])
	(await _play(places[2])).command("finish".to_utf8_buffer())
	var change := await _bo.get_rating(places[2].match_id)
	_check(not change.is_rated and change.reason != "" and change.text != "", "a party alone is not rated: %s" % change)


func _test_ranked() -> void:
	var cy := OvertimeServer.new(_url)
	var dee := OvertimeServer.new(_url)
	var shy := OvertimeServer.new(_url)
	cy.player_name = "Cy"
	dee.player_name = "Dee"
	_refused(await cy.queue("raid"), 400, "invalid")
	var prompts: Array[int] = [] # the players of each check, and 0 for its end
	var places: Array[OvertimePlace] = []
	cy.ready_check_started.connect(func(check: OvertimeReadyCheck) -> void: prompts.append(check.players))
	cy.ready_check_ended.connect(func() -> void: prompts.append(0))
	cy.ready_check_started.connect(cy.accept_match.unbind(1))
	dee.ready_check_started.connect(dee.accept_match.unbind(1))
	shy.ready_check_started.connect(func(check: OvertimeReadyCheck) -> void: _check(check.left > 0, "time is left"))
	_begin(func() -> OvertimePlace: return await cy.queue("raid", "", {}, ["healer"], {"map": ["mill"]}), places)
	_begin(shy.queue.bind("raid"), [])
	var status: OvertimeQueueStatus = await cy.queue_status_changed
	while not status.ready_check or not status.ready_check.has_accepted:
		status = await cy.queue_status_changed
	_check(status.reason == "ready_check" and status.ready_check.accepted == 1, "a player accepts")
	await shy.leave_queue()
	var other := await dee.queue("raid")
	await _until(func() -> bool: return places.size() == 1, "after a decline, the next check leads to a match")
	_check(prompts == [2, 0, 2, 0], "each check is announced and ended once: %s" % [prompts])
	_check(places[0].role == "healer" and other.role == "tank" and other.choices["map"] == "mill", "roles and choices")
	var loser := (await _play(places[0])).welcome.player
	var winner := await _play(other)
	var words := "<b>\"é\"\n" + "\\v\\" + char(11) + char(27)
	var sent := await cy.report(other.match_id, winner.welcome.player, "cheating", words)
	_check(sent.error == null, "a player is reported: %s" % sent)
	_check((await shy.report(other.match_id, loser, "chat", "", other.token)).error == null, "also with a player token")
	_refused(await cy.report(other.match_id, loser, "chat"), 400, "invalid")
	_refused(await cy.report(other.match_id, 99, "chat"), 404, "no-such-player")
	_refused(await shy.report(other.match_id, loser, "chat"), 403, "forbidden")
	winner.command("finish".to_utf8_buffer())
	var change := await cy.get_rating(other.match_id)
	_check(change.is_rated and change.before == 1000 and change.after < 1000, "the loser's rating falls: %s" % change)
	_check((await cy.get_board("rating:raid")).me != null, "a queue has a board of ratings")
	_check((await cy.get_profile()).ratings["raid"] < 1000, "the profile has ratings")


func _test_progress() -> void:
	await _until(func() -> bool: return (await _bo.list_results()).results.size() == 1, "the result is listed")
	var own := (await _bo.list_results()).results[0]
	_check(own.game == "names" and own.outcome == "finished" and own.player > 0 and own.ended != "", "with its outcome")
	await _until(func() -> bool: return (await _bo.get_board("names", "", 1)).next != "", "the board has the result")
	var first := await _bo.get_board("names", "", 1)
	var second := await _bo.get_board("names", first.next)
	var best := first.entries[0]
	_check(best.rank == 1 and best.points == 8 and best.rounds == 1 and first.me.rank == 2 and first.me.name == "Bob"
			and second.entries[0].player_id == first.me.player_id and second.next == "", "a board has pages")
	_check((await _bo.get_board_around("names", 1)).entries[0].rank == 2, "a page is around the player")
	await _until(func() -> bool: return "names" in (await _bo.get_profile()).saves, "the save is stored")
	var p := await _bo.get_profile()
	_check(not p.is_account and p.scores["names"] == 3
			and p.saves["names"].get_string_from_utf8() == "Bob", "the profile has scores and saves")


func _test_sign_in() -> void:
	_refused(await _bo.sign_in("other", _id_token), 404, "no-such-provider")
	_refused(await _bo.sign_in("test", "forged"), 403, "sign-in-failed")
	_refused(await _bo.sign_in("test", _id_token, true, "another nonce"), 403, "sign-in-failed")
	_bo.player_name = ""
	var account := await _bo.sign_in("test", _id_token, false)
	_check(account.name == "Ada" and not account.kept_progress and (await _bo.get_profile()).is_account, "signing in")
	_bo.sign_out()
	var guest := await _bo.get_profile()
	_check(guest.name == "Bob", "signing out returns to the guest")
	_check((await _bo.sign_in("test", _id_token)).kept_progress and _bo.guest_token == "", "an account keeps progress")
	_bo.player_name = "Countess"
	await _bo.enter()
	var later := OvertimeServer.new(_url)
	later.account_token = _bo.account_token
	var p := await later.get_profile()
	_check(p.player_id == guest.player_id and p.name == "Countess" and p.scores["names"] == 3,
			"a place renews the account's token")
	_check(not (await later.delete_profile()).error and later.account_token == ""
			and (await _bo.get_profile()).scores.is_empty(), "deleting the profile")
	_bo.account_token = "expired"
	_refused(await _bo.enter(), 401, "unauthorized")
	_check(_bo.account_token == "" and _bo.guest_token == "", "an expired account is signed out")


func _test_shortcuts() -> void:
	var game := OvertimeMatch.new()
	root.add_child(game)
	_check(not game.play_at(await _ann.join_code("222222")) and game.status.code == 404, "play_at: %s" % game.status)
	_check(await game.enter(_url) and game.guest_token != "", "OvertimeMatch.enter keeps its guest")
	_check(await game.join(_url, (await _ann.create_room()).match_id), "OvertimeMatch.join")


func _test_generated_calls() -> void:
	var game := await _play(await _ann.enter(Types.GAME_NAME))
	var calls := Types.Calls.new(game)
	var heard: Array[String] = []
	calls.node_received.connect(func(node: Types.NodeValue) -> void: heard.append(node.class_))
	calls.result_received.connect(func(result: Types.ResultValue) -> void: heard.append(str(result.winner)))
	var sent := Types.EverythingValue.new()
	sent.text = "\"é\"\n"
	sent.on = true
	sent.big = -(1 << 62) - 1
	sent.serial = [7, 90000000000000001, -2] # the last is 2^64 - 2
	sent.ratio = 0.1
	sent.when_ = 1 << 41
	sent.node.class_ = "a"
	sent.maybe = 0
	sent.grid = [[1, 2]]
	sent.by_name["b"] = sent.node
	sent.free_ = [true]
	var echo := await calls.send_echo(sent)
	var json := str(OvertimeCalls._encode(echo.value))
	_check(json == str(OvertimeCalls._encode(sent)) and echo.value.next == null, "the round trip: %s" % json.c_escape())
	var echoed: int = Types.State.latest(game).echoed
	_check(absi(game.server_time - echoed) < 5000 and echoed > 0, "a time in the state: %d" % echoed)
	sent.ratio = NAN
	_check((await calls.send_echo(sent)).error.type == "refused", "NaN is refused")
	_check((await calls.send_sum([2, 3])).value == 5, "a reply has its type")
	var slow: Array[OvertimeCalls.Reply] = []
	_begin(calls.send_twice.bind(21), slow)
	var error := (await calls.send_refuse()).error
	_check(error.type == "refused" and error.text == "not now", "a command is refused")
	_check((await calls.send_panic()).error.type == "dropped", "a command is dropped")
	await _until(func() -> bool: return slow.size() == 1, "a service answers")
	_check(not slow[0].error and str(slow[0].get("value")) == "42", "a call waits for a slow service")
	_check(not (await calls.send_win()).error, "a command without a reply succeeds")
	await _until(func() -> bool: return heard == ["a", str(game.player)], "messages and the result")
	_check((await calls.send_sum([1])).value == 1, "a call between rounds is answered in the next one")
	game.close.call_deferred()
	_check((await calls.send_refuse()).error.type == "ended", "the end of the client ends a command")
	await _test_replays(game, echoed)


func _test_replays(game: OvertimeMatch, echoed: int) -> void:
	var seat := game.welcome
	var resume := game.resume_token
	_refused(await OvertimeServer.new(_url).get_replay_link(seat.match_id), 403, "forbidden")
	var server := game._connection.server
	_refused(await server.get_replay_link(seat.match_id, "wrong"), 401, "unauthorized")
	var link := await server.get_replay_link(seat.match_id)
	var fan := OvertimeServer.new(_url)
	game.play_at(fan.replay(link.url, "", 0))
	var replay := game.replay
	Types.Calls.new(game).node_received.connect(func(_node: Types.NodeValue) -> void: replay.paused = true)
	replay.speed = 16
	await _until(func() -> bool: return replay.paused, "a replay has the messages")
	_check(Types.State.latest(game).echoed == echoed and absi(game.server_time - echoed) < 100, "state and time")
	_check(game.player == seat.player and game.roster[0].name == seat.name and fan.guest_token == "",
			"it shows the player's view to anybody with the link")
	_check((await Types.Calls.new(game).send_win()).error.type == "refused", "it takes no commands")
	_check(game.resume_token == resume, "it leaves the resume token alone")
	await _until(func() -> bool: return replay.end > replay.position + 9, "the replay is long enough to seek in")
	var before := game.tick
	replay.seek(replay.position + 3)
	await _until(func() -> bool: return not replay.is_loading and game.tick > before, "a paused replay seeks")
	game.play_at(fan.replay(link.token.left(-4)))
	await _until(func() -> bool: return game.status.code == 401, "an invalid link ends the client")
	game.play_at(await server.enter(Types.GAME_NAME))
	_check((await Types.Calls.new(game).send_sum([4])).value == 4 and game.replay == null, "the node plays live again")
	game.close()
