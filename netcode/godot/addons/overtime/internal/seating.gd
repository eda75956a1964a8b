extends RefCounted
## Decides which place an OvertimeMatch connects to, and when it gives up the seat that it had before.

signal connection_created(connection: Connection)
signal refused(error: OvertimeError)

const Code := preload("close_code.gd")
const Connection := preload("connection.gd")
const Leaver := preload("leaver.gd")
const ReplayFeed := preload("replay_feed.gd")
const Phase := OvertimeStatus.Phase
const Next := OvertimeStatus.Next

var current := Connection.new()
var started := false # that connection has a place to go to
var seated := false # and has been welcomed there
var feed: ReplayFeed # if that place is a replay
var place_game := "" # as the server that has issued the place says

var _game: OvertimeMatch
var _asking: OvertimeServer # while this node waits for a place
var _asked_turn := 0 # the number of that call among those of the server
var _wishes := 0 # counts the calls that say where to play; the last one wins
var _next_place: OvertimePlace # waits for the answer to a hello
var _next_due := 0.0
var _earlier: Connection # has a seat that was entered by name, until the next place has let the player in
var _earlier_leaver: Leaver # gives that seat up
var _is_named := false # the present place was asked for by a name


func _init(game: OvertimeMatch) -> void:
	_game = game


## Ends the current connection and returns the next, which has no place yet.
func reset() -> Connection:
	current.end(Code.NORMAL, "the client was closed")
	var connection := Connection.new()
	connection.closing = current.closing # so that a leave is delivered
	current = connection
	feed = null
	place_game = ""
	_is_named = false
	started = false
	seated = false
	connection_created.emit(connection)
	return connection


## Gets ready to ask for a place, and returns false if the match cannot. A player who has a seat, or is about to get
## one, stays there until the server has given another place.
func prepare() -> bool:
	wish()
	if not _game.is_inside_tree():
		reset().end(Code.NONE, "the OvertimeMatch is not in the scene tree")
		return false
	if _game.status.phase == Phase.ENDED or not (seated or _game._types.was_moved or current.is_greeted()):
		reset()
	return true


## Notes that the next call of a server asks for the place.
func ask(server: OvertimeServer) -> void:
	_asking = server
	_asked_turn = server._asked + 1


## Ends the wait for a place. Returns false if a later wish than that of this number has overridden it.
func answered(number: int) -> bool:
	if number == _wishes:
		_asking = null
		if not started and _game.status.phase == Phase.CONNECTING:
			_game._tell(Phase.CONNECTING, Next.CONNECT) # the wait is over
	return number == _wishes


func poll() -> void:
	if _next_place:
		_start_next()


func welcomed(match_id: String) -> void:
	release_earlier(_earlier != null and _is_named and _earlier.match_id != match_id)
	seated = true


## Notes that the connection has ended. Returns true if the client goes on, in the earlier seat or at the next place.
func survives(code: int, text: String) -> bool:
	if _earlier and code == Code.REMOVED:
		if _next_place == null or _next_place.error: # else that place follows, and the earlier seat still waits
			_return_to_earlier(OvertimeError.new(text, 403, "refused"))
		return true
	if code != Code.NORMAL:
		release_earlier(false)
	return false


## Overrides the earlier calls that say where to play.
func wish() -> int:
	leave_line()
	_next_place = null
	_wishes += 1
	return _wishes


func leave_line(gives_up_place := false) -> void:
	if _asking and _asking._asked == _asked_turn: # else the game has made a later call by itself
		_asking._leave_line(gives_up_place)
	_asking = null


func show_wait(waiting: OvertimeQueueStatus) -> void:
	if _tells_wait():
		_game._tell(Phase.CONNECTING, Next.CONNECT, waiting.summary)


## Whether what show_wait tells reaches a script of the game.
func is_wait_shown() -> bool:
	if not _tells_wait():
		return false
	for connection: Dictionary in _game.status_changed.get_connections():
		var listener: Callable = connection["callable"]
		if listener.get_object() is not OvertimeCalls:
			return true
	return false


func switch(place: OvertimePlace, existing: bool) -> bool:
	var error := place.error
	var is_refused := error != null and (error.type in ["refused", "cancelled"] or (existing and error.status == 404))
	if is_refused and _earlier and not started:
		_return_to_earlier(error)
		return false
	if is_refused and started and _game.status.phase != Phase.ENDED:
		refused.emit(error)
		return false
	_next_place = place
	_next_due = 0.0 if error else Time.get_ticks_usec() / 1e6 + Connection.WELCOME_TIMEOUT
	return _start_next()


func release_earlier(gives_up_seat: bool) -> void:
	if _earlier:
		if gives_up_seat:
			_earlier_leaver.leave()
		_earlier.release()
		_earlier = null
		_earlier_leaver = null


func start(connection: Connection, url: String, token: String, resume: String) -> bool:
	if not Connection.is_address(url):
		connection.end(Code.NONE, "\"%s\" is not an address like wss://play.example.com/v1/play" % url)
	if connection != current or _game.status.phase == Phase.ENDED:
		return false
	connection.url = url
	connection.token = token
	connection.resume_token = resume
	started = true
	return true


func _tells_wait() -> bool:
	return _asking != null and not started and _game.status.phase == Phase.CONNECTING


## A world takes a player who joins it out of the other matches that have their save. So if two hellos were under way at
## once, the earlier one could end the later one's seat.
func _start_next() -> bool:
	if not seated and current.is_greeted() and Time.get_ticks_usec() / 1e6 < _next_due:
		return true
	var place := _next_place
	_next_place = null
	var is_elsewhere := seated and not place.error and place.match_id != _game.welcome.match_id
	if is_elsewhere and _is_named and place._is_named:
		_earlier = current
		_earlier_leaver = Leaver.new(_game)
		_earlier.hold()
	var is_unused := not started and _game.status.phase == Phase.CONNECTING
	var resume := current.resume_token
	var connection := current if is_unused else reset()
	if place._is_replay:
		connection.resume_token = resume # the game may store it at each welcome
	return _take(connection, place)


## Resumes the earlier seat, after the next match has refused the player.
func _return_to_earlier(refusal: OvertimeError) -> void:
	var earlier := _earlier
	release_earlier(false)
	var connection := reset()
	connection.server = earlier.server
	connection.match_id = earlier.match_id
	connection.options = earlier.options
	connection.tls = earlier.tls
	_is_named = true
	start(connection, earlier.url, earlier.token, earlier.resume_token)
	refused.emit(refusal)


func _take(connection: Connection, place: OvertimePlace) -> bool:
	if place.error:
		connection.end(Code.OUTDATED if place.error.is_outdated else place.error.status, place.error.text)
		return false
	connection.server = place.server
	connection.match_id = place.match_id
	connection.is_spectator = place._is_spectator
	connection.options = place._options
	if connection == current:
		place_game = place.game
		_is_named = place._is_named
	if connection.tls == null:
		connection.tls = place.server.tls_options
	if not place._is_replay:
		return start(connection, place.url, place.token, "")
	if connection != current or _game.status.phase == Phase.ENDED:
		return false
	feed = ReplayFeed.new(_game, place)
	started = true
	return true
