extends PanelContainer
## A private room before its round: the two teams, and the host's buttons.

const Types := preload("res://mygame.gd")
const Teams := preload("teams.gd")

@export var game: OvertimeMatch

## What friends type to join.
var code := ""

@onready var _state := Types.State.of(game)
@onready var _calls := Types.Calls.new(game)
@onready var _title: Label = %Title
@onready var _problem: Label = %Problem
@onready var _host_buttons: Control = %Host
@onready var _waiting: Control = %Waiting
@onready var _lists: Dictionary[int, Label] = {Types.Constants.RED: %Red, Types.Constants.BLUE: %Blue}


func _ready() -> void:
	for team: int in _lists:
		_lists[team].modulate = Teams.COLORS[team].lightened(0.4)


func _process(_delta: float) -> void:
	var is_in_match := _state.is_loaded and game.status.phase != OvertimeStatus.Phase.ENDED
	visible = is_in_match and _state.settings.room and not _state.begun and not game.welcome.is_spectator
	if not visible:
		_problem.text = ""
		return
	_title.text = "Room " + code
	_host_buttons.visible = _state.host == game.player
	_waiting.visible = not _host_buttons.visible
	for team: int in _lists:
		var names := PackedStringArray()
		for player: Types.PlayerState in _state.players:
			if player.team == team:
				var note := " (you)" if player.number == game.player else ""
				names.append(player.name + note + (" (host)" if player.number == _state.host else ""))
		_lists[team].text = "\n".join(names)


func _on_team_pressed(team: int) -> void:
	var pick := Types.PickValue.new()
	pick.team = team
	var reply := await _calls.send_pick_team(pick)
	_problem.text = reply.error.text if reply.error else ""


func _on_add_bot_pressed() -> void:
	_calls.send_add_bot()


func _on_remove_bot_pressed() -> void:
	_calls.send_remove_bot()


func _on_start_pressed() -> void:
	_calls.send_start()
