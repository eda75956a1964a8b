class_name OvertimeCalls
extends RefCounted
## The base of the class Calls that [code]overtime types[/code] generates for a game written with structs.
##
## Create it before the match is entered, so that it misses no message. The match keeps it alive while one of its
## signals is connected or a command waits for its reply.

const _Describe := preload("internal/describe.gd")
const _Json := preload("internal/exact_json.gd")
const _Messages := preload("internal/predicted_messages.gd")
const _REPLY_SECONDS := 5 # of a running round, after the server has acknowledged a command
const _OWN_REFERENCES := 2 # the match's list, and the variable that counts them

var _game: OvertimeMatch
var _pending: Dictionary[String, Reply] = {}
var _next_id := randi() # replies to an earlier run may still arrive
var _seat := ""
var _game_name := "" # that the generated class was made from
var _predicted: _Messages.Open # the message that is being handled, if it has come from prediction


func _init(game: OvertimeMatch) -> void:
	_game = game
	for i: int in range(game._calls.size() - 1, -1, -1):
		if _is_unused(game._calls, i):
			game._calls.remove_at(i)
	game._calls.append(self)
	if game.welcome and game.status.phase == OvertimeStatus.Phase.PLAYING:
		_on_welcomed(game.welcome)
	game.welcomed.connect(_on_welcomed)
	game._moving.connect(_on_moving)
	game.ticked.connect(_on_ticked)
	game.message_received.connect(_on_received)
	game.status_changed.connect(_on_status_changed)
	game.prediction._messages.predicted.connect(_on_predicted)


## Returns whether the server has sent the message that is being handled. Call it in the signal's receiver, before any
## other await. For a message of SendPredicted that has come from prediction, it waits, and returns false if the
## prediction was wrong, or has ended. For any other message it returns true at once.
func confirmed() -> bool:
	if _predicted == null:
		return true
	return await _predicted.outcome()


## Resumes all who wait for a reply or a confirmation from a match that has been freed.
static func _end_waits(all: Array[RefCounted], messages: _Messages) -> void:
	for calls: OvertimeCalls in all:
		calls._fail_all("the client has ended")
	messages.emit()


static func _is_unused(all: Array[RefCounted], index: int) -> bool:
	var calls: OvertimeCalls = all[index]
	var script: GDScript = calls.get_script()
	for declared: Dictionary in script.get_script_signal_list():
		if calls.has_connections(str(declared.name)):
			return false
	return calls._pending.is_empty() and calls.get_reference_count() <= _OWN_REFERENCES


func _on_message(_type: String, _json: Variant) -> void:
	pass


func _on_result(_json: Variant) -> void:
	pass


func _send(command: String, argument: Variant, reply: Reply) -> Reply:
	_next_id += 1
	var id := str(_next_id)
	var json: Variant = _encode(argument)
	var non_finite := _find_non_finite(json, "the value")
	if non_finite:
		reply.error = OvertimeError.new("malformed command: %s; send a finite number" % non_finite, 0, "refused")
		return reply
	var data := ("%s#%s %s" % [command, id, _Json.escape_controls(_Json.stringify(json))]).to_utf8_buffer()
	var limit := _game.command_limit if is_instance_valid(_game) else OvertimeMatch.MAX_COMMAND
	if data.size() > limit:
		var text := "a command has %d bytes, but at most %d are allowed" % [data.size(), limit]
		reply.error = OvertimeError.new(text, 0, "refused")
	elif not is_instance_valid(_game) or _game.status.phase == OvertimeStatus.Phase.ENDED:
		reply.error = OvertimeError.new("the client has ended", 0, "ended")
	elif _game.replay:
		reply.error = OvertimeError.new("a replay takes no commands", 0, "refused")
	elif _game._types.is_away(_game_name):
		reply.error = OvertimeError.new("the player is in another game", 0, "ended")
	elif _game._types.check_command(_game_name, command):
		reply.error = OvertimeError.new(_game._types.misfit_text, 0, "refused")
	elif not _game.command(data):
		reply.error = OvertimeError.new("too many commands are waiting", 0, "dropped")
	else:
		reply._command = command
		reply._number = _game._outbox.added_commands
		_pending[id] = reply
		await reply._settled
	return reply


func _settle(id: String, json: Variant, error: OvertimeError) -> void:
	var reply: Reply = _pending.get(id)
	if reply:
		_pending.erase(id)
		reply.error = error
		reply._read(json)
		reply._settled.emit()


func _fail_all(text: String) -> void:
	for id: String in _pending.keys():
		_settle(id, null, OvertimeError.new(text, 0, "ended"))


func _on_welcomed(welcome: OvertimeWelcome) -> void:
	var previous := _seat
	_seat = "%s %d" % [welcome.match_id, welcome.player]
	if previous and previous != _seat:
		_fail_all("the seat was lost")
	for reply: Reply in _pending.values():
		reply._due = 0 # a reply follows the connection's first state
		_game._types.check_command(_game_name, reply._command)


func _on_moving() -> void:
	_seat = ""
	_fail_all("the player has moved to another match")


func _on_status_changed(status: OvertimeStatus) -> void:
	if status.phase == OvertimeStatus.Phase.ENDED:
		_seat = ""
		_fail_all(status.text if status.text else "the client has ended")


func _on_ticked(tick: int) -> void:
	for id: String in _pending.keys():
		var reply: Reply = _pending.get(id)
		if reply == null:
			continue
		var is_promised := reply._is_deferred and not reply._is_doubtful
		if is_promised or not _game._running or not _game._outbox.is_answered(reply._number):
			reply._due = 0
		elif reply._due == 0:
			reply._due = tick + _REPLY_SECONDS * _game.welcome.ticks_per_second
		elif tick >= reply._due and reply._is_doubtful:
			_settle(id, null, OvertimeError.new("the reply was lost while the player was offline", 0, "ended"))
		elif tick >= reply._due:
			_settle(id, null, OvertimeError.new("the game did not handle the command", 0, "dropped"))


func _on_predicted(message: _Messages.Open) -> void:
	if not _game._types.is_away(_game_name):
		var json: Variant = _Json.parse(message.envelope.get_string_from_utf8())
		_predicted = message
		_on_message(_string(_member(json, "type")), _member(json, "value"))
		_predicted = null


func _on_received(kind: OvertimeMatch.MessageKind, data: PackedByteArray, missed: int) -> void:
	if _game._types.is_away(_game_name):
		return
	for reply: Reply in _pending.values() if missed else []:
		reply._is_doubtful = true
	if _game.prediction._messages.is_repeated:
		return
	var json: Variant = _Json.parse(data.get_string_from_utf8())
	if kind == OvertimeMatch.MessageKind.RESULT:
		_on_result(json)
	elif kind == OvertimeMatch.MessageKind.GAME and _member(json, "type") != null:
		_on_message(_string(_member(json, "type")), _member(json, "value"))
	elif kind == OvertimeMatch.MessageKind.GAME and _member(json, "pending") != null:
		var deferred: Reply = _pending.get(_string(_member(json, "pending")))
		if deferred:
			deferred._is_deferred = true
			deferred._is_doubtful = false # the reply follows this message, so it is not among those lost so far
	elif kind == OvertimeMatch.MessageKind.GAME:
		var reason: Variant = _member(json, "error")
		var type := "dropped" if _bool(_member(json, "dropped")) else "refused"
		var error := OvertimeError.new(_string(reason), 0, type) if reason != null else null
		_settle(_string(_member(json, "id")), _member(json, "value"), error)


## Describes the first NaN or infinity, which JSON cannot express; empty if there is none.
static func _find_non_finite(json: Variant, name: String) -> String:
	if json is float:
		return "" if is_finite(_float(json)) else "%s is %s" % [name, json]
	for item: Variant in json if json is Array or json is Dictionary else []:
		var found := _find_non_finite(item, name) if json is Array else _find_non_finite(json[item], str(item))
		if found:
			return found
	return ""


static func _encode(value: Variant) -> Variant:
	if value is Array:
		return _list(value, _encode)
	if value is Dictionary:
		return _map(value, _encode)
	if value is Object and value is not _Json.Unsigned:
		var object: Object = value
		return _encode(object.call(&"_to_json"))
	return value


# Generated code marks the values of Go's uint64 with this. From 2^63 on, they are negative in an int.
static func _unsigned(value: Variant) -> Variant:
	if value is Array:
		return _list(value, _unsigned)
	if value is Dictionary:
		return _map(value, _unsigned)
	if value is int:
		var bits: int = value
		return _Json.Unsigned.new(bits)
	return value


# Generated code reads parsed JSON with the following functions. A value of another type reads as empty.

static func _member(json: Variant, key: String) -> Variant:
	var members: Dictionary = json if json is Dictionary else {}
	return members.get(key)


static func _bool(json: Variant) -> bool:
	return json if json is bool else false


static func _float(json: Variant) -> float:
	if json is float or json is int:
		return json
	return _string(json).to_float() if _string(json).is_valid_int() else 0.0


static func _int(json: Variant) -> int:
	if json is int:
		return json
	return _Json.bits_of(_string(json)) if _string(json).is_valid_int() else int(_float(json))


static func _string(json: Variant) -> String:
	return json if json is String else ""


static func _optional(json: Variant, read: Callable) -> Variant:
	return read.call(json) if json != null else null


static func _list(json: Variant, read: Callable) -> Array:
	var items := []
	for item: Variant in json if json is Array else []:
		items.append(read.call(item))
	return items


static func _map(json: Variant, read: Callable) -> Dictionary:
	var members := {}
	for key: Variant in json if json is Dictionary else {}:
		members[key] = read.call(json[key])
	return members


## The outcome of a command.
class Reply:
	@warning_ignore_start("unused_private_class_variable", "unused_signal")
	signal _settled

	## Null on success. Its type is refused (by the handler, or as malformed), dropped (it had no effect) or ended
	## (the client ended, lost its seat, was transferred or was offline for too long; the command may have been
	## applied).
	var error: OvertimeError

	var _command := ""
	var _number := 0 # counts the commands of the outbox
	var _due := 0 # the tick from which the reply is overdue
	var _is_doubtful := false # messages were lost while it waited, perhaps this reply
	var _is_deferred := false # it will come from a service, however long that takes

	func _read(_json: Variant) -> void:
		pass

	func _to_string() -> String:
		return "error: " + error.text if error else str(_Describe.fields(self))
