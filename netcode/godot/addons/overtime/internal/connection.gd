extends RefCounted
## Keeps a player connected to their match: it notices a dead connection, tries all known addresses at once, and plays
## on the first that welcomes it. Times are in seconds.

signal welcomed(welcome: OvertimeWelcome)
## The receiver sets [code]malformed[/code] on a message that makes no sense.
signal received(message: Reader)
## Something is wrong, and the connection is dealing with it.
signal troubled(code: int, text: String)
## The player is in another match now; the connection to it follows.
signal moved(match_id: String, game: String)
signal ended(code: int, text: String)

const Code := preload("close_code.gd")
const Reader := preload("reader.gd")
const Redundancy := preload("redundancy.gd")
const Silence := preload("silence.gd")
const Socket := preload("socket.gd")
const Writer := preload("writer.gd")

const WELCOME_TIMEOUT := 8.0
const CLOSE_TIMEOUT := 2.0
const LONGEST_SILENCE := 6.0
const NO_FRAMES_WITH_STANDBY := 2.0
const STALL := 0.3 # a longer gap between polls says nothing about the server
const HITCH := 0.05 # a longer gap between polls looks like packet loss
const DOUBT_UNKNOWN := 3.0 # after a loss, a node may not know the match yet
const REPLACED_ECHO := 5.0 # the loser of a race can briefly replace the winner
const MAX_ECHOES := 2 # more refusals with 4005 in a row are due to another device
const HEAD_START := 0.3
const LOCATE_INTERVAL := 2.0
const SLOWEST_RATE := 2000.0 # bytes per second, of a transfer that the server announces
const LONGEST_TRANSFER := 300.0
const MAX_LINKS := 6
const MAX_TRANSFERS := 8 # without a state in between; more are a loop
const MALFORMED := "the server sent a malformed message"
const NOT_RESPONDING := "the server is not responding"
const STALE := "the match has moved to another server"

var url := ""
var token := ""
var resume_token := ""
## Returns the version to state in a hello.
var client_version := func() -> int: return 0
var tls: TLSOptions
var give_up_after := 300.0
## The server that has issued the token for [member match_id], or null.
var server: OvertimeServer
var match_id := ""
var is_spectator := false
var options := {} # that the player has brought to this match
## Returns the tick, view hash and last message that a resume continues from.
var progress: Callable
## Silence before this time does not count, because the match is quiet.
var rest_until := 0.0
## The server is to be asked for a sign of life. Whoever sends the ping resets it.
var is_probe_due := false
var allows_redundancy := true
## The redundant connections of the current connection.
var redundancy := Redundancy.new()
## Sockets that are being closed, and until when each is polled.
var closing: Dictionary[Socket, float] = {}

var _epoch := 0 # the highest seen; nodes of an earlier one no longer own the match
var _standby := ""
var _active: Socket
var _held: Socket # see hold
var _replaced: Socket # silent, but open until the next welcome, so that the game sees no disconnect
var _candidates: Array[Link] = []
var _random := RandomNumberGenerator.new()
var _silence := Silence.new(_random.randf)
var _raced := false
var _echoes := 0
var _renewed := false
var _ended := false
var _setbacks := 0 # connections since state last arrived
var _transfers := 0 # likewise
var _now := NAN
var _lost_at := 0.0
var _has_played := false
var _welcomed_at := 0.0
var _heard_at := 0.0
var _frame_at := 0.0
var _transfer_until := 0.0 # by when the announced bytes must have arrived
var _locate_at := 0.0
var _unlocated := "" # the id of the match, if the server has last said that it does not run
var _ticks_per_frame := 1


static func is_address(text: String) -> bool:
	return text.begins_with("ws://") or text.begins_with("wss://")


func is_open() -> bool:
	return _active != null


## Whether a hello awaits its answer.
func is_greeted() -> bool:
	return _candidates.any(func(link: Link) -> bool: return link.greeted)


func send(message: PackedByteArray) -> void:
	if _active:
		_active.send(message)
	elif _held:
		_held.send(message)


## Makes another connection lead to the same seat, with only the resume token, so that it cannot take a new one.
func pass_seat_to(next: RefCounted) -> void:
	for field: StringName in [&"url", &"resume_token", &"tls", &"_standby", &"_epoch"]:
		next.set(field, get(field))


## Silence before this time does not count, because of a quiet match or a large transfer.
func excused_until() -> float:
	return maxf(rest_until, _transfer_until)


func set_round_trip(seconds: float) -> void:
	_silence.trip = seconds


## Notes that a state frame was applied.
func progressed(tick: int) -> void:
	redundancy.policy.note_frame(_now, tick, _ticks_per_frame, _silence.interval)
	if _silence.frame(_now, excused_until()):
		is_probe_due = true
	_frame_at = _now
	_transfer_until = _now
	_setbacks = 0
	_transfers = 0
	_renewed = false


func poll_closing(now: float) -> void:
	for socket: Socket in closing.keys():
		socket.poll()
		if socket.is_closed() or now > closing[socket]:
			closing.erase(socket)


func poll(now: float) -> void:
	var gap := now - _now
	_now = now
	poll_closing(now)
	if _ended:
		return
	if is_nan(gap):
		_lost_at = now
		_race(now)
	elif gap > STALL:
		_excuse_stall(gap - STALL / 2)
	if gap > HITCH:
		redundancy.policy.excuse(now)
	if _active == null:
		_poll_candidates()
	if _active:
		_poll_active(_active)


func end(code: int, text: String) -> void:
	if not _ended:
		_ended = true
		_close_all()
		if code == Code.OUTDATED:
			text = Code.without_page(text)
		ended.emit(code, text if text else Code.describe(code))


## Keeps the socket open for [method send], and unread, through [method end] and until [method release].
func hold() -> void:
	_held = _active
	_active = null


## Closes the socket that was held.
func release() -> void:
	_now = Time.get_ticks_usec() / 1e6
	_retire(_held)
	_held = null


## Does not count the time in which the program was loading or suspended.
func _excuse_stall(gap: float) -> void:
	_heard_at += gap
	_frame_at += gap
	if rest_until < _now:
		rest_until = minf(rest_until + gap, _now)
	_lost_at += gap
	for link: Link in _candidates:
		link.due += gap if link.socket else 0.0


func _poll_active(socket: Socket) -> void:
	socket.poll()
	while _active == socket:
		var message := socket.receive()
		if message == null:
			break
		_heard_at = _now
		_silence.heard(_now)
		if _candidates:
			_close_candidates()
		redundancy.policy.note_message(_now, message.bytes.size())
		if redundancy.order.direct():
			_receive(socket, message)
	if _active == socket and not redundancy.is_idle(_now) and not socket.is_closed():
		_poll_redundant(socket)
	if _active != socket:
		return
	var has_standby := _standby != "" and _standby != url
	var frame_limit := maxf(NO_FRAMES_WITH_STANDBY, 4 * _silence.interval) + 6 * _silence.trip
	var excused := excused_until()
	if socket.is_closed():
		_lose("")
	elif _now - maxf(_heard_at, excused) > maxf(LONGEST_SILENCE, frame_limit):
		_lose(NOT_RESPONDING)
	elif has_standby and _now - maxf(_frame_at, excused) > frame_limit:
		_lose("the server sends no state")
	else:
		_watch_silence(_silence.look(_now, excused, has_standby))


## Dials beside a silent connection, and gives it up once another one is open.
func _watch_silence(remedy: Silence.Remedy) -> void:
	match remedy:
		Silence.Remedy.PROBE:
			is_probe_due = true
		Silence.Remedy.DIAL:
			_lost_at = _now
			_try(url, _now)
		Silence.Remedy.DIAL_ALL:
			_lost_at = _now
			_close_candidates()
			_race(_now)
			troubled.emit(Code.NONE, NOT_RESPONDING)
	if not _candidates.any(_poll_beside):
		return
	_replaced = _active
	_active = null
	_lost_at = _now
	redundancy.close()
	_race(_now + HEAD_START)
	troubled.emit(Code.NONE, NOT_RESPONDING)
	_poll_candidates()


## Returns whether a link is ready to take the place of the silent connection.
func _poll_beside(link: Link) -> bool:
	if not _dial(link):
		return false
	if link.socket.is_open():
		link.greet_at = minf(link.greet_at, _now + _silence.grace())
	elif link.socket.is_closed():
		_hang_up(link)
		link.failures += 1
		link.due = _now + _backoff(link.failures)
	return _now >= link.greet_at


## Creates the link's socket when that is due, and polls it. Returns false if there is none yet.
func _dial(link: Link) -> bool:
	if link.socket == null:
		if _now < link.due:
			return false
		link.socket = Socket.new(link.url, tls)
		link.due = _now + WELCOME_TIMEOUT
	link.socket.poll()
	return true


func _poll_redundant(socket: Socket) -> void:
	redundancy.poll(_now, resume_token)
	while _active == socket:
		var copy := redundancy.order.take()
		if copy == null:
			break
		_receive(socket, copy)
	redundancy.policy.compared(_now, redundancy.order.copies_ahead())


func _receive(socket: Socket, message: Reader) -> void:
	if not message.field(message.root, Reader.HEAD, 2):
		_note(socket, message)
	elif _is_stale(message):
		_lose(STALE)
		return
	received.emit(message)
	if message.malformed:
		_lose(MALFORMED)


func _is_stale(frame: Reader) -> bool:
	if not frame.u8(frame.root, Reader.KEYFRAME) or frame.u32(frame.root, Reader.CHANNEL):
		return false
	var epoch := frame.u32(frame.root, Reader.EPOCH)
	_epoch = maxi(_epoch, epoch)
	return epoch < _epoch


func _note(socket: Socket, message: Reader) -> void:
	socket.note(message)
	_keep_token(message.text(message.root, Reader.RESUME))
	_keep_token(message.text(message.child(message.root, Reader.MOVE), 1))
	_keep_standby(message.text(message.child(message.root, Reader.STANDBY), 0))
	var follows := message.u32(message.root, Reader.FOLLOWS)
	if follows:
		_transfer_until = _now + minf(follows / SLOWEST_RATE, LONGEST_TRANSFER)


func _keep_token(fresh: String) -> void:
	if fresh:
		resume_token = fresh


## A former standby is kept if there is no new one: every node knows the way to the match.
func _keep_standby(address: String) -> void:
	if is_address(address):
		_note_node(address)
		_standby = address
		_frame_at = _now


func _note_node(address: String) -> void:
	if server:
		server._session.nodes.note(match_id, address)


## Turns to the match that the player was transferred to, if a socket to an address has ended for that.
func _follow(socket: Socket, address: String) -> bool:
	if not socket.onward_match or not socket.onward_token or _transfers == MAX_TRANSFERS:
		return false
	_close_all()
	if address == _standby: # every node knows the way to the new match too
		_standby = url
	url = address
	token = socket.onward_token
	resume_token = ""
	match_id = socket.onward_match
	options = {} # its game may declare other ones
	_epoch = 0
	_lost_at = _now
	_renewed = false
	_setbacks = 0
	_transfers += 1
	_try(url, _now)
	_try(_standby, _now + HEAD_START)
	moved.emit(match_id, socket.onward_game)
	return true


## A transfer whose bye was lost counts as a broken connection: the server repeats the bye when the client resumes.
func _close_code(socket: Socket) -> int:
	if socket.has_lost_transfer() and _transfers < MAX_TRANSFERS - 1:
		_transfers += 1
		return Code.NONE
	return socket.close_code()


func _lose(why: String) -> void:
	if _active == null or _follow(_active, url):
		return
	var code := _close_code(_active)
	var text := _active.close_reason() if code or not _active.has_lost_transfer() else ""
	_close_all()
	_lost_at = _now
	if code == Code.REPLACED and _raced and _now - _welcomed_at < REPLACED_ECHO:
		code = Code.NONE
		text = ""
	if Code.is_final(code):
		end(code, text)
		return
	if code == Code.RATE_LIMIT or code == Code.UNAVAILABLE:
		_setbacks = maxi(_setbacks, 4)
	if code == Code.MOVED and is_address(text):
		_try(text, _now)
		_race(_now + HEAD_START)
		text = ""
	else:
		_race(_now + _backoff(_setbacks))
		_setbacks += 1
	_trouble(code, text, why)


func _trouble(code: int, text: String, why: String) -> void:
	if text.is_empty():
		text = why if why and code == Code.NONE else Code.describe(code)
	troubled.emit(code, text)


func _race(due: float) -> void:
	_try(url, due)
	_try(_standby, due)


## Adds an address to the race, unless it is invalid or takes part already.
func _try(address: String, due: float) -> void:
	if not is_address(address) or _candidates.any(func(c: Link) -> bool: return c.url == address):
		return
	if _candidates.size() == MAX_LINKS:
		_hang_up(_candidates[1])
		_candidates.remove_at(1)
	var link := Link.new()
	link.url = address
	link.due = due
	_candidates.append(link)


## Exponential back-off with jitter. It stays short while a failover can be under way.
func _backoff(failures: int) -> float:
	var ceiling := minf(0.02 * (1 << mini(failures, 10)), minf(0.4 + (_now - _lost_at) / 8, 10))
	return ceiling * _random.randf_range(0.5, 1)


func _poll_candidates() -> void:
	if _now - _lost_at > give_up_after:
		var refusing := _refusing()
		end(Code.NONE, refusing.refusal_text if refusing else "the server could not be reached in time")
	for link: Link in _candidates.duplicate():
		if link in _candidates:
			_poll_candidate(link)


func _poll_candidate(link: Link) -> void:
	if not _dial(link):
		return
	var socket := link.socket
	if socket.is_open() and not link.greeted:
		link.greeted = true
		var version: int = client_version.call()
		if resume_token:
			var held: PackedInt64Array = progress.call()
			socket.send(Writer.hello(resume_token, _epoch, held, version))
		else:
			socket.send(Writer.hello(token, _epoch, [], version))
	var message := socket.receive()
	while message:
		_note(socket, message)
		var table := message.child(message.root, Reader.WELCOME)
		var welcome := OvertimeWelcome.new(message, table) if table else null
		if message.malformed or (welcome and welcome.epoch < _epoch):
			_fail(link, MALFORMED if message.malformed else STALE)
			return
		if welcome:
			_activate(link, welcome)
			return
		message = socket.receive()
	if socket.is_closed() or _now > link.due:
		if server == null and Code.network_hint(OS.get_name()):
			Code.hint("cannot connect to %s%s" % [link.url, Code.network_hint(OS.get_name())])
		_fail(link, NOT_RESPONDING)


func _activate(link: Link, welcome: OvertimeWelcome) -> void:
	_raced = _candidates.size() > 1
	_echoes = 0
	_candidates.erase(link)
	_close_all()
	_active = link.socket
	url = link.url
	_epoch = welcome.epoch
	_unlocated = ""
	_has_played = true
	_welcomed_at = _now
	_heard_at = _now
	_frame_at = _now
	rest_until = _now
	_transfer_until = _now
	_silence.heard(_now)
	_silence.interval = float(welcome.ticks_per_frame) / welcome.ticks_per_second
	_ticks_per_frame = welcome.ticks_per_frame
	var allowed := allows_redundancy and welcome.redundancy and not welcome.is_spectator
	var before := redundancy.policy
	redundancy = Redundancy.new(url if allowed else "", tls)
	redundancy.policy.inherit(before, _now)
	redundancy.retired.connect(_retire)
	if server and not resume_token and not is_spectator:
		server._session.line_token = "" # it is needed again only if the player does not get in
	_keep_token(welcome.resume_token)
	_keep_standby(welcome.standby)
	_note_node(url)
	welcomed.emit(welcome)


## Decides what follows an attempt that was not welcomed.
func _fail(link: Link, why: String) -> void:
	if _follow(link.socket, link.url):
		return
	var code := _close_code(link.socket)
	var text := link.socket.close_reason() if code or not link.socket.has_lost_transfer() else ""
	_hang_up(link)
	link.failures += 1
	link.due = _now + _backoff(link.failures + (4 if code == Code.MOVED else 0))
	link.refusal = Code.NONE
	link.denies_match = code == Code.MATCH_OVER
	link.is_gone = code == Code.NONE and _unlocated != "" and _unlocated == match_id
	if code == Code.REPLACED and not _has_played and resume_token and token:
		code = Code.RESUME_TOKEN # another device has taken the seat from an earlier run; this client is newer than both
	_echoes += int(code == Code.REPLACED)
	if (code == Code.REPLACED and _echoes <= MAX_ECHOES) or (code == Code.TOKEN and text == "no hello"):
		code = Code.NONE
	if code == Code.MOVED:
		_try(text, _now)
	elif code == Code.TOKEN or code == Code.RESUME_TOKEN:
		_try_another_token(code, text)
	elif link.denies_match:
		if _candidates.all(func(c: Link) -> bool: return c.denies_match) or _now - _lost_at > DOUBT_UNKNOWN:
			end(code, text)
	elif Code.is_final(code):
		end(code, text)
	elif _candidates.all(func(c: Link) -> bool: return c.is_gone) and _now - _lost_at > DOUBT_UNKNOWN:
		end(Code.MATCH_OVER, Code.describe(Code.MATCH_OVER))
	else:
		link.refusal = code
		link.refusal_text = text if text else Code.describe(code)
		_locate()
		var refusing := _refusing()
		if refusing:
			troubled.emit(refusing.refusal, refusing.refusal_text)
		else:
			_trouble(code, text, why)


## Returns a link whose node has refused the player for now, or null. That explains more than one that does not respond.
func _refusing() -> Link:
	for link: Link in _candidates:
		if link.refusal != Code.NONE:
			return link
	return null


## Asks the server that has issued the token where the match is now.
func _locate() -> void:
	if server == null or _now < _locate_at:
		return
	_locate_at = INF
	var asked := match_id
	var found := await server._route(asked)
	_locate_at = _now + LOCATE_INTERVAL
	if not _candidates.is_empty():
		_unlocated = asked if found.error and found.error.type == "not-found" else ""
		_try(found.text("url"), _now)


## Falls back from the resume token to the player token, and from that to a new one.
func _try_another_token(code: int, text: String) -> void:
	if resume_token and token:
		resume_token = ""
		for link: Link in _candidates:
			_hang_up(link)
			link.due = _now
		return
	if server == null or _renewed:
		end(code, text)
		return
	_renewed = true
	_close_all()
	var place := await server._renew(match_id, options, "", is_spectator)
	if place.error:
		end(Code.OUTDATED if place.error.is_outdated else code, place.error.text)
	elif place.match_id != match_id: # the player was transferred meanwhile; entering again leads there
		end(code, text)
	elif not _ended:
		url = place.url
		token = place.token
		_race(_now)


func _hang_up(link: Link) -> void:
	_retire(link.socket)
	link.socket = null
	link.greeted = false
	link.greet_at = INF


func _retire(socket: Socket) -> void:
	if socket:
		socket.close()
		closing[socket] = _now + CLOSE_TIMEOUT


func _close_all() -> void:
	_retire(_active)
	_retire(_replaced)
	_active = null
	_replaced = null
	redundancy.close()
	_close_candidates()


func _close_candidates() -> void:
	for link: Link in _candidates:
		_hang_up(link)
	_candidates.clear()


## One address of the match, with the socket to it if there is one.
class Link:
	var url := ""
	var socket: Socket
	var due := 0.0 # without a socket: when to dial; with one: when to give up waiting for the welcome
	var greet_at := INF # if it has opened beside a silent connection: when it takes that one's place
	var failures := 0
	var greeted := false
	var refusal := 0 # the close code of its last answer, if it is worth asking again
	var refusal_text := ""
	var denies_match := false # its last answer was that the match is unknown
	var is_gone := false # it has not responded, after the server said that the match does not run
