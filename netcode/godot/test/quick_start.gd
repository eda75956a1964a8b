extends Node2D

@onready var game: OvertimeMatch = $OvertimeMatch
@onready var state := Mygame.State.of(game)


func _ready() -> void:
	scale = Vector2(0.6, 0.6) # the field is 1,000 wide
	state.on_add(state.players, spawn) # also for the players who are there already
	game.status_changed.connect(func(status: OvertimeStatus) -> void: print(status))
	game.controls = read_input
	game.player_name = "Ada"
	game.enter("http://127.0.0.1:8080")


func read_input() -> OvertimeControls:
	var input := Mygame.PlayerInput.new()
	input.x = Input.get_axis("ui_left", "ui_right")
	input.y = Input.get_axis("ui_up", "ui_down")
	return input.to_controls()


func spawn(player: Mygame.PlayerState) -> void:
	var label := Label.new()
	add_child(label)
	player.changed.connect(refresh.bind(player, label))
	player.removed.connect(label.queue_free)
	refresh(player, label)


func refresh(player: Mygame.PlayerState, label: Label) -> void:
	label.text = str(player.points)
	label.position = Vector2(player.x, player.y)
