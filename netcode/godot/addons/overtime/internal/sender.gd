extends RefCounted
## Decides when pings, acknowledgements, samples and commands leave.

const Clock := preload("clock.gd")
const Writer := preload("writer.gd")

const PING_INTERVAL := 1.0 # seconds, as the next two
const KEYFRAME_INTERVAL := 1.0
const ACK_DELAY := 0.04 # an acknowledgement waits for a sample to carry it
const QUIET_PING_INTERVAL := 15.0 # seconds, after the first pings of a connection
const FIRST_PINGS := 3
const ACK_TICKS := 2 # the server paces a client that leaves more unacknowledged
const ACK_BYTES := 16 << 10 # of messages; the server takes no commands at twice as many

var last_message := 0

var _game: OvertimeMatch
var _acked_message := 0
var _acked_tick := 0
var _unacked_bytes := 0
var _ack_due := false
var _pings := 0
var _acked_at := 0.0
var _pinged_at := 0.0
var _keyframe_asked_at := 0.0


func _init(game: OvertimeMatch) -> void:
	_game = game


## Starts over for a new connection, on which the reliable messages after a number follow.
func restart(message: int) -> void:
	last_message = message
	_acked_message = 0
	_acked_tick = 0
	_pings = 0
	_pinged_at = -INF
	_keyframe_asked_at = -INF


## Notes a new reliable message, and returns how many before it were lost.
func take_message(number: int, bytes: int) -> int:
	var missed := number - last_message - 1
	last_message = number
	_unacked_bytes += bytes
	_ack_due = _ack_due or _unacked_bytes >= ACK_BYTES
	return missed


func take_tick(completed: int) -> void:
	_ack_due = _ack_due or absi(completed - _acked_tick) >= ACK_TICKS


func ask_for_keyframe() -> void:
	if _game._now - _keyframe_asked_at >= KEYFRAME_INTERVAL:
		_keyframe_asked_at = _game._now
		_game._connection.send(Writer.keyframe())
		expect_frame()


## The player has acted: the answer must come as soon as in an active match.
func expect_frame() -> void:
	_game._connection.rest_until = minf(_game._connection.rest_until, Time.get_ticks_usec() / 1e6)


func flush() -> void:
	var connection := _game._connection
	var outbox := _game._outbox
	if not connection.is_open():
		return
	if connection.is_probe_due or _is_ping_due():
		connection.is_probe_due = false
		_pinged_at = _game._now
		_pings += 1
		connection.send(Writer.ping(Clock.ping(Time.get_ticks_usec() / 1e6))) # receivers may have been slow
	while (outbox.has_unsent_samples() or _ack_due
			or (_acked_message != last_message and _game._now - _acked_at >= ACK_DELAY)):
		_acked_tick = _game._state.tick()
		connection.send(outbox.take_samples(_acked_tick, last_message))
		connection.redundancy.send_copy(outbox, _acked_tick)
		_ack_due = false
		_unacked_bytes = 0
		_acked_message = last_message
		_acked_at = _game._now
	while outbox.is_command_due(_game._now):
		connection.send(outbox.take_command(_game._now))
		expect_frame()


func _is_ping_due() -> bool:
	var since := _game._now - _pinged_at
	return since >= PING_INTERVAL and (since >= QUIET_PING_INTERVAL or _pings < FIRST_PINGS or not _game._is_resting())
