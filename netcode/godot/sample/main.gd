extends Node2D
## Plays the starter game; steer with the arrow keys. After "--", the command line may have the server's address, and
## "autopilot" to chase coins and quit at the end.

const Movement := preload("movement.gd")

@export var server_url := "http://127.0.0.1:8080"

var _autopilot := "autopilot" in OS.get_cmdline_user_args()
var _result := ""

@onready var _game: OvertimeMatch = $OvertimeMatch
@onready var _players := Mygame.PlayersRow.rows(_game)
@onready var _coins := Mygame.CoinsRow.rows(_game)


func _ready() -> void:
	for argument: String in OS.get_cmdline_user_args():
		if argument.begins_with("http"):
			server_url = argument
	_game.controls = _chase if _autopilot else _steer
	_game.status_changed.connect(_on_status_changed)
	_game.message_received.connect(_on_message_received)
	_players.predict(_is_mine, Movement.step)
	_game.enter(server_url)


func _process(_delta: float) -> void:
	queue_redraw()


func _draw() -> void:
	for coin: Mygame.CoinsRow in _coins.all():
		draw_circle(Vector2(coin.x, coin.y), 10, Color.GOLD)
	for player: Mygame.PlayersRow in _players.all():
		var color := Color.TOMATO if _is_mine(player) else Color.SKY_BLUE
		draw_circle(Vector2(player.x, player.y), 20, color)
		_write(Vector2(player.x + 20, player.y - 20), "%s: %d" % [_name_of(player), player.points], color)
	_write(Vector2(16, 40), "%s  %s" % [_game.status, _result], Color.WHITE)


func _write(at: Vector2, text: String, color: Color) -> void:
	draw_string(ThemeDB.fallback_font, at, text, HORIZONTAL_ALIGNMENT_LEFT, -1, 28, color)


func _name_of(player: Mygame.PlayersRow) -> String:
	for member: OvertimeMember in _game.roster:
		if member.number == player.number:
			return member.name
	return ""


func _is_mine(player: Mygame.PlayersRow) -> bool:
	return player.number == _game.player


func _steer() -> OvertimeControls:
	return OvertimeControls.stick(Input.get_vector("ui_left", "ui_right", "ui_up", "ui_down"))


func _chase() -> OvertimeControls:
	var way := Vector2.INF
	for me: Mygame.PlayersRow in _players.all().filter(_is_mine):
		for coin: Mygame.CoinsRow in _coins.latest():
			var to_coin := Vector2(coin.x - me.x, coin.y - me.y)
			way = to_coin if to_coin.length() < way.length() else way
	return OvertimeControls.stick(way / 20 if way.is_finite() else Vector2.ZERO)


func _on_status_changed(status: OvertimeStatus) -> void:
	print(status)
	if _autopilot and status.phase == OvertimeStatus.Phase.ENDED:
		get_tree().quit()


func _on_message_received(kind: OvertimeMatch.MessageKind, data: PackedByteArray, _missed: int) -> void:
	if kind == OvertimeMatch.MessageKind.RESULT:
		_result = "Result: " + data.get_string_from_utf8()
		print(_result)
