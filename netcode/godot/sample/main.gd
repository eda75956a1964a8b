extends Control
## The menu, and what is shown around the field. It owns the match, which therefore outlives the scene of the field. In
## a game that changes its main scene, make the OvertimeMatch an autoload.
##
## After "--", the command line may have the server's address, and "autopilot" to play one match without a player.

const Autopilot := preload("autopilot.gd")
const FIELD := preload("field.tscn")
const Field := preload("field.gd")

@export var server_url := "http://127.0.0.1:8080"
## In a game with worlds, the name of the one to enter.
@export var world_name := ""

var _field: Field

@onready var _game: OvertimeMatch = $OvertimeMatch
@onready var _calls := Mygame.Calls.new(_game)
@onready var _menu: Control = %Menu
@onready var _playing: Control = %Playing
@onready var _name: LineEdit = %Name
@onready var _world: LineEdit = %World
@onready var _rooms: Array[Control] = [%Create, %Code, %Join]
@onready var _code: LineEdit = %Code
@onready var _room: Label = %Room
@onready var _notice: Label = %Notice
@onready var _result: Label = %Result
@onready var _again: Button = %Again
@onready var _cancel: Button = %Cancel


func _ready() -> void:
	_world.text = world_name
	_world.visible = world_name != ""
	for control: Control in _rooms:
		control.visible = world_name == "" # a game with worlds has no rooms
	_game.status_changed.connect(_on_status_changed)
	_calls.result_received.connect(_on_result_received)
	_game.controls = func() -> OvertimeControls:
		var direction := Input.get_vector("ui_left", "ui_right", "ui_up", "ui_down")
		var input := Mygame.PlayerInput.new()
		input.x = direction.x
		input.y = direction.y
		return input.to_controls()
	for argument: String in OS.get_cmdline_user_args():
		if argument.begins_with("http"):
			server_url = argument
	_game.server_at(server_url).queue_status_changed.connect(_on_queue_status_changed)
	if "autopilot" in OS.get_cmdline_user_args():
		add_child(Autopilot.new(_game, _calls))
		_on_play_pressed()


func _on_play_pressed() -> void:
	if world_name:
		_play(await _server().enter_named(Mygame.GAME_NAME, _world.text))
	else:
		_play(await _server().enter(Mygame.GAME_NAME))


func _on_create_pressed() -> void:
	_play(await _server().create_room())


func _on_join_pressed() -> void:
	_play(await _server().join_code(_code.text))


func _on_cancel_pressed() -> void:
	_game.server_at(server_url).leave_queue()


func _on_shuffle_pressed() -> void:
	var reply := await _calls.send_shuffle()
	_notice.text = reply.error.text if reply.error else ""


func _on_leave_pressed() -> void:
	_game.leave()
	_show_menu(true)
	_notice.text = ""


func _server() -> OvertimeServer:
	_notice.text = "Connecting…"
	_game.player_name = _name.text
	return _game.server_at(server_url)


func _play(place: OvertimePlace) -> void:
	_cancel.hide()
	if place.error:
		_notice.text = place.error.text # the player can try again
		return
	_room.text = "Room code: " + place.code if place.code else ""
	_game.play_at(place)
	_show_menu(false)


func _show_menu(is_shown: bool) -> void:
	_menu.visible = is_shown
	_playing.visible = not is_shown
	_result.text = ""
	_again.hide()
	if _field:
		_field.queue_free()
		_field = null


## The servers are full, and the player waits in line.
func _on_queue_status_changed(status: OvertimeQueueStatus) -> void:
	_notice.text = status.summary
	_cancel.show()


func _on_status_changed(status: OvertimeStatus) -> void:
	var has_ended := status.phase == OvertimeStatus.Phase.ENDED
	_notice.text = "" if has_ended and _result.text else status.text
	_again.visible = has_ended and not status.is_outdated # an outdated build needs an update, as the text says
	if status.phase == OvertimeStatus.Phase.PLAYING and _field == null:
		_field = FIELD.instantiate()
		_field.game = _game
		%Stage.add_child(_field)


func _on_result_received(result: Mygame.ResultValue) -> void:
	_result.text = "You win!" if result.winner == _game.player else "%s wins." % Field.name_of(_game, result.winner)
