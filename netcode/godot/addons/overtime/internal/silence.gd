extends RefCounted
## Decides when to probe a silent connection, and when to dial beside it. netcode/conformance/README.md has the rule
## and its reasons. Times are in seconds.

## A dial takes the place of those before it.
enum Remedy { WAIT, PROBE, DIAL, DIAL_ALL }

const PROBE_AFTER := 0.1 # on top of one and a half gaps between frames
const PROBE_EVERY := 0.6
const MAX_GAP := 0.5 # that counts between two state frames
const MAX_STEP := 0.05 # that counts between two looks
const EARLY_AFTER := 0.1 # from the probe to the early dial
const EARLY_JITTER := 0.05
const EARLY_BURST := 3 # so many at once, and one more in each EARLY_EVERY
const EARLY_EVERY := 10.0
const STANDBY_AFTER := 0.55 # from the probe until all addresses are dialled
const ALONE_AFTER := 0.85 # the same without a standby
const ALONE_JITTER := 0.3
const MAX_CREDIT := 0.3 # by which STANDBY_AFTER is shorter if rare frames delay the probe
const REDIAL_AFTER := 2.0
const MAX_GRACE := 0.2

## The time between two state frames, as the welcome says.
var interval := 0.0
var trip := 0.0

var _random: Callable
var _heard_at := 0.0
var _frame_at := 0.0
var _usual_gap := 0.0
var _looked_at := 0.0
var _next_probe := 0.0
var _refilled_at := 0.0 # when the whole burst of early dials is allowed again
var _is_probing := false
var _redials := 0
var _waited := 0.0 # for which the program has run since the probe; the next three are values of it
var _early_at := 0.0
var _all_at := 0.0
var _dialled_at := 0.0


func _init(random: Callable) -> void:
	_random = random


## Anything has come on the main connection.
func heard(now: float) -> void:
	_heard_at = now
	_is_probing = false


## A state frame has come, on any connection. Nothing was due before [param excused_until]. Returns whether the clock
## needs a ping, because the server may have lost ticks.
func frame(now: float, excused_until: float) -> bool:
	var gap := now - maxf(_frame_at, excused_until)
	_usual_gap += (clampf(gap, 0, MAX_GAP) - _usual_gap) / 4
	_frame_at = now
	_early_at = INF
	return gap > MAX_GAP + interval


func look(now: float, excused_until: float, has_standby: bool) -> Remedy:
	if now >= excused_until:
		_waited += minf(now - _looked_at, MAX_STEP)
	_looked_at = now
	if not _is_probing:
		return _probe_if_due(now, excused_until, has_standby)
	if _waited >= _all_at:
		_dialled_at = _waited
		_early_at = INF
		_all_at += maxf(REDIAL_AFTER, 8 * trip) * (1 << _redials) * (0.75 + _up_to(0.5))
		_redials += 1
		return Remedy.DIAL_ALL
	if _waited < _early_at:
		return Remedy.WAIT
	_early_at = INF
	if _refilled_at - now > (EARLY_BURST - 1) * EARLY_EVERY:
		return Remedy.WAIT
	_refilled_at = maxf(_refilled_at, now) + EARLY_EVERY
	_dialled_at = _waited
	return Remedy.DIAL


## For how long the old connection may still speak, if a new one opens now.
func grace() -> float:
	return clampf((_waited - _dialled_at - 4 * trip - MAX_STEP) / 2, 0, MAX_GRACE)


func _probe_if_due(now: float, excused_until: float, has_standby: bool) -> Remedy:
	if now < _next_probe or now < maxf(_heard_at, excused_until) + PROBE_AFTER + 1.5 * maxf(interval, _usual_gap):
		return Remedy.WAIT
	_is_probing = true
	_next_probe = now + PROBE_EVERY
	_waited = 0.0
	_redials = 0
	_early_at = maxf(EARLY_AFTER, 2 * trip) + _up_to(EARLY_JITTER)
	_all_at = STANDBY_AFTER - clampf(1.5 * interval - MAX_STEP, 0, MAX_CREDIT) + 3 * trip
	if not has_standby:
		_all_at = maxf(_all_at, ALONE_AFTER) + _up_to(ALONE_JITTER)
	return Remedy.PROBE


func _up_to(most: float) -> float:
	return most * _random.call()
