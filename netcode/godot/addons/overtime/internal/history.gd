extends RefCounted
## The last scenes, with the rows of all channels merged by kind, and their texts resolved.

const Channel := preload("channel.gd")
const RowStore := preload("row_store.gd")
const Scene := preload("scene.gd")
const State := preload("state.gd")
const Texts := preload("texts.gd")

var texts := Texts.new()
## By kind.
var stores: Array[RowStore] = []
## From the oldest to the newest.
var scenes: Array[Scene] = []
## Before the first frame, it has the number 0 and no rows.
var newest := Scene.new()

var _kinds_of: Dictionary[int, PackedByteArray] = {} # by id: the kind of each channel's row with that id


func _init(kinds: Array[OvertimeKind]) -> void:
	for kind: OvertimeKind in kinds:
		stores.append(RowStore.new(kind, texts))


## Adds a scene with the rows that have changed since the last.
func push(state: State) -> void:
	if state.tick() <= newest.tick:
		scenes.clear() # the match went back in time
	hold(state.tick())
	var number := newest.number
	var regrouped := state.regrouped
	var changed := state.changed
	if state.has_restarted:
		for id: int in _kinds_of:
			regrouped[id] = Channel.ABSENT
		for channel: Channel in state.channels.values():
			regrouped.merge(channel.rows)
	for id: int in changed:
		if id in regrouped or _kinds_of[id].size() > 1:
			regrouped[id] = Channel.ABSENT
		else:
			var row := changed[id]
			stores[row[Channel.KIND]].put(id, row, number)
	if regrouped:
		var channels := state.channels.values()
		for id: int in regrouped:
			_regroup(id, channels)
	state.settle()
	if texts.are_stale:
		texts.are_stale = false
		for store: RowStore in stores:
			store.resolve_texts(number)


## Repeats the newest state at a later tick, so that the next change takes one frame.
func hold(tick: int) -> void:
	var scene := Scene.new()
	scene.number = newest.number + 1
	scene.tick = tick
	newest = scene
	scenes.append(scene)
	if scenes.size() > RowStore.KEPT_SCENES:
		scenes.pop_front()


## Whether the stores still have all changes after a scene.
func reaches(scene: int) -> bool:
	return scene > 0 and scene >= newest.number - RowStore.KEPT_SCENES


## Stores the rows that the channels have under an id, and removes those that they no longer have.
func _regroup(id: int, channels: Array) -> void:
	var kinds := PackedByteArray()
	for channel: Channel in channels:
		if id in channel.rows:
			var row := channel.rows[id]
			var kind := row[Channel.KIND]
			stores[kind].put(id + kinds.count(kind) * RowStore.DUPLICATE, row, newest.number)
			kinds.append(kind)
	if id in _kinds_of and _kinds_of[id] != kinds:
		for kind: int in _kinds_of[id]:
			for rank: int in range(kinds.count(kind), _kinds_of[id].count(kind)):
				stores[kind].put(id + rank * RowStore.DUPLICATE, Channel.ABSENT, newest.number)
	if kinds:
		_kinds_of[id] = kinds
	else:
		_kinds_of.erase(id)
