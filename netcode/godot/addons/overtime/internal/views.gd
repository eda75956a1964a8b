extends RefCounted
## The rows and trees that a game has asked for. A receiver of their signals may ask for more.

const StateTree := preload("state_tree.gd")

var rows: Dictionary[Array, OvertimeRows] = {} # by kind and type
var trees: Dictionary[Array, StateTree] = {} # by class, and whether it is the newest state

var _game: OvertimeMatch


func _init(game: OvertimeMatch) -> void:
	_game = game


func open_rows(kind: String, type: GDScript) -> OvertimeRows:
	var key := [kind, type]
	if key not in rows:
		rows[key] = OvertimeRows.new(kind, type)
		if _game.welcome:
			_bind_rows(rows[key])
			rows[key]._start()
			_game._types.bind()
	return rows[key]


func open_tree(game: String, type: GDScript, is_latest: bool) -> OvertimeStateRoot:
	var key := [type, is_latest]
	if key not in trees:
		var description: OvertimeStateType = type.call(&"_describe")
		var tree := StateTree.new(_game, game, description, is_latest)
		trees[key] = tree
		if _game.welcome:
			_game._types.bind()
			tree.bind()
			tree.take()
			if _game._timeline.from:
				tree.show()
	return trees[key].root


func dispose() -> void:
	for tree: StateTree in trees.values():
		tree.dispose()


## Gives the trees the newest state, and returns them for [method emit_changes].
func take_state() -> Array:
	var all_trees := trees.values()
	for tree: StateTree in all_trees:
		tree.take()
	return all_trees


func emit_changes(all_trees: Array) -> void:
	for list: OvertimeRows in rows.values():
		list._update()
	for tree: StateTree in all_trees:
		tree.emit()


## Empties all for a transfer. It emits [param moving] before their own signals.
func clear(is_other_game: bool, moving: Signal) -> void:
	var all_trees := trees.values()
	for tree: StateTree in all_trees:
		tree.clear()
		tree.bind()
	moving.emit()
	for list: OvertimeRows in rows.values():
		if is_other_game and not list._game_name:
			list.stop_predicting()
		list._unbind()
	for tree: StateTree in all_trees:
		tree.emit()


## Moves the rows on screen. No signal is emitted while some kinds have moved and others have not.
func show() -> void:
	var lists := rows.values()
	var all_trees := trees.values()
	for list: OvertimeRows in lists:
		list._update() # of those that the game has just asked for
	_game.prediction._draw()
	for list: OvertimeRows in lists:
		list._add_predicted()
	for list: OvertimeRows in lists:
		list._show(_game._timeline)
		if _game._is_resting():
			list._rest(_game._quiet.tick)
		list._show_prediction(_game._step_target(), _game._outbox, _game._sampler.input, _game._now, _game._time)
	for tree: StateTree in all_trees:
		tree.show()
	for tree: StateTree in all_trees:
		tree.emit()
	for list: OvertimeRows in lists:
		list._sweep()
	_game.prediction._messages.emit()


## Starts over after a welcome with other field tables.
func rebind(is_other_game: bool) -> void:
	var all_trees := trees.values()
	for tree: StateTree in all_trees:
		if is_other_game:
			tree.clear()
		tree.bind()
	for list: OvertimeRows in rows.values():
		_bind_rows(list)
	for tree: StateTree in all_trees:
		tree.emit()


func _bind_rows(list: OvertimeRows) -> void:
	if _game._types.is_away(list._game_name):
		list._unbind()
		return
	list._bind(_game.welcome, _game._history)
	if list._store or list._game_name or not _game._types.was_moved: # otherwise it may be a kind of another game
		_game._types.report(list._game_name, list._misfit)
