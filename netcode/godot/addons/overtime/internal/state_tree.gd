extends RefCounted
## One tree of a match's state: that on screen, or the newest.

const Binding := preload("binding.gd")
const BoundValue := preload("bound_value.gd")
const Branch := preload("branch.gd")
const ElementPredictor := preload("element_predictor.gd")
const Events := preload("state_events.gd")
const Layout := preload("layout.gd")
const Table := preload("state_table.gd")

var root: OvertimeStateRoot

var _game: OvertimeMatch
var _game_name: String
var _type: OvertimeStateType
var _events := Events.new()
var _table: Table # of the root; null while the types are not bound
var _own: Array[Table] = [] # that may have the player's element, by rank
var _lists: Array[OvertimeRows] = [] # of all tables
var _top: Branch
var _predictor: ElementPredictor


func _init(game: OvertimeMatch, game_name: String, type: OvertimeStateType, is_latest: bool) -> void:
	_game = game
	_game_name = game_name
	_type = type
	root = type._create()
	root._is_latest = is_latest
	if type._members and type._members[-1][0] == "$me":
		root._me = type._members[-1][1]


## Binds the types to the welcome. The tree keeps its content until the new state is there.
func bind() -> void:
	_table = null
	_own = []
	_predictor = null
	_lists = []
	if _game.welcome == null or _game._types.is_away(_game_name):
		return
	var layout := Layout.of(_game.welcome, _game._types.predates(_game_name))
	var misfits: Array[String] = []
	var binding := Binding.new(layout, _type, null, misfits) if layout else null
	if layout == null or misfits:
		_game._types.report(_game_name, misfits[0] if layout else "the game has no state tree")
		return
	_table = Table.new(binding, _game.welcome, _game._history, root._is_latest, _events)
	for table: Table in _table.all():
		_lists.append_array(table.parts)
		if table.binding.type._is_mine:
			_own.insert(_own.filter(func(other: Table) -> bool: return _rank(other) >= _rank(table)).size(), table)


## Removes all elements, without calling the game's receivers. Call [method bind] next.
func clear() -> void:
	if _top:
		_top.clear()
		_dispose_tables()
	if root._me:
		root._put(root._me, null, _events)
	_top = null
	root.is_loaded = false
	_events.end_update()


## Takes in the newest state, without calling the game.
func take() -> void:
	if root._is_latest:
		for list: OvertimeRows in _lists:
			list._copy_changes()
		_update()


## Moves to the tick on screen, without calling the game's receivers.
func show() -> void:
	if root._is_latest:
		return
	var timeline := _game._timeline
	for list: OvertimeRows in _lists:
		list._screen.show(timeline)
	var own := _find_own() if root._step.is_valid() else null
	if own and _rank(own) == _rank(_own[0]):
		if _predictor == null or _predictor.step.step != root._step or _predictor._table != own:
			_predictor = ElementPredictor.new(own, root._step, root._input_class)
		_predictor.show(_game)
	else:
		_predictor = null
	_update()


func has_step_function() -> bool:
	return _table != null and root._step.is_valid()


func confirm(kind: OvertimeKind, provisional: int, id: int) -> void:
	if _table:
		_table.confirm(kind, provisional, id)


func emit() -> void:
	_events.emit()


## Ends all cycles of references. The objects keep their last values.
func dispose() -> void:
	if _top:
		for element: Table.Element in _top.elements:
			_top.table.drop(element, null)
		_dispose_tables()
	_events.discard()
	root._step = Callable()
	_release(root)


## The structs that are part of the root stay in it when the tree is cleared.
static func _release(object: OvertimeState) -> void:
	object._release()
	for field: Variant in object._fields().values():
		if field is OvertimeState:
			var inner: OvertimeState = field
			_release(inner)


func _update() -> void:
	if _table == null:
		return
	if _top == null or _top.table != _table:
		if _table.parts[0]._followed.is_empty():
			return
		if _top:
			_top.clear()
			_dispose_tables()
		_top = Branch.new(_table, [root], BoundValue.new(_type, -1), null)
		_table.attach(_top, Table.ROOT_KEY)
	_table.update(_game.player)
	if root._me:
		var own := _find_own()
		root._put(root._me, own.mine.value if own else null, _events)
	root.is_loaded = true
	_events.end_update()


static func _rank(table: Table) -> int:
	return table.binding.type._mine_rank


func _find_own() -> Table:
	for table: Table in _own:
		if table.mine:
			return table
	return null


func _dispose_tables() -> void:
	for table: Table in _top.table.all():
		table.dispose()
