extends RefCounted
## One stay in a queue.

signal status_changed(status: OvertimeQueueStatus)
signal check_started(check: OvertimeReadyCheck)
signal check_ended
## The poll has an answer, or null if a pause is over or the wait was cancelled.
signal _polled(answer: Answer)
signal _aborted

const Answer := preload("answer.gd")
const Line := preload("line.gd")
const Session := preload("session.gd")

const PAUSE := 1.0 # seconds, while a party gathers and after a failure
const PATIENCE_MS := 60_000 # with a server that fails
const REMEASURE_AT: Array[int] = [1, 11] # refusals for the ping, about 30 s apart

var _session: Session
var _party: String
var _fields: Dictionary
var _id := ""
var _seen := "" # id of the ready check
var _is_prompting := false
var _polls := 0
var _refusals := 0
var _poll_seconds := Line.poll_seconds(0)
var _cancelled := false
var _owner := "" # token of the player who has gone: only they can give up the ticket


func _init(session: Session, fields: Dictionary) -> void:
	_session = session
	_party = fields["party"]
	_fields = fields.duplicate(true)


## Enters the queue and returns the assigned ticket. It leaves the queue before it returns an error.
func wait() -> Answer:
	var ticket := await _wait()
	_prompt("", null)
	var token := _owner if _owner else _session.token
	if ticket.error and token and (_id or _party):
		# This may fail: the server cancels a ticket that nobody polls.
		var path := "v1/queue/" + _id if _id else "v1/parties/" + _party.uri_encode()
		await _session.send(Session.DELETE, path, "", token, true, Signal(), _party)
	return ticket


## Brings the player's options to the assigned seat, through transient failures.
func join(place: OvertimePlace, options: Dictionary) -> Answer:
	var json := _session.body({"match_id": place.match_id, "options": options})
	var began := Time.get_ticks_msec()
	while not _cancelled:
		var answer := await _session.as_player(
				Session.POST, "v1/join", json, false, place.game, _aborted, place.match_id)
		if _cancelled:
			break
		if not answer.error or not answer.error.is_transient or Time.get_ticks_msec() - began > PATIENCE_MS:
			return answer
		await _session.sleep(PAUSE)
	return Answer.new(OvertimeError.new("you have left the queue", 0, "cancelled"))


## Ends the wait, because the player with this token signs out or is deleted.
func abandon(token: String) -> void:
	_owner = token
	cancel()


func cancel() -> void:
	_cancelled = true
	_session.line_token = ""
	_aborted.emit()
	_polled.emit(null)


## Accepts the running ready check, and keeps trying while it lasts. The poll tells what has come of it.
func accept() -> void:
	var check := _seen
	var path := "v1/queue/%s/accept" % _id
	while check and check == _seen:
		var answer := await _session.as_player(Session.POST, path, "", false, "", Signal(), _party)
		if not answer.error or not answer.error.is_transient:
			return
		await Session.tree().create_timer(PAUSE, true, false, true).timeout


## Ends the prompt of a check that is over, and begins that of a new one.
func _prompt(check_id: String, check: OvertimeReadyCheck) -> void:
	if check_id == _seen:
		return
	_seen = check_id
	if _is_prompting:
		check_ended.emit()
	_is_prompting = check != null and not check.has_accepted
	if _is_prompting:
		check_started.emit(check)


func _wait() -> Answer:
	var began := Time.get_ticks_msec()
	var reached := began
	var failures := 0
	var is_full := false # no transient failure ends a wait for room
	while not _cancelled:
		var ticket := await _next()
		if _cancelled:
			break
		if ticket.text("line_token"):
			_session.line_token = ticket.text("line_token")
		if ticket.error:
			failures += 1
			is_full = is_full or ticket.is_crowded()
			var is_transient := ticket.error.is_transient or (is_full and ticket.is_foreign())
			if not is_transient or (not is_full and Time.get_ticks_msec() - reached > PATIENCE_MS):
				return ticket
			if is_full and (not _id or failures >= Line.STALE_AFTER or "line" in ticket.fields):
				status_changed.emit(OvertimeQueueStatus.new(ticket.as_status((Time.get_ticks_msec() - began) / 1000.0)))
		elif "place" in ticket.fields:
			return ticket
		elif ticket.text("state") == "expired":
			var error := OvertimeError.new(ticket.text("text"), HTTPClient.RESPONSE_GONE, "ticket-expired")
			error.reason = ticket.text("reason")
			return Answer.new(error)
		elif ticket.flag("hopeless") and ticket.text("reason") == "ping" and await _remeasure():
			continue
		else:
			reached = Time.get_ticks_msec()
			var status := OvertimeQueueStatus.new(ticket)
			failures = 0
			_poll_seconds = Line.poll_seconds(ticket.integer("position"))
			is_full = status.reason == "capacity"
			_prompt(ticket.child("accept").text("id"), status.ready_check)
			status_changed.emit(status)
		if not _cancelled and (ticket.error or not _id or ticket.rest()):
			var keep_place := not is_full or _id != "" or _party != ""
			_pause(ticket.retry_pause(failures, keep_place) if ticket.error else ticket.rest() if _id else PAUSE)
			await _polled
	return Answer.new(OvertimeError.new("you have left the queue", 0, "cancelled"))


## Has the next ticket measure the regions again, if that is due. Returns whether it has given up this one.
func _remeasure() -> bool:
	_refusals += 1
	if _fields.get("latency_ms") or _refusals not in REMEASURE_AT:
		return false
	_session.forget_latency()
	if _party:
		return false # the wait of the others would end
	await _session.send(Session.DELETE, "v1/queue/" + _id, "", _session.token, true)
	_id = ""
	_polls = 0
	return true


func _next() -> Answer:
	if _id:
		_poll()
		return await _polled
	# This request is not cancelled, because only its answer names the ticket to give up.
	var path := "v1/queue?" + Session.PENDING
	var ticket := await _session.post_nearby(path, _fields, true, "", func() -> bool: return _cancelled)
	_id = ticket.text("ticket_id").uri_encode()
	return ticket


func _pause(seconds: float) -> void:
	await _session.sleep(seconds)
	_polled.emit(null)


func _poll() -> void:
	_polls += 1
	var path := "v1/queue/%s?wait=%ds&%s" % [_id, _poll_seconds if _polls > 1 else 0, Session.PENDING]
	if _seen:
		path += "&seen=" + _seen.uri_encode()
	if _session.line_token:
		path += "&line=" + _session.line_token.uri_encode()
	_polled.emit(await _session.as_player(Session.GET, path, "", true, "", _aborted, _party))
