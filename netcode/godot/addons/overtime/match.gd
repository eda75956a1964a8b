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

## The size limit of a command in bytes, unless the game has raised it; see [member command_limit].
const MAX_COMMAND := 1024

const _Channel := preload("internal/channel.gd")
const _Clock := preload("internal/clock.gd")
const _Code := preload("internal/close_code.gd")
const _Connection := preload("internal/connection.gd")
const _History := preload("internal/history.gd")
const _Identity := preload("internal/identity.gd")
const _Leaver := preload("internal/leaver.gd")
const _MatchTime := preload("internal/match_time.gd")
const _Outbox := preload("internal/outbox.gd")
const _Quiet := preload("internal/quiet.gd")
const _Reader := preload("internal/reader.gd")
const _Sampler := preload("internal/sampler.gd")
const _Seating := preload("internal/seating.gd")
const _Sender := preload("internal/sender.gd")
const _State := preload("internal/state.gd")
const _Timeline := preload("internal/timeline.gd")
const _TypeCheck := preload("internal/type_check.gd")
const _Views := preload("internal/views.gd")
const _Phase := OvertimeStatus.Phase
const _Next := OvertimeStatus.Next

const _PREDICTED_TICKS := 30 # by a step function; or those of a second, if that is more
const _MAX_MESSAGE_DATA := 1 << 16
const _RUNNING := 1 # states in the row overtime.match
const _PAUSED := 3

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
## The controls of a place from [method OvertimeServer.replay]; null in a live match.
var replay: OvertimeReplay:
	get: return _seating.feed.replay if _seating.feed else null
## Whom a spectator, a dead player or a replay follows. It does not change [member player].
var viewpoint := OvertimeViewpoint.new()
## Everybody in the match, ascending by number.
var roster: Array[OvertimeMember] = []
## The player's number in the match; 0 before the welcome.
var player: int:
	get: return welcome.player if welcome else 0
## The most bytes of a command: [constant MAX_COMMAND], or 16,384 after the welcome of a game with Def.LargePayloads.
var command_limit: int:
	get: return maxi(MAX_COMMAND, welcome.payload_limit) if welcome else MAX_COMMAND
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
## game without Def.Clock. In a replay, it is the time of the tick at the position.
var server_time: int:
	get: return _time.of_tick(int(replay._tick)) if replay else _time.at(Time.get_ticks_usec() / 1e6)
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

var _identity := _Identity.new(self)
var _sampler := _Sampler.new(self)
var _seating := _Seating.new(self)
var _sender := _Sender.new(self)
var _types := _TypeCheck.new(self)
var _views := _Views.new(self)
var _connection: _Connection:
	get: return _seating.current
var _outbox := _Outbox.new()
var _quiet := _Quiet.new()
var _state: _State
var _history: _History
var _timeline: _Timeline
var _clock: _Clock
var _time := _MatchTime.new()
@warning_ignore("unused_private_class_variable")
var _calls: Array[RefCounted] = [] # keeps the OvertimeCalls of this match alive
var _members: Dictionary[int, OvertimeMember] = {}
var _running := false
var _ack_kind := -1
var _match_kind := -1
var _now := 0.0


func _init() -> void:
	process_mode = PROCESS_MODE_ALWAYS
	process_priority = -100
	_seating.connection_created.connect(_on_connection_created)
	_seating.refused.connect(_on_refused)


func _process(_delta: float) -> void:
	if not _seating.started:
		return
	_now = Time.get_ticks_usec() / 1e6
	var connection := _connection # a signal's receiver may start another one
	var feed := _seating.feed
	if feed:
		connection.poll_closing(_now)
		feed.poll(_now)
		return
	connection.poll(_now)
	_types.end_if_misfit()
	_seating.poll()
	if welcome == null:
		return
	_now = Time.get_ticks_usec() / 1e6 # input must not be late by the time that the receivers took
	while _connection.is_open() and _quiet.advance(_now):
		ticked.emit(_quiet.tick)
	_clock.advance(_now)
	_sampler.poll() # before the timeline advances: the input answers the frame that was drawn last
	_timeline.advance(_now)
	_sender.flush()
	if _timeline.from:
		_views.show()


func _notification(what: int) -> void:
	if what == NOTIFICATION_PREDELETE:
		_seating.leave_line()
		_views.dispose()
		prediction._stop()
		# Deferred, because a script that waits may be part of a scene that is half freed by now.
		OvertimeCalls._end_waits.call_deferred(_calls, prediction._messages)


## Enters a match that has room, or a new one, on the server at an address such as http://127.0.0.1:8080. By default
## the game is the server's first. Returns false if the server gives no seat; [member status] then says why, or
## else [signal entry_refused]. For [param rejoin] and [param settings], see [method OvertimeServer.enter].
## [br]While the servers are full, it waits in line until [method leave], and the text of the status has the position.
## Unless [signal status_changed] is connected, it gives up after 15 seconds.
## [br]Of several calls, the last one wins. The earlier seat is given up if both were entered by name.
func enter(server_url: String, game := "", rejoin: PackedStringArray = [], settings := {}) -> bool:
	return await _ask(server_url, func(server: OvertimeServer) -> OvertimePlace:
		return await server.enter(game, rejoin, settings))


## Like [method enter], for the match that has a name, in a game with Def.Named. All who enter a name meet in one match.
## For [param existing], see [method OvertimeServer.enter_named].
func enter_named(
		server_url: String, game: String, match_name: String, rejoin: PackedStringArray = [],
		existing := false) -> bool:
	return await _ask(server_url, func(server: OvertimeServer) -> OvertimePlace:
		return await server.enter_named(game, match_name, rejoin, existing), existing)


## Like [method enter], for a certain match, such as a friend's. See [member OvertimeServer.wait_to_join].
func join(server_url: String, match_id: String) -> bool:
	return await _ask(server_url, func(server: OvertimeServer) -> OvertimePlace: return await server.join(match_id))


## Returns the server that [method enter] and [method join] use for an address, with this node's name, guest and
## profile. Use it for rooms, queues and sign-in, so that the player is the same on every way into a match, and to set
## [member OvertimeServer.player_options].
func server_at(server_url: String) -> OvertimeServer:
	return _identity.server_at(server_url)


## Connects to a place that an [OvertimeServer] has found. Returns false if the place has an error; [member status] then
## says why. The player is that server's; see [method server_at].
func play_at(place: OvertimePlace) -> bool:
	_seating.wish()
	return _seating.switch(place, false)


## Connects with a WebSocket address and a player token that the game's own backend has issued.
func play(url: String, token: String, resume := "") -> void:
	_seating.wish()
	_seating.start(_seating.reset(), url, token, resume)


## Returns the rows of a kind. [param type] is the subclass of [OvertimeRow] to create for them. A kind that the match
## does not have is empty and causes a warning. If a generated class does not fit, the client ends as outdated.
func rows(kind: String, type: GDScript = null) -> OvertimeRows:
	return _views.open_rows(kind, type)


## Sends a command, which the game applies exactly once and in order, even across a failover. Returns false if it is
## not sent: it is too long, 64 commands or 64 KiB are unanswered, or the client has ended or plays a replay.
func command(data: PackedByteArray) -> bool:
	if data.size() > command_limit:
		push_error("a command has %d bytes, but at most %d are allowed" % [data.size(), command_limit])
		return false
	if status.phase == _Phase.ENDED or replay or not _outbox.add_command(data):
		return false
	_sender.flush()
	return true


## Sends the commands that are unanswered, gives up the seat, and ends the client, which gets no replies. If there are
## such commands, it tries to deliver them and the leave for up to a minute, also after this node is freed. Otherwise,
## without a connection, the seat expires by itself.
func leave() -> void:
	_seating.leave_line(true)
	_seating.wish()
	_seating.release_earlier(true)
	if status.phase != _Phase.ENDED:
		_Leaver.new(self).leave()
	_connection.end(_Code.NORMAL, "you have left the match")


## Ends the client. The server keeps the seat for a while, one minute by default.
func close() -> void:
	_seating.wish()
	_seating.release_earlier(false)
	_connection.end(_Code.NORMAL, "the client was closed")


## Returns a tree of the state, which the first call creates. Generated code calls it.
func _open_tree(game: String, type: GDScript, is_latest: bool) -> OvertimeStateRoot:
	return _views.open_tree(game, type, is_latest)


func _ask(server_url: String, find_place: Callable, existing := false) -> bool:
	if not _seating.prepare():
		return false
	var wish := _seating.wish() # a receiver of the status may have made a call
	var server := server_at(server_url)
	_seating.ask(server)
	var place: OvertimePlace = await find_place.call(server)
	return _seating.answered(wish) and _seating.switch(place, existing)


func _step_target() -> float:
	var base := _quiet.tick if _is_resting() else _history.newest.tick
	var limit := maxi(_PREDICTED_TICKS, welcome.ticks_per_second) # a server that is further behind stands still
	return _clock.input_tick if _running and _clock.input_tick - base <= limit else -INF


func _progress() -> PackedInt64Array:
	return [_state.tick(), _state.view_hash(), _sender.last_message] if _seating.seated else [0, 0, 0]


func _on_connection_created(connection: _Connection) -> void:
	connection.tls = tls_options
	connection.give_up_after = give_up_after
	connection.allows_redundancy = redundancy
	connection.progress = _progress
	connection.client_version = _types.stated_version
	connection.welcomed.connect(_on_welcomed)
	connection.received.connect(_on_received)
	connection.troubled.connect(_on_troubled)
	connection.moved.connect(_on_moved)
	connection.ended.connect(_on_ended)
	_outbox = _Outbox.new()
	_time = _MatchTime.new()
	_types.reset()
	_sender.last_message = 0
	_tell(_Phase.CONNECTING, _Next.CONNECT)


func _on_welcomed(fresh: OvertimeWelcome) -> void:
	var previous := welcome if _seating.seated else null
	var same_seat := previous != null and previous.match_id == fresh.match_id and previous.player == fresh.player
	var same_layout := previous != null and previous.layout() == fresh.layout()
	var is_other_game := welcome != null and welcome.game != fresh.game
	welcome = fresh
	viewpoint = OvertimeViewpoint.new()
	_ack_kind = fresh.find_kind("overtime.ack")
	_match_kind = fresh.find_kind("overtime.match")
	_types.welcomed(fresh)
	_seating.welcomed(fresh.match_id)
	_sampler.restart(same_seat)
	_sender.restart(_sender.last_message if same_seat else fresh.last_message)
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
	_clock.restart(fresh.tick, Time.get_ticks_usec() / 1e6)
	_history.texts.clear()
	_quiet = _Quiet.new(fresh.ticks_per_second, fresh.ticks_per_frame)
	prediction._welcomed(same_layout)
	_types.bind() # also with the same tables: the description may be another
	if not same_layout:
		_views.rebind(is_other_game)
	if _types.misfit_text:
		_types.end_if_misfit()
		return
	if previous and not same_seat:
		seat_lost.emit()
	welcomed.emit(fresh)
	_types.end_if_misfit()


func _on_moved(match_id: String, game: String) -> void:
	var connection := _connection # a signal's receiver may end it, or start another one
	var is_other_game := _types.moved(game)
	welcome = null
	viewpoint = OvertimeViewpoint.new()
	_state = null
	_history = null
	_timeline = null
	_clock = null
	_time = _MatchTime.new()
	_quiet = _Quiet.new()
	_outbox = _Outbox.new()
	_seating.seated = false
	_running = false
	_sender.last_message = 0
	_members.clear()
	roster = []
	prediction._stop()
	_views.clear(is_other_game, _moving)
	roster_changed.emit(roster)
	moved.emit(match_id, game)
	if connection == _connection and status.phase != _Phase.ENDED:
		_tell(_Phase.CONNECTING, _Next.CONNECT)


func _on_received(message: _Reader) -> void:
	_now = Time.get_ticks_usec() / 1e6 # a slow receiver must not make later messages look early
	if message.field(message.root, _Reader.HEAD, 2):
		_apply_frame(message)
		return
	if message.field(message.root, _Reader.QUIET, 2):
		_quiet.heartbeat = message.u16(message.root, _Reader.QUIET) / 1000.0
	var view := message.child(message.root, _Reader.VIEWPOINT)
	if view:
		viewpoint = OvertimeViewpoint.new(message.u32(view, 0), message.u32(view, 1), message.u8(view, 2) != 0)
	var pong := message.field(message.root, _Reader.PONG, 16)
	if pong:
		_clock.pong(message.bytes, pong, _now)
		_connection.set_round_trip(_clock.round_trip)
	for text: int in message.list(message.root, _Reader.TEXTS):
		_history.texts.define(message.u32(text, 0), message.text(text, 1, message.MAX_LARGE_PAYLOAD))
	var rules := message.child(message.root, _Reader.RULES)
	if rules:
		prediction._take_rules(message, rules)
	_apply_roster(message)
	for entry: int in message.list(message.root, _Reader.MESSAGES):
		var number := message.u32(entry, 0)
		var kind := message.u8(entry, 1)
		var data := message.data(entry, 2, _MAX_MESSAGE_DATA)
		if number > _sender.last_message and not message.malformed and _connection.is_open():
			_deliver(kind, data, _sender.take_message(number, data.size()))


func _deliver(kind: int, data: PackedByteArray, missed: int) -> void:
	prediction._take_message(kind == MessageKind.GAME, data)
	message_received.emit(kind, data, missed)


func _on_refused(error: OvertimeError) -> void:
	entry_refused.emit(error)


func _on_troubled(code: int, text: String) -> void:
	var phase := _Phase.RECONNECTING if _seating.seated else _Phase.CONNECTING
	_tell(status.phase if _connection.is_open() else phase, _Next.CONNECT, text, code)


func _on_ended(code: int, text: String) -> void:
	_running = false
	prediction._stop()
	if replay:
		replay._is_stopped = true
	if _seating.survives(code, text):
		return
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
	if applied == _State.Applied.MALFORMED or (applied == _State.Applied.REFUSED and replay):
		frame.malformed = true
	elif applied == _State.Applied.REFUSED:
		_sender.ask_for_keyframe()
	if applied != _State.Applied.TICK:
		return
	var completed := _state.tick()
	_sampler.frame_at = _now
	_types.has_played = true
	var report := _quiet.arrived(completed, _now)
	prediction._take_state(_quiet.resumed)
	if _quiet.resumed:
		_history.hold(completed - welcome.ticks_per_frame)
	_sender.take_tick(completed)
	_connection.progressed(completed)
	_history.push(_state)
	_timeline.arrived(_now)
	_clock.arrived(completed, _now, _timeline.behind)
	_outbox.acknowledge(_built_in(_ack_kind, &"sample", 0), _built_in(_ack_kind, &"command", 0))
	_connection.rest_until = _now + (_quiet.heartbeat if _is_resting() else 0.0)
	var phase := _built_in(_match_kind, &"state", _RUNNING)
	_running = phase == _RUNNING
	_read_clock(completed)
	var updated := _views.take_state()
	if phase == _PAUSED:
		_tell(_Phase.PLAYING, _Next.WAIT, "the match is paused")
	else:
		_tell(_Phase.PLAYING, _Next.PLAY)
	_views.emit_changes(updated)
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


## A field of one of the two rows that the server adds to every game.
func _built_in(kind: int, field: StringName, default: int) -> int:
	var index: int = welcome.kinds[kind].index.get(field, -1) if kind >= 0 else -1
	if index >= 0:
		var of_kind := _history.stores[kind].rows
		for id: int in of_kind:
			return of_kind[id][_Channel.VALUES + index] & _Channel.U32
	return default


func _tell(phase: OvertimeStatus.Phase, next: OvertimeStatus.Next, text := "", code := 0) -> void:
	if phase != status.phase or next != status.next or text != status.text or code != status.code:
		status = OvertimeStatus.new(phase, next, text, code)
		status_changed.emit(status)
