extends RefCounted
## Estimates the server's tick from pings, and from it the tick that input made now can reach in time. Times are in
## seconds. See netcode/conformance/README.md.

const KEPT_PONGS := 10
const MAX_DRIFT := 0.05
const SNAP_ERROR := 10.0 # ticks
const MIN_JITTER := 0.003
const MAX_JITTER := 0.16
const QUANTILE := 0.99 # the share of all frames that the margin covers
const JITTER_GAIN := 0.004
const MAX_FRAME := 1 / 30.0
const FRAME_GAIN := 0.05
const LATE_AFTER := 0.03 # a frame that is longer than usual by more is a stall of the program
const BURST_TIME := 0.1 # for which messages that have waited are read after a stall
const MAX_LAG := 0.4 # see _covered, as for the next
const PLAIN_JITTER := 0.02
const BIAS_GAIN := 0.5

## The tick, with fraction, that input made now is for; -INF before the first pong.
var input_tick := -INF
## The shortest recent round trip, without the program's own delays.
var round_trip := 0.0
## The game's input delay, in ticks.
var input_delay := 0

var _hz: float
var _trips: Array[float] = []
var _offsets: Array[float] = []
var _punctual_trips: Array[float] = [] # INF for a pong that may have waited for the program
var _is_timed := false # a pong has ever been read on time
var _is_guessed := false # the input tick, from a welcome
var _trip := 0.0 # of the fastest ping, whose estimate is the most accurate
var _offset := 0.0
var _fastest_frame := INF
var _jitter := MIN_JITTER
var _sure_jitter := MIN_JITTER # as of the last pong that confirmed the server's clock
var _lateness := 0.0 # of the newest sample, as the server has last reported it
var _bias := 0.0 # by how much samples take longer than pings
var _screen := 0.0 # by how much the screen is behind the newest state
var _stalled_from := 0.0
var _stalled_to := -INF
var _slower := 0.0 # how much longer than the fastest ping the last two took to reach the server
var _frame := 0.0 # the usual time between two drawn frames, for which a sample that is due may wait
var _moved_at := 0.0


func _init(hz: int) -> void:
	_hz = hz


## The value of a ping: milliseconds, and never 0.
static func ping(now: float) -> int:
	return maxi(1, int(now * 1000) & 0xffffffff)


## Takes the tick of a welcome. Forgets the server's clock, because a new connection may lead to another node. If the
## match has jumped, as by a restore, that tick counts until the first pong.
func restart(tick: int, now: float) -> void:
	_forget_pongs()
	var target := tick + (_moved_at - now + round_trip + _margin()) * _hz + 1 # as of the last advance
	if is_finite(input_tick) and absf(target - input_tick) > SNAP_ERROR:
		input_tick = target
		_is_guessed = true


func _forget_pongs() -> void:
	_trips.clear()
	_offsets.clear()
	_punctual_trips.clear()


## Takes the struct Pong that lies at a position of a message.
func pong(bytes: PackedByteArray, at: int, now: float) -> void:
	var elapsed := ((ping(now) - bytes.decode_u32(at)) & 0xffffffff) / 1e3
	var trip := maxf(0, elapsed - bytes.decode_u16(at + 14) / 1e6)
	var offset := bytes.decode_u32(at + 4) / _hz + bytes.decode_u32(at + 8) / 1e6 - now + trip / 2
	# Each estimate is right to within half its round trip. A contradiction means that the server lost ticks.
	if absf(offset - _offset) > (trip + _trip) / 2 + MIN_JITTER:
		_forget_pongs()
	if _trips.size() == KEPT_PONGS:
		_trips.pop_front()
		_offsets.pop_front()
		_punctual_trips.pop_front()
	_trips.append(trip)
	_offsets.append(offset)
	_punctual_trips.append(INF if _waited(now) else trip)
	var before := _offset
	_trip = _trips.min()
	_offset = _offsets[_trips.find(_trip)]
	var shortest: float = _punctual_trips.min()
	_is_timed = _is_timed or shortest < INF
	if not _is_timed and _trips.size() == KEPT_PONGS and _fastest_frame < INF:
		# The program is always slow, but some state frames hardly wait.
		round_trip = maxf(0, _offset + _trip / 2 + _fastest_frame)
	round_trip = shortest if shortest < INF else clampf(round_trip, trip - _waited(now), trip)
	if _trips.size() > 1 and absf(_offset - before) * _hz < 1:
		_sure_jitter = _jitter
	else: # the server's clock has jumped, as after a stall, so the frames since the last pong only seemed late
		_jitter = _sure_jitter
		_fastest_frame = INF
	_report(bytes.decode_s16(at + 12) / 1e3)
	var previous := maxi(0, _trips.size() - 2)
	_slower = minf(_offsets[previous] + _trips[previous] / 2, offset + trip / 2) - (_offset + _trip / 2)


## Learns the network's jitter from the arrival of a frame.
func arrived(tick: int, now: float, screen_delay: float) -> void:
	_screen = screen_delay
	var transit := now - tick / _hz
	_fastest_frame = minf(_fastest_frame + 0.001 / _hz, transit) # it is forgotten slowly
	var excess := transit - _fastest_frame - _jitter
	if excess > 0 and excess <= _waited(now):
		return # it may have been in time
	var step := QUANTILE if excess > 0 else QUANTILE - 1
	_jitter = clampf(_jitter + step * JITTER_GAIN, MIN_JITTER, MAX_JITTER)


## The tick of a sample that is due after another. If a frame lasts several ticks, it is the first of them, so that the
## input acts from where the player was last drawn.
func sample_tick(previous: int) -> int:
	return clampi(ceili(input_tick - _frame * _hz), previous + 1, int(input_tick))


## The time in ms, the tick, and the round trip in ticks, for the module. Samples are made a frame early, but predicting
## that much further would only make corrections larger. So it is up to a tick less, which does not delay input.
## The input delay, which the module subtracts, counts towards that.
## Before [method advance], it is when the messages of this frame arrived on average.
func for_prediction(now: float) -> PackedFloat64Array:
	var passed := (now - _moved_at) / 2 if _moved_at else 0.0
	var trip := round_trip * _hz
	var early := maxf(0, minf(_frame * _hz, 1) - minf(input_delay, trip + 1))
	return [(now - passed) * 1000, maxf(0, input_tick + passed * _hz - early), trip]


func advance(now: float) -> void:
	var passed := (now - _moved_at) * _hz
	_notice_stall(now)
	_frame += (minf(now - _moved_at, MAX_FRAME) - _frame) * FRAME_GAIN
	_moved_at = now
	input_tick += passed
	if _trips.is_empty():
		return
	var target := (now + _offset + _trip / 2 + _margin()) * _hz + 1
	var error := target - input_tick
	if _is_guessed or absf(error) > SNAP_ERROR:
		input_tick = target
	else:
		input_tick += clampf(error, -MAX_DRIFT * passed, MAX_DRIFT * passed)
	_is_guessed = false


func _margin() -> float:
	return maxf(_covered() + _bias, clampf(_slower, 0, MAX_JITTER) + MIN_JITTER + _frame)


## The jitter that the lead covers. Lag compensation must reach back over the round trip, the lead and the screen's
## delay, so under packet loss it is less than all, but always that of an ordinary network.
func _covered() -> float:
	return minf(_jitter, maxf(PLAIN_JITTER, MAX_LAG - round_trip - _screen - _bias - 1 / _hz))


## Takes how late the newest sample was. Twice in a row is no stall.
func _report(late: float) -> void:
	var twice := minf(late, _lateness)
	if twice > 0:
		_bias += BIAS_GAIN * twice
	elif late < -_covered() - 2 / _hz:
		_bias -= BIAS_GAIN / 4 / _hz
	_bias = clampf(_bias, 0, round_trip / 2)
	_lateness = late


## For how long a message that is read now may have waited for a stalled program.
func _waited(now: float) -> float:
	_notice_stall(now)
	return now - _stalled_from if now - _stalled_to < BURST_TIME else 0.0


func _notice_stall(now: float) -> void:
	if _moved_at and now - _moved_at - _frame > LATE_AFTER:
		_stalled_from = _moved_at
		_stalled_to = now
