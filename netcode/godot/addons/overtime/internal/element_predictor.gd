extends RefCounted
## Predicts the player's own element, by replacing its rows on screen before the tree reads them.

const BoundValue := preload("bound_value.gd")
const Channel := preload("channel.gd")
const ElementStep := preload("element_step.gd")
const Predictor := preload("predictor.gd")
const Table := preload("state_table.gd")

var step: ElementStep

var _table: Table
var _predictor := Predictor.new()
var _element: Table.Element
var _scene := 0
var _shown := OvertimeRow.new()


func _init(table: Table, function: Callable, input_class: GDScript) -> void:
	_table = table
	step = ElementStep.new(table.binding, function, input_class)
	_predictor.step = step.run
	_shown.values.resize(step.kind.fields.size())


func show(game: OvertimeMatch) -> void:
	var mine := _table.mine
	if mine == null or mine.row_set == null or not _is_current(mine, 0):
		_element = null
		return
	if mine != _element:
		_predictor.row = null
	if mine != _element or _scene != game._history.newest.number:
		_element = mine
		_scene = game._history.newest.number
		_reconcile(game)
	if game._is_resting():
		_predictor.rest(game.tick)
	step.borrow(mine.nodes)
	if not _predictor.show(_shown, game._step_target(), game._outbox, game._sampler.input, game._now, game._time):
		return
	for part: int in step.offsets.size():
		if step.has_part[part] and _is_current(mine, part):
			_overwrite(part, mine.row_set.rows[part])


func _is_current(element: Table.Element, part: int) -> bool:
	var row := element.row_set.rows[part]
	return row != null and row._key in _table.parts[part]._store.rows and row._key in _table.parts[part]._followed


func _reconcile(game: OvertimeMatch) -> void:
	var joined := OvertimeRow.new()
	var velocities := PackedFloat64Array()
	joined.kind = step.kind
	for part: int in step.offsets.size():
		var store := _table.parts[part]._store
		step.has_part[part] = _is_current(_element, part)
		if not step.has_part[part]:
			joined.values.resize(joined.values.size() + store.kind.fields.size())
			velocities.resize(velocities.size() + store.kind.linear.size())
			continue
		var key := _element.row_set.rows[part]._key
		var row := store.create(key, OvertimeRow)
		joined.values.append_array(row.values)
		for field: int in row.texts:
			joined.texts[step.offsets[part] + field] = row.texts[field]
		for displacement: float in store.rows[key].slice(Channel.VALUES + row.values.size()):
			velocities.append(displacement / game.welcome.ticks_per_frame)
	_predictor.reconcile(joined, velocities, game._history.newest.tick)


## Copies the numbers, but not the element's place: that must fit the other rows on screen.
func _overwrite(part: int, row: OvertimeRow) -> void:
	var values := row.values
	for v: BoundValue in _table.binding.values[part]:
		if v != _table.binding.id:
			for f: int in range(v.column.index, v.columns[-1].index + v.columns[-1].width):
				values[f] = _shown.values[step.offsets[part] + f]
	_table.parts[part]._screen.invalid[row._key] = true
	_table.parts[part]._touched[row._key] = true
