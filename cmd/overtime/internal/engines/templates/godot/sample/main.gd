extends Node
## Joins a match of mygame and shows its state as text. Start the server with "overtime dev".
## An argument after -- is another address of the server.

const MAX_ROWS := 8 # of each kind

## In a game with worlds, the name of the one to enter.
@export var world_name := ""

var _game := OvertimeMatch.new()
var _label := Label.new()


func _ready() -> void:
	add_child(_game)
	add_child(_label)
	_game.status_changed.connect(func(status: OvertimeStatus) -> void: print(status))
	var args := OS.get_cmdline_user_args()
	var url := args[0] if args else "http://127.0.0.1:8080"
	if world_name:
		_game.enter_named(url, Mygame.GAME_NAME, world_name)
	else:
		_game.enter(url, Mygame.GAME_NAME)


func _process(_delta: float) -> void:
	var lines := PackedStringArray([str(_game.status)])
	for kind: OvertimeKind in _game.welcome.kinds if _game.welcome else []:
		lines.append("\n" + kind.name)
		for row: OvertimeRow in _game.rows(kind.name).all().slice(0, MAX_ROWS):
			lines.append("    " + str(row))
	_label.text = "\n".join(lines)
