extends RefCounted
## The part of the driver that uses the generated types of the game tavern.

const Tavern := preload("tavern.gd")

const SUBSCRIBE_AT := 10 # the move

var _game: OvertimeMatch
var _emit: Callable
var _screen: Tavern.State
var _is_subscribed := false


func _init(game: OvertimeMatch, feature: String, emit: Callable) -> void:
	_game = game
	_emit = emit
	if feature == "tree":
		_screen = Tavern.State.of(game)
		_screen.predict(step)
		game.ticked.connect(_on_ticked.bind(Tavern.State.latest(game)).unbind(1))
	elif feature == "typed-rows":
		var lists: Array[OvertimeRows] = [
			Tavern.StateRow.rows(game), Tavern.PlayersRow.rows(game), Tavern.PlayersPart1Row.rows(game),
			Tavern.BossRow.rows(game), Tavern.Board9Row.rows(game),
		]
		game.ticked.connect(_print_rows.bind(lists).unbind(1))


static func step(me: Tavern.PlayerState, _before: Tavern.PlayerState, input: Tavern.PlayerInput) -> void:
	me.pos.x += input.x * 10
	me.purse.spent += input.x * 10


func draw() -> void:
	if _screen:
		_print("tree-draw", _screen)


## Sends texts, each of which is a list of code points.
func say(texts: Array) -> void:
	var calls := Tavern.Calls.new(_game)
	for codes: Array in texts:
		var line := Tavern.LineValue.new()
		for code: int in codes:
			line.text += char(code)
		var reply := await calls.send_say(line)
		_emit.call("reply", {"text": reply.error.text if reply.error else reply.value})


func _on_ticked(state: Tavern.State) -> void:
	if not _is_subscribed and state.moves >= SUBSCRIBE_AT:
		_subscribe(state)
		_buy(2)
		_buy(-1)
	_print("tree", state)


func _buy(count: int) -> void:
	var argument := Tavern.BuyValue.new()
	argument.count = count
	var reply := await Tavern.Calls.new(_game).send_buy(argument)
	_emit.call("reply", {"text": reply.error.text if reply.error else str(reply.value)})


func _print(event: String, state: Tavern.State) -> void:
	if state.is_loaded:
		_emit.call(event, {"player": state.me.number if state.me else 0, "state": state.to_dictionary()})


func _event(event: String, path: String, key: Variant, value: Variant, old: Variant = null) -> void:
	_emit.call(event, {"path": path, "key": key, "value": value, "old": old})


## Prints the additions and removals of a collection, with a property of each element or else the element itself.
func _follow(object: OvertimeState, collection: Variant, path: String, property := "") -> void:
	var report := func(value: Variant, key: Variant, event: String) -> void:
		_event(event, path, key, value[property] if property else value)
	object.on_add(collection, report.bind("tree-add"))
	object.on_remove(collection, report.bind("tree-remove"))


func _subscribe(state: Tavern.State) -> void:
	_is_subscribed = true
	_follow(state, state.log, "log")
	_follow(state, state.players, "players", "number")
	state.on_boss_changed(func(boss: Tavern.BossState, old: Tavern.BossState) -> void:
		_event("tree-change", "boss", null, boss != null, old != null))
	state.on_add(state.players, func(p: Tavern.PlayerState) -> void:
		p.on_gold_changed(func(gold: int, old: int) -> void:
			_event("tree-change", "gold %d" % p.number, null, gold, old))
		_follow(p, p.inventory, "inventory %d" % p.number, "id")
		_follow(p, p.stats, "stats %d" % p.number))


func _print_rows(lists: Array[OvertimeRows]) -> void:
	var root: Tavern.StateRow = lists[0].latest()[0]
	var board: Tavern.Board9Row = lists[4].latest()[0]
	var state := {"moves": root.moves, "cell": board.value4, "hp": null}
	for player: Tavern.PlayersRow in lists[1].latest():
		for part: Tavern.PlayersPart1Row in lists[2].latest():
			if part.key == player.key:
				state.merge({"y": player.pos_y, "secret": part.secret})
	for boss: Tavern.BossRow in lists[3].latest():
		state.hp = boss.hp
	_emit.call("typed-rows", {"state": state})
