class_name OvertimeServer
extends RefCounted
## The HTTP API for players: places in matches, rooms, queues, sign-in and progress.
##
## Keep one for as long as the game runs, for example in an autoload. Await every call. Its result is never null, and
## has an [member OvertimeResult.error] if the call has failed. Pass a place to [method OvertimeMatch.play_at].
## The calls that get a place, except [method queue], finish in the order in which they were made.
## [br]While the servers are full, [method enter], [method enter_named] and [method create_room] wait in line. A later
## call for a place ends that wait, as [method leave_queue] does. Unless [signal queue_status_changed] is connected,
## they fail with the type full after 15 seconds. For [method join] and [method join_code], see [member wait_to_join].

## A call has created, renewed or dropped [member guest_token] or [member account_token]. Without a profile, save both
## and set them at the next start: the player then keeps their progress and their seats.
signal tokens_changed(guest: String, account: String)
## Says why the player waits in line or in [method queue], at the start and then every few seconds.
signal queue_status_changed(status: OvertimeQueueStatus)
## A match has been found: ask the player, and call [method accept_match], or [method leave_queue] to decline. Connect
## it before [method queue]; otherwise a queue with a ready check refuses the player.
signal ready_check_started(check: OvertimeReadyCheck)
## The ready check is over, so close its prompt. If somebody else has not accepted, the wait continues.
signal ready_check_ended
signal _queue_ended
signal _placed

const _Answer := preload("internal/answer.gd")
const _ExactJson := preload("internal/exact_json.gd")
const _Line := preload("internal/line.gd")
const _Profiles := preload("internal/profiles.gd")
const _Session := preload("internal/session.gd")
const _Ticket := preload("internal/ticket.gd")

const _LISTINGS := 4 # of the player's seats, a second apart, while a node does not respond
const _GONE: Array[int] = [403, 404, 409] # a match is over, or no longer has a seat for the player
const _BY_LATENCY: Array[String] = ["v1/quickplay", "v1/rooms", "v1/enter"] # how the server places them

## The name that other players see. If it is empty, the player keeps their last name.
var player_name: String:
	get: return _session.player_name
	set(value): _session.player_name = value
## The player's options, of the type that the game declares, such as [code]{"password": "sesame"}[/code]. They have up
## to 256 bytes as JSON. Each call for a place sends them, so change them before you go to a game with other options. A
## queue sends them once it has found a match. A return to a held seat keeps the first ones. They are never stored.
var player_options := {}
## The version of the game that this build was made for; by default that of the generated types. A game refuses
## versions below its Def.MinClient; see [member OvertimeError.is_outdated] and [member OvertimeStatus.is_outdated].
var client_version: int:
	get: return _session.version_for("")
	set(value): _session.client_version = value
## Identifies the guest. A call that needs a player creates one if it is empty or expired.
var guest_token: String:
	get: return _session.guest
	set(value): _session.guest = value
## Identifies the account; empty unless the player is signed in. Once it has expired, the next call clears it and fails
## with status 401.
var account_token: String:
	get: return _session.account
	set(value): _session.account = value
## The player's choice among [method list_regions], for quickplay, rooms, named matches and queues. If it is empty,
## those calls measure the regions when the server has several, and remember the result for ten minutes.
var region: String:
	get: return _session.region
	set(value): _session.region = value
## For a server with a private certificate authority: [code]TLSOptions.client(certificate)[/code].
var tls_options: TLSOptions:
	get: return _session.tls
	set(value): _session.tls = value
## Whether [method join] and [method join_code] wait in line while the match's node is full, as [method enter] does.
## By default they fail at once with the type full.
var wait_to_join := false

var _session := _Session.new()
var _ticket: _Ticket
var _line: _Line # of the last call for a place
var _match_shows_line: Callable # of the OvertimeMatch that has connected itself to queue_status_changed, if any
var _asked := 0 # calls for a place
var _answered := 0


## Creates a client for the server at an address such as http://127.0.0.1:8080. With a [param profile], the tokens are
## stored in user:// under that name, and all objects with the same address and profile are the same player. In debug
## builds on the desktop, each running instance of the project has its own profiles.
func _init(url: String, profile := "") -> void:
	url = _Session.normalized(url)
	if profile:
		_session = _Profiles.session(url, profile)
	_session.url = url
	_session.tokens_changed.connect(_on_tokens_changed)


## Returns what the server offers.
func get_features() -> OvertimeFeatures:
	return OvertimeFeatures.new(await _session.send(_Session.GET, "v1/features"))


## Finds a place in a match that has room, or in a new one. By default the game is the server's first.
## [br][param rejoin] names games. If the player still has a seat in one, such as after a crash or on another device,
## the place is that seat; an earlier name wins. Pass it at the start, and not when the player chooses where to go.
## [br]In a game with Def.QuickplaySettings, the match has the [param settings], which its Def.Room must accept.
func enter(game := "", rejoin: PackedStringArray = [], settings := {}) -> OvertimePlace:
	return await _place("v1/quickplay", {"game": game, "settings": settings}, rejoin)


## Finds a place in the match that has a name, in a game with Def.Named. All who enter a name meet in one match.
## [param rejoin] is as in [method enter]. With [param existing], it fails with status 404 if there is no such match,
## instead of creating it.
func enter_named(game: String, match_name: String, rejoin: PackedStringArray = [], existing := false) -> OvertimePlace:
	return await _place("v1/enter", {"game": game, "match_name": match_name, "existing": existing}, rejoin)


## Finds a place in a certain match, such as a friend's.
func join(match_id: String) -> OvertimePlace:
	return await _place("v1/join", {"match_id": match_id})


## Finds a place in a room, by its code or invite link as the player typed or pasted it.
func join_code(code: String) -> OvertimePlace:
	return await _place("v1/join", {"code": code})


## Finds a spectator's place in a match of a game with Def.Watchable, even if it is full, locked or from a queue.
func watch(match_id: String) -> OvertimePlace:
	return await _place("v1/watch", {"match_id": match_id})


## Like [method watch], by a room's code or invite link.
func watch_code(code: String) -> OvertimePlace:
	return await _place("v1/watch", {"code": code})


## Returns a link to the replay of a match in which the player has had a seat. If the match was not recorded, the error
## has the type no-replay. If your backend issues player tokens, pass one for that match as [param token].
func get_replay_link(match_id: String, token := "") -> OvertimeReplayLink:
	var json := JSON.stringify({"match_id": match_id})
	return OvertimeReplayLink.new(await _post_about(match_id, "v1/replays", json, token, false))


## Returns the place at which a match plays a replay. It makes no request, and needs neither a player nor an await.
## [param link] is a link; or for this server its token, or a page's address with #replay=TOKEN. By default the replay
## has the link's first [param viewpoint], and its [param position] in seconds is where the link starts.
func replay(link: String, viewpoint := "", position := NAN) -> OvertimePlace:
	var url := OvertimeReplayLink._resolve(_session.url, link)
	if not url:
		return OvertimePlace.new(_Answer.new(OvertimeError.new("this is not a link to a replay", 0, "invalid")), self)
	var place := OvertimePlace.new(_Answer.new({"url": url}), self)
	place._is_replay = true
	place._replay_viewpoint = viewpoint
	place._replay_position = position
	return place


## Creates a room, and returns the player's place in it with the [member OvertimePlace.code]. [method list_rooms] shows
## a public room. [param seats] is at most the game's own number, which 0 stands for. [param settings] are sent as JSON
## to the game's Def.Room.
func create_room(is_public := false, seats := 0, settings: Variant = null, game := "") -> OvertimePlace:
	return await _place("v1/rooms", {"game": game, "public": is_public, "seats": seats, "settings": settings})


## Returns a page of the public rooms that have a free seat, by default of all games. [param after] is the
## [member OvertimeRoomList.next] of the previous page, and [param limit] is 1 to 100.
## [br][param listing] and [param settings], such as [code]{"phase": "lobby"}[/code], keep the rooms whose listing and
## public settings have these values.
func list_rooms(game := "", after := "", limit := 20, listing := {}, settings := {}) -> OvertimeRoomList:
	var path := "v1/rooms?game=%s&after=%s&limit=%d" % [game.uri_encode(), after.uri_encode(), limit]
	var filters := {"listing": listing, "settings": settings}
	for key: String in filters:
		if filters[key]:
			path += "&%s=%s" % [key, _ExactJson.escape_controls(_ExactJson.stringify(filters[key])).uri_encode()]
	return OvertimeRoomList.new(await _session.read(path))


## Measures the latency to each region, for a menu that sets [member region]. It takes up to two seconds, or more
## while the game loads.
func list_regions() -> OvertimeRegionList:
	return OvertimeRegionList.new(await _session.measure())


## Returns the matches in which the player has a seat.
func list_matches() -> OvertimeMatchList:
	return OvertimeMatchList.new(await _session.as_player(_Session.GET, "v1/me/matches"))


## Returns the player's matches that have ended.
func list_results() -> OvertimeResultList:
	return OvertimeResultList.new(await _session.as_player(_Session.GET, "v1/me/results"))


## Waits in a matchmaking queue until there is a place, through up to a minute of transient failures, or any number
## while the servers are full. It ends an earlier wait. If no match is found in time, the error has the type
## ticket-expired.
## [br][param party] is the code of a room that the player is in; each of its players must queue with it.
## [param latency_ms] has the round-trip time to each region; by default it is measured, see [member region].
## [param roles] are those that the player will take, the preferred one first. [param choices] has the values that they
## agree to, such as [code]{"map": ["dust", "mill"]}[/code]. By default any will do.
func queue(queue_name: String, party := "", latency_ms: Dictionary[String, float] = {},
		roles: PackedStringArray = [], choices := {}) -> OvertimePlace:
	_leave_line()
	while _ticket:
		await leave_queue()
	var options := player_options.duplicate(true)
	_ticket = _Ticket.new(_session, {
		"queue": queue_name, "party": party, "latency_ms": latency_ms, "roles": roles, "choices": choices,
		"can_accept": not ready_check_started.get_connections().is_empty(),
	})
	_session.player_left.connect(_ticket.abandon)
	_ticket.check_started.connect(ready_check_started.emit)
	_ticket.check_ended.connect(ready_check_ended.emit)
	_ticket.status_changed.connect(queue_status_changed.emit)
	var answer := await _ticket.wait()
	var place := OvertimePlace.new(answer if answer.error else answer.child("place"), self)
	_session.nodes.note(place.match_id, place.url)
	place._options = options
	# A ticket has no options, so they follow by join. The ticket's place stays, for the team and claims in it.
	if options and not place.error:
		var joined := await _ticket.join(place, options)
		if joined.error:
			place = OvertimePlace.new(joined, self)
	_ticket = null
	_queue_ended.emit()
	place.role = answer.text("role")
	for key: String in answer.child("choices").fields:
		place.choices[key] = answer.child("choices").text(key)
	return place


## Accepts the match of [signal ready_check_started]. It does nothing once the check is over.
func accept_match() -> void:
	if _ticket:
		_ticket.accept()


## Leaves the queue or the line, and discards the stored place. The waiting call returns an error of the type cancelled.
func leave_queue() -> void:
	_leave_line(true)
	var ticket := _ticket
	if ticket:
		ticket.cancel()
		if _ticket == ticket:
			await _queue_ended


## Signs in with a provider's ID token, or a Steam ticket in hexadecimal. All later calls are made as the account. With
## [param keep_progress], the guest's progress moves to an account that has none; on a shared device, ask the player.
## Pass [param nonce] if the ID token was requested with its SHA-256.
func sign_in(provider: String, token: String, keep_progress := true, nonce := "") -> OvertimeAccount:
	var body := _session.body({"provider": provider, "token": token, "nonce": nonce})
	var answer := await _session.send(_Session.POST, "v1/signin", body, guest_token if keep_progress else "")
	if not answer.error:
		_session.set_tokens("" if answer.flag("kept") else guest_token, answer.text("token"))
	return OvertimeAccount.new(answer)


## Forgets the account, and ends its waits. The player is a guest again.
func sign_out() -> void:
	var token := account_token
	_session.set_tokens(guest_token, "")
	if token:
		_session.end_waits(token)


## Returns a page of a leaderboard, and the player's own entry. [param board] is a game's name, rating:QUEUE, or a board
## that the server's OnResult writes. [param after] is the [member OvertimeBoard.next] of the previous page, and
## [param limit] is 1 to 100.
func get_board(board: String, after := "", limit := 20) -> OvertimeBoard:
	var path := "v1/boards/%s?after=%s&limit=%d" % [board.uri_encode(), after.uri_encode(), limit]
	return OvertimeBoard.new(await _session.read(path))


## Returns up to [param limit] entries around the player's own, or the first page if they have none.
func get_board_around(board: String, limit := 20) -> OvertimeBoard:
	return OvertimeBoard.new(await _session.read("v1/boards/%s?around=me&limit=%d" % [board.uri_encode(), limit]))


## Returns the player's scores, ratings and saves.
func get_profile() -> OvertimeProfile:
	return OvertimeProfile.new(await _session.as_player(_Session.GET, "v1/me"))


## Returns the player's rating before and after a match from a queue, or why it has not changed. It waits until that is
## decided, through up to a minute of transient failures.
func get_rating(match_id: String) -> OvertimeRatingChange:
	var answer: _Answer
	var reached := Time.get_ticks_msec()
	var path := "v1/me/ratings/%s?wait=5s" % match_id.uri_encode()
	while true:
		answer = await _session.as_player(_Session.GET, path, "", false, "", Signal(), match_id)
		if answer.text("state") == "pending":
			reached = Time.get_ticks_msec()
		elif answer.error and answer.error.is_transient and Time.get_ticks_msec() - reached < _Ticket.PATIENCE_MS:
			await _Session.tree().create_timer(_Ticket.PAUSE, true, false, true).timeout
		else:
			break
	return OvertimeRatingChange.new(answer)


## Reports another player of a match to the operators, during the match or after it. [param player] is their number in
## the roster, [param reason] a code of your choice of up to 32 letters, digits and _ . -, and [param text] has up to
## 500 characters. With a player [param token] from your backend, the report is that player's. It is safe to repeat.
## At the rate limit it does not wait, but fails with the type rate-limited.
func report(match_id: String, player: int, reason: String, text := "", token := "") -> OvertimeResult:
	var json := JSON.stringify({"match_id": match_id, "player_number": player, "reason": reason, "text": text})
	return OvertimeResult.new(await _post_about(match_id, "v1/reports", json, token, true))


## Deletes the player's scores, ratings and saves on the server, and forgets their token.
func delete_profile() -> OvertimeResult:
	if not _session.token:
		return OvertimeResult.new(_Answer.new())
	var is_account := account_token != ""
	_session.end_waits(_session.token)
	var answer := await _session.send(_Session.DELETE, "v1/me", "", _session.token)
	if not answer.error:
		_session.set_tokens(guest_token if is_account else "", "" if is_account else account_token)
	return OvertimeResult.new(answer)


## Calls a route of the game's own (Config.Handler) as the player: with POST if there is a [param body], which is sent
## as JSON, else with GET.
func fetch(path: String, body: Variant = null) -> OvertimeResponse:
	var json := "" if body == null else JSON.stringify(body, "", false, true)
	var method := _Session.POST if json else _Session.GET
	return OvertimeResponse.new(await _session.as_player(method, path.lstrip("/"), json))


## Asks where a match is played now. The answer's url is the WebSocket address.
func _route(match_id: String) -> _Answer:
	var path := "v1/route?match=" + match_id.uri_encode()
	return await _session.send(_Session.GET, path, "", "", false, Signal(), match_id)


func _on_tokens_changed(guest: String, account: String) -> void:
	tokens_changed.emit(guest, account)


## Posts a request about a match, with a player token or else as the player.
func _post_about(match_id: String, path: String, json: String, token: String, once: bool) -> _Answer:
	if token:
		return await _session.send(_Session.POST, path, json, token, once, Signal(), match_id)
	return await _session.as_player(_Session.POST, path, json, once, "", Signal(), match_id)


func _leave_line(gives_up_place := false) -> void:
	if _line and gives_up_place:
		_session.line_token = ""
	if _line:
		_line.cancel()
		_line = null


func _is_line_shown() -> bool:
	var listeners := queue_status_changed.get_connections().size()
	if _match_shows_line.is_valid():
		return listeners > 1 or _match_shows_line.call()
	return listeners > 0


## Finishes after all earlier calls, so that the last call wins.
func _place(path: String, fields: Dictionary, rejoin: PackedStringArray = []) -> OvertimePlace:
	var turn := _asked
	_asked += 1
	_leave_line()
	var line := _Line.new(_session, _is_line_shown)
	_line = line
	_session.player_left.connect(line.cancel.unbind(1))
	line.status_changed.connect(queue_status_changed.emit)
	var game := str(fields.get("game", ""))
	var options := player_options.duplicate(true)
	var place := await _find_held_seat(rejoin, game, options)
	if place == null:
		place = await _ask(path, fields, options, game, line)
	place._is_named = "match_name" in fields
	while _answered < turn:
		await _placed
	_answered += 1
	_placed.emit.call_deferred() # lets this caller continue first
	return place


## Returns null if the player has no seat in one of the games. It fails rather than miss one.
func _find_held_seat(games: PackedStringArray, options_game: String, options: Dictionary) -> OvertimePlace:
	for listing: int in _LISTINGS if games and _session.token else 0:
		if listing > 0:
			await _Session.tree().create_timer(1.0, true, false, true).timeout
		var answer := await _session.as_player(_Session.GET, "v1/me/matches")
		if answer.error:
			return OvertimePlace.new(answer, self)
		var seats := OvertimeMatchList.new(answer).matches
		for game: String in games:
			for seat: OvertimeMatchList.Entry in seats:
				if seat.game != game:
					continue
				var place := await _renew(seat.match_id, options if game == options_game else {}, game)
				if not place.error or place.error.is_outdated or place.error.status not in _GONE:
					return place
		if not answer.flag("partial"):
			break
	return null


func _renew(match_id: String, options: Dictionary, game := "", is_spectator := false) -> OvertimePlace:
	return await _ask("v1/watch" if is_spectator else "v1/join", {"match_id": match_id}, options, game)


func _ask(path: String, fields: Dictionary, options: Dictionary, game: String, line: _Line = null) -> OvertimePlace:
	var request := _request_place.bind(path, fields.merged({"options": options}), game)
	var answer: _Answer
	if line and (path in _BY_LATENCY or (path == "v1/join" and wait_to_join)):
		answer = await line.run(request)
	else:
		answer = await request.call("", false, Callable(), Signal())
	_session.nodes.note(answer.text("match_id"), answer.text("url"))
	var place := OvertimePlace.new(answer, self)
	place._options = options
	return place


func _request_place(query: String, once: bool, is_cancelled: Callable, abort: Signal, path: String, fields: Dictionary,
		game: String) -> _Answer:
	if path in _BY_LATENCY:
		return await _session.post_nearby(path + query, fields, once, game, is_cancelled, abort)
	var about := str(fields.get("match_id", fields.get("code", "")))
	return await _session.as_player(_Session.POST, path + query, _session.body(fields), once, game, abort, about)
