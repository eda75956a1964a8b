extends RefCounted
## Compares two versions of a list of plain values. It finds the fewest edits, or some edits if that takes very many. Of
## equally few it prefers those that only append, so that a log with repeated lines reports its newest ones.

const MAX_EDITS := 128 # time and memory grow with the square

## The indexes of the values that have left the older version, ascending.
var removed := PackedInt32Array()
## The indexes of the values that have entered the newer version, ascending.
var added := PackedInt32Array()

var _reach: Array[PackedInt32Array] = [] # how far into the older version d edits get, of which r are removals


func compare(before: Array, after: Array) -> void:
	var kept := 0
	for i: int in before.size():
		if kept < after.size() and is_same(before[i], after[kept]):
			kept += 1
		else:
			removed.append(i)
	added = PackedInt32Array(range(kept, after.size()))
	_shorten(before, after, mini(removed.size() + added.size() - 1, MAX_EDITS))


func _ends_with_addition(d: int, r: int) -> bool:
	return r == 0 or (r < d and _reach[d - 1][r - 1] < _reach[d - 1][r])


## Myers' algorithm, up to a number of edits.
func _shorten(before: Array, after: Array, limit: int) -> void:
	for d: int in limit + 1:
		_reach.append(PackedInt32Array())
		for r: int in d + 1:
			var x := 0 if d == 0 else _reach[d - 1][r] if _ends_with_addition(d, r) else _reach[d - 1][r - 1] + 1
			var y := x + d - 2 * r
			while x < before.size() and y < after.size() and is_same(before[x], after[y]):
				x += 1
				y += 1
			_reach[d].append(x)
			if x >= before.size() and y >= after.size():
				_trace(d, r)
				return


func _trace(edits: int, removals: int) -> void:
	removed.clear()
	added.clear()
	var r := removals
	for d: int in range(edits, 0, -1):
		if _ends_with_addition(d, r):
			added.append(_reach[d - 1][r] + d - 1 - 2 * r)
		else:
			r -= 1
			removed.append(_reach[d - 1][r])
	removed.reverse()
	added.reverse()
