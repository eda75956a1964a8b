extends Node
## Input, commands, messages and worlds, as the manual shows them.

const Sketch := preload("sketch.gd") # in a game's own project, its types are a global class

@onready var game: OvertimeMatch = $OvertimeMatch # a child node
@onready var calls := Sketch.Calls.new(game) # before entering, so that it misses no message


func enter_sketch(url: String) -> void:
	if not await game.enter(url, Sketch.GAME_NAME):
		print(game.status.text)


func steer() -> void:
	game.controls = func() -> OvertimeControls:
		var input := Mygame.PlayerInput.new()
		input.x = Input.get_axis("ui_left", "ui_right")
		input.y = Input.get_axis("ui_up", "ui_down")
		return input.to_controls()


func guess(text: String) -> void:
	var argument := Sketch.GuessValue.new()
	argument.text = text
	var reply := await calls.send_guess(argument)
	if reply.error:
		print("%s: %s" % [reply.error.type, reply.error.text]) # refused: you cannot guess now
	else:
		print("Correct!" if reply.value else "Try again.")


func listen() -> void:
	calls.solved_received.connect(func(solved: Sketch.SolvedValue) -> void:
		print("%s guessed %s" % [solved.name, solved.word]))
	calls.result_received.connect(func(result: Sketch.ResultValue) -> void:
		print("You win!" if result.winner == game.player else "You lose."))


func enter_island(url: String) -> void:
	game.moved.connect(func(_match_id: String, game_name: String) -> void: print("Sailing to another ", game_name))
	if not await game.enter_named(url, "island", "north"):
		print(game.status.text)
