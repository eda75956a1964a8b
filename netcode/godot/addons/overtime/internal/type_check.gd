extends RefCounted
## Knows which game the player is in, and ends the client if its generated types do not fit that game.

const Code := preload("close_code.gd")
const GameTypes := preload("game_types.gd")
const Writer := preload("writer.gd")
const Phase := OvertimeStatus.Phase

const UPDATE_TEXT := "this version of the game does not fit the server: update the game"
const OLDER_SERVER_TEXT := "the server has an older version of the game: try again later"

var was_moved := false
var misfit_text := "" # why the client must end: its types do not fit
var has_played := false

var _game: OvertimeMatch
var _game_name := "" # of the game that the player is in, once it is known
var _home_game := "" # that they were in before the first transfer


func _init(game: OvertimeMatch) -> void:
	_game = game


## Starts over for another place.
func reset() -> void:
	misfit_text = ""
	_game_name = ""
	has_played = false
	was_moved = false


func welcomed(fresh: OvertimeWelcome) -> void:
	has_played = has_played or fresh.sample > 0 or fresh.command > 0 # in an earlier run
	_game_name = fresh.game
	if not was_moved:
		_home_game = fresh.game


## Notes a transfer, and returns whether it leads to another game.
func moved(game: String) -> bool:
	var is_other_game := _game_name != "" and _game_name != game
	_game_name = game
	was_moved = true
	misfit_text = ""
	return is_other_game


## Reports that types do not fit the server, unless the reason is empty. If they were made from this game, the client
## ends during this or the next frame: as outdated, unless the server is the older one.
func report(game: String, reason: String) -> void:
	if reason and game and _game.replay and _game._seating.seated:
		misfit_text = misfit_text if misfit_text else _replay_misfit(game, reason)
	elif reason and (not game or game != _game.welcome.game):
		push_warning("overtime: %s; generate the types again" % reason)
	elif reason and _game._seating.seated and not misfit_text:
		misfit_text = "%s (%s)" % [OLDER_SERVER_TEXT if GameTypes.is_newer(_game.welcome) else UPDATE_TEXT, reason]


## Reports a misfit if a command or its reply has changed, and returns why it must not be sent.
func check_command(game: String, command_name: String) -> String:
	if not _game._seating.seated or game != _game.welcome.game:
		return ""
	var reason := GameTypes.check_values(_game.welcome, ["commands." + command_name, "replies." + command_name])
	report(game, reason)
	return misfit_text if reason else ""


func stated_version() -> int:
	if _game.client_version:
		return _game.client_version
	if _game._connection.server and _game._connection.server._session.client_version:
		return _game._connection.server._session.client_version
	var users := _game._views.trees.values() + _game._views.rows.values()
	var used := users.map(func(user: Object) -> String: return user.get(&"_game_name"))
	return GameTypes.version_for_match(_game_name if _game_name else _game._seating.place_game, used)


## Whether types that were made from a game are of another one than the player is in. Until a transfer, they also serve
## a variant with another name, unless the program has types for that.
func is_away(game: String) -> bool:
	if not game or not _game_name or game == _game_name:
		return false
	return _game_name != _home_game or GameTypes.has(_game_name)


## A player who has played keeps their seat, so that they can update and return.
func end_if_misfit() -> void:
	if not misfit_text or _game.status.phase == Phase.ENDED:
		return
	if not has_played and not was_moved:
		_game._connection.send(Writer.leave())
	var is_outdated := GameTypes.is_older(_game.welcome) if _game.replay else not GameTypes.is_newer(_game.welcome)
	_game._connection.end(Code.OUTDATED if is_outdated else Code.NONE, misfit_text)


## Whether this is a replay that may lack what was added to a game before its types were made.
func predates(game: String) -> bool:
	return _game.replay != null and game == _game.welcome.game and not GameTypes.is_older(_game.welcome)


## Binds the input, and checks what neither trees nor rows can.
func bind() -> void:
	var is_known := _game.welcome.game == _home_game or GameTypes.has(_game.welcome.game)
	var built := GameTypes.input_for(_game.welcome.game) if is_known else ""
	var served := _game.welcome._input_fields()
	var map := GameTypes.InputBinding.new(built, served)
	if GameTypes.has(_game.welcome.game):
		report(_game.welcome.game, "" if _game.replay else map.misfit)
		var is_earlier := predates(_game.welcome.game)
		report(_game.welcome.game, GameTypes.check_values(_game.welcome, ["state", "messages", "result"], is_earlier))
	_game._outbox.bind(map if built and built != served and not map.misfit else null)


func _replay_misfit(game: String, reason: String) -> String:
	if game != _game.welcome.game:
		return "this replay is of another game, " + _game.welcome.game
	if GameTypes.is_older(_game.welcome):
		return "this replay is of a later version of the game: update the game (%s)" % reason
	return "the game has changed too much to show this replay (%s)" % reason
