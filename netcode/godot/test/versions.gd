extends RefCounted
## What a build with the types of several games states, and which changes it accepts.

const Contract := preload("../addons/overtime/internal/contract.gd")
const GameTypes := preload("../addons/overtime/internal/game_types.gd")
const Tavern := preload("tavern.gd")


## [param json] is netcode/conformance/testdata/contracts.json.
static func test_contracts(json: String, check: Callable) -> void:
	for c: Dictionary in JSON.parse_string(json):
		var served: Dictionary = c.served
		var root := str(c.path).get_slice(".", 0).get_slice("[", 0)
		var misfit := Contract.misfit({c.path: c.built}, served, [root])
		check.call((misfit == "") == c.fits, "%s and %s: %s" % [c.built, served, misfit if misfit else "fit"])


static func test_versions(check: Callable) -> void:
	check.call(GameTypes.version_for_request("mygame") == 1 and GameTypes.version_for_request("") == 3,
			"a request states the version of its game, or else the highest")
	var game := OvertimeMatch.new()
	var place := OvertimePlace.new(OvertimeResult._Answer.new({"url": "ws://one/v1/play", "game": "tavern"}),
			OvertimeServer.new("http://one"))
	game.play_at(place)
	check.call(game._types.stated_version() == 3, "a match is told the version of its own game")
	game.play("ws://one/v1/play", "token")
	var lowest := game._types.stated_version()
	Tavern.State.of(game)
	check.call(lowest == 1 and game._types.stated_version() == 3, "an unknown game is told the lowest version in use")
	game.free()
