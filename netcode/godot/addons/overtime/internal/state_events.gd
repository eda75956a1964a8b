extends RefCounted
## The events of one update of a tree. They wait until the tree is complete, and go to the callables that existed
## before: a later one has been given the new state by its replay.

## Counts the updates.
var stamp := 1
## The signals to emit after the calls.
var last: Array[Signal] = []
## What to call when the tree is complete, which may add events.
var finishers: Array[Callable] = []
## What to call after all events.
var releases: Array[Callable] = []
## Keeps the objects alive that have left the tree, until their events are over.
var gone: Array[RefCounted] = []

var _queue: Array[Array] = [] # callables and their arguments in turn


## Returns a new array with the callables that are still valid, and another.
static func with(callables: Array, f: Callable) -> Array:
	return without(callables, Callable()) + [f]


static func without(callables: Array, f: Callable) -> Array:
	return callables.filter(func(other: Callable) -> bool: return other != f and other.is_valid())


## Calls with as many arguments as the callable takes.
static func invoke(f: Callable, arguments: Array) -> void:
	if f.is_valid():
		f.callv(arguments.slice(0, maxi(0, f.get_argument_count())))


func add(callables: Array, arguments: Array) -> void:
	if callables:
		_queue.append(callables)
		_queue.append(arguments)


func end_update() -> void:
	for finish: Callable in finishers:
		finish.call()
	finishers.clear()
	stamp += 1


func emit() -> void:
	if not (_queue or last or releases or gone):
		return
	for i: int in range(0, _queue.size(), 2):
		for f: Callable in _queue[i]:
			invoke(f, _queue[i + 1])
	for event: Signal in last:
		event.emit()
	discard()


func discard() -> void:
	for release: Callable in releases:
		release.call()
	_queue.clear()
	last.clear()
	releases.clear()
	gone.clear()
