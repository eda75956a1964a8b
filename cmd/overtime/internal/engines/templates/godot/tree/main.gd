extends Node
## Joins a match of mygame and shows its state as text. Start the server with "overtime dev".
## An argument after -- is another address of the server.

## In a game with worlds, the name of the one to enter.
@export var world_name := ""

var _game := OvertimeMatch.new()
var _state := Mygame.State.of(_game)
var _text := RichTextLabel.new()


func _ready() -> void:
	add_child(_game)
	add_child(_text)
	_text.set_anchors_and_offsets_preset(Control.PRESET_FULL_RECT)
	_game.status_changed.connect(_on_status_changed)
	_state.changed.connect(_show)
	var args := OS.get_cmdline_user_args()
	var url := args[0] if args else "http://127.0.0.1:8080"
	if world_name:
		_game.enter_named(url, Mygame.GAME_NAME, world_name)
	else:
		_game.enter(url, Mygame.GAME_NAME)


func _on_status_changed(status: OvertimeStatus) -> void:
	print(status)
	_show()


## A game would create a node for each element instead, with on_add.
func _show() -> void:
	_text.text = "%s\n%s" % [_game.status, JSON.stringify(_state.to_dictionary(), "    ", false)]
