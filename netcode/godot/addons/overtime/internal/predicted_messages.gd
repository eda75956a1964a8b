extends RefCounted
## The predicted messages that the server has not sent yet, by the module's handles. The module bounds them.

signal predicted(message: Open)

var open: Dictionary[int, Open] = {}
## Whether the server's message that is being delivered has been predicted.
var is_repeated := false

var _fresh: Array[Open] = []
var _settled: Array[Open] = []


func add(handle: int, envelope: PackedByteArray) -> void:
	open[handle] = Open.new()
	open[handle].envelope = envelope
	_fresh.append(open[handle])


## Returns false if no such message is open.
func settle(handle: int, is_confirmed: bool) -> bool:
	if handle in open:
		open[handle].is_confirmed = is_confirmed
		_settled.append(open[handle])
	return open.erase(handle)


func withdraw_all() -> void:
	_settled.append_array(open.values())
	open.clear()
	_fresh.clear()


## Tells the game what the other methods have noted.
func emit() -> void:
	while _settled:
		var message: Open = _settled.pop_front()
		message.finish()
	while _fresh:
		predicted.emit(_fresh.pop_front())


class Open:
	signal _finished

	var envelope: PackedByteArray
	var is_confirmed := false

	var _is_finished := false

	func finish() -> void:
		_is_finished = true
		_finished.emit()

	func outcome() -> bool:
		if not _is_finished:
			await _finished
		return is_confirmed
