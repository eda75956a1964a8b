class_name OvertimeMatch
extends Node
## A player's seat in a match of an Overtime server, across as many connections as it takes.
##
## Add it to a scene and call [method enter]. It runs before other nodes in every frame, also while the tree is paused,
## and it disconnects when it is freed. Do not name a variable [code]match[/code]: that is a keyword.

## The server has let the player in, for the first time or again.
signal welcomed(welcome: OvertimeWelcome)
## The seat expired while the client was away, and the server has given it a new one: [member player] has changed, and
## the game has dropped what the old player had. [signal welcomed] follows.
signal seat_lost
## The game has transferred the player to another match, which may be of another game. The client has dropped the state
## and the unanswered commands of the old match, and connects to the new one by itself.
signal moved(match_id: String, game: String)
## The state of a tick is complete; see [method OvertimeRows.latest]. It is also emitted for the unchanged frames that a
## quiet match leaves out.
signal ticked(tick: int)
## A reliable message has arrived; each comes once, in order, and [method OvertimeRows.latest] already has the state of
## its tick. [param missed] counts earlier ones that were lost: a server keeps a bounded number for an absent player.
signal message_received(kind: MessageKind, data: PackedByteArray, missed: int)
## Somebody has joined, left or changed.
signal roster_changed(roster: Array[OvertimeMember])
## The status has changed. The last one always has the phase ENDED.
signal status_changed(status: OvertimeStatus)
## The server has refused a place while the player is in a match, by the game's door or because there is no such match
## to enter, or a wait in line was cancelled. They stay where they are.
signal entry_refused(error: OvertimeError)
signal _moving # precedes the game's own signals of a transfer

## Who has sent a reliable message.
enum MessageKind {
	GAME, ## The game logic.
	RESULT, ## The server, with the result of a round.
	OPERATOR, ## An operator, with a text.
}

## The size limit of a command, in bytes.
const MAX_COMMAND := 1024

const _Channel := preload("internal/channel.gd")
const _Clock := preload("internal/clock.gd")
const _Code := preload("internal/close_code.gd")
const _Connection := preload("internal/connection.gd")
const _GameTypes := preload("internal/game_types.gd")
const _Guests := preload("internal/guests.gd")
const _History := preload("internal/history.gd")
const _InputLatch := preload("internal/input_latch.gd")
const _MatchTime := preload("internal/match_time.gd")
const _Outbox := preload("internal/outbox.gd")
const _Quiet := preload("internal/quiet.gd")
const _Reader := preload("internal/reader.gd")
const _Session := preload("internal/session.gd")
const _State := preload("internal/state.gd")
const _StateTree := preload("internal/state_tree.gd")
const _Timeline := preload("internal/timeline.gd")
const _Writer := preload("internal/writer.gd")
const _Phase := OvertimeStatus.Phase
const _Next := OvertimeStatus.Next

const _PING_INTERVAL := 1.0 # seconds, as the next four
const _PROBE_INTERVAL := 0.25
const _KEYFRAME_INTERVAL := 1.0
const _INPUT_AFTER_LOSS := 1.0 # the player moves on for as long as a failover takes
const _ACK_DELAY := 0.04 # an acknowledgement waits for a sample to carry it
const _QUIET_PING_INTERVAL := 15.0 # seconds, after the first pings of a connection
const _FIRST_PINGS := 3
const _PREDICTED_TICKS := 30 # by a step function; or those of a second, if that is more
const _ACK_TICKS := 2 # the server paces a client that leaves more unacknowledged
const _ACK_BYTES := 16 << 10 # of messages; the server takes no commands at twice as many
const _MAX_MESSAGE_DATA := 1 << 16
const _RUNNING := 1 # states in the row overtime.match
const _PAUSED := 3
const _UPDATE_TEXT := "this version of the game does not fit the server: update the game"
const _OLDER_SERVER_TEXT := "the server has an older version of the game: try again later"

## The name that other players see.
@export var player_name := ""
## Stores the player's tokens under this name, so that they are the same player at the next start; see
## [method OvertimeServer._init]. If it is empty, nothing is stored.
@export var profile := ""
## How long the client tries to connect or reconnect.
@export_range(1, 3600, 1, "suffix:s") var give_up_after := 300.0
## Whether the client opens redundant connections when it sees packet loss.
@export var redundancy := true

## Identifies the player. [method enter] creates a guest and sets it. The player gets their seat back with it while
## the match keeps the seat. If it is empty, it is taken from [member profile], or else from a node that was freed.
var guest_token := ""
## The version of the game that this build was made for; see [member OvertimeServer.client_version].
## If it is 0, one that was set on the server that has issued the place counts, or else that of the generated types of
## the match's game.
var client_version := 0
## For a server with a private certificate authority: [code]TLSOptions.client(certificate)[/code].
var tls_options: TLSOptions
## Returns the player's input as [OvertimeControls]. It is called every frame, and one result per tick is sent. A
## button that is down for only one frame still counts once.
var controls: Callable

## Client-side prediction with the game's module. It needs no setup.
var prediction := OvertimePrediction.new(self)
## The current status.
var status := OvertimeStatus.new(_Phase.ENDED, _Next.JOIN)
## The last welcome; null before the first, and from a transfer until the next.
var welcome: OvertimeWelcome
## Everybody in the match, ascending by number.
var roster: Array[OvertimeMember] = []
## The player's number in the match; 0 before the welcome.
var player: int:
	get: return welcome.player if welcome else 0
## The tick of the newest state. It goes on while a quiet match sends nothing.
var tick: int:
	get: return maxi(_history.newest.tick, _quiet.tick) if _history and _history.scenes else 0
## The tick, with a fraction, at which interpolated elements are drawn in this frame.
var drawn_tick: float:
	get: return _timeline.tick if _timeline and _timeline.from else float(tick)
## The same for predicted elements. It is [member drawn_tick] while nothing is predicted.
var predicted_tick: float:
	get:
		if not (_running and _clock.input_tick > 0 and (prediction.is_active or prediction._has_step_function())):
			return drawn_tick
		var time := _clock.for_prediction(_now)
		return time[1] - minf(_clock.input_delay, time[2] + 1) if prediction.is_active else _clock.input_tick
## The date and time in the match, in ms since 1970, for countdowns to a game.Time. It does not depend on the device's
## date, runs on between frames, and does not go back within a match. It is 0 until the match's first state, and in a
## game without Def.Clock.
var server_time: int:
	get: return _time.at(Time.get_ticks_usec() / 1e6)
## In a step function: Tick.Now of the tick that it computes, or 0 without Def.Clock.
var step_time: int:
	get: return _time.of_tick(_time.step_tick)
## The shortest recent round-trip time, in seconds.
var round_trip: float:
	get: return _clock.round_trip if _clock else 0.0
## How many redundant connections hide packet loss now, from 0 to 3.
var redundant_connections: int:
	get: return _connection.redundancy.working()
## The newest resume token, with which [method play] takes the same seat in a later run.
var resume_token: String:
	get: return _connection.resume_token

var _connection := _Connection.new()
var _server: OvertimeServer
var _server_profile := ""
var _outbox := _Outbox.new()
var _quiet := _Quiet.new()
var _state: _State
var _history: _History
var _timeline: _Timeline
var _clock: _Clock
var _time := _MatchTime.new()
var _rows: Dictionary[Array, OvertimeRows] = {} # by kind and type
var _trees: Dictionary[Array, _StateTree] = {} # by class, and whether it is the newest state
var _game_name := "" # of the game that the player is in, once it is known
var _home_game := "" # that they were in before the first transfer
var _was_moved := false
var _misfit_text := "" # why the client must end: its types do not fit
var _has_played := false
var _place_game := "" # as the server that has issued the place says
@warning_ignore("unused_private_class_variable")
var _calls: Array[RefCounted] = [] # keeps the OvertimeCalls of this match alive
var _members: Dictionary[int, OvertimeMember] = {}
var _latch := _InputLatch.new()
var _input := OvertimeControls.new() # that the next sample would have
var _asking: OvertimeServer # while this node waits for a place
var _asked_turn := 0 # the number of that call among those of the server
var _wishes := 0 # counts the calls that say where to play; the last one wins
var _next_place: OvertimePlace # waits for the answer to a hello
var _next_due := 0.0
var _earlier: _Connection # has a seat that was entered by name, until the next place has let the player in
var _is_named := false # the present place was asked for by a name
var _started := false # _connection has a place to go to
var _seated := false # and has been welcomed there
var _running := false
var _ack_kind := -1
var _match_kind := -1
var _last_message := 0
var _acked_message := 0
var _acked_tick := 0
var _unacked_bytes := 0
var _ack_due := false
var _sampled_tick := 0
var _pings := 0
var _now := 0.0
var _acked_at := 0.0
var _pinged_at := 0.0
var _heard_at := 0.0
var _frame_at := 0.0
var _keyframe_asked_at := 0.0


func _init() -> void:
	process_mode = PROCESS_MODE_ALWAYS
	process_priority = -100


func _process(_delta: float) -> void:
	if not _started:
		return
	_now = Time.get_ticks_usec() / 1e6
	var connection := _connection # a signal's receiver may start another one
	connection.poll(_now)
	_end_if_misfit()
	if _next_place:
		_start_next()
	if welcome == null:
		return
	while _connection.is_open() and _quiet.advance(_now):
		ticked.emit(_quiet.tick)
	_clock.advance(_now)
	_sample() # before the timeline advances: the input answers the frame that was drawn last
	_timeline.advance(_now)
	_flush()
	if _timeline.from:
		_show()


func _notification(what: int) -> void:
	if what == NOTIFICATION_PREDELETE:
		_leave_line()
		for tree: _StateTree in _trees.values():
			tree.dispose()
		prediction._stop()
		# Deferred, because a script that waits may be part of a scene that is half freed by now.
		OvertimeCalls._end_waits.call_deferred(_calls, prediction._messages)


## Enters a match that has room, or a new one, on the server at an address such as http://127.0.0.1:8080. By default
## the game is the server's first. Returns false if the server gives no seat; [member status] then says why, or
## else [signal entry_refused]. For [param rejoin], see [method OvertimeServer.enter].
## [br]While the servers are full, it waits in line until [method leave], and the text of the status has the position.
## [br]Of several calls, the last one wins. The earlier seat is given up if both were entered by name.
func enter(server_url: String, game := "", rejoin: PackedStringArray = []) -> bool:
	return await _ask(server_url, func(server: OvertimeServer) -> OvertimePlace:
		return await server.enter(game, rejoin))


## Like [method enter], for the match that has a name, in a game with Def.Named. All who enter a name meet in one match.
## For [param existing], see [method OvertimeServer.enter_named].
func enter_named(
		server_url: String, game: String, match_name: String, rejoin: PackedStringArray = [],
		existing := false) -> bool:
	return await _ask(server_url, func(server: OvertimeServer) -> OvertimePlace:
		return await server.enter_named(game, match_name, rejoin, existing), existing)


## Like [method enter], for a certain match, such as a friend's.
func join(server_url: String, match_id: String) -> bool:
	return await _ask(server_url, func(server: OvertimeServer) -> OvertimePlace: return await server.join(match_id))


## Returns the server that [method enter] and [method join] use for an address, with this node's name, guest and
## profile. Use it for rooms, queues and sign-in, so that the player is the same on every way into a match.
func server_at(server_url: String) -> OvertimeServer:
	var url := _Session.normalized(server_url)
	if _server == null or _server._session.url != url or _server_profile != profile:
		_open_server(url)
	_server.guest_token = guest_token
	if player_name:
		_server.player_name = player_name
	if client_version:
		_server.client_version = client_version
	if tls_options:
		_server.tls_options = tls_options
	return _server


## Connects to a place that an [OvertimeServer] has found. Returns false if the place has an error; [member status] then
## says why. The player is that server's; see [method server_at].
func play_at(place: OvertimePlace) -> bool:
	_wish()
	return _switch(place, false)


## Connects with a WebSocket address and a player token that the game's own backend has issued.
func play(url: String, token: String, resume := "") -> void:
	_wish()
	_start(_reset(), url, token, resume)


## Returns the rows of a kind. [param type] is the subclass of [OvertimeRow] to create for them. A kind that the match
## does not have is empty and causes a warning. If a generated class does not fit, the client ends as outdated.
func rows(kind: String, type: GDScript = null) -> OvertimeRows:
	var key := [kind, type]
	if key not in _rows:
		_rows[key] = OvertimeRows.new(kind, type)
		if welcome:
			_bind_rows(_rows[key])
			_rows[key]._start()
			_bind_types()
	return _rows[key]


## Sends a command, which the game applies exactly once and in order, even across a failover. Returns false if it is
## not sent: it is too long, 64 commands are unanswered, or the client has ended.
func command(data: PackedByteArray) -> bool:
	if data.size() > MAX_COMMAND:
		push_error("a command has %d bytes, but at most %d are allowed" % [data.size(), MAX_COMMAND])
		return false
	if status.phase == _Phase.ENDED or not _outbox.add_command(data):
		return false
	_flush()
	return true


## Gives up the seat and ends the client. Without a connection the seat expires by itself.
func leave() -> void:
	_wish()
	_release_earlier(true)
	_connection.send(_Writer.leave())
	_connection.end(_Code.NORMAL, "you have left the match")


## Ends the client. The server keeps the seat for a while, one minute by default.
func close() -> void:
	_wish()
	_release_earlier(false)
	_connection.end(_Code.NORMAL, "the client was closed")


## Returns a tree of the state, which the first call creates.
func _open_tree(game: String, type: GDScript, is_latest: bool) -> OvertimeStateRoot:
	var key := [type, is_latest]
	if key not in _trees:
		var description: OvertimeStateType = type.call(&"_describe")
		var tree := _StateTree.new(self, game, description, is_latest)
		_trees[key] = tree
		if welcome:
			_bind_types()
			tree.bind()
			tree.take()
			if _timeline.from:
				tree.show()
	return _trees[key].root


## Reports that types do not fit the server, unless the reason is empty. If they were made from this game, the client
## ends during this or the next frame: as outdated, unless the server is the older one.
func _misfit(game: String, reason: String) -> void:
	if reason and (not game or game != welcome.game):
		push_warning("overtime: %s; generate the types again" % reason)
	elif reason and _seated and not _misfit_text:
		_misfit_text = "%s (%s)" % [_OLDER_SERVER_TEXT if _GameTypes.is_newer(welcome) else _UPDATE_TEXT, reason]


## Reports a misfit if a command or its reply has changed, and returns why it must not be sent.
func _check_command(game: String, command_name: String) -> String:
	if not _seated or game != welcome.game:
		return ""
	var reason := _GameTypes.check_values(welcome, ["commands." + command_name, "replies." + command_name])
	_misfit(game, reason)
	return _misfit_text if reason else ""


func _stated_version() -> int:
	if client_version:
		return client_version
	if _connection.server and _connection.server._session.client_version:
		return _connection.server._session.client_version
	var used := (_trees.values() + _rows.values()).map(func(user: Object) -> String: return user.get(&"_game_name"))
	return _GameTypes.version_for_match(_game_name if _game_name else _place_game, used)


## Whether types that were made from a game are of another one than the player is in. Until a transfer, they also serve
## a variant with another name, unless the program has types for that.
func _is_away(game: String) -> bool:
	if not game or not _game_name or game == _game_name:
		return false
	return _game_name != _home_game or _GameTypes.has(_game_name)


func _bind_rows(list: OvertimeRows) -> void:
	if _is_away(list._game_name):
		list._unbind()
		return
	list._bind(welcome, _history)
	if list._store or list._game_name or not _was_moved: # otherwise it may be a kind of another game
		_misfit(list._game_name, list._misfit)


## A player who has played keeps their seat, so that they can update and return.
func _end_if_misfit() -> void:
	if not _misfit_text or status.phase == _Phase.ENDED:
		return
	if not _has_played and not _was_moved:
		_connection.send(_Writer.leave())
	_connection.end(_Code.NONE if _GameTypes.is_newer(welcome) else _Code.OUTDATED, _misfit_text)


## Binds the input, and checks what neither trees nor rows can.
func _bind_types() -> void:
	var is_known := welcome.game == _home_game or _GameTypes.has(welcome.game)
	var built := _GameTypes.input_for(welcome.game) if is_known else ""
	var served := welcome._input_fields()
	var map := _GameTypes.InputBinding.new(built, served)
	if _GameTypes.has(welcome.game):
		_misfit(welcome.game, map.misfit)
		_misfit(welcome.game, _GameTypes.check_values(welcome, ["state", "messages", "result"]))
	_outbox.bind(map if built and built != served and not map.misfit else null)


## Ends the current connection and returns the next, which has no place yet.
func _reset() -> _Connection:
	_connection.end(_Code.NORMAL, "the client was closed")
	var connection := _Connection.new()
	connection.tls = tls_options
	connection.give_up_after = give_up_after
	connection.allows_redundancy = redundancy
	connection.progress = _progress
	connection.welcomed.connect(_on_welcomed)
	connection.received.connect(_on_received)
	connection.troubled.connect(_on_troubled)
	connection.moved.connect(_on_moved)
	connection.ended.connect(_on_ended)
	connection.closing = _connection.closing # so that a leave is delivered
	_connection = connection
	connection.client_version = _stated_version
	_outbox = _Outbox.new()
	_misfit_text = ""
	_game_name = ""
	_place_game = ""
	_has_played = false
	_is_named = false
	_time = _MatchTime.new()
	_was_moved = false
	_started = false
	_seated = false
	_last_message = 0
	_tell(_Phase.CONNECTING, _Next.CONNECT)
	return connection


## Overrides the earlier calls that say where to play.
func _wish() -> int:
	_leave_line()
	_next_place = null
	_wishes += 1
	return _wishes


func _leave_line() -> void:
	if _asking and _asking._asked == _asked_turn: # else the game has made a later call by itself
		_asking._leave_line()
	_asking = null


func _on_queue_status_changed(waiting: OvertimeQueueStatus) -> void:
	if _asking and not _started and status.phase == _Phase.CONNECTING:
		_tell(_Phase.CONNECTING, _Next.CONNECT, waiting.summary)


## A player who has a seat, or is about to get one, stays there until the server has given another place.
func _ask(server_url: String, find_place: Callable, existing := false) -> bool:
	_wish()
	if not is_inside_tree():
		_reset().end(_Code.NONE, "the OvertimeMatch is not in the scene tree")
		return false
	if status.phase == _Phase.ENDED or not (_seated or _was_moved or _connection.is_greeted()):
		_reset()
	var wish := _wish() # a receiver of the status may have made a call
	_asking = server_at(server_url)
	_asked_turn = _asking._asked + 1
	var place: OvertimePlace = await find_place.call(_asking)
	if wish == _wishes:
		_asking = null
		if not _started and status.phase == _Phase.CONNECTING:
			_tell(_Phase.CONNECTING, _Next.CONNECT) # the wait is over
	return wish == _wishes and _switch(place, existing)


func _switch(place: OvertimePlace, existing: bool) -> bool:
	var error := place.error
	var is_refused := error != null and (error.type in ["refused", "cancelled"] or (existing and error.status == 404))
	if is_refused and _earlier and not _started:
		_return_to_earlier(error)
		return false
	if is_refused and _started and status.phase != _Phase.ENDED:
		entry_refused.emit(error)
		return false
	_next_place = place
	_next_due = 0.0 if error else Time.get_ticks_usec() / 1e6 + _Connection.WELCOME_TIMEOUT
	return _start_next()


## A world takes a player who joins it out of the other matches that have their save. So if two hellos were under way at
## once, the earlier one could end the later one's seat.
func _start_next() -> bool:
	if not _seated and _connection.is_greeted() and Time.get_ticks_usec() / 1e6 < _next_due:
		return true
	var place := _next_place
	_next_place = null
	var is_elsewhere := _seated and not place.error and place.match_id != welcome.match_id
	if is_elsewhere and _is_named and place._is_named:
		_earlier = _connection
		_earlier.hold()
	var is_unused := not _started and status.phase == _Phase.CONNECTING
	return _take(_connection if is_unused else _reset(), place)


func _release_earlier(gives_up_seat: bool) -> void:
	if _earlier:
		_earlier.release(gives_up_seat)
		_earlier = null


## Resumes the earlier seat, after the next match has refused the player.
func _return_to_earlier(refusal: OvertimeError) -> void:
	var earlier := _earlier
	_release_earlier(false)
	var connection := _reset()
	connection.server = earlier.server
	connection.match_id = earlier.match_id
	connection.tls = earlier.tls
	_is_named = true
	_start(connection, earlier.url, earlier.token, earlier.resume_token)
	entry_refused.emit(refusal)


func _open_server(url: String) -> void:
	if _server:
		_server.tokens_changed.disconnect(_on_tokens_changed)
		_server.queue_status_changed.disconnect(_on_queue_status_changed)
		if profile or _server_profile:
			guest_token = "" # it is that of another profile or server
	_server = OvertimeServer.new(url, profile)
	_server_profile = profile
	_server.tokens_changed.connect(_on_tokens_changed)
	_server.queue_status_changed.connect(_on_queue_status_changed)
	if guest_token == "":
		guest_token = _server.guest_token if profile else _Guests.inherit(url)
	_on_tokens_changed(guest_token, "")


func _on_tokens_changed(guest: String, _account: String) -> void:
	guest_token = guest
	if guest and not _server_profile:
		_Guests.remember(self, _server._session.url, guest)


func _take(connection: _Connection, place: OvertimePlace) -> bool:
	if place.error:
		connection.end(_Code.OUTDATED if place.error.is_outdated else place.error.status, place.error.text)
		return false
	connection.server = place.server
	connection.match_id = place.match_id
	connection.is_spectator = place._is_spectator
	if connection == _connection:
		_place_game = place.game
		_is_named = place._is_named
	if connection.tls == null:
		connection.tls = place.server.tls_options
	return _start(connection, place.url, place.token, "")


func _start(connection: _Connection, url: String, token: String, resume: String) -> bool:
	if not _Connection.is_address(url):
		connection.end(_Code.NONE, "\"%s\" is not an address like wss://play.example.com/v1/play" % url)
	if connection != _connection or status.phase == _Phase.ENDED:
		return false
	connection.url = url
	connection.token = token
	connection.resume_token = resume
	_started = true
	return true


## Moves the rows on screen. No signal is emitted while some kinds have moved and others have not.
func _show() -> void:
	var lists := _rows.values()
	var trees := _trees.values()
	for list: OvertimeRows in lists:
		list._update() # of those that the game has just asked for
	prediction._draw()
	for list: OvertimeRows in lists:
		list._add_predicted()
	for list: OvertimeRows in lists:
		list._show(_timeline)
		if _is_resting():
			list._rest(_quiet.tick)
		list._show_prediction(_step_target(), _outbox, _input, _now, _time)
	for tree: _StateTree in trees:
		tree.show()
	for tree: _StateTree in trees:
		tree.emit()
	for list: OvertimeRows in lists:
		list._sweep()
	prediction._messages.emit()


func _step_target() -> float:
	var base := _quiet.tick if _is_resting() else _history.newest.tick
	var limit := maxi(_PREDICTED_TICKS, welcome.ticks_per_second) # a server that is further behind stands still
	return _clock.input_tick if _running and _clock.input_tick - base <= limit else -INF


func _progress() -> PackedInt64Array:
	return [_state.tick(), _state.view_hash(), _last_message] if _seated else [0, 0, 0]


func _on_welcomed(fresh: OvertimeWelcome) -> void:
	_release_earlier(_earlier != null and _is_named and _earlier.match_id != fresh.match_id)
	var previous := welcome if _seated else null
	var same_seat := previous != null and previous.match_id == fresh.match_id and previous.player == fresh.player
	var same_layout := previous != null and previous.layout() == fresh.layout()
	var is_other_game := welcome != null and welcome.game != fresh.game
	welcome = fresh
	_ack_kind = fresh.find_kind("overtime.ack")
	_match_kind = fresh.find_kind("overtime.match")
	_has_played = _has_played or fresh.sample > 0 or fresh.command > 0 # in an earlier run
	_game_name = fresh.game
	if not _was_moved:
		_home_game = fresh.game
	_seated = true
	if not same_seat:
		_latch.discard()
		_last_message = fresh.last_message
	if previous and not same_seat:
		_outbox.clear_commands()
	_outbox.restart(fresh.sample, fresh.command, same_seat)
	if not same_layout:
		_state = _State.new(fresh.kinds, fresh.ticks_per_frame)
		_history = _History.new(fresh.kinds)
		_timeline = _Timeline.new(_history, fresh.ticks_per_second, fresh.ticks_per_frame)
		_clock = _Clock.new(fresh.ticks_per_second)
	elif fresh.epoch != previous.epoch:
		_state.reset() # another node starts with keyframes
	_state.resuming = true
	_timeline.restart()
	_clock.restart()
	_history.texts.clear()
	_acked_message = 0
	_acked_tick = 0
	_sampled_tick = 0
	_pings = 0
	_quiet = _Quiet.new(fresh.ticks_per_second, fresh.ticks_per_frame)
	_heard_at = _now
	_pinged_at = -INF
	_keyframe_asked_at = -INF
	prediction._welcomed(same_layout)
	_bind_types() # also with the same tables: the description may be another
	if not same_layout:
		_rebind(is_other_game)
	if _misfit_text:
		_end_if_misfit()
		return
	if previous and not same_seat:
		seat_lost.emit()
	welcomed.emit(fresh)
	_end_if_misfit()


## Starts over after a welcome with other field tables.
func _rebind(is_other_game: bool) -> void:
	var trees := _trees.values()
	for tree: _StateTree in trees:
		if is_other_game:
			tree.clear()
		tree.bind()
	for list: OvertimeRows in _rows.values():
		_bind_rows(list)
	for tree: _StateTree in trees:
		tree.emit()


func _on_moved(match_id: String, game: String) -> void:
	var connection := _connection # a signal's receiver may end it, or start another one
	var is_other_game := _game_name != "" and _game_name != game
	_game_name = game
	_was_moved = true
	welcome = null
	_state = null
	_history = null
	_timeline = null
	_clock = null
	_time = _MatchTime.new()
	_quiet = _Quiet.new()
	_outbox = _Outbox.new()
	_misfit_text = ""
	_seated = false
	_running = false
	_last_message = 0
	_members.clear()
	roster = []
	prediction._stop()
	var trees := _trees.values()
	for tree: _StateTree in trees:
		tree.clear()
		tree.bind()
	_moving.emit()
	for list: OvertimeRows in _rows.values():
		if is_other_game and not list._game_name:
			list.stop_predicting()
		list._unbind()
	for tree: _StateTree in trees:
		tree.emit()
	roster_changed.emit(roster)
	moved.emit(match_id, game)
	if connection == _connection and status.phase != _Phase.ENDED:
		_tell(_Phase.CONNECTING, _Next.CONNECT)


func _on_received(message: _Reader) -> void:
	_now = Time.get_ticks_usec() / 1e6 # a slow receiver must not make later messages look early
	_heard_at = _now
	if message.field(message.root, _Reader.HEAD, 2):
		_apply_frame(message)
		return
	if message.field(message.root, _Reader.QUIET, 2):
		_quiet.heartbeat = message.u16(message.root, _Reader.QUIET) / 1000.0
	var pong := message.field(message.root, _Reader.PONG, 16)
	if pong:
		_clock.pong(message.bytes, pong, _now)
	for text: int in message.list(message.root, _Reader.TEXTS):
		_history.texts.define(message.u32(text, 0), message.text(text, 1))
	var rules := message.child(message.root, _Reader.RULES)
	if rules:
		prediction._take_rules(message, rules)
	_apply_roster(message)
	for entry: int in message.list(message.root, _Reader.MESSAGES):
		var number := message.u32(entry, 0)
		var kind := message.u8(entry, 1)
		var data := message.data(entry, 2, _MAX_MESSAGE_DATA)
		if number > _last_message and not message.malformed and _connection.is_open():
			var missed := number - _last_message - 1
			_last_message = number
			_unacked_bytes += data.size()
			_ack_due = _ack_due or _unacked_bytes >= _ACK_BYTES
			prediction._take_message(kind == MessageKind.GAME, data)
			message_received.emit(kind, data, missed)


func _on_troubled(code: int, text: String) -> void:
	_tell(_Phase.RECONNECTING if _seated else _Phase.CONNECTING, _Next.CONNECT, text, code)


func _on_ended(code: int, text: String) -> void:
	_running = false
	prediction._stop()
	if _earlier and code == _Code.REMOVED:
		if _next_place == null or _next_place.error: # else that place follows, and the earlier seat still waits
			_return_to_earlier(OvertimeError.new(text, 403, "refused"))
		return
	if code != _Code.NORMAL:
		_release_earlier(false)
	if _timeline:
		_timeline.freeze()
	_tell(_Phase.ENDED, _Next.JOIN if code < _Code.NORMAL or _Code.allows_join(code) else _Next.STOP, text, code)
	prediction._messages.emit() # no frame may follow


func _apply_roster(message: _Reader) -> void:
	var whole := message.field(message.root, _Reader.ROSTER) != 0
	var entries := message.list(message.root, _Reader.ROSTER if whole else _Reader.ROSTER_CHANGES)
	var gone := message.span(message.root, _Reader.ROSTER_GONE, 4)
	if message.malformed or not (whole or entries or gone):
		return
	if whole:
		_members.clear()
	for entry: int in entries:
		_members[message.u32(entry, 0)] = OvertimeMember.new(message, entry)
	for at: int in range(gone.x, gone.y, 4):
		_members.erase(message.bytes.decode_u32(at))
	_members.sort()
	roster = []
	roster.assign(_members.values())
	roster_changed.emit(roster)


func _apply_frame(frame: _Reader) -> void:
	var applied := _state.apply(frame)
	if applied == _State.Applied.MALFORMED:
		frame.malformed = true
	elif applied == _State.Applied.REFUSED and _now - _keyframe_asked_at >= _KEYFRAME_INTERVAL:
		_keyframe_asked_at = _now
		_connection.send(_Writer.keyframe())
		_expect_frame()
	if applied != _State.Applied.TICK:
		return
	var completed := _state.tick()
	_frame_at = _now
	_has_played = true
	var report := _quiet.arrived(completed, _now)
	prediction._take_state(_quiet.resumed)
	if _quiet.resumed:
		_history.hold(completed - welcome.ticks_per_frame)
	_ack_due = _ack_due or absi(completed - _acked_tick) >= _ACK_TICKS
	_connection.progressed(completed)
	_history.push(_state)
	_timeline.arrived(_now)
	_clock.arrived(completed, _now)
	_outbox.acknowledge(_built_in(_ack_kind, &"sample", 0), _built_in(_ack_kind, &"command", 0))
	_connection.rest_until = _now + (_quiet.heartbeat if _is_resting() else 0.0)
	var phase := _built_in(_match_kind, &"state", _RUNNING)
	_running = phase == _RUNNING
	_read_clock(completed)
	var trees := _trees.values()
	for tree: _StateTree in trees:
		tree.take()
	if phase == _PAUSED:
		_tell(_Phase.PLAYING, _Next.WAIT, "the match is paused")
	else:
		_tell(_Phase.PLAYING, _Next.PLAY)
	for list: OvertimeRows in _rows.values():
		list._update()
	for tree: _StateTree in trees:
		tree.emit()
	if report:
		ticked.emit(completed)


func _read_clock(completed: int) -> void:
	var anchor := _built_in(_match_kind, &"clockTick", -1)
	if anchor >= 0:
		var time := _built_in(_match_kind, &"clockHigh", 0) << 32 | _built_in(_match_kind, &"clockLow", 0)
		_time.set_anchor(anchor, time, welcome.ticks_per_second)
		_time.arrived(completed, _now)


## Whether the match is quiet and the server owes no answer.
func _is_resting() -> bool:
	return _quiet.heartbeat > 0 and (_outbox.is_empty() or welcome.is_spectator)


## The player has acted: the answer must come as soon as in an active match.
func _expect_frame() -> void:
	_connection.rest_until = minf(_connection.rest_until, Time.get_ticks_usec() / 1e6)


## A field of one of the two rows that the server adds to every game.
func _built_in(kind: int, field: StringName, default: int) -> int:
	var index: int = welcome.kinds[kind].index.get(field, -1) if kind >= 0 else -1
	if index >= 0:
		var of_kind := _history.stores[kind].rows
		for id: int in of_kind:
			return of_kind[id][_Channel.VALUES + index] & _Channel.U32
	return default


func _sample() -> void:
	if not _seated or welcome.is_spectator or status.phase == _Phase.ENDED:
		return
	if controls.is_valid():
		var read: OvertimeControls = controls.call()
		var frames := _timeline.progress()
		var shown := _timeline.from.tick + int(frames) * welcome.ticks_per_frame if _timeline.from else 0
		_latch.observe(read if read else OvertimeControls.new(), shown, fmod(frames, 1))
	elif not _quiet.is_repeating():
		return
	if not _connection.is_open() and _now - _frame_at >= _INPUT_AFTER_LOSS:
		_latch.discard()
	elif _clock.input_tick >= _sampled_tick + 1:
		_sampled_tick = _clock.sample_tick(_sampled_tick)
		_send_input(_latch.take())
	_input = _latch.peek().controls


func _send_input(sample: _InputLatch.Reading) -> void:
	if not controls.is_valid():
		_quiet.stop_repeating() # with one last sample
	var was_repeating := _quiet.is_repeating()
	_quiet.sampled(sample.controls)
	if not _quiet.is_repeating() or not _connection.is_open():
		_expect_frame()
		if not _outbox.add_sample(_sampled_tick, sample.shown, sample.fraction, sample.controls):
			return
	elif not was_repeating:
		_connection.send(_Writer.repeat(_outbox.newest_sample()))
	prediction._take_sample(_sampled_tick, _outbox.newest_sample(), sample.controls)


func _is_ping_due() -> bool:
	var since := _now - _pinged_at
	if _now - _heard_at > _PROBE_INTERVAL and _now - _connection.excused_until() > _PROBE_INTERVAL:
		return since >= _PROBE_INTERVAL
	return since >= _PING_INTERVAL and (since >= _QUIET_PING_INTERVAL or _pings < _FIRST_PINGS or not _is_resting())


func _flush() -> void:
	if not _connection.is_open():
		return
	if _is_ping_due():
		_pinged_at = _now
		_pings += 1
		_connection.send(_Writer.ping(_Clock.ping(_now)))
	while (_outbox.has_unsent_samples() or _ack_due
			or (_acked_message != _last_message and _now - _acked_at >= _ACK_DELAY)):
		_acked_tick = _state.tick()
		_connection.send(_outbox.take_samples(_acked_tick, _last_message))
		_connection.redundancy.send_copy(_outbox, _acked_tick)
		_ack_due = false
		_unacked_bytes = 0
		_acked_message = _last_message
		_acked_at = _now
	while _outbox.is_command_due(_now):
		_connection.send(_outbox.take_command(_now))
		_expect_frame()


func _tell(phase: OvertimeStatus.Phase, next: OvertimeStatus.Next, text := "", code := 0) -> void:
	if phase != status.phase or next != status.next or text != status.text or code != status.code:
		status = OvertimeStatus.new(phase, next, text, code)
		status_changed.emit(status)
