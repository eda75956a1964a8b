extends HTTPRequest
## A request whose timeout leaves out the time in which the game was loading or suspended. The engine's own would charge
## it with the whole of a long frame, even the one before it began.

const TIMEOUT := 10.0 # seconds, as the next
const LONGEST_FRAME := 0.5

var patience := TIMEOUT
var held := 0.0 # seconds for which the server may hold a long poll, on top of that
var is_aborted := false

var _waited := 0.0
var _counted_at := Time.get_ticks_msec()


func _process(_delta: float) -> void:
	var now := Time.get_ticks_msec()
	count_frame((now - _counted_at) / 1000.0)
	_counted_at = now


func count_frame(seconds: float) -> void:
	_waited += minf(seconds, LONGEST_FRAME)
	if _waited >= patience + held:
		give_up()


## Gives up because the answer is no longer wanted.
func abort() -> void:
	is_aborted = true
	give_up()


## Closes the connection, and completes as after a timeout.
func give_up() -> void:
	if not is_queued_for_deletion():
		cancel_request()
		request_completed.emit(RESULT_TIMEOUT, 0, PackedStringArray(), PackedByteArray())
