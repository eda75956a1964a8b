extends RefCounted
## Replays a file of cmd/overtime/internal/conformance/traces on a client without a connection.

const Reader := preload("../addons/overtime/internal/reader.gd")

## The caller frees it.
var game := OvertimeMatch.new()
var steps: Array

var _messages: Array[Array] = [] # by step


func _init(path: String) -> void:
	steps = JSON.parse_string(FileAccess.get_file_as_string(path))
	for step: Dictionary in steps:
		var encoded: Array = step.messages
		_messages.append(encoded.map(Marshalls.base64_to_raw))


## Passes the messages of a step to the client.
func deliver(step: int) -> void:
	for bytes: PackedByteArray in _messages[step]:
		var message := Reader.new(bytes)
		var welcome := message.child(message.root, Reader.WELCOME)
		if welcome:
			game._on_welcomed(OvertimeWelcome.new(message, welcome))
		else:
			game._on_received(message)


## Draws a frame with a tick on screen, and with prediction up to another.
func show(tick: float, predicted_tick: float) -> void:
	game._timeline._show(tick)
	game._clock.input_tick = predicted_tick
	game._views.show()


## Delivers the steps from first to before end, with two frames after each. It calls [param draw] after every frame.
func play(first: int, end: int, draw := Callable()) -> void:
	for step: int in range(first, end):
		deliver(step)
		for frame: int in 2:
			show(game.tick - 1.8 + frame * 0.5, game.tick + 3 + frame * 0.5)
			if draw.is_valid():
				draw.call()
