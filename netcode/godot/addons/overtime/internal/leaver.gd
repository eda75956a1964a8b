extends RefCounted
## Gives up a seat after the commands that are unanswered. If there are any, it resumes the seat to deliver them and the
## leave; if those have arrived on the match's own connection, the server refuses that. The scene tree polls it, because
## the game may free its OvertimeMatch. Times are in seconds.

const Code := preload("close_code.gd")
const Connection := preload("connection.gd")
const Outbox := preload("outbox.gd")
const Reader := preload("reader.gd")

const PATIENCE := 60.0 # as long as a server keeps a seat by default
const HEAD_START := 1.0 # of an open connection, which may be dead without anybody knowing

var _old: Connection
var _was_open: bool
var _outbox: Outbox
var _seat: OvertimeWelcome
var _connection := Connection.new()
var _starts_at := 0.0
var _has_ended := false


## Takes what it needs of the match's present seat. The match must not use that outbox again after [method leave].
func _init(game: OvertimeMatch) -> void:
	_old = game._connection
	_was_open = _old.is_open()
	_outbox = game._outbox
	_seat = game.welcome if game._seating.seated else null
	var progress := PackedInt64Array([0, 0, game._sender.last_message])
	var version: int = _old.client_version.call()
	_connection.progress = func() -> PackedInt64Array: return progress
	_connection.client_version = func() -> int: return version
	_connection.allows_redundancy = false
	_connection.welcomed.connect(_on_welcomed)
	_connection.received.connect(_on_received)
	_connection.moved.connect(_end.unbind(2)) # the seat there may be that of the game's next match
	_connection.ended.connect(_on_ended.unbind(2))


func leave() -> void:
	_outbox.send_leave(_old.send)
	if _outbox.has_commands() and _old.resume_token:
		_old.pass_seat_to(_connection)
		_starts_at = Time.get_ticks_usec() / 1e6 + (HEAD_START if _was_open else 0.0)
		_next_frame().connect(_poll.bind(self)) # the argument keeps this object alive


static func _next_frame() -> Signal:
	return (Engine.get_main_loop() as SceneTree).process_frame


func _poll(kept: RefCounted) -> void:
	var now := Time.get_ticks_usec() / 1e6
	if now > _starts_at + PATIENCE:
		_end()
	if now >= _starts_at:
		_connection.poll(now)
	if _has_ended and _connection.closing.is_empty():
		_next_frame().disconnect(_poll.bind(kept))


func _end() -> void:
	_connection.end(Code.NORMAL, "")


func _on_ended() -> void:
	_has_ended = true


func _on_welcomed(welcome: OvertimeWelcome) -> void:
	var same_seat := _seat != null and _seat.match_id == welcome.match_id and _seat.player == welcome.player
	if _seat and not same_seat:
		_outbox.clear_commands()
	_seat = welcome
	_outbox.restart(welcome.sample, welcome.command, same_seat)
	_outbox.send_leave(_connection.send)


func _on_received(message: Reader) -> void:
	var bye := message.child(message.root, Reader.BYE)
	if bye and message.u16(bye, 0) == Code.NORMAL:
		_end()
