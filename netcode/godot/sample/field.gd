extends Control
## Keeps a node for each player and each coin. The scene can be added at any time during a match, and freed again.

const PIECE := preload("piece.tscn")
const Piece := preload("piece.gd")

const SIDE := 1000
const MARGIN := 70 # around the field, so that players and their names fit at its edges

## Set it before the scene enters the tree.
var game: OvertimeMatch

@onready var _world: Node2D = $World
@onready var _state := Mygame.State.of(game)


static func name_of(in_game: OvertimeMatch, number: int) -> String:
	for member: OvertimeMember in in_game.roster:
		if member.number == number:
			return member.name
	return "Player %d" % number


func _ready() -> void:
	_state.on_add(_state.coins, _add_coin)
	_state.on_add(_state.players, _add_player)


func _process(_delta: float) -> void:
	_world.scale = Vector2.ONE * minf(size.x, size.y) / (SIDE + 2 * MARGIN)
	_world.position = (size - _world.scale * SIDE) / 2


func _add_coin(coin: Mygame.CoinState) -> void:
	_add_piece(coin, 10, Color.GOLD).position = Vector2(coin.x, coin.y)


func _add_player(player: Mygame.PlayerState) -> void:
	var piece := _add_piece(player, 20, Color.TOMATO if player == _state.me else Color.SKY_BLUE)
	piece.follow(player, name_of(game, player.number))


func _add_piece(element: OvertimeState, radius: float, color: Color) -> Piece:
	var piece: Piece = PIECE.instantiate()
	piece.radius = radius
	piece.modulate = color
	_world.add_child(piece)
	element.removed.connect(piece.queue_free)
	return piece
