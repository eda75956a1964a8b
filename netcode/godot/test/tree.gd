extends RefCounted
## What the conformance suite cannot see of the tree of the state.

const Tavern := preload("tavern.gd")
const Trace := preload("trace.gd")

const FLEET_STEP := """
static func step(s: ShipState, _before: ShipState, sent: PlayerInput) -> void:
	s.x += sent.thrust / 4
	s.aim = 1
	s.alive = sent.lock
	s.mass = -s.mass
	s.fuel *= -1.25
	s.gold += 1 << 31
	s.seed += 1 << 31

static func check(json: String, function: Callable) -> String:
	return _State.check_steps(json, function)
"""


static func test_match(folder: String, check: Callable) -> void:
	var trace := Trace.new(folder.path_join(DirAccess.get_files_at(folder)[0]))
	trace.play(0, 10)
	var state := Tavern.State.of(trace.game)
	check.call(state.is_loaded and state.props.size() == 2100 and state.me == state.players[0],
			"a tree that is opened during a match is complete at once")
	var changed: Array[int] = []
	state.on_add(state.props, func(prop: Tavern.PropState) -> void:
		prop.changed.connect(func() -> void: changed.append(prop.id)))
	trace.play(10, 11)
	check.call(changed.size() == 2 * 100, "%d changes are reported for 100 moving elements" % changed.size())

	var scene := Listener.new()
	var golds: Array[int] = []
	var on_gold := func(gold: int) -> void: golds.append(gold)
	state.me.on_gold_changed(on_gold)
	state.me.on_gold_changed(scene.on_gold)
	state.predict(scene.step)
	trace.play(11, 14)
	var was_predicted := state.me.pos.x > 0
	state.me.off(on_gold)
	scene.free()
	trace.play(14, 16)
	check.call(was_predicted and state.me.pos.x == 0, "prediction of the tree ends when its object is freed")
	check.call(golds.size() == 4, "a callable is called until it is taken off: %s" % [golds])

	var props: WeakRef = weakref(state.props[0])
	state = null
	trace.game.free()
	check.call(props.get_ref() == null, "the tree is freed with its match, although receivers hold on to it")


static func test_other_game(folder: String, check: Callable) -> void:
	var trace := Trace.new(folder.path_join(DirAccess.get_files_at(folder)[0]))
	var state := Tavern.State.of(trace.game)
	trace.play(0, 5)
	var removed: Array[int] = []
	state.on_remove(state.players, func(player: Tavern.PlayerState) -> void: removed.append(player.number))
	var welcome := trace.game.welcome
	var other := OvertimeWelcome.new(Trace.Reader.new([]), 0)
	other.game = "mygame"
	other.kinds = welcome.kinds
	other.ticks_per_second = welcome.ticks_per_second
	other.ticks_per_frame = welcome.ticks_per_frame
	trace.game.play("ws://127.0.0.1:1/v1/play", "token")
	trace.game._on_welcomed(other)
	check.call(not state.is_loaded and state.me == null and state.props.is_empty() and removed == [welcome.player],
			"entering another game clears the tree of the old one")
	trace.game.free()


## [param fleet] is the generated script of that game, with FLEET_STEP.
static func test_types(fleet: GDScript, steps: String, check: Callable) -> void:
	var mistake: String = fleet.call(&"check", steps, Callable(fleet, &"step"))
	check.call(mistake == "", "an element reads and writes every encoding " + mistake)
	mistake = fleet.call(&"check", steps, func(_me: Object, _before: Object, _input: Object) -> void: pass)
	check.call(mistake != "", "a wrong step for an element is found out")
	var state := Tavern.State.new()
	state.phase = Tavern.Phase.OVER
	check.call(state.to_dictionary().phase == 2 and Tavern.Mood.ROWDY == "rowdy", "constants of the game become enums")


class Listener extends Node:
	func on_gold(_gold: int, _old: int) -> void:
		pass

	func step(me: Tavern.PlayerState, _before: Tavern.PlayerState, _input: Tavern.PlayerInput) -> void:
		me.pos.x += 3
