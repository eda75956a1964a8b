class_name OvertimeReplay
extends RefCounted
## The controls of a replay; see [member OvertimeMatch.replay].
##
## Positions are seconds since the start of the match. Changes take effect in the next frame.

signal _began(message: _Reader, min_client: int, is_jump: bool) # a welcome; after a jump, the state starts over
signal _reached(message: _Reader, is_skipped: bool) # any other record, which may lie before a seek's target

const _Index := preload("internal/replay_index.gd")
const _Reader := preload("internal/reader.gd")
const _Segment := preload("internal/replay_segment.gd")
const _Source := preload("internal/replay_source.gd")

const _TOLERANCE := _Index.TOLERANCE
const _LONGEST_STEP := 0.25 # a longer frame of the program does not skip anything
const _LIVE_MARGIN := 6.0 # behind a growing end: a segment, the index's interval, and caches

## Stops the position. Seeking and a change of viewpoint still update the state.
var paused := false
## A factor, clamped to 0.1 to 16. Near a live end, the replay plays no faster than 1.
var speed := 1.0:
	set(value): speed = speed if is_nan(value) else clampf(value, 0.1, 16)
## Where the replay is, or where it is seeking to. Setting it calls [method seek].
var position: float:
	get: return _position
	set(value): seek(value)
## The first position of the viewpoint; 0 until that is known.
var start: float:
	get: return _range.from if _range else 0.0
## The last position of the viewpoint; 0 until that is known. It grows while the replay is live.
var end: float:
	get: return minf(_range.to, _source.index.end) if _range else 0.0
## Whether more of the match may follow.
var is_live: bool:
	get: return _source.index.is_live
## Whether the viewpoint has been played to its end. The state stays, and seeking still works.
var has_ended: bool:
	get: return not is_loading and not _is_growing() and _position >= end
## Whether it waits for data, as after a seek. The last state stays meanwhile.
var is_loading := true
## Those that the link allows; empty until the server has answered.
var viewpoints: Array[OvertimeReplayViewpoint]:
	get: return _source.index.viewpoints
## The id of one of the [member viewpoints]. Any other ends the client with an error, once the replay is not live.
var viewpoint := "":
	set(value):
		if value != viewpoint:
			viewpoint = value
			_segment = null
			is_loading = true

var _source: _Source
var _range: OvertimeReplayViewpoint # of the viewpoint; null until the index has it
var _segment: _Segment # that is being played; null from a seek until its segment is there
var _played: _Index.Tick
var _position := 0.0
var _tick := 0.0 # with a fraction, that has been played
var _cursor := 0.0 # the ticks up to this position are played
var _skip_until := 0.0
var _wait := 0.0
var _has_position := false
var _has_state := false # since the last jump; the receiver of the records sets it
var _needs_welcome := false
var _is_jump := false
var _is_seek := true # the position was chosen, and not reached by playing
var _is_starved := false
var _is_stopped := false


func _init(source: _Source) -> void:
	_source = source


## Goes to a position between [member start] and [member end]. It stays 6 s behind an end that grows.
func seek(seconds: float) -> void:
	if not is_nan(seconds):
		_position = seconds
		_has_position = true
		_is_seek = true
		_segment = null
		is_loading = true


## Why it is loading, if the viewer should be told.
func _trouble() -> String:
	if is_live and _range == null and not _source.trouble():
		return "the replay has not begun yet"
	return _source.trouble() if is_loading else ""


## Plays what is due after some seconds. The source then has the failure, if there is one.
func _advance(seconds: float) -> void:
	var passed := minf(seconds, _LONGEST_STEP)
	_source.advance(passed, _position, end)
	if _source.failure or not _source.index.is_valid or not _find_range():
		return
	var jumps := _segment == null
	if (jumps and not _jump()) or not _play_until(_position + _step(0.0 if jumps else passed)):
		return
	if _played:
		_tick = _played.number + (_position - _played.position) * _played.span.hz
	if paused and _has_state and not _segment.has_state:
		return # the seek has taken two segments already
	var ahead := _next(_segment.end)
	if ahead:
		_source.prefetch(viewpoint, ahead)
	elif not _has_state and not _is_growing():
		_fail("the replay has nothing of " + viewpoint)


func _is_growing() -> bool:
	return is_live and end > _source.index.end - 1


func _find_range() -> bool:
	for allowed: OvertimeReplayViewpoint in viewpoints:
		if allowed.id == viewpoint or not viewpoint:
			_range = allowed
			viewpoint = allowed.id
			_position = _position if _has_position else _source.index.start
			_has_position = true
			return true
	_range = null
	is_loading = true
	if not is_live:
		_fail("the replay's link has no viewpoint " + viewpoint)
	return false


## Finds the segment from which the position is reached. Returns false while that is loading.
func _jump() -> bool:
	_position = maxf(start, minf(_position, end - _LIVE_MARGIN if _is_seek and _is_growing() else end))
	var tick := _source.index.up_to(_position)
	if tick == null or (tick.ends_before(_position) and _next(_position)):
		tick = _source.index.after(_position)
	if tick == null:
		_fail("the replay is empty")
		return false
	_segment = _source.segment(viewpoint, tick)
	if _segment and not _segment.has_state and _segment.start > start + _TOLERANCE:
		var earlier := _source.index.up_to(_segment.start - 2 * _TOLERANCE)
		_segment = _source.segment(viewpoint, earlier) if earlier else _segment
	if _segment == null:
		return false
	_cursor = _segment.start - 2 * _TOLERANCE
	_skip_until = tick.position - _TOLERANCE
	_played = null
	_has_state = false
	_is_jump = true
	_is_starved = _is_starved or _is_seek
	_is_seek = false
	return true


## Returns how far to move. Too near a growing end it waits once, rather than at each segment.
func _step(passed: float) -> float:
	var spare := end - _LIVE_MARGIN - _position if _is_growing() else INF
	_wait = 0.0 if spare >= 0 else -spare if _is_starved else _wait - passed
	_is_starved = _is_growing() and _position >= end
	return 0.0 if paused or _wait > 0 else minf(passed * speed, maxf(passed, spare))


## Plays up to a position, and to the first state. Returns false if a receiver has intervened.
func _play_until(target: float) -> bool:
	var next := _next(_cursor)
	while next:
		if _played and _played.ends_before(target):
			target = maxf(target, next.position)
		if next.position > target + _TOLERANCE and _has_state:
			break
		var found := _segment if next.position < _segment.end + _TOLERANCE else _source.segment(viewpoint, next)
		if found == null:
			is_loading = true
			return true
		_segment = found
		if not _play(next):
			return false
		target = _position if paused else target
		next = _next(_cursor)
	_position = minf(maxf(_position, target), end)
	is_loading = not _has_state or _is_starved or _wait > 0
	return true


func _play(tick: _Index.Tick) -> bool:
	if _played == null or tick.span.epoch != _played.span.epoch or tick.number != _played.number + 1:
		_needs_welcome = true
	_played = tick
	_cursor = tick.position
	_position = maxf(_position, tick.position)
	_tick = tick.number
	for message: _Reader in _segment.messages.get(tick.number, []):
		# A welcome that no state follows would only clear the picture.
		if not _needs_welcome or (_has_state and not _segment.has_state and not _is_growing()):
			_reached.emit(message, _cursor <= _skip_until)
		elif message.field(message.root, _Reader.WELCOME):
			_began.emit(message, tick.span.min_client, _is_jump)
			_needs_welcome = false
			_is_jump = false
		if message.malformed:
			_fail("the replay is damaged: a message of tick %d is malformed" % tick.number)
		if _segment == null or _is_stopped or message.malformed:
			return false
	return true


func _next(after: float) -> _Index.Tick:
	var next := _source.index.after(after)
	return next if next and next.position <= end + _TOLERANCE else null


func _fail(text: String) -> void:
	_source.failure = OvertimeError.new(text)
