extends RefCounted
## While a match is quiet, the server leaves out the state frames in which nothing changes. This counts them by the
## local clock, and decides when the server can repeat the input. It serves one connection. Times are in seconds.

const MIN_MARGIN := 0.025 # by which a local frame is later than the server's would be
const QUIET_OVERLAP := 1.0 # a frame further behind the local ones says that the match went back
const ACTIVE_OVERLAP := 0.25
const REPEAT_AFTER := 3 # equal samples in a row

## The longest time between two frames; 0 while the match is active.
var heartbeat := 0.0:
	set(value):
		heartbeat = value
		if value == 0:
			stop_repeating()
## The tick of the last frame that was reported, local ones included.
var tick := 0
## Whether the last frame from the server followed frames that were left out.
var resumed := false

var _hz: float
var _ticks_per_frame: int
var _received := 0
var _arrived_at := 0.0
var _was_quiet := false
var _owed := false
var _last := OvertimeControls.new()
var _streak := 0


func _init(hz := 1, ticks_per_frame := 1) -> void:
	_hz = hz
	_ticks_per_frame = ticks_per_frame


## Notes a frame from the server. Returns false if local frames have overtaken it: the next one reports it.
func arrived(frame_tick: int, now: float) -> bool:
	resumed = _was_quiet and frame_tick > _received + _ticks_per_frame
	var overlap := QUIET_OVERLAP if heartbeat > 0 else ACTIVE_OVERLAP
	_owed = frame_tick > _received and frame_tick <= tick and (tick - frame_tick) / _hz < overlap
	_received = frame_tick
	_arrived_at = now
	_was_quiet = heartbeat > 0
	if not _owed:
		tick = frame_tick
	return not _owed


## Goes on to the next local frame if that is due. They stop before the heartbeat.
func advance(now: float) -> bool:
	if not _was_quiet:
		return false
	var half := _ticks_per_frame / _hz / 2
	var ahead := (tick + _ticks_per_frame - _received) / _hz
	var due := ahead < heartbeat - half and now >= _arrived_at + ahead + maxf(MIN_MARGIN, half)
	if not (due or _owed):
		return false
	tick += _ticks_per_frame
	_owed = false
	return true


## Notes the input of a tick; see [method is_repeating].
func sampled(input: OvertimeControls) -> void:
	var same := input._equals(_last)
	_streak = mini(_streak + 1, REPEAT_AFTER + 1 if heartbeat > 0 else REPEAT_AFTER) if same else 1
	_last = input


## Whether the server repeats the newest sample.
func is_repeating() -> bool:
	return _streak > REPEAT_AFTER


## Has the next input sent as a sample.
func stop_repeating() -> void:
	_streak = 0
