extends Node
## Plays game.ts: it visits a place, prints its hero, and walks until that has become a ghost.

var _game := OvertimeMatch.new()
var _state := Den.State.of(_game)


func _ready() -> void:
	_game.profile = ""
	add_child(_game)
	await _game.enter(OS.get_cmdline_user_args()[0])
	while _state.me == null:
		await get_tree().process_frame
	var visit := Den.VisitValue.new()
	visit.place = "cellar"
	visit.preferences = '{"volume":3}'
	await Den.Calls.new(_game).send_visit(visit)
	var hero := _state.me.as_hero
	while hero.visited.is_empty():
		await get_tree().process_frame
	var pet := _state.entities[hero.pet].as_rat
	print("%s: pet %d, visited %s, %s" % [_state.me.kind, pet.hp, " ".join(hero.visited), hero.preferences])

	var input := Den.PlayerInput.new()
	input.x = 1
	_game.controls = input.to_controls
	while _state.me == null or _state.me.as_ghost == null:
		await get_tree().process_frame
	print(_state.me.kind)
	get_tree().quit()
