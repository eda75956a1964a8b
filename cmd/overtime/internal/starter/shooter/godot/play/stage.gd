extends Node
## Shows the level that the match plays, and moves its lifts and doors.

const Types := preload("res://mygame.gd")

## Says how this program's level or logic differs from the match's, or is empty.
var problem: String:
	get:
		if _level_problem or _game.replay or not _game.welcome or _game.welcome.game_version == Types.GAME_VERSION:
			return _level_problem
		if _game.welcome.game_version < Types.GAME_VERSION:
			return "This match runs an earlier version of the game."
		return "This match runs a later version of the game. Please update after the match."

var _level_problem := ""
var _shown: Array = [] # what the scene was loaded for
var _lifts: Array[OvertimeLift] = []
var _doors: Array[OvertimeDoor] = []

@onready var _game: OvertimeMatch = %Match
@onready var _state := Types.State.of(_game)


func _process(_delta: float) -> void:
	if not _state.is_loaded or not _state.level:
		return
	var wanted := [_state.level, _state.checksum, _game.replay != null]
	if _shown != wanted:
		_shown = wanted
		_load("res://level/%s.tscn" % _state.level.validate_filename())
		if problem:
			push_warning("overtime: " + problem)
	for i: int in mini(_lifts.size(), _state.lifts.size()):
		_lifts[i].global_position = _state.lifts[i].position
	for i: int in mini(_doors.size(), _state.doors.size()):
		_doors[i].set_open(_state.doors[i].open)


## Reads the scene from its file, which may have been saved since the game started.
func _load(path: String) -> void:
	_lifts.clear()
	_doors.clear()
	for old: Node in get_children():
		old.free() # first, so that its meshes leave the cache
	var remedy := "Please update the game, or join another match."
	var what := "replay" if _game.replay else "match"
	if _game.replay:
		remedy = "It needs version %d of the game." % _game.welcome.game_version
		if _game.welcome.game_version == Types.GAME_VERSION:
			remedy = "The players saw other walls."
	elif OS.has_feature("editor"):
		remedy = "Save its scene, and rebuild the server."
	elif _game.welcome.game_version < Types.GAME_VERSION:
		remedy = "The server runs an earlier version of the game."
	elif _game.welcome.game_version == Types.GAME_VERSION: # the match keeps the level that it began with
		remedy = "It may have begun before your update. Please join another match."
	_level_problem = "You do not have this %s's level, \"%s\". %s" % [what, _state.level, remedy]
	if not ResourceLoader.exists(path):
		return
	var scene: PackedScene = ResourceLoader.load(path, "", ResourceLoader.CACHE_MODE_IGNORE)
	var level: OvertimeLevel = scene.instantiate()
	add_child(level)
	_lifts = level.get_lifts()
	_doors = level.get_doors()
	_level_problem = ""
	if OvertimeLevel.checksum_of(path) != _state.checksum:
		_level_problem = "This %s has another version of the level \"%s\". %s" % [what, _state.level, remedy]
