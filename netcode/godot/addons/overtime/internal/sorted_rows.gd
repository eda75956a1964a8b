extends RefCounted
## Row objects by key. Their order is brought up to date only when somebody asks for it.

const MAX_MOVES := 256 # after more insertions and removals, sorting all rows is quicker

var rows: Dictionary[int, OvertimeRow] = {}

var _keys := PackedInt64Array() # ascending; parallel to _list
var _list: Array[OvertimeRow] = []
var _pending: Dictionary[int, bool] = {} # keys whose entries in the list are outdated
var _moves := 0


func put(key: int, row: OvertimeRow) -> void:
	_moves += int(key not in rows)
	rows[key] = row
	if _moves <= MAX_MOVES:
		_pending[key] = true


func erase(key: int) -> void:
	if rows.erase(key):
		_moves += 1
		if _moves <= MAX_MOVES:
			_pending[key] = true


## Returns a new array of the rows, ascending by key.
func list() -> Array[OvertimeRow]:
	if _moves > MAX_MOVES:
		rows.sort()
		_keys = PackedInt64Array(rows.keys())
		_list.assign(rows.values())
	else:
		for key: int in _pending:
			_update(key)
	_pending.clear()
	_moves = 0
	return _list.duplicate()


func _update(key: int) -> void:
	var at := _keys.bsearch(key)
	var is_listed := at < _keys.size() and _keys[at] == key
	if key in rows and is_listed:
		_list[at] = rows[key]
	elif key in rows:
		_keys.insert(at, key)
		_list.insert(at, rows[key])
	elif is_listed:
		_keys.remove_at(at)
		_list.remove_at(at)
