extends Node
## The menu, and the way into and out of a match. After "--", the command line may have the server's address, or
## what [method watch_link] takes.

const Types := preload("res://mygame.gd")
const Report := preload("report.gd")
const Room := preload("room.gd")

var _is_seated := false # also as a spectator, or in a replay
var _played := "" # the id of the match whose replay is offered
var _queueing: OvertimeServer

@onready var _game: OvertimeMatch = $Match
@onready var _menu: Control = %Menu
@onready var _notice: Label = %Notice
@onready var _announcement: Label = $Announcement
@onready var _announcement_timer: Timer = $Announcement/Timer
@onready var _address: LineEdit = %Address
@onready var _name: LineEdit = %Name
@onready var _code: LineEdit = %Code
@onready var _link: LineEdit = %Link
@onready var _replay: Button = $WatchReplay
@onready var _room: Room = $Room
@onready var _report: Report = $Report
@onready var _report_button: Button = $Menu/Items/Seat/Report
@onready var _play: Button = $Menu/Items/Play
@onready var _ways_in: Array[Button] = [
	$Menu/Items/Ranked, $Menu/Items/Create, $Menu/Items/Friends/Join, $Menu/Items/Watching/Watch,
]


func _ready() -> void:
	_game.welcomed.connect(_on_welcomed)
	_game.status_changed.connect(_on_status_changed)
	_game.message_received.connect(_on_message_received)
	Types.Calls.new(_game).result_received.connect(_offer_replay.unbind(1))
	var args := OS.get_cmdline_user_args()
	if args and ("/v1/" in args[0] or "#replay=" in args[0] or "#watch=" in args[0]):
		_link.text = " ".join(args)
		watch_link()
		return
	if args:
		_address.text = args[0]
	_return_to_match()


func _process(_delta: float) -> void:
	_report_button.disabled = not _report.has_players()
	if _report_button.disabled or not _menu.visible:
		_report_button.button_pressed = false
	_report.visible = _report_button.button_pressed


func _input(event: InputEvent) -> void:
	if event.is_action_pressed(&"ui_cancel") and _is_seated:
		_show_menu(not _menu.visible)


func _unhandled_input(event: InputEvent) -> void:
	if event is InputEventMouseButton and event.is_pressed() and _is_seated:
		_show_menu(false)


func play_now() -> void:
	if not await _return_to_match():
		leave()
		_show_code("")
		await _game.enter(_address.text)


func play_ranked() -> void:
	await _find(func(server: OvertimeServer) -> OvertimePlace: return await server.queue("ranked"))


func create_room() -> void:
	await _find(func(server: OvertimeServer) -> OvertimePlace: return await server.create_room())


func join_room() -> void:
	await _find(func(server: OvertimeServer) -> OvertimePlace: return await server.join_code(_code.text))


func watch_replay() -> void:
	var before := _game.status
	var server := _game.server_at(_address.text)
	var link := await server.get_replay_link(_played)
	if link.error:
		_notice.text = link.error.text
	elif _game.status == before: # or else the player has gone on
		server.leave_queue()
		_game.play_at(server.replay(link.url))


## Opens a replay's link, the console's link to a running match, or a backend's place for a spectator: its URL, a
## space, and its token.
func watch_link() -> void:
	var words := _link.text.strip_edges().split(" ", false)
	if _is_seated or words.is_empty():
		return
	leave()
	if words.size() > 1 and words[0].begins_with("ws"):
		_game.play(words[0], words[1])
	elif "#watch=" in words[0]:
		var server := "ws" + words[0].get_slice("#", 0).trim_prefix("http").trim_suffix("/")
		_game.play(server + "/v1/play", words[0].get_slice("#watch=", 1))
	else:
		var address := words[0].get_slice("#", 0) if "#" in words[0] else _address.text # the server has the page
		_game.play_at(OvertimeServer.new(address).replay(words[0]))


## Leaves the match, the queue or the line.
func leave() -> void:
	_game.player_name = _name.text
	if _queueing:
		_queueing.leave_queue()
	_game.leave()


## Plays at the place that [param ask] gets from the server, which may take a wait in a queue or in line.
func _find(ask: Callable) -> void:
	if await _return_to_match() or _queueing:
		return
	leave()
	var server := _game.server_at(_address.text)
	_queueing = server
	_notice.text = "Searching"
	server.queue_status_changed.connect(_on_queue_status_changed)
	var place: OvertimePlace = await ask.call(server)
	server.queue_status_changed.disconnect(_on_queue_status_changed)
	_queueing = null
	if place.error:
		_notice.text = place.error.text
	else:
		_show_code(place.code)
		_game.play_at(place)


## Returns whether the player has a seat, as they may also have after a crash or a restart.
func _return_to_match() -> bool:
	var server := _game.server_at(_address.text)
	if server.guest_token and not _is_seated:
		var seats := await server.list_matches()
		if seats.matches and not _queueing and _game.status.phase == OvertimeStatus.Phase.ENDED:
			_show_code(seats.matches[0].code)
			await _game.join(_address.text, seats.matches[0].match_id)
	_show_menu(not _is_seated)
	return _game.status.phase != OvertimeStatus.Phase.ENDED


func _show_code(code: String) -> void:
	_room.code = code
	_code.text = code # where the player can copy it


func _offer_replay() -> void:
	if _is_seated and not _game.welcome.is_spectator:
		_played = _game.welcome.match_id
		_show_menu(_menu.visible)


func _on_room_visibility_changed() -> void:
	if _is_seated:
		_show_menu(_room.visible)


func _on_queue_status_changed(status: OvertimeQueueStatus) -> void:
	_notice.text = status.summary


func _on_welcomed(welcome: OvertimeWelcome) -> void:
	if welcome.match_id != _played:
		_played = ""
	if not _is_seated:
		_is_seated = true
		_show_menu(false)


func _on_message_received(kind: OvertimeMatch.MessageKind, data: PackedByteArray, _missed: int) -> void:
	if kind == OvertimeMatch.MessageKind.OPERATOR:
		_announcement.text = data.get_string_from_utf8()
		_announcement.show()
		_announcement_timer.start()


func _on_status_changed(status: OvertimeStatus) -> void:
	_notice.text = status.text
	if status.phase != OvertimeStatus.Phase.ENDED:
		return
	var was_ranked := _is_seated and not _game.welcome.is_spectator and Types.State.of(_game).settings.ranked
	_offer_replay()
	_is_seated = false
	_show_menu(true)
	if was_ranked:
		_show_rating(status)


func _show_rating(ending: OvertimeStatus) -> void:
	var change := await _game.server_at(_address.text).get_rating(_game.welcome.match_id)
	if _game.status != ending or _queueing: # the player has gone on
		return
	_notice.text = change.error.text if change.error else change.text
	if change.is_rated:
		_notice.text = "Your rating went from %.0f to %.0f" % [change.before, change.after]


func _show_menu(is_shown: bool) -> void:
	_menu.visible = is_shown or _room.visible
	_play.text = "Resume" if _is_seated else "Play now"
	for button: Button in _ways_in:
		button.disabled = _is_seated
	_code.editable = not _is_seated
	_address.editable = not _is_seated
	var is_watching := _is_seated and _game.welcome.is_spectator
	_replay.visible = _menu.visible and _played != "" and not is_watching
	Input.mouse_mode = Input.MOUSE_MODE_VISIBLE if _menu.visible or is_watching else Input.MOUSE_MODE_CAPTURED
