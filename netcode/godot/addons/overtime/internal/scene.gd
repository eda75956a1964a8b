extends RefCounted
## The complete state of one tick, grouped by kind.

const Channel := preload("channel.gd")

## Added to the key of a row whose kind and id another channel has as well.
const DUPLICATE := 1 << 32

var tick := 0
## The texts of the connection that delivered the tick; their ids differ between nodes.
var texts: Dictionary[int, String] = {}

var _by_kind: Array[Dictionary] = []


func _init(channels: Dictionary[int, Channel], kind_count: int) -> void:
	for i: int in kind_count:
		_by_kind.append({})
	for channel: Channel in channels.values():
		var all := channel.rows
		for id: int in all:
			var group := _by_kind[all[id][Channel.KIND]]
			var key := id
			while key in group:
				key += DUPLICATE
			group[key] = all[id]


## Returns the same state at another tick.
func at(other_tick: int) -> RefCounted:
	var none: Dictionary[int, Channel] = {}
	var copy := new(none, 0)
	copy.tick = other_tick
	copy.texts = texts
	copy._by_kind = _by_kind
	return copy


## Returns the rows of a kind by id; none for the kind -1.
func rows(kind: int) -> Dictionary:
	return _by_kind[kind] if kind >= 0 else {}
