extends RefCounted
## Estimates the server's tick from pings, and from it the tick that input made now can reach in time. Times are in
## seconds.

const KEPT_PONGS := 10
const MAX_DRIFT := 0.05
const SNAP_ERROR := 10.0 # ticks
const MIN_JITTER := 0.003
const MAX_JITTER := 0.16
const QUANTILE := 0.99 # the share of all frames that the margin covers
const JITTER_GAIN := 0.004
const MAX_FRAME := 1 / 30.0
const FRAME_GAIN := 0.05

## The tick, with fraction, that input made now is for; -INF before the first pong.
var input_tick := -INF
## The shortest recent round trip, whose estimate is the most accurate.
var round_trip := 0.0
## The game's input delay, in ticks.
var input_delay := 0

var _hz: float
var _trips: Array[float] = []
var _offsets: Array[float] = []
var _offset := 0.0
var _fastest_frame := INF
var _jitter := MIN_JITTER
var _slower := 0.0 # how much longer than the fastest ping the last two took to reach the server
var _frame := 0.0 # the usual time between two drawn frames, for which a sample that is due may wait
var _moved_at := 0.0


func _init(hz: int) -> void:
	_hz = hz


## The value of a ping: milliseconds, and never 0.
static func ping(now: float) -> int:
	return maxi(1, int(now * 1000) & 0xffffffff)


## Forgets the server's clock, because a new connection may lead to another node.
func restart() -> void:
	_trips.clear()
	_offsets.clear()
	_fastest_frame = INF


## Takes the struct Pong that lies at a position of a message.
func pong(bytes: PackedByteArray, at: int, now: float) -> void:
	var elapsed := ((ping(now) - bytes.decode_u32(at)) & 0xffffffff) / 1e3
	var trip := maxf(0, elapsed - bytes.decode_u16(at + 14) / 1e6)
	var offset := bytes.decode_u32(at + 4) / _hz + bytes.decode_u32(at + 8) / 1e6 - now + trip / 2
	# Each estimate is right to within half its round trip. A contradiction means that the server lost ticks.
	if absf(offset - _offset) > (trip + round_trip) / 2 + MIN_JITTER:
		restart()
	if _trips.size() == KEPT_PONGS:
		_trips.pop_front()
		_offsets.pop_front()
	_trips.append(trip)
	_offsets.append(offset)
	round_trip = _trips.min()
	_offset = _offsets[_trips.find(round_trip)]
	var previous := maxi(0, _trips.size() - 2)
	_slower = minf(_offsets[previous] + _trips[previous] / 2, offset + trip / 2) - (_offset + round_trip / 2)


## Learns the network's jitter from the arrival of a frame.
func arrived(tick: int, now: float) -> void:
	var transit := now - tick / _hz
	_fastest_frame = minf(_fastest_frame + 0.001 / _hz, transit) # it is forgotten slowly
	var step := QUANTILE if transit - _fastest_frame > _jitter else QUANTILE - 1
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
	_frame += (minf(now - _moved_at, MAX_FRAME) - _frame) * FRAME_GAIN
	_moved_at = now
	input_tick += passed
	if _trips.is_empty():
		return
	var margin := maxf(_jitter, clampf(_slower, 0, MAX_JITTER) + MIN_JITTER + _frame)
	var target := (now + _offset + round_trip / 2 + margin) * _hz + 1
	var error := target - input_tick
	if absf(error) > SNAP_ERROR:
		input_tick = target
	else:
		input_tick += clampf(error, -MAX_DRIFT * passed, MAX_DRIFT * passed)
