extends RefCounted
## Client-side prediction: replays the input that the server has not answered on the player's newest row, and fades out
## the error when the server disagrees.

const MatchTime := preload("match_time.gd")
const Outbox := preload("outbox.gd")

const FADE_TIME := 0.06 # seconds in which an error shrinks to a third

var is_mine: Callable
var step: Callable
## The player's row in the newest state, or null.
var row: OvertimeRow

var _time: MatchTime
var _before: OvertimeRow # one tick earlier
var _server_tick := 0
var _replayed: OvertimeRow # after _replayed_tick; null if the replay has to start over
var _replayed_before: OvertimeRow
var _replayed_tick := 0
var _corrected := false # a new state has come since the row was shown
var _error := PackedFloat64Array()
var _shown := PackedFloat64Array() # without the error; empty if the row was not shown
var _shown_tick := 0.0
var _shown_input: OvertimeControls
var _shown_at := 0.0


## Takes the player's row from a new state, with the velocities of its linear fields per tick.
func reconcile(mine: OvertimeRow, velocities: PackedFloat64Array, tick: int) -> void:
	if mine == null or row == null or mine.id != row.id or mine.kind != row.kind:
		_shown.clear()
	row = mine
	if mine == null:
		return
	_before = mine.copy()
	for i: int in velocities.size():
		_before.values[mine.kind.linear[i]] -= velocities[i]
	_server_tick = tick
	_replayed = null
	_corrected = true


## Notes that the newest state still holds at a tick, as in a quiet match.
func rest(tick: int) -> void:
	if tick > _server_tick:
		_server_tick = tick
		_replayed = null


## Moves the row on screen to where the player's input takes it by a tick. Returns false if it is not predicted.
func show(
		shown: OvertimeRow, tick: float, outbox: Outbox, input: OvertimeControls, now: float, time: MatchTime) -> bool:
	_time = time
	if tick < 0:
		_shown.clear()
		return false
	if _shown.is_empty():
		_error.resize(row.values.size())
		_error.fill(0)
	elif _corrected and _shown_tick >= _server_tick:
		_measure_error(outbox)
	_shown = _replay(tick, outbox, input)
	var values := shown.values # in place, because the interpolator shares the array
	for f: int in values.size():
		values[f] = _shown[f]
	shown.texts = row.texts
	for f: int in row.kind.linear:
		_error[f] *= exp((_shown_at - now) / FADE_TIME)
		values[f] += _error[f]
	_shown_tick = tick
	_shown_input = input
	_shown_at = now
	_corrected = false
	return true


## Predicts the moment that was last on screen again, from the new state, and keeps the difference.
func _measure_error(outbox: Outbox) -> void:
	var again := _replay(_shown_tick, outbox, _shown_input)
	for f: int in row.kind.linear:
		_error[f] = row.kind.difference(f, _error[f] + _shown[f] - again[f])
		if row.kind.is_teleport(f, _error[f]):
			_error.fill(0)
			return


## Returns the row's values at a tick. The fraction of the last tick uses input that is not sent yet.
func _replay(tick: float, outbox: Outbox, unsent: OvertimeControls) -> PackedFloat64Array:
	if _replayed == null or _replayed_tick > maxi(int(tick), _server_tick):
		_replayed = row.copy()
		_replayed_before = _before
		_replayed_tick = _server_tick
	var controls := outbox.answered
	var sample := 0
	for t: int in range(_replayed_tick + 1, int(tick) + 1):
		while sample < outbox.samples.size() and outbox.samples[sample].tick <= t:
			controls = outbox.samples[sample].controls
			sample += 1
		var previous := _replayed.copy()
		_time.step_tick = t
		step.call(_replayed, _replayed_before, controls)
		_replayed_before = previous
		_replayed_tick = t
	var values := _replayed.values.duplicate()
	var next := _replayed.copy()
	_time.step_tick = int(tick) + 1
	step.call(next, _replayed_before, unsent)
	for f: int in row.kind.linear:
		values[f] += row.kind.difference(f, next.values[f] - values[f]) * fmod(tick, 1)
	return values
