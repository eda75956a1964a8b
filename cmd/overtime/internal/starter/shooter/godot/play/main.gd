extends Node
## The menu, and the way into and out of a match. After "--", the command line may have the server's address.

const Types := preload("res://mygame.gd")

var _is_seated := false
var _queueing: OvertimeServer

@onready var _game: OvertimeMatch = $Match
@onready var _menu: Control = %Menu
@onready var _notice: Label = %Notice
@onready var _address: LineEdit = %Address
@onready var _name: LineEdit = %Name
@onready var _play: Button = $Menu/Items/Play
@onready var _ranked: Button = $Menu/Items/Ranked


func _ready() -> void:
	if OS.get_cmdline_user_args():
		_address.text = OS.get_cmdline_user_args()[0]
	_game.welcomed.connect(_on_welcomed)
	_game.status_changed.connect(_on_status_changed)
	_return_to_match()


func _input(event: InputEvent) -> void:
	if event.is_action_pressed(&"ui_cancel") and _is_seated:
		_show_menu(not _menu.visible)


func _unhandled_input(event: InputEvent) -> void:
	if event is InputEventMouseButton and event.is_pressed() and _is_seated:
		_show_menu(false)


func play_now() -> void:
	if not await _return_to_match():
		leave()
		await _game.enter(_address.text)


func play_ranked() -> void:
	if await _return_to_match() or _queueing:
		return
	leave()
	var server := _game.server_at(_address.text)
	_queueing = server
	_notice.text = "Searching"
	server.queue_status_changed.connect(_on_queue_status_changed)
	var place := await server.queue("ranked")
	server.queue_status_changed.disconnect(_on_queue_status_changed)
	_queueing = null
	if place.error:
		_notice.text = place.error.text
	else:
		_game.play_at(place)


## Leaves the match, the queue or the line.
func leave() -> void:
	_game.player_name = _name.text
	if _queueing:
		_queueing.leave_queue()
	_game.leave()


## Returns whether the player has a seat, as they may also have after a crash or a restart.
func _return_to_match() -> bool:
	var server := _game.server_at(_address.text)
	if server.guest_token and not _is_seated:
		var seats := await server.list_matches()
		if seats.matches and not _queueing and _game.status.phase == OvertimeStatus.Phase.ENDED:
			await _game.join(_address.text, seats.matches[0].match_id)
	_show_menu(not _is_seated)
	return _game.status.phase != OvertimeStatus.Phase.ENDED


func _on_queue_status_changed(status: OvertimeQueueStatus) -> void:
	_notice.text = status.summary


func _on_welcomed(_welcome: OvertimeWelcome) -> void:
	if not _is_seated:
		_is_seated = true
		_show_menu(false)


func _on_status_changed(status: OvertimeStatus) -> void:
	_notice.text = status.text
	if status.phase != OvertimeStatus.Phase.ENDED:
		return
	var was_ranked := _is_seated and Types.State.of(_game).settings.ranked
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
	_menu.visible = is_shown
	_play.text = "Resume" if _is_seated else "Play now"
	_ranked.disabled = _is_seated
	_address.editable = not _is_seated
	Input.mouse_mode = Input.MOUSE_MODE_VISIBLE if is_shown else Input.MOUSE_MODE_CAPTURED
