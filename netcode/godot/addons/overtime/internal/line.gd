extends RefCounted
## One call for a place, which waits in line while the servers are full.

signal status_changed(status: OvertimeQueueStatus)
## The repeated request has an answer, or null if the wait was cancelled.
signal _answered(answer: Answer)
signal _aborted

const Answer := preload("answer.gd")
const Session := preload("session.gd")

const MIN_INTERVAL := 1.0 # seconds between two requests
const STALE_AFTER := 5 # failed requests in a row, after which a position is no longer shown

var _session: Session
var _is_shown: Callable # says whether the game gets the status
var _cancelled := false
var _given_up := false # the wait was cancelled because nobody sees it
var _sent := 0.0 # when the last request began


func _init(session: Session, is_shown: Callable) -> void:
	_session = session
	_is_shown = is_shown


static func _now() -> float:
	return Time.get_ticks_msec() / 1000.0


## The length of a long poll at a position in line. A turn ends it anyway.
static func poll_seconds(position: int) -> int:
	return 10 if position > 150 else 3


## Repeats a request until there is a place. Once the player waits, no transient failure ends that. The request gets
## its query, whether it is a repeat, a function that says whether it was cancelled, and a signal that aborts it.
func run(request: Callable) -> Answer:
	var began := _now()
	_sent = began
	var token := _session.line_token
	var answer: Answer = await request.call(_query(token, ""), false, Callable(), Signal())
	var cause: Answer = null # the last refusal for want of room, or else the last failure
	var is_in_line := false
	var wait := ""
	var failures := 0
	while cause == null or not _cancelled:
		if not _outlasts(answer, is_in_line, token != "", _now() - began):
			return answer
		if _cancelled:
			break
		if cause == null and _is_blind():
			Session.tree().create_timer(_session.blind_wait, true, false, true).timeout.connect(_give_up)
		if answer.is_crowded() or not is_in_line:
			cause = answer
		is_in_line = is_in_line or answer.is_crowded()
		var line := answer.child("line")
		failures = 0 if line.text("token") else failures + 1
		var pause := maxf(line.rest(), MIN_INTERVAL - (_now() - _sent))
		if failures:
			pause = answer.retry_pause(failures, token != "" or not is_in_line)
		else:
			token = line.text("token")
			_session.line_token = token
			wait = "&wait=%ds" % poll_seconds(line.integer("position"))
		if line.fields or not wait or failures >= STALE_AFTER:
			status_changed.emit(OvertimeQueueStatus.new(answer.as_status(_now() - began)))
		if not _cancelled:
			_repeat(pause, request, _query(token, wait))
			answer = await _answered
	return cause if _given_up else Answer.new(OvertimeError.new("you have left the line", 0, "cancelled"))


## Ends the wait. A call that need not wait still gets its place.
func cancel() -> void:
	_cancelled = true
	_aborted.emit()
	_answered.emit.call_deferred(null) # so that its caller does not continue in the middle of another call


func _is_blind() -> bool:
	return not _is_shown.is_valid() or not _is_shown.call()


func _give_up() -> void:
	if not _cancelled and _is_blind():
		_given_up = true
		cancel()


func _query(token: String, wait: String) -> String:
	return "?line=%s%s&%s" % [token.uri_encode() if token else "new", wait, Session.PENDING]


## Whether the wait goes on after an answer. A player with a stored place also waits a while for a node's first
## answer.
func _outlasts(answer: Answer, is_in_line: bool, has_token: bool, waited: float) -> bool:
	if not answer.error:
		return false
	if is_in_line:
		return answer.error.is_transient or answer.is_foreign()
	if answer.is_crowded():
		return true
	return has_token and answer.error.is_transient and waited < _session.blind_wait


func _repeat(pause: float, request: Callable, query: String) -> void:
	await _session.sleep(pause)
	if not _cancelled:
		_sent = _now()
		_answered.emit(await request.call(query, true, func() -> bool: return _cancelled, _aborted))
