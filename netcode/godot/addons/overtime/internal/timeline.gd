extends RefCounted
## The tick on screen. It runs about two state frames behind the newest one, and more when frames arrive
## irregularly. It corrects itself by running a few percent faster or slower. Times are in seconds.

const History := preload("history.gd")
const Scene := preload("scene.gd")

const MIN_TRANSITS := 8
const MAX_TRANSITS := 64
const MIN_DELAY := 1.8 # state frames, as the next three
const MAX_DELAY := 8.0
const SNAP_ERROR := 5.0
const CATCH_UP_ERROR := 2.0
const BASE_RATE := 40.0 # state frames a second, above which those three keep their duration
const SLOW_RATE := 30.0 # below which MAX_TRANSITS and CATCH_UP_ERROR keep their duration
const LONG_FRAME := 0.1 # seconds
const MAX_GAP := 2.0 # seconds without a frame, after which the earlier ones are out of date
const MAX_DRIFT := 0.04
const CATCH_UP_SPEED := 1.25
const GAIN := 0.05

var tick := 0.0
## By how many seconds the screen should be behind the newest state.
var behind := 0.0
## The last state at or before [member tick], or else the oldest. Null before the first frame.
var from: Scene
## The state after it, or null.
var to: Scene

var _hz: int
var _ticks_per_frame: int
var _scale: float # see BASE_RATE
var _slow_scale: float # see SLOW_RATE
var _extrapolation: float # state frames for which rows move on without a newer one: 100 ms, and at least 3
var _history: History
var _transits: Array[float] = [] # arrival time minus tick, in ticks
var _offset := 0.0 # from the local time, in ticks, to the tick that should be on screen
var _overdue_since := INF # the screen has been past each frame that arrived
var _overdue := 0.0 # for how long that has gone on, in state frames; a burst takes no time
var _moved_at := -INF
var _arrived_at := -INF
var _drawn_at := -INF
var _has_arrived := false # since then


func _init(history: History, hz: int, ticks_per_frame: int) -> void:
	_history = history
	_hz = hz
	_ticks_per_frame = ticks_per_frame
	_scale = maxf(1, hz / BASE_RATE / ticks_per_frame)
	_extrapolation = maxf(3, floorf(hz / (10.0 * ticks_per_frame)))
	_slow_scale = minf(1, hz / SLOW_RATE / ticks_per_frame)


## Starts over for a new connection. The screen stands still until a frame arrives.
func restart() -> void:
	_transits.clear()
	_has_arrived = false
	_moved_at = -INF


## Notes that the history has a new scene.
func arrived(now: float) -> void:
	if now - _arrived_at > MAX_GAP:
		restart()
	_arrived_at = now
	var transit := now * _hz - _history.newest.tick
	if _has_arrived and now - _drawn_at > LONG_FRAME:
		_transits.pop_back() # that frame has waited for the program, which says nothing about the network
	_has_arrived = true
	if _transits: # no delay hides a long stall, so it is forgotten when it is over
		var limit: float = _transits.min() + MAX_DELAY * _scale * _ticks_per_frame
		while transit <= limit and _transits[-1] > limit:
			_transits.pop_back()
	_transits.append(transit)
	_overdue_since = minf(_overdue_since, now) if tick > _history.newest.tick else INF
	_overdue = maxf(0, now - _overdue_since) * _hz / _ticks_per_frame
	if _transits.size() > maxf(MIN_TRANSITS, MAX_TRANSITS * _slow_scale):
		_transits.pop_front()
	var fastest: float = _transits.min()
	var slowest: float = _transits.max()
	var delay := clampf(1 + (slowest - fastest) / _ticks_per_frame, MIN_DELAY, MAX_DELAY * _scale)
	_offset = -fastest - delay * _ticks_per_frame
	behind = delay * _ticks_per_frame / _hz


func advance(now: float) -> void:
	_drawn_at = now
	_has_arrived = false
	if _transits.is_empty():
		if from:
			_show(tick) # the history may have dropped that scene
		return
	var target := now * _hz + _offset
	var step := (now - _moved_at) * _hz
	var error := (target - tick - step) / _ticks_per_frame
	_moved_at = now
	var catches_up := error > CATCH_UP_ERROR * _scale * _slow_scale
	var speed := CATCH_UP_SPEED if catches_up else 1 + clampf(error * GAIN, -MAX_DRIFT, MAX_DRIFT)
	# Going back after one stall would put the screen beyond the reach of lag compensation.
	var snaps := absf(error) > SNAP_ERROR * _scale and (error > 0 or is_inf(step) or _overdue > MAX_DELAY * _scale)
	_show(target if snaps else tick + step * speed)


## Shows the newest state from now on.
func freeze() -> void:
	restart()
	if _history.scenes:
		_show(_history.newest.tick)


## Shows a tick that a replay has chosen, or the nearest one that the history has. That must have a scene.
func show_nearest(at: float) -> void:
	_show(clampf(at, _history.scenes[0].tick, _history.newest.tick))


## The state frames that the picture is beyond [member from]. The server may have left some out.
func progress() -> float:
	return clampf((tick - from.tick) / _ticks_per_frame, 0, INF if to else _extrapolation) if from else 0.0


## How far the screen is on the way from [member from] to [member to], from 0 to 1.
func fraction() -> float:
	return clampf((tick - from.tick) / (to.tick - from.tick), 0, 1) if to else 0.0


## The state frames from [member from] to [member to], or to the tick on screen if there is no later scene.
func frames() -> float:
	return ((float(to.tick) if to else tick) - from.tick) / _ticks_per_frame


func _show(at: float) -> void:
	var scenes := _history.scenes
	var i := scenes.size() - 1
	while i > 0 and scenes[i].tick > at:
		i -= 1
	tick = at
	from = scenes[i]
	to = scenes[i + 1] if i + 1 < scenes.size() else null
