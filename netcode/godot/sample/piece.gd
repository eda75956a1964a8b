extends Node2D
## A player or a coin.

var radius := 0.0

var _player: Mygame.PlayerState
var _name := ""

@onready var _label: Label = $Label


## The element is the same object for as long as the player is in the match, and always has its values on screen.
func follow(player: Mygame.PlayerState, player_name: String) -> void:
	_player = player
	_name = player_name
	player.on_points_changed(_show_points)
	player.changed.connect(_move)
	_move()


func _draw() -> void:
	draw_circle(Vector2.ZERO, radius, Color.WHITE, true, -1, true)


func _move() -> void:
	position = Vector2(_player.x, _player.y)


func _show_points(points: int) -> void:
	_label.text = "%s: %d" % [_name, points]
