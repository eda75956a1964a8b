extends RefCounted
## Passes the records of a replay to its OvertimeMatch. The connection then has no address, and only ends the client.

const Code := preload("close_code.gd")
const Download := preload("download.gd")
const Reader := preload("reader.gd")
const Source := preload("replay_source.gd")

var replay: OvertimeReplay

var _game: OvertimeMatch
var _polled_at := INF


func _init(game: OvertimeMatch, place: OvertimePlace) -> void:
	_game = game
	replay = OvertimeReplay.new(Source.new(place.url, _download, game.give_up_after))
	replay.viewpoint = place._replay_viewpoint
	replay.seek(place._replay_position)
	replay._began.connect(_on_began)
	replay._reached.connect(_on_reached)


## Plays and draws a frame, at a time in seconds.
func poll(now: float) -> void:
	if not replay._is_stopped:
		replay._advance(maxf(0, now - _polled_at))
		_polled_at = now
	if not replay._is_stopped: # a receiver may have ended it, or gone elsewhere
		_report()
	if _game.replay != replay or not _game._seating.seated or _game.tick == 0:
		return
	# One state frame behind the position, so that there is a later state to move towards.
	var tick := INF if replay.has_ended or replay._is_stopped else replay._tick - _game.welcome.ticks_per_frame
	_game._timeline.show_nearest(tick)
	_game._views.show()


func _report() -> void:
	var failure := replay._source.failure
	if failure:
		_game._connection.end(failure.status, failure.text)
	elif replay._trouble():
		_game._on_troubled(Code.NONE, replay._trouble())
	_game._types.end_if_misfit()


func _download(url: String) -> Download:
	return Download.new().start(_game, url, _game._connection.tls)


func _on_began(message: Reader, min_client: int, is_jump: bool) -> void:
	var welcome := OvertimeWelcome.new(message, message.child(message.root, Reader.WELCOME))
	if message.malformed:
		return
	_game._seating.place_game = welcome.game
	if _game._types.stated_version() < min_client:
		_game._connection.end(Code.OUTDATED, "")
		return
	_game._seating.seated = not is_jump
	_game._on_welcomed(welcome)


func _on_reached(message: Reader, is_skipped: bool) -> void:
	_game._on_received(message)
	replay._has_state = _game.tick > 0
	if is_skipped:
		return
	for entry: int in message.list(message.root, Reader.MESSAGES):
		var kind := message.u8(entry, 1)
		var data := message.data(entry, 2, OvertimeMatch._MAX_MESSAGE_DATA)
		if not message.malformed and not replay._is_stopped:
			_game._deliver(kind, data, 0)
