extends RefCounted
## What the prediction module draws in place of one kind's interpolated rows.

## By id. A row without values is hidden.
var values: Dictionary[int, PackedFloat64Array] = {}
## The ids that have been set or released for this frame, and those of which only linear fields have changed.
var changed: Dictionary[int, bool] = {}
var moved: Dictionary[int, bool] = {}
## Whether an override has begun or ended.
var has_new_ids := false


func put(id: int, row: PackedFloat64Array) -> void:
	has_new_ids = has_new_ids or id not in values
	values[id] = row
	changed[id] = true


func release(id: int) -> void:
	if values.erase(id):
		has_new_ids = true
		changed[id] = true
		moved.erase(id)


## Forgets what has changed, after all lists have taken it.
func settle() -> void:
	changed.clear()
	moved.clear()
	has_new_ids = false
